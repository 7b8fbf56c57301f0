import { basename, extname, join, resolve } from 'node:path'
import { parse, quote } from 'shell-quote'
import { type Call, callTo, type Command, deeper, type Shell } from './call.js'
import { commandFile, fileAt, nestFile, prismaSeed, standaloneServer } from './entry.js'
import { firstFile, isFolder, packageIn, readText } from './files.js'
import { isAmong, type Listing } from './rules.js'
import { callsOfRunner, RUNNERS } from './runners.js'

/** Commands that start something other than their own file. Any other command is taken for a Node program. */
export const COMMANDS: readonly (Listing & { readonly calls: (command: Command) => Call[] })[] = [
  {
    name: 'shell-keyword',
    reason: 'A command may follow a keyword on its line.',
    list: 'then else do',
    calls: ({ rest, shell }) => follow(rest, shell),
  },
  {
    name: 'needless-command',
    reason: 'A simulation needs no command that builds, checks or waits.',
    list:
      'tsc tsc-alias tsup swc babel esbuild webpack rollup vite rimraf del del-cli shx rm cp mv mkdir chmod copyfiles cpx ncp echo printf set sleep ' +
      'true exit eslint prettier husky pino-pretty bunyan wait-on wait-port wait nc pg_isready if fi while until done [ [[',
    calls: () => [],
  },
  {
    name: 'wrapper',
    reason: 'These commands run the rest of their line.',
    list: 'exec env export time cross-env cross-env-shell npx pnpx bunx dumb-init tini env-cmd dotenv dotenvx dotenv-flow',
    calls: unwrapped,
  },
  {
    name: 'package-manager',
    reason: 'These commands run a script of a package.',
    list: 'npm yarn pnpm',
    calls: ofScript,
  },
  {
    name: 'bun',
    reason: 'Bun runs a file or a script.',
    list: 'bun',
    calls: (command) =>
      extname(command.rest.at(-1) ?? '') === '' ? ofScript(command) : callsOfRunner(command),
  },
  {
    name: 'waits-for-server',
    reason: 'These commands wait for a server or fetch variables from it, and then run what follows --.',
    list: 'wait-for* dockerize doppler infisical op',
    calls: ({ rest, shell }) =>
      rest.includes('--') ? follow(rest.slice(rest.indexOf('--') + 1), shell) : [],
  },
  {
    name: 'shell',
    reason: 'A shell runs the line after -c, or a file.',
    list: 'sh bash ash dash zsh',
    calls: ({ name, rest, shell }) =>
      /^-\w*c$/.test(rest[0]) ? callsOf(rest[1] ?? '', deeper(shell, name)) : follow(rest, shell),
  },
  {
    name: 'several-commands',
    reason: 'These commands run each of their arguments.',
    list: 'concurrently npm-run-all run-s run-p',
    calls: ofEach,
  },
  {
    name: 'runner',
    reason: 'The simulation runs and restarts the file itself.',
    list: RUNNERS,
    calls: callsOfRunner,
  },
  {
    name: 'nest-start',
    reason: '`nest start` compiles in another process, and then runs the main file.',
    list: 'nest',
    calls: (command) =>
      command.rest[0] === 'start'
        ? [callTo(command, nestFile(command.shell.folder, command.rest[1]), [])]
        : [],
  },
  {
    name: 'typeorm-variant',
    reason: 'These variants only add ts-node.',
    list: 'typeorm-ts-node-*',
    calls: (command) => [callTo(command, commandFile(command.shell.folder, 'typeorm'))],
  },
  {
    name: 'next-start',
    reason: 'The server for development compiles in other processes. A standalone build has its own server.',
    list: 'next',
    calls(command) {
      const { folder } = command.shell
      const standalone = standaloneServer(folder)
      if (command.rest[0] === 'build') return []
      return [
        standalone
          ? callTo(command, standalone, [])
          : callTo(command, commandFile(folder, 'next'), ['start']),
      ]
    },
  },
  {
    name: 'prisma-seed',
    reason: '`prisma db seed` starts the command that the project has configured.',
    list: 'prisma',
    calls: (command) =>
      command.rest.slice(0, 2).join(' ') === 'db seed'
        ? callsOf(prismaSeed(command.shell.folder), deeper(command.shell, 'seed'))
        : [callTo(command, commandFile(command.shell.folder, 'prisma'))],
  },
  {
    name: 'fastify-without-watch',
    reason: 'With --watch, the service runs in another process.',
    list: 'fastify',
    calls: (command) => [
      callTo(
        command,
        commandFile(command.shell.folder, 'fastify'),
        command.rest.filter((word) => !isAmong(word, '-w --watch')),
      ),
    ],
  },
]

const DEEPEST = 12
/** Commands that only print, wait or belong to the syntax of a shell. Nothing is lost without them. */
const SILENT =
  'echo printf set sleep true exit wait* ./wait* nc pg_isready if then else fi while until do done [ [['

/** Returns the programs that a line of a shell would start, in order. Nothing is run. */
export function callsOf(command: string, start: Shell): Call[] {
  if (start.scripts.length > DEEPEST) return []
  let shell = start
  const calls: Call[] = []
  const dropped: string[] = []
  for (const { words, isAlternative } of command.split('\n').flatMap((line) => commandsIn(line, start))) {
    const text = isAmong(words[0], SILENT) || words[0].includes('=') ? [] : [words.join(' ')]
    if (isAlternative) dropped.push(...text)
    else if (words[0] === 'cd') {
      const folder = resolve(shell.folder, words[1] ?? '.')
      if (isFolder(folder) && !words[1]?.startsWith('/')) shell = { ...shell, folder }
    } else if (isAmong(words[0].toLowerCase(), 'export set'))
      shell = withAssignments(words.slice(1), shell)[1]
    else {
      const own = follow(words, shell)
      calls.push(...own)
      if (own.length === 0) dropped.push(...text)
    }
  }
  return calls.map((call) => ({ ...call, dropped: [...dropped, ...(call.dropped ?? [])] }))
}

/** Splits a line into the words of its commands. Pipes and redirections are left out. */
function commandsIn(line: string, { env, outer }: Shell): { words: string[]; isAlternative: boolean }[] {
  const commands = [{ words: [] as string[], isAlternative: false }]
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
      if (!isSkipped) commands.at(-1)!.words.push(word)
    } else {
      const operator = typeof part === 'object' && 'op' in part ? part.op : ''
      isSkipped = !['&&', ';', '&', '||'].includes(operator)
      commands.push({ words: [], isAlternative: operator === '||' })
    }
  }
  return commands.filter(({ words }) => words.length > 0)
}

/** Moves the assignments at the beginning of a command into its surroundings. */
function withAssignments(words: readonly string[], shell: Shell): [string[], Shell] {
  const env = new Map(shell.env)
  const rest = [...words]
  for (let found; (found = /^([a-z_]\w*)=(.*)$/is.exec(rest[0] ?? '')); rest.shift())
    if (!isAmong(found[1], 'NODE_OPTIONS TS_NODE_*')) env.set(found[1], found[2])
  return [rest, { ...shell, env }]
}

function follow(given: readonly string[], before: Shell): Call[] {
  const [[first, ...rest], shell] = withAssignments(given, before)
  if (first === undefined) return []
  const name = basename(first).replace(/(?<=.)@.*/, '')
  const command = { name, first, rest, shell, line: callsOf, follow }
  const rule = COMMANDS.find(({ list }) => isAmong(name, list))
  if (rule !== undefined) return rule.calls(command)
  if (name.endsWith('.sh')) return ofShellScript(command)
  const isPath = first.includes('/') && !first.includes('.bin/')
  return [callTo(command, isPath ? fileAt(shell.folder, first) : commandFile(shell.folder, name))]
}

function ofEach({ name, rest, shell }: Command): Call[] {
  const lineOf = (word: string): string =>
    name === 'concurrently' ? word.replace(/^(npm|yarn|pnpm):/, 'npm run ') : `npm run ${word}`
  return rest
    .filter((word) => !word.startsWith('-'))
    .flatMap((word) => callsOf(lineOf(word), deeper(shell, name)))
    .filter(({ file }) => file !== undefined)
}

function unwrapped({ name, rest: words, shell }: Command): Call[] {
  const rest = words.slice(name === 'dotenvx' ? 1 : 0)
  const envFiles = [...shell.envFiles]
  const readsFiles = isAmong(name, 'env-cmd dotenv*')
  while (rest[0]?.startsWith('-')) {
    const [option, inline] = rest.shift()!.split('=')
    if (readsFiles && isAmong(option, '-e -f --file --env-file'))
      envFiles.push(resolve(shell.folder, inline ?? rest.shift() ?? ''))
    else if (isAmong(option, '-c -p --package') && inline === undefined && !rest[0]?.startsWith('-'))
      rest.shift()
  }
  return follow(rest, { ...shell, envFiles })
}

/** Returns the folder in which a package manager works, and the words from the name of the script on. */
function scriptIn({ rest: words, shell }: Command): [string, string[]] {
  let { folder } = shell
  const rest: string[] = []
  for (let i = 0; i < words.length; i++) {
    const [option, inline] = words[i].split('=')
    if (
      !words.slice(0, i).includes('--') &&
      isAmong(option, '-w -F -C workspace --workspace --filter --prefix --cwd --dir')
    ) {
      const value = inline ?? words[++i] ?? ''
      folder = shell.packages.find(({ name }) => name === value)?.folder ?? resolve(folder, value)
    } else if (rest.length > 0 || !isAmong(words[i], '-* run run-script')) rest.push(words[i])
  }
  return [folder, rest]
}

function ofScript(command: Command): Call[] {
  const { shell } = command
  const [folder, [name, ...more]] = scriptIn(command)
  const args = more.filter((word, i) => word !== '--' || i !== more.indexOf('--'))
  if (
    name === undefined ||
    isAmong(name, 'install i ci rebuild build') ||
    shell.scripts.includes(`${folder} ${name}`)
  )
    return []
  const { scripts } = packageIn(folder)
  const inner = deeper({ ...shell, folder }, `${folder} ${name}`)
  const script = scripts.get(name) ?? (name === 'start' ? 'node server.js' : undefined)
  if (script === undefined) return follow(isAmong(name, 'exec dlx') ? args : [name, ...args], inner)
  return [...callsOf(scripts.get(`pre${name}`) ?? '', inner), ...callsOf(`${script} ${quote(args)}`, inner)]
}

function ofShellScript({ first: path, rest: args, shell }: Command): Call[] {
  // A Dockerfile may have copied it to another folder.
  const copies = ['.', 'scripts', 'docker', '.docker', 'bin'].map((folder) => join(folder, basename(path)))
  const file = firstFile(shell.folder, [path, ...copies])
  if (file === undefined) return follow(args, shell)
  return callsOf(
    readText(file)
      .replaceAll('\\\n', ' ')
      .replace(/"?\$@"?/g, () => quote(args)),
    deeper(shell, file),
  )
}
