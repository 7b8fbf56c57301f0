import { basename, dirname, join, relative, sep } from 'node:path'
import type { Call } from './call.js'
import { callsOf } from './commands.js'
import { installedAt } from './entry.js'
import {
  fieldsOf,
  isFile,
  matchesIn,
  nameOf,
  namesIn,
  type Package,
  settingsIn,
  type Sources,
  sourcesIn,
} from './files.js'
import { isDatabase, isSql, type Kind } from './kinds.js'
import { decided, type Decision, hasWord, isAmong, type Listing, listOf, wordsIn } from './rules.js'
import { type Found, hasSqlite } from './servers.js'
import { isNative, isOtherWork, isRunnable, isStep, MIGRATES, OTHER_WORK, says, SEEDS } from './steps.js'
import { type Folder, PUSHES, TOOLS, UNSCRIPTED_SEEDS, usualCalls } from './usual-steps.js'

/** How the database of a program gets its tables and its first rows. */
export interface Preparation {
  readonly steps: readonly Call[]
  /** The steps that create the tables. The program may well work without the others. */
  readonly migrations: readonly Call[]
  /** Files and folders with SQL. */
  readonly sql: readonly string[]
  /** The SQL that replaces the migrations if these fail. */
  readonly spareSql?: readonly string[]
  readonly notes: readonly string[]
}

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

function withDirection(call: Call): Call {
  const tools = call.text.split(' ').map((word) => basename(word, '.js'))
  const needsOne = tools.some((tool) => isAmong(tool, listOf(NEEDS_DIRECTION))) && !call.args.includes('up')
  return needsOne ? { ...call, args: [...call.args, 'up'] } : call
}

/** A package, and the servers of the scenario. */
export interface PackageContext extends Folder {
  readonly kinds: readonly Kind[]
  readonly servers: readonly Found[]
}

/**
 * Finds the migrations and seed scripts of a package. If it has no migrations, those of a workspace that it depends on are added.
 *
 * @param before - the commands that run before the program in its container, or in containers of their own
 * @param prepared - the folders whose steps the scenario has, or will get. The folder of that workspace is added
 */
export function preparationAmong(
  site: PackageContext,
  before: readonly Call[],
  prepared: Set<string>,
): Preparation {
  const hasTables = ({ migrations, sql }: Preparation): boolean => migrations.length + sql.length > 0
  const first = preparationOf(site, before)
  if (hasTables(first) || migratesItself(site.sources)) return first
  for (const own of workspacesOf(site.own, site.shell.packages)) {
    const { folder } = own
    if (prepared.has(folder)) continue
    const other = preparationOf(
      { ...site, own, sources: sourcesIn(folder), shell: { ...site.shell, folder } },
      [],
    )
    if (!hasTables(other)) continue
    prepared.add(folder)
    return {
      ...other,
      steps: [...other.steps, ...first.steps],
      notes: [...other.notes, ...leftOut(before.filter((call) => !isRunnable(call)))],
    }
  }
  return first
}

/** Returns the packages of the project on which a package depends, the nearest first. */
function workspacesOf(own: Package, packages: readonly Package[]): Package[] {
  const found = new Set([own])
  for (const { installed } of found)
    for (const one of packages)
      if (one.folder !== own.folder && installed.includes(one.name ?? '')) found.add(one)
  return [...found].slice(1)
}

function preparationOf(site: PackageContext, before: readonly Call[]): Preparation {
  const { own, sources, servers } = site
  const given = before.filter((call) => isStep(call) || (isRunnable(call) && !runsBeside(call)))
  const hasDatabase = servers.some(({ kind }) => isDatabase(kind)) || hasSqlite(own.dependencies)
  const stated = given.filter((call) => isStep(call) && !says(call, SEEDS))
  if (!hasDatabase) {
    const steps = given.filter(isRunnable)
    return {
      steps,
      migrations: stated,
      sql: [],
      notes: leftOut(before.filter((call) => !steps.includes(call))),
    }
  }
  const files = sqlIn(sources)
  const applied = servers.some(({ kind }) => isSql(kind)) ? files.flatMap(inJournal) : []
  const migrations = migrationsOf(site, stated, files.length > 0, applied.length > 0)
  const seeds = given.some((call) => says(call, SEEDS)) ? [] : seedsOf(site)
  const ordered =
    migrations === stated ? given : [...migrations, ...given.filter((one) => !stated.includes(one))]
  const calls = [...ordered, ...seeds].filter(
    (call, i, all) => all.findIndex(({ text }) => text === call.text) === i,
  )
  const isMigrated = migrations.some(isRunnable) || migratesItself(sources)
  const sql = isMigrated ? [] : applied
  const notes = [
    ...leftOut(before.filter((call) => !given.includes(call))),
    ...unusable(site, calls, isMigrated || sql.length > 0),
    ...files
      .filter((one) => sql.length > 0 && !sql.includes(one))
      .map(
        (folder) => `\`schema\` has only those files of ${nameOf(folder)} that its meta/_journal.json lists`,
      ),
    ...(hasNativePrisma(site) ? [NATIVE_PRISMA] : []),
    ...(lacksPrismaClient(site) ? ['the Prisma client may be missing: run npx prisma generate'] : []),
  ]
  return {
    steps: calls.filter(isRunnable).map(withDirection),
    migrations: migrations.map(withDirection),
    sql,
    spareSql: migrations.some(isRunnable) ? applied : [],
    notes,
  }
}

/**
 * Returns the commands that create the tables.
 *
 * @param hasSql - whether the package has SQL migrations
 * @param isSchema - whether a server can take them as its `schema`
 */
function migrationsOf(site: PackageContext, stated: Call[], hasSql: boolean, isSchema: boolean): Call[] {
  const found =
    [stated, scripted(site, MIGRATES), usualCalls(site, 'migrate')].find((calls) => calls.length > 0) ?? []
  if (hasSql && (isSchema || found.some(isRunnable) || migratesItself(site.sources))) return found
  const pushes = decided(PUSHES, site) ?? []
  return pushes.length > 0 ? pushes : found
}

const runsBeside = ({ scripts }: Call): boolean => scripts.some((name) => isAmong(name, 'concurrently run-p'))

/** Returns the notes about commands of a program's line that the scenario lacks. */
export const leftOut = (calls: readonly Pick<Call, 'text'>[]): string[] =>
  calls.map(({ text }) => `"${text}" is left out of the command that starts the program`)

function seedsOf(site: PackageContext): Call[] {
  const calls = scripted(site, SEEDS)
  return calls.length > 0 ? calls : (decided(UNSCRIPTED_SEEDS, site) ?? [])
}

/** The commands that write the SQL for a schema in code. */
export const WITHOUT_MIGRATIONS: readonly Decision<PackageContext, string>[] = [
  {
    name: 'prisma-without-migrations',
    reason: 'Projects that use `prisma db push` commit no SQL. Version 7 has renamed the option.',
    decide({ own, sources: { files, prisma } }) {
      const schema = files.find((file) => file.endsWith('.prisma'))
      if (schema === undefined || !/postgres|mysql/.test(prisma)) return undefined
      const option = isBeforeSeven(own, 'prisma') ? '--to-schema-datamodel' : '--to-schema'
      return `npx prisma migrate diff --from-empty ${option} ${relative(own.folder, schema).replaceAll(sep, '/')} --script --output schema.sql`
    },
  },
]

/** Returns the notes about steps that cannot run, and about a schema that exists only as code. */
function unusable(site: PackageContext, calls: readonly Call[], hasSchema: boolean): string[] {
  const { own, kinds, servers, sources } = site
  const server = servers.find(({ kind }) => isSql(kind))
  const command = sqlIn(sources).length === 0 ? decided(WITHOUT_MIGRATIONS, site) : undefined
  const remedy = `give ${(server?.kind ?? kinds.find(isSql)!).source.server.definition.name}() a \`schema\``
  const notes = calls
    .filter((call) => !isRunnable(call) && !(isNative(call) && (hasSchema || command !== undefined)))
    .map((call) =>
      isNative(call)
        ? `"${call.text}" starts a native program, and no SQL migrations were found: ${remedy}`
        : `"${call.text}" is not an installed Node program: install ${TOOLS.find(({ migrate }) => migrate?.[1].split(' ')[0] === call.text.split(' ')[0])?.tool ?? 'it'} and init again, add it to \`setUp\`, or ${remedy}`,
    )
  return command === undefined
    ? notes
    : [
        `no SQL migrations were found: run "${command}" in the folder "${nameOf(own.folder)}", and init again`,
        ...notes,
      ]
}

/** Returns the commands of the best script with these words. */
function scripted({ own, shell, kinds, servers }: PackageContext, rules: readonly Listing[]): Call[] {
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

function isBeforeSeven({ folder }: Package, name: string): boolean {
  const installed = installedAt(folder, name)
  return Number.parseInt(String(settingsIn(installed && join(installed, 'package.json')).version)) < 7
}

const NATIVE_PRISMA = `Prisma's native engine cannot run in a simulation: use Prisma 7, or engineType = "client" with a driver adapter`
const hasNativePrisma = ({ own, sources }: PackageContext): boolean =>
  sources.prisma !== '' &&
  isBeforeSeven(own, '@prisma/client') &&
  !/"(client|queryCompiler)"/.test(sources.prisma)

const lacksPrismaClient = ({ own, sources }: PackageContext): boolean =>
  sources.prisma.includes('prisma-client-js') &&
  !isFile(join(installedAt(own.folder, '.prisma/client') ?? own.folder, 'schema.prisma'))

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
    (file) => hasWord(wordsIn(basename(file)), listOf(SEEDS)) && !file.startsWith(schema ?? ''),
  )
  return schema === undefined ? [] : [schema, ...seeds.slice(0, 1)]
}

/** Drizzle applies only the files in its journal. Returns these if a folder has others too, and else the path itself. */
function inJournal(path: string): string[] {
  const entries = Object.values(settingsIn(join(path, 'meta/_journal.json')).entries ?? {})
  const listed = entries.map((one) => `${String(fieldsOf(one).tag)}.sql`)
  const present = namesIn(path).filter((name) => name.endsWith('.sql'))
  const applied = listed.filter((name) => present.includes(name))
  return applied.length === 0 || applied.length === present.length
    ? [path]
    : applied.map((name) => join(path, name))
}
