import { type ClientEnv, type Disk, type NodeId, RandomStream } from '../../../engine/kernel/index.js'
import { copyIfHasBytes, seal } from '../../../engine/kernel/seal.js'
import { LoopGuard } from './loop-guard.js'
import type { HandlerExecution } from './handler-execution.js'
import type { Outcome } from '../../../checks/history/index.js'
import { PlainStyleError } from '../plain-style-error.js'
import { bindMethods, DISK_METHODS, ENV_METHODS } from '../../../engine/kernel/bind-methods.js'

/**
 * A disk without faults: it keeps flushed records, and a crash loses all others. Each write and each flush counts as a side effect, after
 * which a crash may be injected.
 */
class ExploredDisk implements Disk {
  constructor(private readonly step: () => HandlerExecution) {
    bindMethods(this, DISK_METHODS)
  }

  read<R>(file: string): readonly R[] {
    return (this.step().disk.seen[file] ?? []).map(copyIfHasBytes) as R[]
  }

  recover<R>(file: string): readonly R[] {
    return this.read(file)
  }

  readUnchecked<R>(file: string): readonly R[] {
    return this.read(file)
  }

  append(file: string, record: unknown): void {
    seal(record)
    this.write(file, [...this.read(file), copyIfHasBytes(record)])
  }

  truncate(file: string, length: number): void {
    this.write(file, this.read(file).slice(0, length))
  }

  replace(file: string, records: readonly unknown[]): void {
    seal(records)
    this.write(file, copyIfHasBytes(records))
  }

  flush(): void {
    const step = this.step()
    step.disk = { seen: step.disk.seen, safe: step.disk.seen }
    step.effect()
  }

  private write(file: string, records: readonly unknown[]): void {
    const step = this.step()
    step.disk = { seen: { ...step.disk.seen, [file]: records }, safe: step.disk.safe }
    step.effect()
  }
}

/** The model's configuration that a node's `Env` needs during model checking. */
export interface ExploredEnvOptions {
  readonly roles: Readonly<Record<string, readonly NodeId[]>>
  /** The values to explore for each random number. If empty, using random numbers is an error. */
  readonly random: readonly number[]
  /** The time that all clocks show, ms. */
  readonly now: number | undefined
}

/** The `Env` of one node during model checking. It records the sends, timers and disk writes of the running handler. */
export class ExploredEnv implements ClientEnv {
  readonly peers: readonly NodeId[]
  readonly disk: Disk
  private current: HandlerExecution | null = null
  private readonly loops: LoopGuard
  private readonly streams = new Map<string, RandomStream>()

  constructor(
    readonly id: NodeId,
    role: string,
    private readonly world: ExploredEnvOptions,
  ) {
    this.peers = Object.freeze(this.nodes(role).filter((node) => node !== id))
    this.loops = new LoopGuard(id, world.random.length > 1)
    this.disk = new ExploredDisk(() => this.step())
    bindMethods(this, ENV_METHODS)
  }

  begin(step: HandlerExecution): void {
    this.current = step
    this.loops.begin(step)
  }

  end(): void {
    this.current = null
    this.loops.end()
  }

  nodes(role: string): readonly NodeId[] {
    return this.world.roles[role] ?? []
  }

  send(to: NodeId, message: unknown): void {
    const step = this.step()
    if (step !== this.current) return
    const all = Object.values(this.world.roles).flat()
    if (!all.includes(to)) throw new RangeError(`there is no node "${to}"; there are ${all.join(', ')}`)
    seal(message)
    step.sent.push({ to, message: copyIfHasBytes(message) })
    step.effect()
  }

  setTimer(name: string, ms: number): void {
    const step = this.step()
    if (step !== this.current) return
    if (!(ms >= 0 && ms < Infinity))
      throw new RangeError(`timer "${name}" of ${this.id}: ${ms} is not a number of ms from 0 on`)
    step.timers.add(name)
  }

  cancelTimer(name: string): void {
    this.step().timers.delete(name)
  }

  now(): number {
    return this.clock()
  }

  uptime(): number {
    return this.clock()
  }

  private clock(): number {
    const step = this.step()
    if (step !== this.current) return this.world.now ?? 0
    if (this.world.now === undefined)
      return this.refuse(
        step,
        'it reads its clock, but no time passes in an exploration; set a fixed time with the option "now"',
      )
    return this.world.now
  }

  random(stream: string): RandomStream {
    const step = this.step()
    if (step !== this.current) return this.loops.random
    let known = this.streams.get(stream)
    if (known === undefined) {
      known = new RandomStream(stream, () => () => this.draw(stream))
      this.streams.set(stream, known)
    }
    if (this.world.random.length === 0) return this.refuseRandom(step, stream)
    return known
  }

  log(): void {
    this.step()
  }

  note(kind: string, data?: unknown): void {
    seal(data)
    this.step().notes.push({ kind, data: copyIfHasBytes(data) })
  }

  ok(output?: unknown): void {
    this.complete('ok', output)
  }

  fail(reason?: unknown): void {
    this.complete('fail', reason)
  }

  info(reason?: unknown): void {
    this.complete('info', reason)
  }

  sleep(): Promise<void> {
    return this.refuse(
      this.step(),
      'it sleeps; set a named timer instead (env.setTimer), and go on in timeout(name)',
    )
  }

  call<R>(): Promise<R> {
    return this.refuse(
      this.step(),
      'it makes a call; send a message instead (env.send), and handle the response in receive',
    )
  }

  /** Returns the record that collects the running handler's side effects. If its node has already crashed, this is a dummy record. */
  private step(): HandlerExecution {
    if (this.current === null)
      throw new Error(
        `${this.id} acted outside of its handlers: its environment was kept and used from elsewhere`,
      )
    return this.loops.use()
  }

  private draw(stream: string): number {
    const step = this.step()
    if (step !== this.current) return this.loops.random.next()
    const { random } = this.world
    return random.length === 0 ? this.refuseRandom(step, stream) : random[step.choose()]
  }

  private refuseRandom(step: HandlerExecution, stream: string): never {
    return this.refuse(
      step,
      `it draws from its random stream "${stream}"; list the values in [0, 1) to explore in the option "random", such as [0.5]`,
    )
  }

  private complete(outcome: Outcome, output: unknown): void {
    const step = this.step()
    if (step !== this.current) return
    if (!step.open) throw new Error(`${this.id} ended an operation while it had none in progress`)
    seal(output)
    step.open = false
    step.clientEvents.push({ kind: 'end', outcome, output: copyIfHasBytes(output) })
  }

  private refuse(step: HandlerExecution, problem: string): never {
    return step.refuse(new PlainStyleError(this.id, problem))
  }
}
