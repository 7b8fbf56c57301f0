import { basename, dirname, extname, join, resolve } from 'node:path'
import { quote } from 'shell-quote'
import { type Call, callTo, type Command, deeper } from './call.js'
import { fileAt, moduleFile, pm2File } from './entry.js'
import { packageIn, settingsIn, stringsIn } from './files.js'
import { decided, type Decision, isAmong, type Listing, listOf } from './rules.js'

/** Programs that run a JavaScript or TypeScript file. */
export const RUNNERS =
  'node nodejs nodemon node-dev ts-node ts-node-* tsnd tsx babel-node esno esr jiti vite-node swc-node bun forever supervisor pm2 pm2-*'
/** Those that also take their options after the file, and that start the main file by default. */
const MONITORS = 'nodemon supervisor pm2 pm2-*'
/** Their options that take a value. */
const WITH_VALUE =
  '-r -w -i -e -P -C -O -x --require --import --loader --experimental-loader --env-file --env-file-if-exists --watch-path --ignore --ext --exec --delay ' +
  '--signal --config --project --tsconfig --compiler --compiler-options --conditions --include --exclude --extensions --presets --name --env --instances'

/** Modules of `--require` that are left out. */
export const BUILT_IN: readonly Listing[] = [
  {
    name: 'preloaded-compiler',
    reason: 'The simulation compiles TypeScript and loads variables itself.',
    list: 'ts-node ts-node/* tsx tsx/* tsconfig-paths/* @swc/* @swc-node/* @babel/register babel-register esbuild-register esbuild-register/* sucrase/* jiti/* esm source-map-support/* dotenv*',
  },
]

/** The command of a runner, taken apart. */
interface Run extends Command {
  readonly path: string | undefined
  readonly args: readonly string[]
  /** Returns the values of the options in a list. */
  readonly valuesOf: (list: string) => string[]
}

/** Runners that start another command in place of a file. */
export const DETOURS: readonly Decision<Run, Call[]>[] = [
  {
    name: 'node-run',
    reason: '`node --run` starts a script of the package.',
    decide: ({ name, path = '', args, shell, valuesOf, follow }) =>
      name === 'node' && valuesOf('--run').length > 0
        ? follow(['npm', 'run', path, ...args], shell)
        : undefined,
  },
  {
    name: 'nodemon-exec',
    reason: 'nodemon starts the command of its option or its configuration.',
    decide({ name, path, args, shell, valuesOf, line }) {
      if (name !== 'nodemon') return undefined
      const settings = settingsIn(join(shell.folder, valuesOf('--config')[0] ?? 'nodemon.json'))
      const [exec] = [...valuesOf('-x --exec'), ...stringsIn(settings.exec)]
      return exec === undefined
        ? undefined
        : line(`${exec} ${quote([...stringsIn(path), ...args])}`, deeper(shell, name))
    },
  },
  {
    name: 'adonis-ace',
    reason:
      'The file ace.js of AdonisJS only adds a compiler, and `ace serve` starts the server in another process.',
    decide(run) {
      const { path = '', args, shell } = run
      const file = fileAt(
        shell.folder,
        join(dirname(path), args[0] === 'serve' ? 'bin/server' : 'bin/console'),
      )
      if (!isAmong(basename(path), 'ace ace.js') || file === undefined) return undefined
      return args[0] === 'build' ? [] : [callTo(run, file, args[0] === 'serve' ? [] : args)]
    },
  },
  {
    name: 'runner-of-command',
    reason: 'Scripts pass the command of a package to a runner, to give that options.',
    decide: ({ path, args, shell, follow }) =>
      path?.includes('node_modules/.bin/') ? follow([path, ...args], shell) : undefined,
  },
]

/** Returns the calls of a command such as `node -r ./trace.js server.js`. */
export function callsOfRunner(command: Command): Call[] {
  const run = parsed(command)
  const detour = decided(DETOURS, run)
  if (detour !== undefined) return detour
  const { name, rest, args, valuesOf, shell } = run
  const { folder, envFiles } = shell
  return [
    {
      ...callTo(command, fileOf(run), args),
      envFiles: [...envFiles, ...valuesOf('--env-file*').map((file) => resolve(folder, file))],
      text: [name, ...rest].join(' '),
      preload: valuesOf('-r --require --import').flatMap((one) =>
        isAmong(one, listOf(BUILT_IN)) ? [] : (moduleFile(folder, one) ?? []),
      ),
    },
  ]
}

function fileOf({ name, path, shell: { folder } }: Run): string | undefined {
  const isMain = path === '.' || (path === undefined && isAmong(name, MONITORS))
  const written = isMain ? (packageIn(folder).main ?? 'index') : path
  const found = written === undefined ? undefined : fileAt(folder, written)
  if (found === undefined || !name.startsWith('pm2')) return found
  const isConfig = isAmong(extname(found), '.json .yml .yaml') || found.endsWith(`config${extname(found)}`)
  return isConfig ? pm2File(folder, found) : found
}

function parsed(command: Command): Run {
  const { name } = command
  const rest = [...command.rest]
  const options: (readonly [string, string])[] = []
  const args: string[] = []
  let path: string | undefined
  for (let word; (word = rest.shift()) !== undefined;) {
    if (path !== undefined && !(isAmong(name, MONITORS) && word.startsWith('-'))) args.push(word)
    else if (word === '--') args.push(...(path === undefined ? [] : rest.splice(0)))
    else if (word.startsWith('-')) options.push(optionOf(name, word, rest))
    else if (!(isAmong(word, 'watch start run') && isAmong(name, 'tsx pm2 pm2-* forever bun'))) path = word
  }
  const valuesOf = (list: string): string[] =>
    options.flatMap(([option, value]) => (isAmong(option, list) ? [value] : []))
  return { ...command, path, args, valuesOf }
}

/** Returns an option and its value, which it may take from the next words. */
function optionOf(runner: string, word: string, next: string[]): readonly [string, string] {
  const [option, ...inline] = word.split('=')
  if (inline.length > 0) return [option, inline.join('=')]
  const hasValue =
    isAmong(option, WITH_VALUE) ||
    (option === '--watch' && isAmong(runner, 'nodemon node-dev ts-node-dev tsnd pm2-dev'))
  return [option, hasValue ? (next.shift() ?? '') : '']
}
