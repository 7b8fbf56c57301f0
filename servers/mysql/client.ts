import { attempt } from './accounts.js'
import type { Answer } from './answer.js'
import type { Connection } from './connection.js'
import { CONNECTIONS } from './functions.js'
import type { RealServer } from './real-server.js'
import { LIMITS } from './settings.js'
import type { Statement } from './statement.js'
import { COMMAND, IN_TRANSACTION, query } from './wire.js'

/** Statements that ask about the previous one. A statement of the gate in between would change their answers. */
const LOOKS_BACK =
  /^[^;]*(\brow_count ?\(|@@(\w+\.)?(warning|error)_count\b)|^show (count\(\*\) )?(warnings|errors)|^get (\w+ )?diagnostics/

/** Matches a statement by which the client sets the time itself. The group is the beginning of the value. */
const SETS_TIME = /^set (?:.*, ?)?(?:session |@@(?:session\.)?)?timestamp ?:?= ?(\w*)/

/** The real connection of one client. It gets the virtual time, and its time limits stay in the gate. */
export class Client {
  /** The id that programs see. */
  id = 0
  status: number
  /** Whether it may have locks that outlast a transaction. */
  locksTables = false
  /** Whether it may have locks of `GET_LOCK`. */
  locksNames = false
  /** Whether the server has woken a statement of its transaction. The number of its locks then depends on the server's threads. */
  wasWoken = false
  /** `max_allowed_packet`. The server would close the connection after a request of this size. */
  largestRequest = Infinity
  private limits: Partial<Record<(typeof LIMITS)[number], string | null>> = {}
  private time: number | undefined
  /** Whether the client has stopped its clock with `SET timestamp`. */
  private hasOwnTime = false
  /** The answer to the last statement that has set the time. */
  private timeSet: Answer | undefined

  constructor(
    private readonly server: RealServer,
    readonly connection: Connection,
    readonly account: string,
  ) {
    this.status = connection.welcome.status ?? 0
  }

  get isInTransaction(): boolean {
    return (this.status & IN_TRANSACTION) !== 0
  }

  /** Sets up a new connection, or one that was reset. */
  begin(id: number, random: () => number): void {
    const { connection } = this
    this.id = id
    const seed = (): number => Math.floor(random() * 2 ** 30)
    this.time = undefined
    this.wasWoken = this.hasOwnTime = false
    this.takeLimits()
    this.largestRequest = Number(this.variable('@@max_allowed_packet'))
    connection.rows(`SET pseudo_thread_id = ${id}, rand_seed1 = ${seed()}, rand_seed2 = ${seed()}`)
    // With `super_read_only`, the server rejects this.
    attempt(this.server.control, `REPLACE INTO ${CONNECTIONS} VALUES (${connection.id}, ${id})`)
  }

  /** Returns a time limit, ms. */
  limitOf(name: (typeof LIMITS)[number]): number {
    return Number(this.limits[name] ?? 0) * (name === 'max_execution_time' ? 1 : 1000)
  }

  /** Sends a request without waiting. Returns its answer, which `connection.poll` fills. */
  send(requests: readonly Buffer[], { usesLimits, sleeps, code }: Statement, time: number): Answer {
    const settings = usesLimits
      ? Object.entries(this.limits).map(([name, value]) => `${name} = ${value}`)
      : []
    if (sleeps) settings.push('@seedbed_slept = 0e0')
    if (time !== this.time && !this.hasOwnTime && !(this.time !== undefined && LOOKS_BACK.test(code)))
      settings.push(`timestamp = ${((this.time = time) / 1000).toFixed(6)}`)
    const own = settings.length === 0 ? [] : [query(`SET ${settings.join()}`)]
    const answers = this.connection.send(...own, ...requests)
    this.timeSet = own.length === 0 ? undefined : answers[0]
    return answers.at(-1)!
  }

  /** Called when a statement has ended. Returns why the server has not accepted the virtual time, if so. */
  ended({ usesLimits, code }: Statement, answer: Answer): string | undefined {
    // An error has no status, although it may have ended the transaction.
    this.status = answer.status ?? this.connection.ask(Buffer.of(COMMAND.ping)).status ?? 0
    this.wasWoken &&= this.isInTransaction
    this.locksTables ||= /\b(lock tables?|flush|handler|call|backup)\b/.test(code)
    this.locksNames ||= /\bget_lock\b/.test(code)
    const ownTime = SETS_TIME.exec(code)?.[1]
    if (ownTime !== undefined) {
      // A variable may contain a time that the client has saved, and the clock must then go on.
      this.hasOwnTime = answer.error === undefined && /^[1-9]|^unix_/.test(ownTime)
      this.time = undefined
    }
    if (usesLimits) this.takeLimits()
    return this.timeSet?.error?.message
  }

  /** Returns the value of one of the gate's variables in this connection, which is in seconds, as ms. */
  durationIn(variable: string): number {
    return 1000 * Number(this.variable(variable))
  }

  /** Returns the value of a variable such as `@sql` in this connection. NULL is an empty string. */
  variable(name: string): string {
    return this.connection.rows(`SELECT ${name} AS value LIMIT 1`)[0].value ?? ''
  }

  private takeLimits(): void {
    const other = this.server.edition.isMariaDb ? 'max_execution_time' : 'max_statement_time'
    const columns = LIMITS.filter((name) => name !== other).map((name) => `@@session.${name} AS ${name}`)
    const [answer] = this.connection.send(
      query(`SELECT ${columns.join()} LIMIT 1`),
      query(this.server.withoutLimits),
    )
    this.connection.finish()
    this.limits = answer.rows()[0]
  }
}
