import { resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { entriesByWord } from '../../../../servers/by-word.js'
import { InputError, findSimilarWord, formatValue } from '../../../engine/input/index.js'
import { createJiti } from '../../../tools/system/jiti.js'
import {
  type Companion,
  declared,
  type ExportedServer,
  readyMade,
  type Requested,
  serversIn,
  wordOf,
} from '../../init/index.js'
import { loadModule } from '../../../tools/load/module.js'

/**
 * Loads the servers of `--with`, such as `postgres=schema.sql,redis,./nats.ts`.
 *
 * @param fromScenario - returns the path of a file, relative to the folder of the scenario
 * @throws InputError for an unknown server, and for a value that it does not take
 */
export async function requestedIn(
  texts: readonly string[],
  fromScenario: (file: string) => string,
): Promise<Requested[]> {
  const all = new Map<string, Requested>()
  for (const text of texts.flatMap((list) => list.split(','))) {
    const [, word, value] = /^([^=]*)(?:=(.*))?$/s.exec(text)!
    const source = Object.hasOwn(entriesByWord, word)
      ? await readyMade(word)
      : await ofUser(word, fromScenario)
    const optionsFor = optionsOf(source, word, value)
    const name = wordOf(source.server)
    if ((all.get(name)?.source ?? source).specifier !== source.specifier)
      throw new InputError('--with', `two different servers are named ${name}; give only one of them`)
    // The last value of a server applies, as for other options.
    all.set(name, { source, optionsFor })
  }
  return [...all.values()]
}

/** Returns the servers of `--with`, with their words as host names. */
export const companionsIn = async (
  texts: readonly string[],
  fromScenario: (file: string) => string,
): Promise<readonly Companion[]> =>
  (await requestedIn(texts, fromScenario)).map(({ source, optionsFor }) =>
    declared(source, wordOf(source.server), optionsFor, fromScenario),
  )

/** Returns the servers that an installed package exports. */
export async function serversOfPackage(name: string): Promise<ExportedServer[]> {
  const file = installed(name)
  return file === undefined ? [] : serversIn(await loadModule(file, name), name)
}

/** Loads a file or a package that exports one server. */
async function ofUser(module: string, fromScenario: (file: string) => string): Promise<ExportedServer> {
  const isPath = /^\.{0,2}[/\\]|^[a-z]:[/\\]|\.[cm]?[jt]s$/i.test(module)
  const file = isPath ? module : fileOfPackage(module)
  const servers = serversIn(await loadModule(file, '--with'), isPath ? fromScenario(resolve(file)) : module)
  const chosen = servers.find(({ exported }) => exported === 'default') ?? servers[0]
  if (chosen === undefined)
    throw new InputError(
      '--with',
      `${module} exports no result of defineServer; expected such a module, or one of ${Object.keys(entriesByWord).join(', ')}`,
    )
  if (chosen.exported !== 'default' && servers.some(({ server }) => server !== chosen.server))
    throw new InputError(
      '--with',
      `${module} exports the servers ${servers.map(({ exported }) => exported).join(', ')}; make one of them its default export`,
    )
  return chosen
}

function fileOfPackage(name: string): string {
  const file = installed(name)
  if (file !== undefined) return file
  const words = Object.keys(entriesByWord)
  const near = findSimilarWord(name, words)
  throw new InputError(
    '--with',
    `found ${formatValue(name)}; expected ${words.join(', ')}, or a file or an installed package that exports a server${near === undefined ? '' : `; did you mean "${near}"?`}`,
  )
}

/** Returns the main file of a package of the project. A package may offer it for `import` only. */
function installed(name: string): string | undefined {
  if (name === '') return undefined
  const url = createJiti(resolve('package.json')).esmResolve(name, { try: true })
  return url?.startsWith('file:') === true ? fileURLToPath(url) : undefined
}

function optionsOf(
  found: ExportedServer,
  written: string,
  value: string | undefined,
): Requested['optionsFor'] {
  const { argument } = found.server.definition
  if (value !== undefined && (argument === undefined || value === ''))
    throw new InputError(
      '--with',
      `found ${formatValue(`${written}=${value}`)}; expected ${written}${argument === undefined ? ' without a value' : ` or ${written}=${argument.example}`}`,
    )
  return (path) =>
    value === undefined ? {} : argument!.options(argument!.isPath === true ? path(resolve(value)) : value)
}
