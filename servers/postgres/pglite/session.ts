import type { Socket } from 'node:net'
import { LOCKED } from './catalog.js'
import { ENCRYPTION, firstIn, type Startup, startupIn } from '../startup.js'
import { HEAD, message, type Message, messagesIn, query, tagged } from '../protocol.js'

/** Finds the name of the prepared statement in `PREPARE`, `EXECUTE` and `DEALLOCATE`. */
const PREPARED =
  /^(\s*(?:PREPARE|EXECUTE|DEALLOCATE(?:\s+PREPARE)?)\s+)(?!(?:ALL|TRANSACTION|PREPARE)\b)("(?:[^"]|"")+"|[\w$]+)/i

/** Types of the messages that PostgreSQL answers at once: it collects all others. */
const ASKS = 'QSHFcf'

/** One connection. It groups the received messages into requests that PostgreSQL can answer. */
export class Session {
  /** Settings, temporary tables and other state that other connections do not see. */
  readonly own = new OwnState()
  /** Channels for which the client listens. */
  readonly channels = new Set<string>()
  startup: Startup | undefined
  /** A `COPY … FROM STDIN` whose rows have not arrived yet. */
  copy: Buffer | undefined
  /** Whether this connection had a transaction open when the `COPY` began. */
  wasAlone = false
  private bytes: Buffer = Buffer.alloc(0)
  private begun = false
  private batch: Buffer[] = []

  constructor(
    readonly socket: Socket,
    private readonly id: number,
  ) {}

  /** Returns the complete requests received so far. Null means that the client disconnects. */
  take(chunk: Buffer): (Buffer | null)[] {
    this.bytes = Buffer.concat([this.bytes, chunk])
    const begins = this.begun ? [] : this.begin()
    if (!this.begun) return begins
    const { messages, rest } = messagesIn(this.bytes)
    this.bytes = rest
    return [...begins, ...messages.flatMap((one) => this.add(one))]
  }

  /** Reads the startup message and answers requests for encryption. */
  private begin(): (Buffer | null)[] {
    for (let first; (first = firstIn(this.bytes));) {
      this.bytes = first.rest
      if (first.kind === 'cancel' || first.kind === 'handshake') return [null]
      if (first.kind in ENCRYPTION) this.socket.write(ENCRYPTION[first.kind]!)
      else {
        this.begun = true
        this.startup = startupIn(first.bytes)
        return [first.bytes]
      }
    }
    return []
  }

  /** Returns an error as a server with one backend per connection would send it. */
  plainError(error: Buffer): Message {
    const text = error.toString('utf8', HEAD)
    return tagged('E', text.replaceAll(`"${this.id}.`, '"').replace(`C${LOCKED}`, 'C0A000'))
  }

  private add(one: Message): (Buffer | null)[] {
    if (one.type === 'X') return [null]
    this.batch.push(this.named(one))
    if (!ASKS.includes(one.type)) return []
    const batch = Buffer.concat(this.batch)
    this.batch = []
    return [batch]
  }

  /** Prefixes the name of a prepared statement with the connection's id. All connections share one backend, so equal names would collide. */
  private named({ type, bytes }: Message): Buffer {
    const body = bytes.subarray(HEAD)
    if (type === 'Q') return query(this.renamed(body.toString('utf8', 0, body.length - 1)))
    const at = placeOfName(type, body)
    if (at === undefined || body[at] === 0) return bytes
    return message(type, body.subarray(0, at), Buffer.from(`${this.id}.`), body.subarray(at))
  }

  /** Does the same for SQL statements: `PREPARE name`, `EXECUTE name`, `DEALLOCATE name`. */
  private renamed(sql: string): string {
    return sql.replace(PREPARED, (_, before: string, name: string) => {
      const plain = name.startsWith('"') ? name.slice(1, -1) : name.toLowerCase()
      return `${before}"${this.id}.${plain}"`
    })
  }
}

/** Returns the position of the prepared statement's name in a message. */
function placeOfName(type: string, body: Buffer): number | undefined {
  if (type === 'P') return 0
  if (type === 'B') return body.indexOf(0) + 1
  const isOfStatement = (type === 'D' || type === 'C') && body[0] === 'S'.charCodeAt(0)
  return isOfStatement ? 1 : undefined
}

/** The PostgreSQL state of one connection. It is kept here while the backend serves other connections. */
export class OwnState {
  /** Settings of the connection that differ from the server's. */
  settings: ReadonlyMap<string, string> = new Map()
  /** Settings from the startup message. `RESET` restores them. */
  startup: ReadonlyMap<string, string> = new Map()
  temporary: readonly Temporary[] = []
  /** The last value that this connection drew from each sequence, by the sequence's oid. */
  readonly sequences = new Map<string, string>()
  /** The result of `lastval()`, or an empty string. */
  lastValue = ''
  /** Its advisory locks, in the format of `catalog.ts`. */
  locks: readonly string[] = []
  /** Names of custom settings, such as `app.tenant`. */
  readonly custom = new Set<string>()
  /** The kinds of state that may have changed since they were last read. */
  readonly changed = new Set<Effect>()
  /** The kinds of state that each prepared statement may change, by name. */
  readonly prepared = new Map<string, readonly Effect[]>()
}

/** A temporary table, index, sequence or type, which only one connection can see. */
export interface Temporary {
  readonly catalog: 'class' | 'type'
  readonly oid: string
  readonly name: string
}

/** Recognizes statements that may change state of their connection, by the kind of that state. */
export const effects = {
  settings: /(^|;|\*\/)\s*(SET|RESET|DISCARD)\b(?!\s+(LOCAL|TRANSACTION|CONSTRAINTS)\b)|\bset_config\s*\(/i,
  temporary: /\bTEMP(ORARY)?\b|\bpg_temp\b/i,
  locks: /_advisory_/i,
  sequences:
    /^(?!\s*(SELECT|SHOW|SET|RESET|BEGIN|START|COMMIT|END|ROLLBACK|FETCH|LISTEN|DISCARD)\b)|nextval/i,
} as const

export type Effect = keyof typeof effects
export const EFFECTS = Object.keys(effects) as Effect[]
