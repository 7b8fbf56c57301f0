import type { ProcessFactory } from 'seedbed'
import type { Server, ServerDefinition } from 'seedbed/server'
import { entriesByWord } from '../../../servers/by-word.js'
import { code } from './code.js'

/** A server that runs beside the programs. */
export interface Companion {
  readonly name: string
  /** The import of its function in a scenario file. */
  readonly imported: string
  /** The call that creates it in a scenario file. */
  readonly text: string
  /** Environment variables and files with which programs usually find it. */
  readonly env: Readonly<Record<string, string>>
  readonly files: Readonly<Record<string, string>>
  /** The port at which programs may expect it on their own machine. */
  readonly port: number | undefined
  readonly create: () => ProcessFactory
}

/** A server, and how a scenario file imports it. */
export interface ExportedServer {
  readonly server: Server<object>
  readonly exported: string
  readonly specifier: string
}

/** Programs listen at ports below this one themselves, such as 80. Developers do not publish them at `localhost`. */
const LOWEST_PUBLISHED_PORT = 1024

/** Returns the option `forward`, with which programs also find these servers at `localhost`. */
export const forwardTo = (companions: readonly Companion[]): Readonly<Record<number, string>> =>
  Object.fromEntries(companions.flatMap(({ port, name }) => (port === undefined ? [] : [[port, name]])))

/** Returns the files that programs need to find these servers. */
export const filesFor = (companions: readonly Companion[]): Readonly<Record<string, string>> =>
  Object.fromEntries(companions.flatMap(({ files }) => Object.entries(files)))

export async function readyMade(word: string): Promise<ExportedServer> {
  const specifier = entriesByWord[word]
  const servers = serversIn((await import(specifier)) as object, specifier)
  return servers.find(({ server }) => wordOf(server) === word)!
}

export const serversIn = (exports: object, specifier: string): ExportedServer[] =>
  Object.entries(exports).flatMap(([exported, server]: [string, unknown]) =>
    typeof server === 'function' && 'definition' in server
      ? [{ server: server as Server<object>, exported, specifier }]
      : [],
  )

export const wordOf = ({ definition }: Server<object>): string => definition.word ?? definition.name

/** Returns the options of a server. `path` converts the absolute paths among them. */
export type OptionsFor = (path: (file: string) => string) => object

/** A server that `--with` names. */
export interface Requested {
  readonly source: ExportedServer
  readonly optionsFor: OptionsFor
}

export const defaultsOf = ({ options }: ServerDefinition): { readonly port?: number } =>
  Object.fromEntries(Object.entries(options).map(([field, one]) => [field, one.default as unknown]))

/** Returns a server with this host name. */
export function declared(
  { server, exported, specifier }: ExportedServer,
  name: string,
  optionsFor: OptionsFor,
  fromScenario: (file: string) => string,
): Companion {
  const { definition } = server
  const given = optionsFor((file) => file)
  const options = { ...defaultsOf(definition), ...given }
  const fields = optionsFor(fromScenario)
  const local = exported === 'default' ? `${name.replaceAll('-', '_')}Server` : exported
  const { port = 0 } = options
  return {
    name,
    imported: `import ${exported === 'default' ? local : `{ ${local} }`} from ${code(specifier)}`,
    text: `${local}(${Object.keys(fields).length === 0 ? '' : code(fields, 4)})`,
    env: definition.env?.(name, options) ?? {},
    files: definition.files?.(name, options) ?? {},
    port: port < LOWEST_PUBLISHED_PORT ? undefined : port,
    create: () => server(given),
  }
}
