import { join } from 'node:path'
import type { ServerDefinition } from 'seedbed/server'
import { entriesByWord } from '../../../servers/by-word.js'
import {
  defaultsOf,
  type ExportedServer,
  type OptionsFor,
  readyMade,
  type Requested,
  wordOf,
} from './companion.js'
import { installedAt } from './entry.js'
import { fieldsOf, packageIn, settingsIn } from './files.js'
import { isAmong, wordsIn } from './rules.js'

type Stated = NonNullable<ServerDefinition['init']>
type Defaulted = 'images' | 'packages' | 'schemes' | 'variables' | 'ports' | 'shared'

/** A kind of server: the field `init` of its definition, with the defaults. */
export interface Kind extends Omit<Stated, Defaulted>, Required<Pick<Stated, Defaulted>> {
  readonly source: ExportedServer
  readonly word: string
  /** The options of `--with`, if that names it. */
  readonly requested: OptionsFor | undefined
}

/** Returns the installed dependencies of a project that extend seedbed. They may export servers. */
export const extensionsIn = (root: string): string[] =>
  packageIn(root).installed.filter((name) => {
    const folder = installedAt(root, name)
    return (
      folder !== undefined && 'seedbed' in fieldsOf(settingsIn(join(folder, 'package.json')).peerDependencies)
    )
  })

/**
 * Returns the kinds of servers that a project may use, databases first. A server of `--with` or of another package replaces a ready-made one with
 * the same word.
 */
export async function kindsWith(
  requested: readonly Requested[],
  others: readonly ExportedServer[],
): Promise<Kind[]> {
  const own = await Promise.all(Object.keys(entriesByWord).map(readyMade))
  const all = [
    ...requested.map(({ source, optionsFor }) => kindFor(source, optionsFor)),
    ...[...others, ...own.filter(({ server }) => server.definition.init !== undefined)].map((one) =>
      kindFor(one),
    ),
  ].filter(({ word }, i, kinds) => kinds.findIndex((other) => other.word === word) === i)
  return [...all.filter(isDatabase), ...all.filter((kind) => !isDatabase(kind))]
}

function kindFor(source: ExportedServer, requested?: OptionsFor): Kind {
  const { definition } = source.server
  const word = wordOf(source.server)
  const defaults = defaultsOf(definition)
  const env = (): Readonly<Record<string, string>> => definition.env?.(word, defaults) ?? {}
  const { init = {} } = definition
  const {
    images = [word],
    packages = [word],
    schemes = Object.values(env()).flatMap((value) => (isHttp(value) ? [] : (schemeOf(value) ?? []))),
    variables = [word],
    ports = defaults.port === undefined ? [] : [defaults.port],
    shared = definition.init === undefined ? Object.keys(env()) : [],
  } = init
  const words = variables.map((one) => wordsIn(one).join('-'))
  return { ...init, images, packages, schemes, variables: words, ports, shared, source, word, requested }
}

export const schemeOf = (url: string): string | undefined => /^([a-z][a-z\d+]*):\/\//.exec(url)?.[1]

export const isHttp = (url: string): boolean => isAmong(schemeOf(url) ?? '', 'http https')

export const isSql = ({ database }: Kind): boolean => database === 'sql'

export const isDatabase = ({ database }: Kind): boolean => database !== undefined

export const kindOfUrl = (kinds: readonly Kind[], url: string): Kind | undefined =>
  kinds.find(({ schemes }) => schemes.includes(schemeOf(url) ?? ''))

/** Returns the server that the value of a variable such as `DB_DIALECT` means. */
export const kindOfDialect = (kinds: readonly Kind[], value: string): Kind | undefined =>
  kinds.filter(isSql).find(({ schemes, packages }) => isAmong(value, [...schemes, ...packages]))

export const hasClient = ({ packages }: Kind, dependencies: readonly string[]): boolean =>
  dependencies.some((name) => isAmong(name, packages))
