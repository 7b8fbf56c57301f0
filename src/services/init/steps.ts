/** Tells what a command does, by its words. */
import { basename } from 'node:path'
import type { Call } from './call.js'
import { hasWord, isAmong, type Listing, listOf, wordsIn } from './rules.js'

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

/** Commands that are not the program of a package. */
export const NO_SERVICE: readonly Listing[] = [
  {
    name: 'tool-for-pages',
    reason: 'These tools serve code that runs in a browser or on a phone.',
    list: 'react-scripts craco ng vue-cli-service webpack-dev-server parcel expo react-native gatsby docusaurus storybook serve http-server',
  },
  {
    name: 'tool-for-packages',
    reason: 'These tools start other packages, or tests.',
    list: 'turbo lerna nx jest mocha vitest',
  },
]

export const isNoService = ({ text }: Call): boolean => isAmong(text.split(' ')[0], listOf(NO_SERVICE))

export const says = (call: Call, rules: readonly Listing[]): boolean =>
  hasWord(wordsOfCall(call), listOf(rules))

/** Returns whether a command prepares a database. */
export const isStep = (call: Call): boolean => says(call, MIGRATES) || says(call, SEEDS)

/** Returns the words of a command and of its script's name, unless that script also starts the program. */
function wordsOfCall({ text, scripts }: Call): string[] {
  const script = wordsIn(basename(scripts.at(-1)?.split(' ').at(-1) ?? ''))
  return [...wordsIn(text), ...(hasWord(script, 'start serve server sh') ? [] : script)]
}

/** golang-migrate is called `migrate`, and begins with an option. A script may also name the file of a tool. */
export const isNative = ({ text }: Call): boolean =>
  [text.split(' ')[0], /node_modules\/([\w-]+)/.exec(text)?.[1] ?? ''].some((name) =>
    isAmong(name, listOf(NATIVE)),
  ) || text.startsWith('migrate -')

export const isRunnable = (call: Call): boolean =>
  call.file !== undefined && (call.isSimulated ?? !isNative(call)) && !isNoService(call)

/** Options and paths may contain any word. */
export const isOtherWork = (argument: string): boolean =>
  !/^-|[./]/.test(argument) && hasWord(wordsIn(argument), listOf(OTHER_WORK))
