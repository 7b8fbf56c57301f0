import type { Pauses, Peer, PeerHandler } from 'seedbed/server'
import { ORDINARY } from './accounts.js'
import { Answer } from './answer.js'
import { Client } from './client.js'
import type { Database } from './database.js'
import { type Gate, INTERRUPTED, type Surroundings } from './gate.js'
import { withoutMachine } from './machine.js'
import {
  answerOfOldWriter,
  beginsToWrite,
  keepReadOnly,
  prepareAgain,
  readOnlyError,
  sqlOfOldWriter,
} from './old-writer.js'
import { type Login, type Request, Requests } from './requests.js'
import { standard } from './sql.js'
import { refusedWith, type Statement, statementOf } from './statement.js'
import {
  bytesOf,
  COMMAND,
  failure,
  framed,
  greeting,
  packetsFor,
  payloadAt,
  refusal,
  success,
} from './wire.js'

/** The node, as far as its sessions need it. */
export interface Host extends Surroundings {
  readonly database: Database
  readonly gate: Gate
  readonly pauses: Pauses
  readonly sessions: Map<number, Session>
  now(): number
  random(): number
  note(kind: string, data: unknown): void
}

/** The number of rows of an answer that a report can show. */
const ROWS_SHOWN = 5

const READ = /^[( ]*(select|with|show)\b/
const SETUP = /^(begin|start|set|rollback|use|savepoint|release)\b/

/** Requests that are passed on like these statements. */
const LIKE: Readonly<Record<number, Statement>> = {
  [COMMAND.use]: statementOf('use'),
  [COMMAND.ping]: statementOf('do 0'),
  [COMMAND.setOption]: statementOf('do 0'),
  [COMMAND.prepare]: statementOf('do 0'),
}

/** The connection of one client, from the greeting on. It handles one request at a time. */
export class Session implements PeerHandler {
  private client: Client | undefined
  private input: Buffer = Buffer.alloc(0)
  private readonly requests = new Requests()
  /** The prepared statements by the number that the client knows: their real number, and the parameters that were sent ahead. */
  private readonly prepared = new Map<
    number,
    { id: number; readonly statement: Statement; readonly long: Buffer[] }
  >()
  /** The number of the first packet of the next answer. */
  private sequence = 0
  private isBusy = false
  private isReading = false
  private hasLeft = false
  /** When it last had an answer, and the timer that ends it when it has been idle for too long. */
  private idleSince = 0
  private idleTimer: { close(): unknown } | undefined
  /** Ends a pause or a `SLEEP` early. */
  private wake: ((error: Buffer) => void) | undefined
  private previous = ''
  private hasWritten = false
  /** Whether it leads to the old writer that a failover has left behind. */
  private isDemoted = false

  constructor(
    private readonly host: Host,
    private readonly peer: Peer,
    private readonly id: number,
  ) {
    host.sessions.set(id, this)
    this.write([greeting(host.database.server.control.version, id)])
  }

  /** Its connection and those for which it waits, for reports. */
  get locks(): { id: number; node: string; port: number; blockers: readonly number[] } {
    const { client, peer, host } = this
    const port = Number(peer.address.split(':').at(-1))
    return { id: client?.connection.id ?? -1, node: peer.node, port, blockers: host.gate.blockersOf(client) }
  }

  received(data: string): void {
    this.input = bytesOf(this.input, data)
    this.read()
  }

  /** The server notices the end of a connection only after its statement, so a statement that waits still takes place. */
  closed(): void {
    this.hasLeft = true
    this.read()
  }

  /** Ends its statement with an error, if it has one. */
  interrupt(error: Buffer): void {
    if (this.wake !== undefined) this.wake(error)
    else if (this.client !== undefined) this.host.gate.interrupt(this.client, error)
  }

  /** Leaves it to the old writer. Returns false if it must end, because it has a transaction, a running statement or locks. */
  handOver(): boolean {
    const { client } = this
    if (client === undefined || this.isDemoted || this.peer.isToOldWriter !== true) return true
    if (this.isBusy || client.isInTransaction || client.locksTables || client.locksNames) return false
    this.isDemoted = true
    keepReadOnly(client)
    for (const prepared of this.prepared.values()) prepareAgain(client, prepared)
    return true
  }

  private read(): void {
    if (this.isReading) return
    this.isReading = true
    for (let next; !this.isBusy && (next = payloadAt(this.input));) {
      this.sequence = this.input[3] + packetsFor(next.payload)
      this.input = this.input.subarray(next.end)
      this.isBusy = true
      this.handle(this.requests.read(next.payload), Buffer.from(next.payload))
    }
    this.isReading = false
    if (this.hasLeft && !this.isBusy && this.host.sessions.delete(this.id)) this.logOut()
  }

  private write(payloads: readonly Buffer[]): void {
    if (!this.hasLeft && payloads.length > 0)
      this.peer.write(framed(payloads, this.sequence).toString('latin1'))
  }

  /** Ends the current request. */
  private answer(payloads: readonly Buffer[] | Buffer = []): void {
    this.write([payloads].flat())
    this.isBusy = false
    this.idleSince = this.host.now()
    this.read()
  }

  close(...payloads: readonly Buffer[]): void {
    this.write(payloads)
    this.input = Buffer.alloc(0)
    this.peer.close()
  }

  private handle({ command, login, statement: number, text }: Request, payload: Buffer): void {
    const { client, host } = this
    if (login !== undefined) return this.logIn(login)
    if (client === undefined || command === undefined || command === COMMAND.quit) {
      this.close(...(command === undefined ? [failure(1835, 'HY000', 'Malformed communication packet')] : []))
      return this.answer()
    }
    if (payload.length >= client.largestRequest) {
      this.close(failure(1153, '08S01', "Got a packet bigger than 'max_allowed_packet' bytes"))
      return this.answer()
    }
    if (command === COMMAND.query || command === COMMAND.prepare) {
      const statement = statementOf(payload.toString('latin1', 1))
      const request = bytesOf([command], this.isDemoted ? sqlOfOldWriter(statement) : statement.sql)
      if (text !== undefined) return this.execute(statement, [request], text)
      return this.prepare(statement, request, number!)
    }
    if (number !== undefined) return this.usePrepared(number, payload, text)
    if (command === COMMAND.reset) {
      this.reset(client)
      this.begin(client)
      return this.answer(success(client.status))
    }
    if (!(command in LIKE)) return this.answer(refusal(`the command ${command} of the protocol`))
    if (command === COMMAND.use) host.database.select(payload.toString('utf8', 1))
    this.submit(LIKE[command], [payload], (answer) => this.answer(answer.payloads))
  }

  private logIn(login: Login): void {
    this.logOut()
    const result = this.host.database.connect(login)
    if (result instanceof Client) {
      this.begin((this.client = result))
      return this.answer(result.connection.welcome.payloads)
    }
    this.close(...result.payloads)
    this.answer()
  }

  private begin(client: Client): void {
    client.begin(this.id, () => this.host.random())
    this.watchIdleness(client.limitOf('wait_timeout'))
    this.isDemoted = this.peer.isToOldWriter === true
    if (this.isDemoted) keepReadOnly(client)
  }

  private watchIdleness(ms: number): void {
    this.idleTimer?.close()
    this.idleTimer = this.host.after(ms, () => {
      const left = this.client!.limitOf('wait_timeout') - (this.isBusy ? 0 : this.host.now() - this.idleSince)
      if (left >= 1) this.watchIdleness(left)
      else this.close()
    })
  }

  private reset(client: Client): void {
    this.host.gate.reset(client)
    this.prepared.clear()
    this.hasWritten = false
  }

  /** Closes the real connection. */
  private logOut(): void {
    const { client, host } = this
    this.idleTimer?.close()
    if (client === undefined) return
    this.reset(client)
    host.gate.clients.delete(client)
    host.database.server.disconnect(client.connection)
    this.client = undefined
  }

  private prepare(statement: Statement, request: Buffer, number: number): void {
    // The gate carries out a KILL itself.
    if (statement.refused !== undefined && statement.refused !== 'KILL')
      return this.answer(refusal(statement.refused))
    this.submit(LIKE[COMMAND.prepare], [request], (answer) => {
      const [first] = answer.payloads
      if (answer.error === undefined) {
        this.prepared.set(number, { id: first.readUInt32LE(1), statement, long: [] })
        first.writeUInt32LE(number, 1)
      }
      withoutMachine(answer, statement, this.host.database.server)
      this.answer(answer.payloads)
    })
  }

  private usePrepared(number: number, payload: Buffer, text: string | undefined): void {
    const [command] = payload
    const prepared = this.prepared.get(number)
    const hasAnswer = command !== COMMAND.close && command !== COMMAND.longData
    if (prepared === undefined)
      return this.answer(
        hasAnswer ? [failure(1243, 'HY000', `Unknown prepared statement handler (${number})`)] : [],
      )
    payload.writeUInt32LE(prepared.id, 1)
    if (command === COMMAND.longData) {
      prepared.long.push(payload)
      return this.answer()
    }
    const requests = [...prepared.long.splice(0), payload]
    if (command === COMMAND.execute)
      return payload[5] === 0
        ? this.execute(prepared.statement, requests, text!)
        : this.answer(refusal('a cursor of the protocol'))
    if (hasAnswer) return this.answer(success(this.client!.status))
    this.client!.connection.send(payload)
    this.prepared.delete(number)
    this.answer()
  }

  /** Runs a statement, after a pause that the seed chooses. */
  private execute(statement: Statement, requests: readonly Buffer[], text: string): void {
    const { host } = this
    const { code } = statement
    const refused = refusedWith(statement, (name) => this.client!.variable(name))
    const finish = (answer: Answer, cycle?: readonly Client[]): void => {
      withoutMachine(answer, statement, host.database.server)
      this.record(statement, text, answer, cycle)
      if (statement.usesLimits) this.watchIdleness(this.client!.limitOf('wait_timeout'))
      this.answer(answer.payloads)
    }
    const kill =
      refused === 'KILL' ? /^kill (?:(query) |connection )?'?(\d+)'?;?$/i.exec(standard(text)) : null
    if (kill !== null) return finish(Answer.of(this.kill(Number(kill[2]), kill[1] !== undefined)))
    if (refused !== undefined)
      return finish(Answer.of(refusal(refused === 'KILL' ? 'this form of KILL' : refused)))
    // A COMMIT has the same text in all transactions.
    const pause = SETUP.test(code)
      ? 0
      : host.pauses.before(code === 'commit' ? `${this.previous} ${text}` : text, READ.test(code) ? 0.25 : 1)
    this.previous = text
    this.delay(pause, finish, () => {
      const timer = this.limit(statement)
      const end = (answer: Answer, cycle?: readonly Client[]): void => {
        timer?.close()
        finish(answer, cycle)
      }
      host.database.observe?.(text)
      this.submit(statement, requests, (answer, cycle) => {
        const sleep =
          statement.sleeps && answer.error === undefined ? this.client!.durationIn('@seedbed_slept') : 0
        this.delay(sleep, end, () => end(answer, cycle))
      })
    })
  }

  /** Calls `act` after some time, or `fail` if the statement is interrupted before. */
  private delay(ms: number, fail: (answer: Answer) => void, act: () => void): void {
    if (ms === 0) return act()
    const timer = this.host.after(ms, () => {
      this.wake = undefined
      act()
    })
    this.wake = (error) => {
      this.wake = undefined
      timer.close()
      fail(Answer.of(error))
    }
  }

  /** Starts the timer for the time limit of a statement, if it has one. In MySQL, only queries have one. */
  private limit({ limit, code }: Statement): { close(): unknown } | undefined {
    const { isMariaDb } = this.host.database.server.edition
    const client = this.client!
    const ms = isMariaDb
      ? client.limitOf('max_statement_time')
      : READ.test(code)
        ? limit || client.limitOf('max_execution_time')
        : 0
    if (ms === 0) return undefined
    const error = isMariaDb
      ? failure(1969, '70100', 'Query execution was interrupted (max_statement_time exceeded)')
      : failure(3024, 'HY000', 'Query execution was interrupted, maximum statement execution time exceeded')
    return this.host.after(ms, () => this.interrupt(error))
  }

  private submit(
    statement: Statement,
    requests: readonly Buffer[],
    done: (answer: Answer, cycle?: readonly Client[]) => void,
  ): void {
    const { host } = this
    const waits = (kind: string): void => host.note('mysql/waits', { connection: this.id, kind })
    const client = this.client!
    const { isMariaDb } = host.database.server.edition
    if (this.isDemoted && beginsToWrite(statement)) return done(readOnlyError(isMariaDb))
    const asOldWriter = (answer: Answer): void =>
      done(answerOfOldWriter(answer, statement, client, isMariaDb))
    host.gate.submit({
      client,
      statement,
      requests,
      time: host.now(),
      waits,
      done: this.isDemoted ? asOldWriter : done,
    })
  }

  private kill(id: number, onlyStatement: boolean): Buffer {
    const other = this.host.sessions.get(id)
    if (other === undefined) return failure(1094, 'HY000', `Unknown thread id: ${id}`)
    if (this.client!.account === ORDINARY && other.client?.account !== ORDINARY)
      return failure(1095, 'HY000', `You are not owner of thread ${id}`)
    if (!onlyStatement) other.close()
    other.interrupt(INTERRUPTED)
    return other === this ? INTERRUPTED : success(this.client!.status)
  }

  /** Tells the checks and the report about an answered statement. */
  private record(
    { code }: Statement,
    text: string,
    answer: Answer,
    cycle: readonly Client[] | undefined,
  ): void {
    const { host } = this
    const { error } = answer
    const verb = /\w*/.exec(code)![0].toUpperCase()
    const last = answer.results.at(-1)
    const done = /^(SELECT|INSERT|UPDATE|DELETE)$/.test(verb)
      ? `${verb} ${last?.affected ?? last?.rows.length}`
      : verb
    const isOpen = this.client!.isInTransaction
    const result = error === undefined ? { done, rows: answer.rows(ROWS_SHOWN) } : { error: error.message }
    const by = this.peer.node
    host.note('mysql/statement', {
      by,
      connection: this.id,
      sql: standard(text),
      values: [],
      isOpen,
      ...result,
      ...(cycle && { cycle: cycle.map(({ id }) => id) }),
    })
    if (verb === 'USE' && error === undefined)
      host.database.select(standard(text).replace(/^use\s*|[`;]/gi, ''))
    this.hasWritten ||= error === undefined && !READ.test(code) && !SETUP.test(code) && verb !== 'COMMIT'
    // A BEGIN also commits.
    if (isOpen && !/^(begin|start transaction)\b/.test(code)) return
    if (this.hasWritten && error === undefined && verb !== 'ROLLBACK') host.note('mysql/committed', { by })
    this.hasWritten = false
  }
}
