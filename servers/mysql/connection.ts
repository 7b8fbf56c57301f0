import { ServerChannel, waitUntil } from 'seedbed/server'
import type { SqlRow } from '../common/sql-check.js'
import { Answer } from './answer.js'
import type { Login } from './requests.js'
import {
  bytesOf,
  CAPABILITIES,
  COMMAND,
  EXTENDED_METADATA,
  Fields,
  framed,
  payloadAt,
  query,
  uint32,
  WITH_DATABASE,
} from './wire.js'

/** The longest real time for a statement, ms. */
export const STATEMENT_MS = 300_000

/** The flags for the current protocol and its login. */
const REQUIRED = 0x8_8200
const UTF8MB4 = 45
/** The login of the gate's own connections. They may send several statements at once. */
const OWN: Login = { flags: 0x7_2005, extended: 0, charset: UTF8MB4, user: 'root', database: undefined }

/** The server has rejected a statement of the gate or of a check. */
export class SqlError extends Error {
  constructor(
    readonly code: number,
    message: string,
  ) {
    super(message)
  }
}

/** A connection to the real server. */
export class Connection {
  /** The id that the server has given to it. */
  readonly id: number
  /** The version in the greeting of the server. */
  readonly version: string
  /** The answer to the login. */
  readonly welcome: Answer
  private unread: Buffer = Buffer.alloc(0)
  /** The answers that have not arrived completely, oldest first. */
  private readonly expected: Answer[] = []

  private constructor(
    private readonly channel: ServerChannel,
    { flags, extended, charset, user, database }: Login,
  ) {
    let first: ReturnType<typeof payloadAt>
    while ((first = payloadAt(this.unread)) === undefined) this.append(channel.read())
    this.unread = this.unread.subarray(first.end)
    if (first.payload[0] === 255)
      throw new Error(`MySQL accepts no connection: ${Answer.of(first.payload).error!.message}`)
    const greeting = new Fields(first.payload, 1)
    this.version = greeting.text()
    this.id = greeting.integer(4)
    const plugin = /mariadb/i.test(this.version) ? 'mysql_native_password' : 'caching_sha2_password'
    const own =
      (flags & CAPABILITIES & ~WITH_DATABASE) | REQUIRED | (database === undefined ? 0 : WITH_DATABASE)
    const names = `${user}\0\0${database === undefined ? '' : `${database}\0`}${plugin}\0`
    const head = bytesOf(
      uint32(own),
      uint32(1 << 30),
      [charset],
      Buffer.alloc(19),
      uint32(extended & EXTENDED_METADATA),
    )
    channel.write(framed([bytesOf(head, Buffer.from(names))], 1))
    this.expected.push((this.welcome = new Answer(COMMAND.query)))
    this.finish()
  }

  /** Returns undefined if the server does not listen. */
  static open(socket: string, login = OWN): Connection | undefined {
    const channel = ServerChannel.open(socket)
    return channel && new Connection(channel, login)
  }

  /** Sends requests without waiting. Returns their answers, which `poll` fills. */
  send(...requests: readonly Buffer[]): Answer[] {
    const answered = requests.filter(([command]) => command !== COMMAND.longData && command !== COMMAND.close)
    const answers = answered.map(([command]) => new Answer(command))
    this.expected.push(...answers)
    this.channel.write(Buffer.concat(requests.map((request) => framed([request], 0))))
    return answers
  }

  /** Reads what has arrived. Returns whether all answers are complete. */
  poll(): boolean {
    const { expected } = this
    while (expected.length > 0) {
      const next = payloadAt(this.unread)
      if (next === undefined) {
        if (!this.append(this.channel.readNow())) return false
        continue
      }
      this.unread = this.unread.subarray(next.end)
      expected[0].add(next.payload)
      if (expected[0].isComplete) expected.shift()
    }
    return true
  }

  /** Waits for all answers. */
  finish(): void {
    waitUntil('an answer of MySQL', () => this.poll(), STATEMENT_MS)
  }

  /** Sends a request that cannot wait for a lock, and returns its answer. */
  ask(request: Buffer): Answer {
    const [answer] = this.send(request)
    this.finish()
    return answer
  }

  /** @throws SqlError when the server rejects the statement */
  rows(sql: string): SqlRow[] {
    const answer = this.ask(query(sql))
    if (answer.error !== undefined) throw new SqlError(answer.error.code, answer.error.message)
    return answer.rows()
  }

  close(): void {
    this.channel.close()
  }

  private append(bytes: Buffer | undefined): boolean {
    if (bytes === undefined) throw new Error('MySQL has closed a connection')
    if (bytes.length > 0) this.unread = this.unread.length === 0 ? bytes : Buffer.concat([this.unread, bytes])
    return bytes.length > 0
  }
}
