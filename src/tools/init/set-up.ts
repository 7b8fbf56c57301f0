import { basename, dirname, join } from 'node:path'
import { type Call, callsOf, type Shell } from './commands.js'
import { installedAt } from './entry.js'
import { filesBelow, isFile, isFolder, type Package, type Sources } from './files.js'
import { type Found, isSql } from './servers.js'

/** How the database of a program gets its tables and its first rows. */
export interface Preparation {
  readonly steps: readonly Call[]
  /** Files and folders with SQL, for PostgreSQL or MySQL. */
  readonly sql: readonly string[]
  readonly notes: readonly string[]
}

const MIGRATES = /migrat|schema:sync|db[:-](init|push|sync|deploy|up)|(init|setup)[:-]?db/i
const SEEDS = /seed(?!bed)/i
/** Words of commands that write migrations, undo them, or only show them. */
const OTHER_WORK =
  /(^|[^a-z])(generate|gen|create|make|new|add|revert|rollback|undo|down|reset|refresh|fresh|redo|drop|status|show|list|check|test|e2e|studio|unlock|clean|clear|destroy|delete)($|[^a-z])/i
/** Tools that start native programs. Their migrations are plain SQL. */
const OF_SQL = /^(prisma|drizzle-kit|dbmate|flyway|goose|psql|mysql |mariadb |migrate -|supabase)/
/** Commands for projects that have a tool and its configuration, but no script. */
const USUAL = [
  { tool: 'knex', sign: /[\\/]knexfile\.\w+$/, command: 'knex migrate:latest' },
  { tool: 'sequelize-cli', sign: /[\\/]migrations[\\/].*js$/, command: 'sequelize db:migrate' },
  { tool: 'node-pg-migrate', sign: /[\\/]migrations[\\/]/, command: 'node-pg-migrate up' },
  { tool: 'migrate-mongo', sign: /[\\/]migrate-mongo-config\.\w+$/, command: 'migrate-mongo up' },
]

/** Returns whether a command prepares a database. */
export const isStep = (call: Call): boolean => MIGRATES.test(wordsOf(call)) || SEEDS.test(wordsOf(call))

/** Returns a command with the name of its script, unless that script also starts the program. */
function wordsOf({ text, scripts }: Call): string {
  const script = basename(scripts.at(-1)?.split(' ').at(-1) ?? '')
  return /start|serve|\.sh$/.test(script) ? text : `${text} ${script}`
}

/** Adds the direction to a script that leaves it to its caller, as in `npm run migrate up`. */
function withDirection(call: Call): Call {
  const needsOne =
    /^(node-pg-migrate|db-migrate|migrate-mongo)\b|bin\/node-pg-migrate/.test(call.text) &&
    !call.args.includes('up')
  return needsOne ? { ...call, args: [...call.args, 'up'] } : call
}

/**
 * Finds the migrations and seed scripts of a package.
 *
 * @param before - the commands that run before the program in its container, or in containers of their own
 */
export function preparationOf(
  own: Package,
  sources: Sources,
  shell: Shell,
  before: readonly Call[],
  servers: readonly Found[],
): Preparation {
  const has = (word: string): boolean => servers.some(({ kind }) => kind.word === word)
  const sqlWord = servers.find(({ kind }) => isSql(kind))?.kind.word
  const hasDatabase =
    sqlWord !== undefined || has('mongodb') || own.dependencies.some((name) => name.includes('sqlite'))
  if (!hasDatabase) return { steps: before.filter(isStep).filter(isRunnable), sql: [], notes: [] }
  const scripted = (pattern: RegExp): Call[] => {
    const isForOther = (name: string): boolean =>
      has('mongodb')
        ? sqlWord === undefined && /relational|sql|postgres/.test(name)
        : /document|mongo/.test(name)
    const names = [...own.scripts.keys()]
      .filter(
        (name) =>
          pattern.test(name) &&
          !OTHER_WORK.test(name) &&
          !/^(pre|post)(?!gres)|start/.test(name) &&
          !isForOther(name),
      )
      .sort(
        (a, b) =>
          Number(/run|up|latest|deploy|all/.test(b)) - Number(/run|up|latest|deploy|all/.test(a)) ||
          a.length - b.length,
      )
    const lists = names.map((name) =>
      callsOf(`npm run '${name}'`, shell).filter(({ args }) => !args.some(isOtherWork)),
    )
    return lists.find((calls) => calls.some(isRunnable)) ?? lists.find((calls) => calls.length > 0) ?? []
  }
  const usual = USUAL.filter(
    ({ tool, sign }) => own.installed.includes(tool) && sources.files.some((file) => sign.test(file)),
  )
  const given = before.filter(isStep)
  const seedsGiven = given.filter((call) => SEEDS.test(wordsOf(call)))
  const migrations =
    [
      given.filter((call) => !seedsGiven.includes(call)),
      scripted(MIGRATES),
      usual.flatMap(({ command }) => callsOf(command, shell)),
    ].find((calls) => calls.length > 0) ?? []
  const calls = [...migrations, ...(seedsGiven.length > 0 ? seedsGiven : scripted(SEEDS))].filter(
    (call, i, all) => all.findIndex(({ text }) => text === call.text) === i,
  )
  const steps = calls.filter(isRunnable).map(withDirection)
  const isMigrated = migrations.some(isRunnable) || migratesItself(sources)
  const sql = sqlWord !== undefined && !isMigrated ? sqlIn(sources) : []
  const missed = calls.filter(
    (call) => !isRunnable(call) && !(OF_SQL.test(call.text) && (isMigrated || sql.length > 0)),
  )
  const notes = missed.map(({ text }) =>
    OF_SQL.test(text)
      ? `"${text}" starts a native program, and no SQL migrations were found: give ${sqlWord ?? 'postgres'}() a \`schema\``
      : `"${text}" is not an installed Node program: install it and add it to \`setUp\`, or give ${sqlWord ?? 'postgres'}() a \`schema\``,
  )
  if (
    sources.prisma !== '' &&
    !isFile(join(installedAt(own.folder, '.prisma/client') ?? own.folder, 'schema.prisma')) &&
    sources.prisma.includes('prisma-client-js')
  )
    notes.push('the Prisma client may be missing: run npx prisma generate')
  return { steps, sql, notes }
}

const isRunnable = ({ file, text }: Call): boolean => file !== undefined && !OF_SQL.test(text)

const isOtherWork = (word: string): boolean => !/^-|[./]/.test(word) && OTHER_WORK.test(word)

/** Returns whether the program applies SQL files at its start. Applying them before would make it fail. */
function migratesItself({ code }: Sources): boolean {
  return [...code.values()].some((text) =>
    /drizzle-orm\/[\w-]+\/migrator|['"](postgrator|postgres-migrations|umzug)['"]/.test(text),
  )
}

/** Returns the folder with the SQL migrations of a package, or its file with the schema. */
function sqlIn({ files }: Sources): string[] {
  const all = files.filter((file) => file.endsWith('.sql'))
  const folders = all.map((file) =>
    basename(file).match(/^(migration|up)\.sql$/) ? dirname(dirname(file)) : dirname(file),
  )
  const folder = folders.find(
    (one) => /migrat|drizzle/i.test(basename(one)) || isFile(join(one, 'meta/_journal.json')),
  )
  const schema =
    folder ?? all.find((file) => /schema|init|structure|tables|setup|database|db\.sql/i.test(basename(file)))
  const seeds = all.filter((file) => /^seeds?(_data)?\.sql$/.test(basename(file)) && dirname(file) !== folder)
  return schema === undefined ? [] : [schema, ...seeds.slice(0, 1)]
}

/** Returns the SQL files that the container of PostgreSQL or MySQL runs at its first start. */
export function firstSqlOf({ service }: Found): string[] {
  return (service?.volumes ?? [])
    .filter(({ target }) => target.startsWith('/docker-entrypoint-initdb.d'))
    .sort((a, b) => (a.target < b.target ? -1 : 1))
    .flatMap(({ source }) =>
      isFolder(source) ? filesBelow(source).filter((file) => dirname(file) === source) : [source],
    )
    .filter((file) => file.endsWith('.sql') && isFile(file))
}
