import { replacedInCode } from './sql.js'
import { COMMAND, Fields, isNumber, textOfCell, TYPE, WITH_DATABASE } from './wire.js'

/** The first message of a client. */
export interface Login {
  readonly flags: number
  /** The further flags of MariaDB. */
  readonly extended: number
  readonly charset: number
  readonly user: string
  readonly database: string | undefined
}

export interface Request {
  /** Undefined for a login, and for a payload that cannot be read. */
  readonly command?: number
  /** The first login, or the new one of a change of the user. */
  readonly login?: Login
  /** The number of the prepared statement that it concerns. */
  readonly statement?: number
  /** The statement that it executes, with the values of its parameters. */
  readonly text?: string
}

interface Prepared {
  readonly sql: string
  readonly parameters: number
  /** The type of each parameter and its flags, which a client may send only once. */
  types: Buffer
  /** The parameters that were sent before the statement is executed. */
  readonly long: Map<number, string>
}

/** Reads the requests of one connection. The gate numbers prepared statements from 1, failed ones too, so the answers are not needed for this. */
export class Requests {
  private first: Login | undefined
  private count = 0
  private readonly prepared = new Map<number, Prepared>()

  constructor(private hasLoggedIn = false) {}

  read(payload: Buffer): Request {
    try {
      return this.hasLoggedIn ? this.request(new Fields(payload)) : this.login(new Fields(payload))
    } catch (error) {
      if (error instanceof RangeError) return {}
      throw error
    }
  }

  private login(fields: Fields): Request {
    this.hasLoggedIn = true
    const flags = fields.integer(4)
    // The largest size of a packet, the character set, and unused bytes.
    const charset = fields.take(24)[4]
    const extended = fields.integer(4)
    const user = fields.text()
    fields.sized()
    const database = (flags & WITH_DATABASE && fields.text()) || undefined
    return { login: (this.first = { flags, extended, charset, user, database }) }
  }

  private request(fields: Fields): Request {
    const command = fields.integer(1)
    const rest = (): string => fields.bytes.toString('utf8', fields.at)
    if (command === COMMAND.query) return { command, text: rest() }
    if (command === COMMAND.prepare) {
      let parameters = 0
      replacedInCode(rest(), /\?/, () => String(parameters++))
      this.prepared.set(++this.count, { sql: rest(), parameters, types: Buffer.alloc(0), long: new Map() })
      return { command, statement: this.count }
    }
    if (command === COMMAND.changeUser) {
      const user = fields.text()
      // The password.
      fields.sized()
      const database = fields.text() || undefined
      return { command, ...(this.first && { login: { ...this.first, user, database } }) }
    }
    if (command < COMMAND.execute || command > COMMAND.resetStatement) return { command }
    const statement = fields.integer(4)
    const prepared = this.prepared.get(statement)
    if (prepared === undefined) return { command, statement }
    if (command === COMMAND.longData) {
      const index = fields.integer(2)
      prepared.long.set(index, (prepared.long.get(index) ?? '') + rest())
      return { command, statement }
    }
    const text = command === COMMAND.execute ? withValues(prepared, fields) : undefined
    prepared.long.clear()
    if (command === COMMAND.close) this.prepared.delete(statement)
    return { command, statement, ...(text !== undefined && { text }) }
  }
}

function withValues(prepared: Prepared, fields: Fields): string {
  const { sql, parameters, long } = prepared
  if (parameters === 0) return sql
  // The kind of cursor, and the number of repetitions.
  fields.take(5)
  const nulls = fields.take(Math.ceil(parameters / 8))
  if (fields.integer(1) === 1) prepared.types = Buffer.from(fields.take(2 * parameters))
  let next = 0
  return replacedInCode(sql, /\?/, () => {
    const i = next++
    const [type, flags] = prepared.types.subarray(2 * i)
    if (!long.has(i) && (nulls[i >> 3] & (1 << (i % 8)) || type === TYPE.null)) return 'NULL'
    const text = long.get(i) ?? textOfCell(fields.cell(type), type, flags !== 0)
    return isNumber(type) ? text : `'${text.replaceAll('\\', '\\\\').replaceAll("'", "''")}'`
  })
}
