/** A test program that can start processes, and these processes. Each is an instance of a module, and all run on one node. */
import path from 'node:path'
import type { Running } from '../../machine/program.js'
import type { ProgramMachine } from '../../machine/runtime.js'
import { EXIT_OF_PANIC } from '../internals.js'
import { type Calls, type Descriptor, ERRNO, Inbox, TYPE } from '../memory.js'
import type { GoModule } from '../module.js'
import { GoRuntime, type ProgramInvocation, SIGNALS } from '../runtime.js'
import type { TestRun } from '../tests/test-run.js'
import { WAITS } from '../waiting.js'
import { type Commands, TEST_PROGRAM } from './commands.js'
import { ProcessTable } from './table.js'

/** The signals that processes can send, by their numbers. */
const SENT: Readonly<Record<number, string>> = { ...SIGNALS, 9: 'SIGKILL' }

/** A standard stream that the parent has not given. */
const closed = (): Descriptor => ({ type: TYPE.unknown, flags: 0, isReadable: true, isWritable: true })

/** Returns the runtime of a test program. */
export const testProcess = (
  machine: ProgramMachine,
  options: Running,
  test: TestRun,
  commands: Commands,
): GoRuntime =>
  commands.test.hasProcesses
    ? new GoProcess(new ProcessTable(machine, test, commands), commands.test, options, TEST_PROGRAM)
    : new GoRuntime(machine, commands.test, options, test)

class GoProcess extends GoRuntime {
  readonly pid: number

  /** @param file - the path of its program as processes see it */
  constructor(
    protected readonly table: ProcessTable<GoProcess>,
    module: GoModule,
    options: Running,
    protected readonly file: string,
  ) {
    super(table.machine, module, options, table.test)
    this.pid = table.add(this)
    table.versions.add(module.name)
  }

  /** Runs until it waits, if it has something to do. */
  proceed(): void {
    this.waiting.wake()
  }

  protected override get folder(): string {
    return this.table.commands.folder
  }

  protected override get version(): string {
    return [...this.table.versions].join(', ')
  }

  protected override invocation(): ProgramInvocation {
    const { args, environ } = super.invocation()
    return { args: args.with(0, this.file), environ }
  }

  protected override die(error: Error): void {
    // The deadlock behind a timeout may be in any process.
    if (error.message.includes('test timed out'))
      for (const one of this.table.all.values()) if (one instanceof Child) one.reportStacks()
    super.die(error)
  }

  protected override calls(): Calls {
    const { table, memory, fds } = this
    const usual = super.calls()
    return {
      ...usual,
      ...table.streams.calls(memory, fds, usual),
      stacks_open: () => -1,
      process_id: () => this.pid,
      process_parent: () => 1,
      process_file: (at: number, room: number) => memory.bytes(at, room).write(this.file),
      process_start: (at: number, length: number, count: number, ...rest: number[]) => {
        const [name, current, asked, ...texts] = memory.text(at, length).split('\0')
        const cwd = path.posix.resolve(current, asked)
        const file = path.posix.resolve(cwd, name)
        const module = table.commands.at(file)
        if (typeof module === 'string') return this.refuse(`os/exec with "${name}"`, module)
        // Go takes its working directory from PWD.
        const environ = [...texts.slice(count).filter((text) => !text.startsWith('PWD=')), `PWD=${cwd}`]
        const streams = rest.slice(0, 3).map((fd) => (fd < 0 ? closed() : fds.share(fd)))
        const given = { args: texts.slice(0, count), environ, streams, parent: this.pid }
        table.test.includes(module)
        table.wake()
        return memory.setU32(rest[3], new Child(given, table, module, this.options, file).pid)
      },
      process_wait: (pid: number, out: number) => {
        const child = table.all.get(pid)
        if (!(child instanceof Child) || child.given.parent !== this.pid) return ERRNO.ECHILD
        return memory.setU32(out, fds.add(child.status))
      },
      process_signal: (pid: number, number: number) => {
        if (pid <= 0) return this.refuse(`syscall.Kill with ${pid}`, 'groups of processes are not simulated')
        if (!table.all.has(pid)) return ERRNO.ESRCH
        if (number in SENT) table.all.get(pid)!.signal(SENT[number])
        else if (number !== 0)
          return this.refuse('Signal', `only ${Object.values(SENT).join(', ')} are simulated`)
        return 0
      },
    }
  }

  private refuse(call: string, reason: string): number {
    this.table.test.refuses(call, reason)
    return ERRNO.ENOSYS
  }
}

/** The arguments, variables and streams that a process gets from its parent. */
interface Inheritance extends ProgramInvocation {
  readonly parent: number
  readonly streams: readonly Descriptor[]
}

class Child extends GoProcess {
  /** Its exit code and the number of the signal that has ended it, as two bytes for its parent. */
  readonly status = Object.assign(new Inbox(() => this.table.wake()), { close: () => this.forget() })
  private state: 'new' | 'running' | 'ended' = 'new'
  /** The descriptor on which it waits for the request to list its goroutines. */
  private stacks: Inbox | undefined

  constructor(
    readonly given: Inheritance,
    ...rest: ConstructorParameters<typeof GoProcess>
  ) {
    super(...rest)
    // It may be killed before it starts, and must close them then.
    for (const stream of given.streams) this.fds.add(stream)
  }

  override proceed(): void {
    if (this.state !== 'new') return super.proceed()
    this.state = 'running'
    this.start()
  }

  reportStacks(): void {
    this.stacks?.ended()
  }

  protected override openStreams(): void {}

  protected override invocation(): ProgramInvocation {
    return this.given
  }

  protected override calls(): Calls {
    const usual = super.calls()
    // Each process counts its goroutines from 1.
    const unique = (goroutine: number): number => this.pid * 2 ** 32 + goroutine
    const write = (bytes: Buffer): number => (this.table.test.wrote(`\n${bytes.toString()}`), bytes.length)
    return {
      ...usual,
      delay_at_line: (line: number, goroutine: number, ...rest: number[]) =>
        usual.delay_at_line(line, unique(goroutine), ...rest),
      goroutine_ends: (goroutine: number) => usual.goroutine_ends(unique(goroutine)),
      test_fails: () => 0,
      stacks_open: () =>
        this.stacks
          ? -1
          : this.fds.add((this.stacks = Object.assign(new Inbox(this.waiting.wake), { write }))),
      process_parent: () => this.given.parent,
      process_signal: (pid: number, number: number) => {
        const errno = usual.process_signal(pid, number)
        if (this.state === 'ended') throw WAITS
        return errno
      },
    }
  }

  protected override exit(code: number): never {
    this.end(code & 255, 0)
    throw WAITS
  }

  protected override die(error: Error): void {
    this.table.test.childDies(this.pid, path.posix.basename(this.file), error)
    this.end(EXIT_OF_PANIC, 0)
  }

  protected override kill(signal: string): void {
    this.end(0, Number(Object.entries(SENT).find(([, name]) => name === signal)![0]))
  }

  private end(code: number, signal: number): void {
    if (this.state === 'ended') return
    this.state = 'ended'
    this.steps.waited()
    this.waiting.stop()
    this.fds.closeAll()
    this.status.received(String.fromCharCode(code, signal))
    this.status.ended()
  }

  private forget(): void {
    // A parent that is killed also closes the descriptor.
    if (this.state !== 'ended') return
    this.table.all.delete(this.pid)
    this.table.test.waitedFor(this.pid)
  }
}
