import type { Connection, User } from '../../../hosting/machine/tcp/connection.js'
import type { Tapped, TappedLine } from '../../../hosting/machine/tcp/tap.js'
import type { DataStatement, StatementReader } from '../../../hosting/server/index.js'
import type { Cause, Owners } from '../../../hosting/node/waits/owners.js'

/** The statements that a program has sent on a connection with no answer between them, and the bytes that arrived afterwards. */
export interface Round {
  readonly asked: string[]
  answer: string
}

/** A statement of a request, on its way to a server and back. */
export interface StatementInFlight extends DataStatement {
  readonly cause: Cause
  readonly line: Line
  readonly server: string
  /** The bytes of the statement. */
  readonly asked: string
  /** The bytes that have arrived until the next statement of a request. They may include answers to work in the background. */
  answer: string
  /** The round in which it was sent, and its position there. */
  sent?: { readonly round: Round; readonly at: number }
  state: 'waiting' | 'running' | 'answered' | 'delivered'
  reset?: 'before' | 'after'
}

/** The parts of a tap that its lines use. */
export interface Board {
  readonly owners: Owners
  /** Whether statements of requests and their answers wait until they are released. */
  readonly holds: boolean
  /** The cause of the last data that was written to each connection, by its id. */
  readonly causes: Map<string, Cause | undefined>
  /** The lines with an incomplete statement. */
  readonly incomplete: Set<Line>
  /** Returns the cause under which a statement is held; undefined if it passes. */
  claim(line: Line, cause: Cause | undefined, statement: DataStatement): Cause | undefined
  /** A step is new, or has another state. */
  changed(step: StatementInFlight): void
  /** Records that a program has sent data to a server, and the cause. */
  sent(line: Line, cause: Cause | undefined, statement: DataStatement | undefined): void
}

interface Piece {
  readonly bytes: string
  readonly step?: StatementInFlight | undefined
  /** Whether it is no statement, and a request has sent it. It then continues the last statement, as the data of COPY does. */
  readonly continues?: boolean
}

/** One end of a connection. Data keeps its order in each direction, so a statement that is held also holds those behind it. */
export class Line implements TappedLine {
  private readonly up: Piece[] = []
  private readonly down: Piece[] = []
  /** The beginning of a statement, and how much of it was passed on. */
  private unread = ''
  private passed = 0
  /** The last statement of a request that was sent. Arriving data is held for it. */
  private running: StatementInFlight | undefined
  private round: Round = { asked: [], answer: '' }
  private isClosed = false

  /** @param reader - undefined if nothing is held on this connection */
  constructor(
    private readonly board: Board,
    readonly program: Tapped,
    readonly connection: Connection,
    private readonly socket: User,
    private readonly scope: object,
    private readonly reader: StatementReader | undefined,
  ) {}

  get most(): number | undefined {
    return this.socket.most
  }

  get isOpen(): boolean {
    return !this.isClosed && !this.program.effects.over
  }

  write(data: string): boolean | string {
    const { board, connection, reader } = this
    const cause = board.owners.current()
    board.causes.set(connection.id, cause)
    if (reader === undefined) {
      board.sent(this, cause, undefined)
      return connection.write(data)
    }
    this.unread += data
    for (let next; this.unread !== '' && (next = reader(this.unread));) {
      const { size } = next
      const statement = next.statement && this.named(next.statement)
      const holder = statement && board.claim(this, cause, statement)
      const asked = this.unread.slice(0, size)
      const step = statement && holder && this.stepOf(statement, holder, asked)
      this.up.push({ bytes: asked.slice(this.passed), step, continues: !statement && cause !== undefined })
      this.unread = this.unread.slice(size)
      this.passed = Math.max(0, this.passed - size)
      if (statement !== undefined) board.sent(this, holder, statement)
      if (step !== undefined) board.changed(step)
    }
    if (this.unread.length > this.passed) board.incomplete.add(this)
    this.send()
    return connection.write('')
  }

  /** Passes on the beginning of a statement, because the program may wait for an answer to it. */
  sendIncomplete(): void {
    this.up.push({ bytes: this.unread.slice(this.passed) })
    this.passed = this.unread.length
    this.send()
  }

  /** Sends what is not held, and everything up to this step. */
  send(upTo?: StatementInFlight): void {
    for (const { bytes, step, continues } of this.take(this.up, upTo)) {
      this.connection.write(bytes)
      if (this.round.answer !== '' && continues !== true) this.round = { asked: [], answer: '' }
      const at = this.round.asked.push(step?.asked ?? bytes) - 1
      if (step === undefined) continue
      step.sent = { round: this.round, at }
      this.running = step
      this.set(step, 'running')
    }
  }

  /** Gives the program the answers that are not held, and everything up to the answer of this step. */
  deliver(upTo?: StatementInFlight): void {
    const pieces = this.take(this.down, upTo)
    for (const { step } of pieces) if (step?.state === 'answered') this.set(step, 'delivered')
    this.program.loop.each(pieces, ({ bytes, step }) => this.isOpen && this.enter(step).received(bytes))
  }

  /** Resets the connection. Held statements and answers are lost. */
  cut(): void {
    this.up.length = this.down.length = 0
    this.connection.cut()
  }

  received(bytes: string): void {
    const { running } = this
    this.round.answer += bytes
    if (running !== undefined) running.answer += bytes
    if (running?.state === 'running') this.set(running, 'answered')
    this.down.push({ bytes, step: running?.state === 'answered' ? running : undefined })
    this.deliver()
  }

  connected(): void {
    this.socket.connected()
  }

  drained(): void {
    this.socket.drained()
  }

  ended(): void {
    if (this.down.length === 0) return this.enter().ended()
    this.deliver(this.down.findLast(({ step }) => step)?.step)
    this.program.loop.continueWith(() => this.enter().ended())
  }

  failed(code: string): void {
    this.isClosed = true
    this.enter().failed(code)
  }

  closes(): void {
    this.sendIncomplete()
    this.send(this.up.findLast(({ step }) => step)?.step)
  }

  /** Removes the pieces from a queue that may pass now. */
  private take(queue: Piece[], upTo: StatementInFlight | undefined): Piece[] {
    const released = upTo === undefined ? -1 : queue.findLastIndex(({ step }) => step === upTo)
    const held = queue.findIndex(({ step }, i) => i > released && step?.cause.owner.isOver === false)
    return queue.splice(0, this.board.holds && held !== -1 ? held : queue.length)
  }

  private named(statement: DataStatement): DataStatement {
    const named = (tables: readonly string[]): string[] =>
      tables.map((table) => `${this.connection.peer}/${table}`)
    return { ...statement, reads: named(statement.reads), writes: named(statement.writes) }
  }

  private stepOf(statement: DataStatement, cause: Cause, asked: string): StatementInFlight {
    const server = this.connection.peer
    return { ...statement, cause, line: this, server, asked, answer: '', state: 'waiting' }
  }

  private set(step: StatementInFlight, state: StatementInFlight['state']): void {
    step.state = state
    this.board.changed(step)
  }

  /** Returns the socket, after the callbacks that it will call have got their cause. */
  private enter(step?: StatementInFlight): User {
    const { owners, causes } = this.board
    owners.delivers(this.scope, step?.cause ?? causes.get(this.connection.id))
    return this.socket
  }
}
