import { readFileSync, realpathSync, statSync } from 'node:fs'
import path from 'node:path'
import { fileURLToPath } from 'node:url'
import { parse as parseEnv } from 'dotenv'
import { InputError, shown } from '../../engine/input/index.js'
import { located } from './callers-folder.js'
import { isGo, loadGo } from './go/load.js'
import { GoProcess, type Host } from './go/process.js'
import { projectOfGo } from './go/sources.js'

/** Options of a program. @public */
export interface ProgramOptions {
  /** Its command-line arguments, from `process.argv[2]` on. Default: none. */
  readonly args?: readonly string[]
  /** Its working directory, relative to the file that calls `programs`. Default: that of the process that runs the simulation. */
  readonly cwd?: string | URL
  /** Files that are loaded before its own, as with `node --require`, relative to the file that calls `programs`. Default: none. */
  readonly preload?: readonly string[]
  /** Its environment, `process.env`. Default: only `NODE_ENV`, which is `production`. */
  readonly env?: Readonly<Record<string, string | undefined>>
  /** A file in the format of dotenv with further variables, relative to the file that calls `programs`. Those of `env` take precedence. Default: none. */
  readonly envFile?: string | URL
  /** Additional files on its machine, by path. The program always sees the files of its project. Default: none. */
  readonly files?: Readonly<Record<string, string | Uint8Array>>
  /** The time after which a supervisor restarts the program when it has ended with any exit code, ms; Infinity for a job that runs once. Default: 1000. */
  readonly restartAfter?: number
  /**
   * Whether an uncaught error may end the program, provided that it is restarted. Default: false, such an error violates
   * `no-uncaught-errors`.
   */
  readonly mayFail?: boolean
  /**
   * Whether other nodes can connect to a server that listens only at `localhost` or 127.0.0.1: `private` refuses them, as real machines do; `reachable` is
   * for services that listen at another address in production. Default: refused, which violates `reachable-servers` if a client connected, and leaves the
   * run undecided if a server connected.
   */
  readonly localhost?: 'private' | 'reachable'
  /**
   * Ports of `localhost` that lead to the same port of another server, like published ports of a container: `{ 9092: 'kafka' }`. Use it for programs with a
   * fixed address in their code. Default: none.
   */
  readonly forward?: Readonly<Record<number, string>>
  /**
   * Modules to load instead of others, by the name that the program imports: `{ sharp: './stub.js', './mailer.js': './fake-mailer.js' }`. Use it for native
   * add-ons, which a simulation cannot run. Relative values are paths relative to the file that calls `programs`. Default: none.
   */
  readonly replace?: Readonly<Record<string, string>>
}

export const optionsOfPrograms: Record<keyof ProgramOptions, true> = {
  args: true,
  cwd: true,
  preload: true,
  env: true,
  envFile: true,
  files: true,
  restartAfter: true,
  mayFail: true,
  localhost: true,
  forward: true,
  replace: true,
}

/** Throws an InputError unless `forward` assigns ports to some of these servers. */
export function checkForward(
  field: string,
  { forward = {} }: ProgramOptions,
  servers: readonly string[],
): void {
  if (typeof forward !== 'object' || forward === null)
    throw new InputError(`${field}.forward`, `${shown(forward)} is not an object such as { 9092: 'kafka' }`)
  for (const [port, name] of Object.entries(forward)) {
    if (!/^[1-9]\d*$/.test(port) || Number(port) > 65_535)
      throw new InputError(`${field}.forward`, `${shown(port)} is not a port from 1 to 65535`)
    if (!servers.includes(name))
      throw new InputError(
        `${field}.forward.${port}`,
        `found ${shown(name)}; expected one of ${servers.join(', ')}`,
      )
  }
}

/** The code that an incarnation runs: a file, a function or the operations of a client. */
export interface Running extends ProgramOptions {
  readonly file?: string
  /** Starts the program if it is written in Go. */
  readonly go?: (host: Host) => void
  /** The folder whose files the program sees. Default: the package that contains `file`. */
  readonly project?: string
  /** Whether the program receives standard input. */
  readonly input?: boolean
  /** Runs the program and returns its exports. */
  readonly main?: () => unknown
  readonly operation?: (input: unknown, exports: unknown) => Promise<void>
}

/**
 * Combines the options of a program. Later ones replace earlier ones; the variables of all `env` and the modules of all `replace` apply.
 *
 * @param field - the option that contains the path, for errors
 * @param folder - the folder to which paths are relative
 * @throws InputError when a file does not exist
 */
export function prepared(
  field: string,
  file: string | URL,
  folder: string,
  ...options: readonly ProgramOptions[]
): Running & { readonly file: string } {
  const all = Object.assign({}, ...options) as ProgramOptions
  const ofFile =
    all.envFile === undefined
      ? {}
      : parseEnv(
          readFileSync(located(`${field}.envFile`, all.envFile, folder), 'utf8').replace(/^\uFEFF/, ''),
        )
  const env = Object.assign(ofFile, ...options.map((one) => one.env)) as NonNullable<ProgramOptions['env']>
  const replaced = Object.assign({}, ...options.map((one) => one.replace)) as Record<string, string>
  for (const [name, by] of Object.entries(replaced))
    if (/^\.{0,2}\//.test(by)) replaced[name] = located(`${field}.replace.${name}`, by, folder)
  const { cwd, preload = [] } = all
  if (!Array.isArray(preload))
    throw new InputError(`${field}.preload`, `found ${shown(preload)}; expected a list of files`)
  return withGo(field, {
    ...all,
    env,
    replace: replaced,
    file: located(field, file, folder),
    preload: preload.map((one: string) => located(`${field}.preload`, one, folder)),
    ...(cwd !== undefined && { cwd: workingDirectory(`${field}.cwd`, cwd, folder) }),
  })
}

/**
 * Builds a program if it is written in Go, and adds the function that starts it.
 *
 * @throws InputError when it cannot be built or run
 */
export function withGo<T extends Running & { readonly file: string }>(field: string, program: T): T {
  if (!isGo(program.file)) return program
  const module = loadGo(field, program.file)
  const go = (host: Host): void => new GoProcess(host, module, program).start()
  return { ...program, project: projectOfGo(program.file), go }
}

/** Returns the absolute path of a folder without symbolic links, as `process.cwd()` does. */
function workingDirectory(field: string, cwd: unknown, folder: string): string {
  const isUrl = cwd instanceof URL
  const found = isUrl ? fileURLToPath(cwd) : typeof cwd === 'string' ? path.resolve(folder, cwd) : undefined
  if (found === undefined || statSync(found, { throwIfNoEntry: false })?.isDirectory() !== true)
    throw new InputError(field, `found ${shown(found ?? cwd)}; expected the path of a folder that exists`)
  return realpathSync(found)
}
