import type { ProgramObserver } from '../machine/record.js'
import type { Output } from '../machine/output.js'
import { IGNORED_SIGNALS, SIGNAL_NUMBERS, signalNamed } from '../machine/signals.js'
import { nodeError, systemError } from '../machine/errors.js'
import { EventEmitter } from 'node:events'
import realProcess from 'node:process'
import { Console } from 'node:console'
import { PassThrough, Writable } from 'node:stream'
import { refusing, unreviewedOf } from './stand-ins/unreviewed.js'
import { isNameable } from '../../engine/kernel/guard/test-globals.js'
import { valueOnMachine } from '../../tools/system/paths.js'
import { LINUX } from '../machine/linux.js'
import { declareVariable } from '../../runs/secrets/variables.js'

/** The values from which the `process` of a program is made. */
interface ProcessOptions {
  readonly file: string
  readonly args: readonly string[]
  readonly env: Readonly<Record<string, string | undefined>>
  readonly observer?: ProgramObserver | undefined
  readonly pid: number
  /** Whether the program receives standard input. Otherwise it is empty. */
  readonly input: boolean
  readonly exit: (code: number) => never
  /** Called when the exit code changes. */
  readonly onExitCode?: () => void
  /** Ends the program by a signal. */
  readonly killed: (signal: string) => never
  /** Calls `act` in a separate event. */
  readonly later: (act: () => void) => void
  readonly output: Readonly<Record<'stdout' | 'stderr', Pick<Output, 'write'>>>
}

const MEMORY = { rss: 5e7, heapTotal: 2e7, heapUsed: 1e7, external: 1e6, arrayBuffers: 1e4 }

const RESOURCES = {
  ...(Object.fromEntries(Object.keys(realProcess.resourceUsage()).map((name) => [name, 0])) as object),
  maxRSS: 5e4,
}

/** Returns the `process` of one incarnation. It inherits other properties, such as `version` and `cwd()`, from the real `process`. */
export function processOf(options: ProcessOptions): NodeJS.Process {
  const { file, args, env, pid, input, exit, killed, later, output } = options
  const process = Object.create(realProcess) as NodeJS.Process
  const stdin = Object.assign(new PassThrough(), { fd: 0 })
  if (!input) stdin.end()
  const own = {
    ...LINUX,
    stdin,
    stdout: streamTo(1, output.stdout),
    stderr: streamTo(2, output.stderr),
    env: environmentOf({ NODE_ENV: 'production', ...env }, options.observer),
    argv: [realProcess.execPath, file, ...args].map(valueOnMachine),
    execPath: valueOnMachine(realProcess.execPath),
    argv0: 'node',
    execArgv: [],
    mainModule: undefined,
    title: 'node',
    // The `emit` of the real process also informs the determinism guard.
    emit: (...given: Parameters<EventEmitter['emit']>) => EventEmitter.prototype.emit.apply(process, given),
    pid,
    ppid: 1,
    exit: (code: unknown = process.exitCode) => exit(Number(checkedCode(code) ?? 0)),
    reallyExit: exit,
    abort: () => killed('SIGABRT'),
    kill: killOf(process, later, killed),
    memoryUsage: Object.assign(() => ({ ...MEMORY }), { rss: () => MEMORY.rss }),
    cpuUsage: (before?: NodeJS.CpuUsage) => (realProcess.cpuUsage(before), { user: 0, system: 0 }),
    resourceUsage: () => ({ ...RESOURCES }),
    emitWarning: (...given: unknown[]) => warn(process, ...given),
  }
  EventEmitter.call(process)
  for (const [key, value] of Object.entries({
    _events: Object.create(null) as object,
    _eventsCount: 0,
    ...own,
  }))
    Object.defineProperty(process, key, { value, writable: true, configurable: true, enumerable: true })
  let exitCode: unknown
  Object.defineProperty(process, 'exitCode', {
    get: () => exitCode,
    set(code: unknown) {
      if (checkedCode(code) !== exitCode) options.onExitCode?.()
      exitCode = code
    },
    enumerable: true,
  })
  // Node, the parent process or a package of the host may have added these.
  const symbols = Object.getOwnPropertySymbols(realProcess).filter(isNameable)
  for (const key of [...unreviewedOf('process', realProcess), ...symbols])
    if (!Object.hasOwn(process, key))
      Object.defineProperty(process, key, { value: instead(key), writable: true, configurable: true })
  for (const key of Object.keys(realProcess)) if (!Object.hasOwn(process, key)) inherit(process, key)
  process.on('warning', (warning) => process.stderr.write(`${warningText(pid, warning)}\n`))
  return process
}

/** Returns what programs get for an unknown property of the real `process`: a function is refused, and any other value is hidden. */
function instead(key: string | symbol): unknown {
  // Launchers such as tsx wrap methods like `listenerCount`, to hide their own listeners.
  if (Object.hasOwn(EventEmitter.prototype, key)) return Reflect.get(EventEmitter.prototype, key)
  // The getter of `_channel` prints a warning. Within a program, that would block the real stderr for good.
  const value: unknown = Object.getOwnPropertyDescriptor(realProcess, key)?.value
  return typeof value === 'function' ? refusing(`process.${String(key)}`, value) : undefined
}

/** Makes an inherited property an own one, as it is in Node. Compiled code such as `import * as process` copies only these. */
function inherit(process: object, key: string): void {
  const property = { configurable: true, enumerable: true }
  const real = Object.getOwnPropertyDescriptor(realProcess, key)!
  Object.defineProperty(
    process,
    key,
    real.writable === true
      ? {
          ...property,
          get: () => Reflect.get(realProcess, key) as unknown,
          set(this: object, value: unknown) {
            Object.defineProperty(this, key, { ...property, value, writable: true })
          },
        }
      : { ...real, configurable: true },
  )
}

/** Returns an exit code unchanged. For an invalid one, Node's own setter throws the error. */
function checkedCode(code: unknown): unknown {
  const isWhole = Number.isInteger(typeof code === 'string' && code !== '' ? Number(code) : code)
  if (code !== undefined && code !== null && !isWhole) realProcess.exitCode = code as number
  return code
}

/** Returns the `console` of one incarnation, which writes to its `process`. */
export function consoleOf({ stdout, stderr }: NodeJS.Process): Console {
  // By default, `FORCE_COLOR` in the shell of the simulation would decide.
  return Object.assign(new Console({ stdout, stderr, colorMode: false }), FOR_INSPECTOR, { Console })
}

const nothing = (): undefined => undefined

/** The functions of the global `console` that only a debugger observes. */
const FOR_INSPECTOR = {
  profile: nothing,
  profileEnd: nothing,
  timeStamp: nothing,
  createTask: () => ({ run: (task: () => unknown) => task() }),
}

function streamTo(fd: number, output: Pick<Output, 'write'>): Writable {
  const stream = new Writable({
    decodeStrings: false,
    write(chunk: string | Buffer, _encoding, done) {
      output.write(chunk.toString())
      done()
    },
  })
  return Object.assign(stream, { fd })
}

/** Returns the `process.env` of one program. As in Node, each value is converted to a string. */
function environmentOf(
  values: Readonly<Record<string, string | undefined>>,
  observer?: ProgramObserver,
): NodeJS.ProcessEnv {
  const observed: ProxyHandler<Record<string, string>> | undefined = observer && {
    get(all, name): unknown {
      if (typeof name === 'string') observer.used(name, Boolean(all[name]))
      return Reflect.get(all, name)
    },
  }
  const env: Record<string, string> = {}
  for (const [name, value] of Object.entries(values))
    if (value !== undefined) env[name] = `${valueOnMachine(value)}`
  return new Proxy(env, { set, defineProperty, ...observed })
}

function set(env: Record<string, string>, name: string | symbol, value: unknown): boolean {
  // Throws a TypeError for symbols, as Node does.
  const variable = { name: `${name as string}`, value: `${value as string}`, source: undefined }
  env[variable.name] = variable.value
  // A program may load its secrets itself, as dotenv does.
  declareVariable(variable)
  return true
}

function defineProperty(env: object, name: string | symbol, property: PropertyDescriptor): boolean {
  const { configurable, writable, enumerable } = property
  if ('get' in property || 'set' in property)
    throw refused("'process.env' does not accept an accessor(getter/setter) descriptor")
  if (configurable !== true || writable !== true || enumerable !== true)
    throw refused("'process.env' only accepts a configurable, writable, and enumerable data descriptor")
  return Reflect.defineProperty(env, name, { ...property, value: `${property.value as string}` })
}

const refused = (message: string): Error =>
  nodeError(TypeError, 'ERR_INVALID_OBJECT_DEFINE_PROPERTY', message)

// The original, before the simulation replaces it.
const kill = realProcess.kill.bind(realProcess) as (pid: unknown, signal: unknown) => true

/**
 * Returns the `process.kill` of one program, which can only signal itself.
 *
 * @param later - calls back in a separate event
 * @param killed - ends the program by a signal, without its `exit` event
 */
function killOf(
  process: NodeJS.Process,
  later: (act: () => void) => void,
  killed: (signal: string) => never,
): NodeJS.Process['kill'] {
  return (pid: unknown, signal: unknown = 'SIGTERM') => {
    const number = typeof pid === 'number' || typeof pid === 'string' ? Number(pid) : NaN
    const name = signalNamed(signal)
    // Node's own function throws the error before it sends any signal.
    if (number !== (number | 0)) return kill(pid, 0)
    if (name === undefined && typeof signal !== 'number') return kill(realProcess.pid, signal)
    if (name === undefined && signal !== 0) throw systemError('kill', 'EINVAL')
    if (number !== process.pid) throw systemError('kill', 'ESRCH')
    if (name === undefined) return true
    if (process.listenerCount(name) > 0)
      later(() => void (process as EventEmitter).emit(name, name, SIGNAL_NUMBERS[name]))
    else if (!IGNORED_SIGNALS.has(name)) killed(name)
    return true
  }
}

interface Options {
  readonly type?: string
  readonly code?: string
  readonly detail?: string
}

// The original, before the simulation replaces it.
const emitWarning = realProcess.emitWarning.bind(realProcess) as (...given: unknown[]) => void

/** Emits a warning on the `process` of one program, as Node does. */
function warn(process: NodeJS.Process, ...given: readonly unknown[]): void {
  const [warning, type, code] = given
  const options = (typeof type === 'object' && type !== null ? type : { type, code }) as Options
  const isText = (value: unknown): boolean => value === undefined || typeof value === 'string'
  const isWarning = typeof warning === 'string' || warning instanceof Error
  // Node's own function throws the error.
  if (!isWarning || !isText(options.type) || !isText(options.code)) return emitWarning(...given)
  const error = warning instanceof Error ? warning : errorOf(warning, options)
  if (error.name === 'DeprecationWarning' && process.noDeprecation) return
  realProcess.nextTick(() => process.emit('warning', error))
}

function errorOf(message: string, { type, code, detail }: Options): Error {
  const error = Object.assign(new Error(message), { name: type ?? 'Warning' })
  return Object.assign(error, code !== undefined && { code }, detail !== undefined && { detail })
}

/** Returns the text that Node writes to standard error. */
function warningText(pid: number, warning: Error & Options): string {
  const code = warning.code === undefined ? '' : `[${warning.code}] `
  const detail = warning.detail === undefined ? '' : `\n${warning.detail}`
  return `(node:${pid}) ${code}${String(warning)}${detail}`
}
