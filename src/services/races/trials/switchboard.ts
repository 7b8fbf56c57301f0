import type { Connection, User } from '../../../hosting/machine/tcp/connection.js'
import type { Tap, Tapped } from '../../../hosting/machine/tcp/tap.js'
import type { DataStatement, StatementReader } from '../../../hosting/server/index.js'
import { type Board, Line, type StatementInFlight } from './line.js'
import { type Cause, type Owner, Owners } from '../../../hosting/node/waits/owners.js'

/** The end of a program. */
export interface Death {
  readonly node: string
  readonly reason: string
  readonly output: readonly string[]
}

/** The parts of the service that a switchboard uses. */
export interface Exchange {
  /** Returns the reader for a connection to this node; undefined if its statements are not held. */
  readerFor(node: string): StatementReader | undefined
  /** Returns whether this node receives mails or messages. */
  isBroker(node: string): boolean
  /** Returns whether this node sends the requests. */
  isClient(node: string): boolean
  /** Something has happened in an event of this program. */
  wake(program: Tapped): void
}

/** The tap of all programs of a run. It collects the statements of the current trial. */
export class Switchboard implements Tap, Board {
  readonly owners = new Owners()
  readonly causes = new Map<string, Cause | undefined>()
  readonly incomplete = new Set<Line>()
  /** The tables that statements without a request have read so far. */
  readonly polled = new Set<string>()
  readonly calledPorts = new Set<string | undefined>()
  holds = false
  /** Decides which statements are held, in trials with work in the background. */
  dispatcher: Pick<Board, 'claim'> | undefined
  /** The requests whose answer has begun. */
  readonly answered = new WeakSet<Owner>()
  /** Whether the programs are starting. What they do then is no work in the background. */
  isStarting = true
  /** Whether a hook is changing a request. */
  isPreparing = false
  /** The tables that statements of no request have named, in the whole run. */
  readonly inBackground = new Set<string>()
  /** The steps in the order in which programs have sent them, and in which they have left for their servers. */
  steps: StatementInFlight[] = []
  executed: StatementInFlight[] = []
  deaths: Death[] = []
  /** The servers that were asked to commit a transaction in this trial. */
  committers = new Set<string>()
  /** The numbers of statements and messages so far: all of them, and those that belong to a request or may change something. */
  traffic = 0
  work = 0
  /** The longest time between two events of the steps of this trial, ms. */
  longestGap = 0
  private lastChange = 0

  constructor(private readonly exchange: Exchange) {}

  /** Forgets the last trial. */
  clear(): void {
    this.steps = []
    this.executed = []
    this.deaths = []
    this.committers = new Set()
    this.causes.clear()
    this.longestGap = 0
    this.lastChange = Date.now()
  }

  attach(program: Tapped, connection: Connection, socket: User, scope: object): Line {
    const reader = connection.up ? this.exchange.readerFor(connection.peer) : undefined
    this.calledPorts.add(/>(\S*)/.exec(connection.id)?.[1])
    // MySQL speaks first, so nothing that was written gives its greeting a cause.
    if (reader !== undefined) this.causes.set(connection.id, this.owners.current())
    return new Line(this, program, connection, socket, scope, reader)
  }

  claim(line: Line, cause: Cause | undefined, statement: DataStatement): Cause | undefined {
    if (this.isPreparing) return undefined
    if (this.dispatcher !== undefined) return this.dispatcher.claim(line, cause, statement)
    if (cause === undefined ? !this.isStarting : this.answered.has(cause.owner))
      for (const table of [...statement.reads, ...statement.writes]) this.inBackground.add(table)
    return cause
  }

  changed(step: StatementInFlight): void {
    if (step.state === 'waiting') this.steps.push(step)
    if (step.state === 'running') this.executed.push(step)
    const now = step.line.program.effects.now()
    this.longestGap = Math.max(this.longestGap, now - this.lastChange)
    this.lastChange = now
    this.exchange.wake(step.line.program)
  }

  sent({ connection }: Line, cause: Cause | undefined, statement: DataStatement | undefined): void {
    if (cause !== undefined && this.exchange.isClient(connection.peer)) this.answered.add(cause.owner)
    if (statement === undefined && !this.exchange.isBroker(connection.peer)) return
    this.traffic++
    if (cause === undefined) for (const table of statement?.reads ?? []) this.polled.add(table)
    if (statement?.commits === true) this.committers.add(connection.peer)
    if (cause !== undefined || (statement?.writes.length ?? 0) > 0) this.work++
  }

  rested(): void {
    for (const line of this.incomplete) line.sendIncomplete()
    this.incomplete.clear()
    this.owners.endEvent()
  }

  ended(program: Tapped, reason: string): void {
    const { effects, record } = program
    const isJob = reason === 'exit with code 0' && record.ports.size === 0
    if (isJob) return
    this.deaths.push({ node: effects.env.id, reason, output: record.lastOutput() })
    this.exchange.wake(program)
  }

  release(): void {
    this.owners.release()
  }
}
