import path from 'node:path'
import { ServerChannel } from 'seedbed/server'
import {
  answerOf,
  HEAD,
  joined,
  message,
  type Message,
  messagesIn,
  query,
  tagged,
  type Answer,
} from '../protocol.js'
import { SLEEPS } from './clock.js'
import { SIGNALS } from './machine.js'

/** The type of the last message with which PostgreSQL answers each type of request. */
const LAST: Readonly<Record<string, string>> = {
  P: '1',
  B: '2',
  C: '3',
  D: 'T',
  E: 'C',
  S: 'Z',
  Q: 'Z',
  F: 'Z',
}
/** Answers that can take the place of another one. */
const SAME: Readonly<Record<string, string>> = { n: 'T', I: 'C', s: 'C' }

/** The severities of notices that `client_min_messages` hides. */
const HIDDEN: Readonly<Record<string, readonly string[]>> = {
  warning: ['NOTICE'],
  error: ['NOTICE', 'WARNING'],
}

const WAITS = /^process \d+ still waiting for (\w+) on (.+) after /
const ACQUIRED = /^process \d+ acquired /
/** Matches the line in the context of an error that names a replaced input function. */
const OF_INPUT = /^SQL function "seedbed_\w+_in".*\n?/
const PROCESS = /\b([Pp]rocess |PID )(\d+)/g

/** The longest real time for an answer, ms. PostgreSQL cancels a statement half a minute earlier. */
const ANSWER_MS = 330_000

/** A lock for which a backend waits, as PostgreSQL describes it. */
export interface Wait {
  readonly mode: string
  readonly on: string
  /** The functions in which it waits, the innermost first. */
  readonly functions: readonly string[]
}

/** One connection, with the backend that serves it. */
export class Connection {
  /** The number that clients see as the process id. */
  readonly id: number
  /** The real process id. */
  pid = 0
  /** `I` for no transaction, `T` for an open one, `E` for a failed one. */
  status = 'I'
  isClosed = false
  /** Whether the last request has ended its batch. Otherwise an implicit transaction may be open. */
  isSynced = true
  /** Whether the client listens for notifications. */
  listens = false
  /** The lock for which the backend waits. */
  wait: Wait | undefined
  /** How long the backend wants to sleep, ms. */
  sleep: number | undefined
  /** Signals that functions of the running statement send to other connections. */
  readonly signals: { readonly isFatal: boolean; readonly to: number }[] = []
  /** Replaces the fields of the next error, by letter. It says why the gate has interrupted the statement. */
  interruption: Readonly<Record<string, string>> | undefined
  /** Whether PostgreSQL has ended the last statement because of a deadlock, and the fields that replace those of such an error. */
  hasDeadlocked = false
  insteadOfDeadlock: Readonly<Record<string, string>> | undefined

  /** The lowest severity of the notices that the client wants: the setting `client_min_messages`. */
  level: string | undefined

  private channel: ServerChannel | undefined
  private rest: Buffer = Buffer.alloc(0)
  /** The types of the messages that end each expected answer. */
  private expected: string[] = []
  /** The rest of `expected` while the client sends the rows of a `COPY`. */
  private afterCopy: string[] | undefined
  private answers: Message[] = []
  /** Whether the last request was a simple query, not a prepared statement. */
  private isSimple = true
  /** Whether PostgreSQL skips all messages up to the next `Sync`. */
  private skips = false
  private isQuiet = false
  /** The random name of the server's folder. Settings such as `data_directory` contain it. */
  private folder = ''

  /** @param pids - the connections by real process id, for messages that name processes */
  constructor(
    id: number,
    private readonly pids: Map<number, Connection>,
  ) {
    this.id = id
  }

  /** Connects with these parameters. Returns false if the server accepts no connection. */
  open(socket: string, parameters: Readonly<Record<string, string>>): boolean {
    this.channel = ServerChannel.open(socket, ANSWER_MS)
    this.folder = path.basename(path.dirname(socket))
    const body = Buffer.from([...Object.entries(parameters).flat(), '', ''].join('\0'))
    const head = Buffer.alloc(8)
    head.writeInt32BE(body.length + 8, 0)
    head.writeInt32BE(3 << 16, 4)
    if (this.channel?.write(Buffer.concat([head, body])) !== true) return false
    this.expected.push('Z')
    this.run()
    return true
  }

  /** Whether the backend has answered everything that it was asked. */
  get isIdle(): boolean {
    return this.expected.length === 0 && !this.isClosed
  }

  /** Whether the backend expects the rows of a `COPY`. */
  get isCopying(): boolean {
    return this.afterCopy !== undefined
  }

  /** Sends messages and lets the backend work until it has answered them or waits for a lock. */
  ask(messages: readonly Message[]): void {
    for (const { type } of messages) this.expect(type)
    // After the rows of a `COPY`, PostgreSQL keeps its answer until the next `Sync` or `Flush`.
    const isEnd = 'cf'.includes(messages.at(-1)?.type ?? ' ')
    const all = isEnd && !this.isSimple ? [...messages, { type: 'H', bytes: message('H') }] : messages
    if (this.channel!.write(joined(all))) this.run()
    else this.end()
  }

  private expect(type: string): void {
    this.isSynced = type === 'S' || type === 'Q'
    if (type === 'S') this.skips = false
    if (type in LAST) this.isSimple = type === 'Q'
    if (this.afterCopy !== undefined) {
      // PostgreSQL ignores `Sync` between the rows of a `COPY`.
      if (type !== 'c' && type !== 'f') return
      this.expected = this.afterCopy
      this.afterCopy = undefined
    } else if (type in LAST && !this.skips) this.expected.push(LAST[type])
  }

  /** Lets the backend work until it has answered, or waits for a lock and has looked for a deadlock. */
  run(): void {
    this.wait = this.sleep = undefined
    this.finish()
  }

  /** Does the same for a backend that has continued by itself. */
  finish(): void {
    while (this.expected.length > 0 && this.wait === undefined && !this.isClosed)
      this.receive(this.channel!.read())
  }

  /** Handles the messages that have arrived, without waiting. A backend reports its wait again whenever a signal wakes it. */
  poll(): void {
    for (let bytes; !this.isClosed && (bytes = this.channel!.readNow())?.length !== 0;) this.receive(bytes)
  }

  private receive(bytes: Buffer | undefined): void {
    if (bytes === undefined) return this.end()
    const { messages, rest } = messagesIn(Buffer.concat([this.rest, bytes]))
    this.rest = rest
    for (const one of messages) this.handle(one)
  }

  private handle(one: Message): void {
    if (one.type === 'N' && this.isForGate(one)) return
    if (one.type === 'D')
      for (let at; (at = one.bytes.indexOf(this.folder)) >= 0;)
        one.bytes.write('postgres'.padEnd(this.folder.length, '_'), at)
    if (one.type === 'K') {
      this.pid = one.bytes.readInt32BE(HEAD)
      this.pids.set(this.pid, this)
      const key = Buffer.alloc(8)
      key.writeInt32BE(this.id, 0)
      key.writeInt32BE(this.id, 4)
      one = { type: 'K', bytes: message('K', key) }
    } else if (one.type === 'A') {
      const bytes = Buffer.from(one.bytes)
      bytes.writeInt32BE(this.pids.get(bytes.readInt32BE(HEAD))?.id ?? 0, HEAD)
      one = { type: 'A', bytes }
    } else if (one.type === 'E') {
      one = this.errorOf(one)
      this.wait = undefined
      const next = this.expected.indexOf('Z')
      this.skips = next < 0
      this.expected = next < 0 ? [] : this.expected.slice(next)
    } else if (one.type === 'G') {
      // PostgreSQL ignores a `Sync` that arrived before the rows.
      this.afterCopy = this.isSimple ? this.expected : this.expected.filter((type) => type !== 'Z')
      this.expected = []
    } else if ((SAME[one.type] ?? one.type) === this.expected[0]) {
      this.expected.shift()
      if (one.type === 'Z') {
        this.status = String.fromCharCode(one.bytes[HEAD])
        if (this.isQuiet) return
      }
    }
    if (one.type === 'C' && one.bytes.toString('latin1', HEAD, HEAD + 6) === 'LISTEN') this.listens = true
    this.answers.push(one)
  }

  /** Handles the messages of the server's log. Returns whether the client does not see a notice. */
  private isForGate({ bytes }: Message): boolean {
    const fields = fieldsIn(bytes)
    const severity = fields.get('V') ?? ''
    if (severity !== 'LOG') return HIDDEN[this.level?.toLowerCase() ?? '']?.includes(severity) ?? false
    const text = fields.get('M') ?? ''
    const waits = WAITS.exec(text)
    if (waits !== null) this.wait = { mode: waits[1], on: waits[2], functions: functionsIn(fields.get('W')) }
    else if (ACQUIRED.test(text)) this.wait = undefined
    else if (text.startsWith(SLEEPS)) this.sleep = Number(text.slice(SLEEPS.length)) * 1000
    else if (text.startsWith(SIGNALS)) {
      const [how, to] = text.slice(SIGNALS.length).split(' ')
      this.signals.push({ isFatal: how === 'terminate', to: Number(to) })
    }
    return true
  }

  /** Replaces process ids by the numbers of connections, and the reason of an interruption by the gate. */
  private errorOf({ bytes }: Message): Message {
    const fields = fieldsIn(bytes)
    const { interruption } = this
    this.interruption = undefined
    if (interruption !== undefined && /^57(014|P01)$/.test(fields.get('C') ?? ''))
      for (const [letter, text] of Object.entries(interruption)) fields.set(letter, text)
    this.hasDeadlocked = fields.get('C') === '40P01'
    if (this.hasDeadlocked && this.insteadOfDeadlock !== undefined) {
      for (const letter of 'DH') fields.delete(letter)
      for (const [letter, text] of Object.entries(this.insteadOfDeadlock)) fields.set(letter, text)
    }
    const context = fields.get('W')?.replace(OF_INPUT, '')
    if (context) fields.set('W', context)
    else fields.delete('W')
    for (const letter of ['M', 'D']) {
      const text = fields.get(letter)
      if (text === undefined) continue
      fields.set(
        letter,
        text.replace(
          PROCESS,
          (_, word: string, pid: string) => word + String(this.pids.get(Number(pid))?.id ?? pid),
        ),
      )
    }
    return tagged('E', `${Array.from(fields, ([letter, text]) => `${letter}${text}\0`).join('')}\0`)
  }

  /** Receives the notifications that were sent before now. */
  collect(): void {
    this.isQuiet = true
    this.ask([{ type: 'S', bytes: message('S') }])
    this.isQuiet = false
  }

  /** Runs statements whose answers the client does not get, and returns the value of each row. The transaction must not have failed. */
  quietly(statements: readonly string[]): readonly string[] {
    const earlier = this.answers.length
    this.isQuiet = true
    // A statement and a portal with names leave those of the client alone.
    const requests = statements.flatMap((sql) => [
      tagged('P', `seedbed\0${sql}\0\0\0`),
      tagged('B', 'seedbed\0seedbed\0\0\0\0\0\0\0'),
      tagged('E', 'seedbed\0\0\0\0\0'),
      tagged('C', 'Pseedbed\0'),
      tagged('C', 'Sseedbed\0'),
    ])
    this.ask([...requests, { type: 'S', bytes: message('S') }])
    this.isQuiet = false
    const answers = this.answers.splice(earlier)
    this.answers.push(...answers.filter(({ type }) => type === 'A'))
    /** The number of columns and the size of the value precede the value. */
    const start = HEAD + 6
    return answers.filter(({ type }) => type === 'D').map(({ bytes }) => bytes.toString('utf8', start))
  }

  /** Receives the last messages of a backend that ends. */
  awaitEnd(): void {
    this.expected.push('Z')
    this.run()
  }

  /** Returns the messages for the client since the last call. */
  take(): readonly Message[] {
    return this.answers.splice(0)
  }

  /**
   * Runs a query of the gate.
   *
   * @param free - called if the query has to wait. It ends the wait
   * @throws Error when PostgreSQL rejects it
   */
  rows(sql: string, free?: () => void): Answer['rows'] {
    this.ask([{ type: 'Q', bytes: query(sql) }])
    while (this.wait !== undefined) {
      if (free === undefined) throw new Error(`a client has locked ${this.wait.on}, in the query ${sql}`)
      free()
      this.run()
    }
    const { rows, error } = answerOf(this.take())
    if (error !== undefined) throw new Error(`${error.message}, in the query ${sql}`)
    if (this.isClosed) throw new Error(`PostgreSQL has ended, in the query ${sql}`)
    return rows
  }

  /** Closes the connection as a client does, and waits until the backend has ended. */
  leave(): void {
    if (this.isClosed) return
    if (this.channel!.write(message('X'))) while (this.channel!.read() !== undefined);
    this.end()
  }

  end(): void {
    this.isClosed = true
    this.wait = undefined
    this.expected = []
    this.pids.delete(this.pid)
    this.channel?.close()
  }
}

const functionsIn = (context = ''): string[] =>
  Array.from(context.matchAll(/^(?:PL\/pgSQL|SQL) function "?(?:\w+\.)?(\w+)/gm), ([, name]) => name)

/** Returns the fields of an error or a notice, by letter. */
function fieldsIn(bytes: Buffer): Map<string, string> {
  const fields = bytes.toString('utf8', HEAD).split('\0').filter(Boolean)
  return new Map(fields.map((field) => [field[0], field.slice(1)]))
}
