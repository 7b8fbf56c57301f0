import { StringDecoder } from 'node:string_decoder'
import { CRASH_SIGNAL } from '../../engine/kernel/host-env.js'
import { Failure } from '../machine/errors.js'
import type { Running } from '../machine/program.js'
import type { ProgramMachine, Runtime } from '../machine/runtime.js'
import { IGNORED_SIGNALS, signalNamed } from '../machine/signals.js'
import { realCwd } from '../machine/portable.js'
import { fill } from '../machine/effects.js'
import { unsupportedCall } from '../machine/refusal.js'
import { Instance, RuntimeError } from './binary.js'
import { datagramCalls } from './datagrams.js'
import { delayCalls } from './delays.js'
import { fileCalls, WORKING_DIRECTORY } from './files.js'
import {
  beginsReport,
  EXIT_OF_PANIC,
  type Exports,
  resume,
  returnAddress,
  type WaitingCall,
} from './internals.js'
import { loadGo } from './load.js'
import { type Calls, type Descriptor, Descriptors, ERRNO, errnoOf, Inbox, Memory, TYPE } from './memory.js'
import { type GoModule, importsFor, NEEDS_OVERLAY } from './module.js'
import { errorOfReport, errorWithoutPlace, placeIn } from './panics.js'
import { socketCalls } from './sockets.js'
import { projectOfGo } from './sources.js'
import { type Budget, GoSteps } from './steps.js'
import { Waiting, WAITS } from './waiting.js'

/** The most characters that are kept of the report of a panic. */
const LONGEST_REPORT = 100_000
/** The pages of 64 KiB that a process of a test gets in advance. Memories that grow in small steps make V8 collect garbage four times as often. */
const FIRST_HEAP = 320
/** The reactions of a program to a signal, by the numbers of the overlay. */
const [BY_DEFAULT, DELIVERED] = [0, 1]
/** The signals that programs can handle, by their numbers in WASI. */
export const SIGNALS: Readonly<Record<number, NodeJS.Signals>> = {
  1: 'SIGHUP',
  2: 'SIGINT',
  3: 'SIGQUIT',
  10: 'SIGUSR1',
  12: 'SIGUSR2',
  14: 'SIGALRM',
  15: 'SIGTERM',
}

/**
 * Builds a Go program, and returns its options with its runtime.
 *
 * @throws InputError when it cannot be built or run
 */
export function inGo<T extends Omit<Running, 'runtime'> & { readonly file: string }>(
  field: string,
  program: T,
): T & Running {
  const module = loadGo(field, program.file)
  return {
    ...program,
    project: projectOfGo(program.file),
    runtime: (machine, options) => new GoRuntime(machine, module, options),
  }
}

/** Watches a program that runs tests, and decides about its delays and its limit. */
export interface Supervisor extends Budget {
  calls(memory: Memory): Calls
  /** Called with the text for standard output or standard error. */
  wrote(text: string): void
  exits(code: number): void
  /** Called for a panic or a fatal error. */
  dies(error: Error): void
  /** Called for a function that is not simulated. */
  refuses(call: string, reason: string): void
}

/** The arguments of a program, beginning with its name, and its variables as NAME=VALUE. */
export type ProgramInvocation = Readonly<Record<'args' | 'environ', readonly string[]>>

/** One incarnation of a Go program: an instance of its module, and the system calls that connect it to its node. */
export class GoRuntime implements Runtime {
  readonly language = 'Go'
  protected readonly memory = new Memory()
  protected readonly fds = new Descriptors()
  protected readonly waiting: Waiting
  private readonly stdin: Inbox
  private readonly signals: Inbox
  /** The signals whose default action the program has replaced, each with its number if it is delivered. */
  private readonly handled = new Map<string, number | undefined>()
  protected readonly steps: GoSteps
  private instance!: Exports
  /** The text on standard error since a panic or a fatal error began. */
  private report: string | undefined

  constructor(
    private readonly machine: ProgramMachine,
    private readonly module: GoModule,
    protected readonly options: Running,
    private readonly supervisor?: Supervisor,
  ) {
    const { memory, fds } = this
    this.steps = new GoSteps(module, () => returnAddress(this.instance, memory), supervisor)
    const goOn = (call: WaitingCall, last: number, wasIdle: boolean): void => {
      if (wasIdle) this.steps.waited()
      this.run(() => resume(this.instance, memory, call, last))
    }
    this.waiting = new Waiting(machine, memory, fds, goOn, supervisor !== undefined)
    this.stdin = new Inbox(this.waiting.wake)
    this.signals = new Inbox(this.waiting.wake)
  }

  /** A check reads the result of a test here. */
  get exports(): Supervisor | undefined {
    return this.supervisor
  }

  start(): void {
    const { machine, module, memory } = this
    this.openStreams()
    const calls = this.calls()
    const imports = importsFor(
      module,
      (name) => this.guarded(name, calls[name] ?? (() => ERRNO.ENOSYS)),
      this.steps.refill,
    )
    this.instance = new Instance(module.compiled, imports).exports as Exports
    if (module.hasProcesses) this.instance.memory.grow(FIRST_HEAP)
    memory.use(this.instance.memory)
    machine.effects.env.choose([this.version])
    this.run(() => this.instance._start())
    if (this.options.input !== true) this.stdin.ended()
  }

  input(text: string): void {
    this.stdin.received(Buffer.from(text).toString('latin1'))
  }

  signal(name: string): void {
    if (!this.handled.has(name)) {
      if (!IGNORED_SIGNALS.has(name)) this.kill(name)
      return
    }
    this.machine.loop.add('poll', () => {
      const number = this.handled.get(name)
      if (number !== undefined) this.signals.received(String.fromCharCode(number))
    })
  }

  /** The working directory of the machine as the program sees it. */
  protected get folder(): string {
    return WORKING_DIRECTORY
  }

  /** The software of the node, as plans record it. */
  protected get version(): string {
    return this.module.name
  }

  protected invocation(): ProgramInvocation {
    const { args = [], env = {} } = this.options
    const variables = Object.entries({ HOME: '/data', USER: 'app', ...env, PWD: this.folder })
    return {
      args: ['main', ...args],
      environ: variables.flatMap(([name, value]) => (value === undefined ? [] : [`${name}=${value}`])),
    }
  }

  protected openStreams(): void {
    const { stdout, stderr } = this.machine.output
    this.fds.add(this.stdin)
    for (const output of [stdout, stderr])
      this.fds.add(outputTo((text) => (this.supervisor?.wrote(text), output.write(text))))
  }

  protected calls(): Calls {
    const { machine, module, memory, fds } = this
    const cwd = machine.cwd ?? realCwd()
    return {
      ...this.startCalls(this.invocation()),
      ...this.descriptorCalls(),
      ...this.processCalls(),
      ...this.waiting.calls,
      ...(this.supervisor?.calls(memory) ?? delayCalls(machine.effects, module, memory)),
      ...fileCalls(() => machine.fileSystem, cwd, this.folder, memory, fds, randomDevice(machine)),
      ...datagramCalls(machine, memory, fds, this.waiting.wake),
      ...socketCalls(machine, memory, fds, this.waiting.wake),
    }
  }

  protected exit(code: number): never {
    this.supervisor?.exits(code)
    return this.machine.exit(code)
  }

  protected die(error: Error): void {
    this.supervisor?.dies(error)
    this.machine.uncaught(error, 'uncaughtException')
  }

  protected kill(signal: string): void {
    this.machine.terminate(`killed by ${signal}`)
  }

  /** Runs code of the program until it waits or ends. */
  private run(enter: () => void): void {
    try {
      enter()
    } catch (thrown) {
      if (thrown === WAITS || thrown === CRASH_SIGNAL) return
      this.die(this.errorOf(thrown) as Error)
    }
  }

  private keepReport(text: string): void {
    if (beginsReport(text)) this.report ??= ''
    if (this.report !== undefined && this.report.length < LONGEST_REPORT) this.report += text
  }

  private errorOf(thrown: unknown): unknown {
    const { module, report } = this
    if (thrown instanceof RangeError && thrown.message.includes('call stack'))
      return errorWithoutPlace(
        'fatal error: stack overflow. A module that seedbed has not built has a small stack: give the folder of the Go package instead of the .wasm file',
      )
    if (!(thrown instanceof RuntimeError)) return thrown
    if (report !== undefined) return errorOfReport(module, report)
    return errorWithoutPlace(
      module.hasOverlay ? `fatal error: ${thrown.message}` : `the program ${NEEDS_OVERLAY}`,
    )
  }

  private guarded(name: string, call: Calls[string]): Calls[string] {
    const count = this.steps.counterOf(name)
    const { effects } = this.machine
    return (...given: unknown[]) => {
      if (effects.over) throw CRASH_SIGNAL
      count()
      try {
        return call(...given)
      } catch (error) {
        if (error instanceof Failure) return errnoOf(error.code)
        throw error
      }
    }
  }

  private startCalls({ args, environ }: ProgramInvocation): Calls {
    const { memory } = this
    const calls = Object.entries({ args, environ }).flatMap(([name, list]) => {
      const texts = list.map((text) => Buffer.from(`${text}\0`))
      const sizes = (count: number, size: number): number =>
        memory.setU32(count, texts.length) + memory.setU32(size, Buffer.concat(texts).length)
      const get = (addresses: number, first: number): number => {
        let at = first
        for (const [i, text] of texts.entries()) {
          memory.setU32(addresses + 4 * i, at)
          at += text.copy(memory.bytes(at, text.length))
        }
        return 0
      }
      return [[`${name}_sizes_get`, sizes] as const, [`${name}_get`, get] as const]
    })
    return { ...Object.fromEntries(calls), asked_address: () => 0 }
  }

  private descriptorCalls(): Calls {
    const { memory, fds } = this
    const stderr = fds.get(2)
    const result = (out: number, count: number = -ERRNO.EBADF): number =>
      count < 0 ? -count : memory.setU32(out, count)
    return {
      fd_read: (fd: number, vector: number, _count: number, out: number) =>
        result(out, fds.get(fd).read?.(memory.vector(vector))),
      fd_write: (fd: number, vector: number, _count: number, out: number) => {
        if (fd === 2 && fds.get(fd) === stderr) this.keepReport(memory.vector(vector).toString())
        return result(out, fds.get(fd).write?.(memory.vector(vector)))
      },
      fd_close: (fd: number) => (fds.close(fd), 0),
      fd_fdstat_get(fd: number, out: number) {
        const { type, flags } = fds.get(fd)
        // Every descriptor has all rights.
        memory.bytes(out, 24).fill(255).set([type, 0, flags, 0])
        return 0
      },
      fd_fdstat_set_flags: (fd: number, flags: number) => ((fds.get(fd).flags = flags), 0),
    }
  }

  private processCalls(): Calls {
    const { machine, memory } = this
    return {
      random_get: (at: number, length: number) => (fill(machine, memory.bytes(at, length)), 0),
      host_name: (at: number, room: number) => memory.bytes(at, room).write(machine.node),
      proc_exit: (code: number) => {
        if (code === EXIT_OF_PANIC && this.report !== undefined) throw errorOfReport(this.module, this.report)
        return this.exit(code)
      },
      signal_open: () => this.fds.add(this.signals),
      signal_action: (number: number, action: number) => {
        if (!(number in SIGNALS)) return 0
        if (action === BY_DEFAULT) this.handled.delete(SIGNALS[number])
        else this.handled.set(SIGNALS[number], action === DELIVERED ? number : undefined)
        return 0
      },
      raise: (number: number) => {
        const name = SIGNALS[number] ?? signalNamed(number)
        if (name !== undefined) this.signal(name)
        return name === undefined && number !== 0 ? ERRNO.EINVAL : 0
      },
      handler_panicked: (at: number, length: number) => {
        if (machine.record.mayFail) return 0
        throw errorOfReport(this.module, memory.text(at, length))
      },
      process_id: () => machine.pid,
      refuse: (at: number, length: number) => {
        const [call, reason, traceback] = memory.text(at, length).split('\0').slice(-3)
        const placed = call + placeIn(this.module, traceback)
        if (this.supervisor === undefined) unsupportedCall(machine, placed, reason)
        else this.supervisor.refuses(placed, reason)
        return 0
      },
    }
  }
}

const randomDevice = (machine: ProgramMachine): Descriptor => ({
  type: TYPE.device,
  flags: 0,
  isReadable: true,
  isWritable: false,
  read: (into) => (fill(machine, into), into.length),
})

function outputTo(write: (text: string) => unknown): Descriptor {
  const decoder = new StringDecoder()
  return {
    // WASI has no type for pipes. Programs take a device for a terminal.
    type: TYPE.unknown,
    flags: 0,
    isReadable: false,
    isWritable: true,
    write: (bytes) => (write(decoder.write(bytes)), bytes.length),
  }
}
