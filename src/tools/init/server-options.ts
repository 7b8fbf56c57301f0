import { dirname } from 'node:path'
import { databaseIn } from './addresses.js'
import { type Companion, declared } from './companion.js'
import { filesBelow, isFile, isFolder } from './files.js'
import { isSql, kindOfUrl } from './kinds.js'
import { endsWithWord, hasWord, wordsIn } from './rules.js'
import type { Found } from './servers.js'
import { OF_DATABASE } from './variable-names.js'

type Entries = readonly (readonly [string, string])[]

/**
 * Returns a server with the options that its definition makes of the project.
 *
 * @param variables - the variables of all programs, after they have been rewritten
 * @param migrations - the files and folders with SQL that the packages have for this server
 */
export function companionOf(
  server: Found,
  variables: Entries,
  migrations: readonly string[],
  fromScenario: (file: string) => string,
): Companion {
  const { kind, name, port, service } = server
  const first = firstSqlOf(server)
  const further = migrations.filter((path) => !first.some((file) => file === path || dirname(file) === path))
  const sql = isSql(kind) ? [...first, ...further] : []
  const databases = databasesIn([...variables, ...(service?.environment ?? [])], server)
  const optionsFor = (path: (file: string) => string): object => ({
    ...(port !== kind.ports[0] && { port }),
    ...kind.options?.({ variables, databases, sql: sql.map(path), command: service?.command ?? '' }),
    ...kind.requested?.(path),
  })
  return declared(kind.source, name, optionsFor, fromScenario)
}

/** Returns the names of databases in variables such as `DB_NAME`, and in the URLs of a server. */
function databasesIn(variables: Entries, { kind }: Found): string[] {
  return variables.flatMap(([name, value]) => {
    const words = wordsIn(name)
    const isOwn = words.length === 2 && hasWord([words[0]], [OF_DATABASE, ...kind.variables].join(' '))
    if (isOwn && endsWithWord(words, 'database db name')) return value
    return kindOfUrl([kind], value) === undefined ? [] : (databaseIn(value) ?? [])
  })
}

/** Returns the SQL files that the container of a database runs at its first start. */
function firstSqlOf({ service }: Found): string[] {
  return (service?.volumes ?? [])
    .filter(({ target }) => target.startsWith('/docker-entrypoint-initdb.d'))
    .sort((a, b) => (a.target < b.target ? -1 : 1))
    .flatMap(({ source }) =>
      isFolder(source) ? filesBelow(source).filter((file) => dirname(file) === source) : [source],
    )
    .filter((file) => file.endsWith('.sql') && isFile(file))
}
