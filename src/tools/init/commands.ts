import { basename, join, relative, resolve } from 'node:path'
import { parse, quote } from 'shell-quote'
import { commandFile, fileAt, moduleFile, nestFile, pm2File } from './entry.js'
import type { Variables } from './env-files.js'
import {
  firstFile,
  isFile,
  isFolder,
  type Package,
  packageIn,
  settingsIn,
  stringsIn,
  textOf,
} from './files.js'

/** The surroundings of a command. */
export interface Shell {
  readonly folder: string
  /** The variables that the command itself sets. */
  readonly env: Variables
  readonly envFiles: readonly string[]
  /** The variables that it can read in addition. */
  readonly outer: Variables
  /** The packages of the project. */
  readonly packages: readonly Package[]
  /** The scripts that have led to the command. */
  readonly scripts: readonly string[]
}

/** A command after all scripts and wrappers have been followed. */
export interface Call extends Shell {
  readonly text: string
  /** The file that Node runs. Undefined if it is no Node program, or is not installed. */
  readonly file: string | undefined
  readonly args: readonly string[]
  readonly preload: readonly string[]
}

/** Programs that run a JavaScript or TypeScript file. */
const RUNNER =
  /^(node|nodejs|nodemon|node-dev|ts-node(-dev|-esm|-script|-transpile-only)?|tsnd|tsx|babel-node|esno|esr|jiti|vite-node|swc-node|bun|forever|supervisor|pm2(-runtime|-dev|-docker)?)$/
/** Their options that take a value. */
const WITH_VALUE =
  /^(-[rwiePCOx]|--(require|import|(experimental-)?loader|env-file(-if-exists)?|watch-path|ignore|ext|exec|delay|signal|config|project|tsconfig|compiler(-options)?|conditions|include|exclude|extensions|presets|name|env|instances))$/
/** Modules that compile TypeScript or load variables. The simulation does both itself. */
const BUILT_IN =
  /^(ts-node|tsx|tsconfig-paths|@swc(-node)?\/|@babel\/register|babel-register|esbuild-register|sucrase|jiti|esm$|source-map-support|dotenv)/
/** Commands that run the rest of their line. */
const WRAPPER =
  /^(exec|env|export|time|cross-env(-shell)?|npx|pnpx|bunx|dumb-init|tini|env-cmd|dotenv|dotenvx|dotenv-flow)$/
/** Commands that build, check or wait. A simulation needs none of them. */
const NEEDLESS =
  /^(tsc|tsc-alias|tsup|swc|babel|esbuild|webpack|rollup|vite|rimraf|del|del-cli|shx|rm|cp|mv|mkdir|chmod|copyfiles|cpx|ncp|echo|printf|set|sleep|true|exit|eslint|prettier|husky|pino-pretty|bunyan|wait-on|wait-port|wait|nc|pg_isready|if|fi|while|until|done|\[+)$/
const DEEPEST = 12

/** Returns the programs that a line of a shell would start, in order. Nothing is run. */
export function callsOf(command: string, start: Shell): Call[] {
  if (start.scripts.length > DEEPEST) return []
  let shell = start
  const calls: Call[] = []
  for (const words of command.split('\n').flatMap((line) => commandsIn(line, start))) {
    if (words[0] === 'cd') {
      const folder = resolve(shell.folder, words[1] ?? '.')
      if (isFolder(folder) && !words[1]?.startsWith('/')) shell = { ...shell, folder }
    } else if (/^(export|set)$/i.test(words[0])) shell = withAssignments(words.slice(1), shell)[1]
    else calls.push(...follow(words, shell))
  }
  return calls
}

/** Splits a line into the words of its commands. Alternatives after `||`, pipes and redirections are left out. */
function commandsIn(line: string, { env, outer }: Shell): string[][] {
  const commands: string[][] = [[]]
  let isSkipped = false
  let parts: ReturnType<typeof parse> = []
  try {
    const text = line
      .replace(/\s\d?>&\d/g, '')
      .replace(/\$\{(\w+):?-([^}]*)\}/g, (_, name: string, other: string) =>
        env.has(name) || outer.has(name) ? `\${${name}}` : other,
      )
    parts = parse(text, (name) => env.get(name) ?? outer.get(name) ?? '')
  } catch {
    // A line with other features of a shell starts no program that could be found.
  }
  for (const part of parts) {
    const word = typeof part === 'string' ? part : 'pattern' in part ? part.pattern : undefined
    if (word !== undefined) {
      if (!isSkipped) commands.at(-1)!.push(word)
    } else {
      isSkipped = !(typeof part === 'object' && 'op' in part && ['&&', ';', '&'].includes(part.op))
      commands.push([])
    }
  }
  return commands.filter((words) => words.length > 0)
}

/** Moves the assignments at the beginning of a command into its surroundings. */
function withAssignments(words: readonly string[], shell: Shell): [string[], Shell] {
  const env = new Map(shell.env)
  const rest = [...words]
  for (let found; (found = /^([a-z_]\w*)=(.*)$/is.exec(rest[0] ?? '')); rest.shift())
    if (!/^(NODE_OPTIONS|TS_NODE_.*)$/.test(found[1])) env.set(found[1], found[2])
  return [rest, { ...shell, env }]
}

function follow(given: readonly string[], before: Shell): Call[] {
  const [words, shell] = withAssignments(given, before)
  if (words.length === 0) return []
  const [first, ...rest] = words
  const name = basename(first).replace(/(?<=.)@.*/, '')
  const call = (file: string | undefined, args = rest): Call[] => [
    {
      ...shell,
      text: words.join(' '),
      file,
      args: args.map((one) => sourceArgument(shell.folder, one)),
      preload: [],
    },
  ]
  if (/^(then|else|do)$/.test(name)) return follow(rest, shell)
  if (NEEDLESS.test(name)) return []
  if (WRAPPER.test(name)) return unwrapped(name, rest, shell)
  if (/^(npm|yarn|pnpm)$/.test(name) || (name === 'bun' && !/\.\w+$/.test(rest.at(-1) ?? '')))
    return ofScript(rest, shell)
  if (/^(wait-for|dockerize)/.test(name))
    return rest.includes('--') ? follow(rest.slice(rest.indexOf('--') + 1), shell) : []
  if (/^(ba|a|da|z)?sh$/.test(name))
    return /^-\w*c$/.test(rest[0]) ? callsOf(rest[1] ?? '', deeper(shell, name)) : follow(rest, shell)
  if (name.endsWith('.sh')) return ofShellScript(first, rest, shell)
  if (/^(concurrently|npm-run-all|run-[sp])$/.test(name))
    return rest
      .filter((word) => !word.startsWith('-'))
      .flatMap((word) =>
        callsOf(
          name === 'concurrently' ? word.replace(/^(npm|yarn|pnpm):/, 'npm run ') : `npm run ${word}`,
          deeper(shell, name),
        ),
      )
      .filter(({ file }) => file !== undefined)
  if (RUNNER.test(name)) return ofRunner(name, rest, shell)
  if (name === 'nest') return rest[0] === 'start' ? call(nestFile(shell.folder, rest[1]), []) : []
  // These variants only add ts-node.
  if (name.startsWith('typeorm-ts-node')) return call(commandFile(shell.folder, 'typeorm'))
  // The server for development compiles in other processes.
  if (name === 'next') return rest[0] === 'build' ? [] : call(commandFile(shell.folder, name), ['start'])
  if (name === 'fastify')
    return call(
      commandFile(shell.folder, name),
      rest.filter((word) => !/^(-w|--watch)$/.test(word)),
    )
  return call(
    first.includes('/') && !first.includes('.bin/')
      ? fileAt(shell.folder, first)
      : commandFile(shell.folder, name),
  )
}

const deeper = (shell: Shell, script: string): Shell => ({ ...shell, scripts: [...shell.scripts, script] })

/** Replaces the path of a file that has not been built by that of its source. */
function sourceArgument(folder: string, word: string): string {
  const [, option = '', path] = /^(--?[\w-]+=)?(.*\.[cm]?js)$/.exec(word) ?? []
  const file = path === undefined || isFile(resolve(folder, path)) ? undefined : fileAt(folder, path)
  return file === undefined ? word : option + relative(folder, file)
}

function unwrapped(name: string, words: readonly string[], shell: Shell): Call[] {
  const rest = words.slice(name === 'dotenvx' ? 1 : 0)
  const envFiles = [...shell.envFiles]
  const readsFiles = /env-cmd|dotenv/.test(name)
  while (rest[0]?.startsWith('-')) {
    const [option, inline] = rest.shift()!.split('=')
    if (readsFiles && /^(-[ef]|--(env-)?file)$/.test(option))
      envFiles.push(resolve(shell.folder, inline ?? rest.shift() ?? ''))
    else if (/^(-[cp]|--package)$/.test(option) && inline === undefined && !rest[0]?.startsWith('-'))
      rest.shift()
  }
  return follow(rest, { ...shell, envFiles })
}

function ofScript(words: readonly string[], shell: Shell): Call[] {
  let { folder } = shell
  const rest: string[] = []
  for (let i = 0; i < words.length; i++) {
    const [option, inline] = words[i].split('=')
    if (
      !words.slice(0, i).includes('--') &&
      /^(-[wFC]|workspace|--(workspace|filter|prefix|cwd|dir))$/.test(option)
    ) {
      const value = inline ?? words[++i] ?? ''
      folder = shell.packages.find(({ name }) => name === value)?.folder ?? resolve(folder, value)
    } else if (rest.length > 0 || !/^(-.*|run|run-script)$/.test(words[i])) rest.push(words[i])
  }
  const [name, ...more] = rest
  const args = more.filter((word, i) => word !== '--' || i !== more.indexOf('--'))
  if (
    name === undefined ||
    /^(install|i|ci|rebuild|build)$/.test(name) ||
    shell.scripts.includes(`${folder} ${name}`)
  )
    return []
  const { scripts } = packageIn(folder)
  const inner = deeper({ ...shell, folder }, `${folder} ${name}`)
  const script = scripts.get(name) ?? (name === 'start' ? 'node server.js' : undefined)
  if (script === undefined) return follow(/^(exec|dlx)$/.test(name) ? args : [name, ...args], inner)
  return [...callsOf(scripts.get(`pre${name}`) ?? '', inner), ...callsOf(`${script} ${quote(args)}`, inner)]
}

function ofShellScript(path: string, args: readonly string[], shell: Shell): Call[] {
  // A Dockerfile may have copied it to another folder.
  const copies = ['.', 'scripts', 'docker', '.docker', 'bin'].map((folder) => join(folder, basename(path)))
  const file = firstFile(shell.folder, [path, ...copies])
  if (file === undefined) return follow(args, shell)
  return callsOf(
    textOf(file)
      .replaceAll('\\\n', ' ')
      .replace(/"?\$@"?/g, () => quote(args)),
    deeper(shell, file),
  )
}

function ofRunner(name: string, words: readonly string[], shell: Shell): Call[] {
  const { folder } = shell
  const rest = [...words]
  const options: (readonly [string, string])[] = []
  const isMonitor = /nodemon|supervisor|^pm2/.test(name)
  let path: string | undefined
  const args: string[] = []
  for (let word; (word = rest.shift()) !== undefined;) {
    if (path !== undefined && !(isMonitor && word.startsWith('-'))) args.push(word)
    else if (word === '--') args.push(...(path === undefined ? [] : rest.splice(0)))
    else if (word.startsWith('-')) {
      const [option, inline] = word.split(/=(.*)/s)
      const hasValue = WITH_VALUE.test(option) || (option === '--watch' && /nodemon|-dev$|tsnd/.test(name))
      options.push([option, inline ?? (hasValue ? (rest.shift() ?? '') : '')])
    } else if (!(/^(watch|start|run)$/.test(word) && /tsx|pm2|forever|bun/.test(name))) path = word
  }
  const valuesOf = (pattern: RegExp): string[] =>
    options.flatMap(([option, value]) => (pattern.test(option) ? [value] : []))
  if (name === 'node' && valuesOf(/^--run$/).length > 0) return ofScript([path ?? '', ...args], shell)
  if (name === 'nodemon') {
    const settings = settingsIn(join(folder, valuesOf(/^--config$/)[0] ?? 'nodemon.json'))
    const [exec] = [...valuesOf(/^(-x|--exec)$/), ...stringsIn(settings.exec)]
    if (exec !== undefined)
      return callsOf(`${exec} ${quote([...stringsIn(path), ...args])}`, deeper(shell, name))
  }
  if (path?.includes('node_modules/.bin/')) return follow([path, ...args], shell)
  if (path === '.' || (path === undefined && isMonitor)) path = packageIn(folder).main ?? 'index'
  const found = path === undefined ? undefined : fileAt(folder, path)
  const isConfig =
    found !== undefined && name.startsWith('pm2') && /(config\.c?js|\.json|\.ya?ml)$/.test(found)
  return [
    {
      ...shell,
      envFiles: [...shell.envFiles, ...valuesOf(/^--env-file/).map((file) => resolve(folder, file))],
      text: [name, ...words].join(' '),
      file: isConfig ? pm2File(folder, found) : found,
      args: args.map((word) => sourceArgument(folder, word)),
      preload: valuesOf(/^(-r|--require|--import)$/).flatMap((one) =>
        BUILT_IN.test(one) ? [] : (moduleFile(folder, one) ?? []),
      ),
    },
  ]
}
