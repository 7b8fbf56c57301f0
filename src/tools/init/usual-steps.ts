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

/** The command of an installed tool, for packages that have a file with a word in its path. */
interface UsualCommand extends Rule {
  readonly tool: string
  readonly word: string
  readonly command: string
}

export const USUAL_COMMANDS: readonly UsualCommand[] = [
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
  {
    name: 'adonis-without-script',
    reason: 'AdonisJS has its own commands. In production, they ask for a confirmation.',
    tool: '@adonisjs/lucid',
    word: 'migrations',
    command: 'node ace migration:run --force',
  },
  {
    name: 'mikro-orm-without-script',
    reason: 'MikroORM finds its migrations by its configuration.',
    tool: '@mikro-orm/cli',
    word: 'migrations',
    command: 'mikro-orm migration:up',
  },
]

export const USUAL_SEEDERS: readonly UsualCommand[] = [
  {
    name: 'knex-seeds',
    reason: 'knex runs the files of a folder.',
    tool: 'knex',
    word: 'seeds',
    command: 'knex seed:run',
  },
  {
    name: 'sequelize-seeders',
    reason: 'sequelize-cli runs the files of a folder.',
    tool: 'sequelize-cli',
    word: 'seeders',
    command: 'sequelize db:seed:all',
  },
  {
    name: 'adonis-seeders',
    reason: 'AdonisJS runs the files of a folder.',
    tool: '@adonisjs/lucid',
    word: 'seeders',
    command: 'node ace db:seed',
  },
  {
    name: 'mikro-orm-seeders',
    reason: 'MikroORM runs the class DatabaseSeeder.',
    tool: '@mikro-orm/seeder',
    word: 'database-seeder',
    command: 'mikro-orm seeder:run',
  },
  {
    name: 'typeorm-seeders',
    reason: 'TypeORM has seeders through typeorm-extension, which finds the data source itself.',
    tool: 'typeorm-extension',
    word: 'seeds seeders',
    command: 'typeorm-extension seed:run',
  },
]

/** A library counts without its command, which people run through npx. A note then asks for it. */
export const usualCalls = ({ own, sources, shell }: Folder, commands: readonly UsualCommand[]): Call[] =>
  commands
    .filter(
      ({ tool, word }) =>
        (own.installed.includes(tool) ||
          own.installed.includes(tool.replace(/-cli$/, '').replace(/\/cli$/, '/core'))) &&
        sources.files.some((file) => hasWord(wordsIn(file.slice(own.folder.length)), word)),
    )
    .flatMap(({ command }) => callsOf(command, shell))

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
    decide: (folder) => some(usualCalls(folder, USUAL_SEEDERS)),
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
