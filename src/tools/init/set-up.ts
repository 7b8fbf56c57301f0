import { basename, dirname, join } from 'node:path'
import type { Call, Shell } from './call.js'
import { callsOf } from './commands.js'
import { installedAt } from './entry.js'
import { isFile, matchesIn, type Package, type Sources } from './files.js'
import { isDatabase, isSql, type Kind } from './kinds.js'
import {
  decided,
  type Decision,
  hasWord,
  isAmong,
  type Listing,
  listOf,
  type Rule,
  wordsIn,
} from './rules.js'
import type { Found } from './servers.js'

/** How the database of a program gets its tables and its first rows. */
export interface Preparation {
  readonly steps: readonly Call[]
  /** Files and folders with SQL. */
  readonly sql: readonly string[]
  readonly notes: readonly string[]
}

export const MIGRATES: readonly Listing[] = [
  {
    name: 'migrates',
    reason: 'Most scripts that create tables are named after migrations.',
    list: 'migrate migrates migration migrations migrator dbmigrate',
  },
  {
    name: 'creates-tables',
    reason: 'Projects without migrations create their tables in one step.',
    list: 'schema-sync db-init db-push db-sync db-deploy db-up db-update db-upgrade init-db initdb setup-db setupdb',
  },
]
export const SEEDS: readonly Listing[] = [
  {
    name: 'seeds',
    reason: 'Routes need the first rows, such as roles.',
    list: 'seed seeds seeder seeders seeding seeddb seeddata',
  },
]
/** Words of scripts and arguments that rule them out. */
export const OTHER_WORK: readonly Listing[] = [
  {
    name: 'writes-migrations',
    reason: 'These commands write a new file.',
    list: 'generate gen create make new add',
  },
  {
    name: 'undoes-migrations',
    reason: 'These commands remove tables or rows.',
    list: 'revert rollback undo down reset refresh fresh redo drop clean clear destroy delete',
  },
  {
    name: 'leaves-database',
    reason: 'These commands only show migrations, or use the database for tests.',
    list: 'status show list check test e2e studio unlock',
  },
]
export const NATIVE: readonly Listing[] = [
  {
    name: 'native-migrator',
    reason: 'These tools start native programs. Their migrations are plain SQL.',
    list: 'prisma drizzle-kit dbmate flyway goose psql mysql mariadb supabase',
  },
]

/** Commands for projects that have a tool and a file of it, but no script. */
export const USUAL_COMMANDS: readonly (Rule & {
  readonly tool: string
  readonly word: string
  readonly command: string
})[] = [
  {
    name: 'knex-without-script',
    reason: 'knex finds its migrations by its knexfile.',
    tool: 'knex',
    word: 'knexfile',
    command: 'knex migrate:latest',
  },
  {
    name: 'sequelize-without-script',
    reason: 'sequelize-cli finds the folder itself.',
    tool: 'sequelize-cli',
    word: 'migrations',
    command: 'sequelize db:migrate',
  },
  {
    name: 'pg-migrate-without-script',
    reason: 'node-pg-migrate finds the folder itself.',
    tool: 'node-pg-migrate',
    word: 'migrations',
    command: 'node-pg-migrate up',
  },
  {
    name: 'migrate-mongo-without-script',
    reason: 'migrate-mongo finds its migrations by its configuration.',
    tool: 'migrate-mongo',
    word: 'migrate-mongo-config',
    command: 'migrate-mongo up',
  },
]

interface Script {
  readonly name: string
  readonly words: readonly string[]
  readonly kinds: readonly Kind[]
  /** The kinds of the scenario's databases. */
  readonly databases: readonly Kind[]
}

/** The rank of a script that migrates or seeds: the lowest is preferred, and null rules it out. The default is 1. */
export const SCRIPT_RANKS: readonly Decision<Script, number | null>[] = [
  {
    name: 'script-of-other-script',
    reason: 'npm runs hooks such as pre:migrate itself, and start:migrate also starts the program.',
    decide: ({ words }) => (hasWord(words, 'pre post start prestart poststart') ? null : undefined),
  },
  {
    name: 'script-of-other-database',
    reason: 'Templates have scripts for each database that they support.',
    decide({ words, kinds, databases }) {
      const absent = kinds.filter(
        (kind) => isDatabase(kind) && !databases.some(({ database }) => database === kind.database),
      )
      const names = absent.flatMap((kind) => [
        isSql(kind) ? 'relational sql' : 'document documents',
        ...kind.variables,
      ])
      return hasWord(words, names.join(' ')) ? null : undefined
    },
  },
  {
    name: 'script-that-applies',
    reason: 'Beside migrate:up, the script migrate often only names the tool.',
    decide: ({ words }) => (hasWord(words, 'run up latest deploy all') ? 0 : undefined),
  },
]

export const NEEDS_DIRECTION: readonly Listing[] = [
  {
    name: 'direction-up',
    reason: 'A script may leave the direction to its caller, as in `npm run migrate up`.',
    list: 'node-pg-migrate db-migrate migrate-mongo',
  },
]

export const MIGRATES_ITSELF: readonly Listing[] = [
  {
    name: 'migrates-at-start',
    reason: 'A program with such a module applies its SQL itself, and fails if the tables exist.',
    list: 'postgrator postgres-migrations umzug drizzle-orm/migrator',
  },
]

/** The folder or file with the schema of a package, among its SQL files. */
export const SCHEMAS: readonly Decision<readonly string[], string>[] = [
  {
    name: 'folder-of-migrations',
    reason: 'Migrations are files in one folder, or have a folder each, as with Prisma.',
    decide: (files) =>
      files
        .map((file) =>
          isAmong(basename(file), 'migration.sql up.sql') ? dirname(dirname(file)) : dirname(file),
        )
        .find(
          (folder) =>
            hasWord(wordsIn(basename(folder)), `${listOf(MIGRATES)} drizzle`) ||
            isFile(join(folder, 'meta/_journal.json')),
        ),
  },
  {
    name: 'file-with-schema',
    reason: 'Small projects have all their tables in one file.',
    decide: (files) =>
      files.find((file) =>
        hasWord(
          wordsIn(basename(file)),
          'schema schemas init initial initdb structure tables setup database db',
        ),
      ),
  },
]

const says = (call: Call, rules: readonly Listing[]): boolean => hasWord(wordsOfCall(call), listOf(rules))

/** Returns whether a command prepares a database. */
export const isStep = (call: Call): boolean => says(call, MIGRATES) || says(call, SEEDS)

/** Returns the words of a command and of its script's name, unless that script also starts the program. */
function wordsOfCall({ text, scripts }: Call): string[] {
  const script = wordsIn(basename(scripts.at(-1)?.split(' ').at(-1) ?? ''))
  return [...wordsIn(text), ...(hasWord(script, 'start serve server sh') ? [] : script)]
}

function withDirection(call: Call): Call {
  const tools = call.text.split(' ').map((word) => basename(word, '.js'))
  const needsOne = tools.some((tool) => isAmong(tool, listOf(NEEDS_DIRECTION))) && !call.args.includes('up')
  return needsOne ? { ...call, args: [...call.args, 'up'] } : call
}

/** A package, and the servers of the scenario. */
export interface Site {
  readonly own: Package
  readonly sources: Sources
  readonly shell: Shell
  readonly kinds: readonly Kind[]
  readonly servers: readonly Found[]
}

/**
 * Finds the migrations and seed scripts of a package.
 *
 * @param before - the commands that run before the program in its container, or in containers of their own
 */
export function preparationOf(site: Site, before: readonly Call[]): Preparation {
  const { own, sources, kinds, servers } = site
  const given = before.filter(isStep)
  if (
    !servers.some(({ kind }) => isDatabase(kind)) &&
    !own.dependencies.some((name) => hasWord(wordsIn(name), 'sqlite sqlite3'))
  )
    return { steps: given.filter(isRunnable), sql: [], notes: [] }
  const seeds = given.filter((call) => says(call, SEEDS))
  const choices = [given.filter((call) => !seeds.includes(call)), scripted(site, MIGRATES), usualCalls(site)]
  const migrations = choices.find((calls) => calls.length > 0) ?? []
  const calls = [...migrations, ...(seeds.length > 0 ? seeds : scripted(site, SEEDS))].filter(
    (call, i, all) => all.findIndex(({ text }) => text === call.text) === i,
  )
  const isMigrated = migrations.some(isRunnable) || migratesItself(sources)
  const server = servers.find(({ kind }) => isSql(kind))
  const sql = server !== undefined && !isMigrated ? sqlIn(sources) : []
  const remedy = `give ${(server?.kind ?? kinds.find(isSql)!).source.server.definition.name}() a \`schema\``
  const notes = calls
    .filter((call) => !isRunnable(call) && !(isNative(call) && (isMigrated || sql.length > 0)))
    .map((call) =>
      isNative(call)
        ? `"${call.text}" starts a native program, and no SQL migrations were found: ${remedy}`
        : `"${call.text}" is not an installed Node program: install it and add it to \`setUp\`, or ${remedy}`,
    )
  if (lacksPrismaClient(site)) notes.push('the Prisma client may be missing: run npx prisma generate')
  return { steps: calls.filter(isRunnable).map(withDirection), sql, notes }
}

/** Returns the commands of the best script with these words. */
function scripted({ own, shell, kinds, servers }: Site, rules: readonly Listing[]): Call[] {
  const databases = servers.map(({ kind }) => kind).filter(isDatabase)
  const lists = [...own.scripts.keys()]
    .map((name) => ({ name, words: wordsIn(name), kinds, databases }))
    .filter(({ words }) => hasWord(words, listOf(rules)) && !hasWord(words, listOf(OTHER_WORK)))
    .map((script) => ({ name: script.name, rank: decided(SCRIPT_RANKS, script) }))
    .filter(({ rank }) => rank !== null)
    .sort((a, b) => (a.rank ?? 1) - (b.rank ?? 1) || a.name.length - b.name.length)
    .map(({ name }) => callsOf(`npm run '${name}'`, shell).filter(({ args }) => !args.some(isOtherWork)))
  return lists.find((calls) => calls.some(isRunnable)) ?? lists.find((calls) => calls.length > 0) ?? []
}

const usualCalls = ({ own, sources, shell }: Site): Call[] =>
  USUAL_COMMANDS.filter(
    ({ tool, word }) =>
      own.installed.includes(tool) &&
      sources.files.some((file) => hasWord(wordsIn(file.slice(own.folder.length)), word)),
  ).flatMap(({ command }) => callsOf(command, shell))

const lacksPrismaClient = ({ own, sources }: Site): boolean =>
  sources.prisma.includes('prisma-client-js') &&
  !isFile(join(installedAt(own.folder, '.prisma/client') ?? own.folder, 'schema.prisma'))

/** golang-migrate is called `migrate`, and begins with an option. */
export const isNative = ({ text }: Call): boolean =>
  isAmong(text.split(' ')[0], listOf(NATIVE)) || text.startsWith('migrate -')

const isRunnable = (call: Call): boolean => call.file !== undefined && !isNative(call)

/** Options and paths may contain any word. */
const isOtherWork = (argument: string): boolean =>
  !/^-|[./]/.test(argument) && hasWord(wordsIn(argument), listOf(OTHER_WORK))

/** Drizzle has a folder for each driver, which is left out. */
const migratesItself = (sources: Sources): boolean =>
  matchesIn(sources, /['"]([\w-]+)(?:\/[\w-]+(\/migrator))?['"]/g).some(([, name, end = '']) =>
    isAmong(name + end, listOf(MIGRATES_ITSELF)),
  )

/** Returns the schema of a package, and its file with seed data. */
function sqlIn({ files }: Sources): string[] {
  const all = files.filter((file) => file.endsWith('.sql'))
  const schema = decided(SCHEMAS, all)
  const seeds = all.filter(
    (file) => isAmong(basename(file, '.sql'), 'seed seeds seed_data seeds_data') && dirname(file) !== schema,
  )
  return schema === undefined ? [] : [schema, ...seeds.slice(0, 1)]
}
