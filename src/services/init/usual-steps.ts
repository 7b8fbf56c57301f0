/** Finds the migrations and seed scripts of projects that have no script for them. */
import { relative, sep } from 'node:path'
import { quote } from 'shell-quote'
import { type Call, deeper, type Shell } from './call.js'
import { callsOf } from './commands.js'
import type { Package, Sources } from './files.js'
import { type Decision, hasWord, type Rule, wordsIn } from './rules.js'

/** The files of a package. */
export interface Folder {
  readonly own: Package
  readonly sources: Sources
  readonly shell: Shell
}

/** A command, for packages that have a file with one of these words in its path. */
type UsualCommand = readonly [words: string, command: string]

/** A tool that finds its files itself. */
interface Tool extends Rule {
  /** The package that has its commands. */
  readonly tool: string
  readonly migrate?: UsualCommand
  readonly seed?: UsualCommand
}

export const TOOLS: readonly Tool[] = [
  {
    name: 'knex-without-script',
    reason: 'knex finds its files by its knexfile.',
    tool: 'knex',
    migrate: ['knexfile', 'knex migrate:latest'],
    seed: ['seeds', 'knex seed:run'],
  },
  {
    name: 'sequelize-without-script',
    reason: 'sequelize-cli finds the folders itself.',
    tool: 'sequelize-cli',
    migrate: ['migrations', 'sequelize db:migrate'],
    seed: ['seeders', 'sequelize db:seed:all'],
  },
  {
    name: 'pg-migrate-without-script',
    reason: 'node-pg-migrate finds the folder itself.',
    tool: 'node-pg-migrate',
    migrate: ['migrations', 'node-pg-migrate up'],
  },
  {
    name: 'migrate-mongo-without-script',
    reason: 'migrate-mongo finds its migrations by its configuration.',
    tool: 'migrate-mongo',
    migrate: ['migrate-mongo-config', 'migrate-mongo up'],
  },
  {
    name: 'adonis-without-script',
    reason: 'AdonisJS has its own commands. In production, they ask for a confirmation.',
    tool: '@adonisjs/lucid',
    migrate: ['migrations', 'node ace migration:run --force'],
    seed: ['seeders', 'node ace db:seed'],
  },
  {
    name: 'mikro-orm-without-script',
    reason: 'MikroORM finds its migrations by its configuration.',
    tool: '@mikro-orm/cli',
    migrate: ['migrations', 'mikro-orm migration:up'],
  },
  {
    name: 'mikro-orm-seeders',
    reason: 'MikroORM runs the class DatabaseSeeder.',
    tool: '@mikro-orm/seeder',
    seed: ['database-seeder', 'mikro-orm seeder:run'],
  },
  {
    name: 'typeorm-seeders',
    reason: 'TypeORM has seeders through typeorm-extension, which finds the data source itself.',
    tool: 'typeorm-extension',
    seed: ['seeds seeders', 'typeorm-extension seed:run'],
  },
]

/** A library counts without its command, which people run through npx. A note then asks for it. */
export const usualCalls = ({ own, sources, shell }: Folder, work: 'migrate' | 'seed'): Call[] =>
  TOOLS.flatMap(({ tool, [work]: [words, command] = ['', ''] }) => {
    const names = [tool, tool.replace(/-cli$/, '').replace(/\/cli$/, '/core')]
    const isOwn = (file: string): boolean => hasWord(wordsIn(file.slice(own.folder.length)), words)
    const isUsed = names.some((name) => own.installed.includes(name)) && sources.files.some(isOwn)
    return isUsed ? callsOf(command, shell) : []
  })

const some = (calls: Call[]): Call[] | undefined => (calls.length > 0 ? calls : undefined)

/** The commands that create the tables of a schema in code, for a package without SQL migrations. */
export const PUSHES: readonly Decision<Folder, Call[]>[] = [
  {
    name: 'drizzle-without-migrations',
    reason: 'Projects that use `drizzle-kit push` commit no SQL.',
    decide({ own, sources: { files }, shell }) {
      const config = files.find((file) => /[\\/]drizzle\.config\.([cm]?[jt]s|json)$/.test(file))
      if (config === undefined || !own.installed.includes('drizzle-kit')) return undefined
      const words = [
        'drizzle-kit',
        'push',
        '--force',
        '--config',
        relative(own.folder, config).replaceAll(sep, '/'),
      ]
      return callsOf(quote(words), shell).flatMap((call) =>
        call.file === undefined ? [] : { ...call, isSimulated: true },
      )
    },
  },
]

/** The seed scripts of a package in whose scripts there is none. */
export const UNSCRIPTED_SEEDS: readonly Decision<Folder, Call[]>[] = [
  {
    name: 'seed-of-prisma',
    reason: 'Prisma takes the command from prisma.config.ts, or from the field `prisma` of package.json.',
    decide: ({ shell }) => some(callsOf('prisma db seed', shell)),
  },
  {
    name: 'seed-of-tool',
    reason: 'The seeders of a tool are modules that only this tool can run.',
    decide: (folder) => some(usualCalls(folder, 'seed')),
  },
  {
    name: 'seed-file',
    reason: 'A file such as prisma/seed.ts that no other file imports is run by hand.',
    decide({ own, sources: { code }, shell }) {
      const file = [...code.keys()].find((one) => /[\\/]seeds?(?:[\\/](?:index|main|run))?\.\w+$/.test(one))
      const isImported = [...code].some(
        ([other, text]) =>
          other !== file &&
          /(?:from|import|require)[ (]+['"][^'"]*\/seeds?(?:\/index)?(?:\.\w+)?['"]/.test(text),
      )
      return file === undefined || isImported
        ? undefined
        : callsOf(quote(['node', relative(own.folder, file).replaceAll(sep, '/')]), deeper(shell, 'seed'))
    },
  },
]
