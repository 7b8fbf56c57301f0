import { HEAD, type Message, message, messagesIn, parametersIn, query, textIn } from '../protocol.js'
import { tokenAt } from '../script.js'

/** The words that PostgreSQL reads as a time of the real clock, with their distance from today in days. */
const DAYS: Readonly<Record<string, number>> = { now: 0, today: 0, tomorrow: 1, yesterday: -1 }
const QUOTED = /'(now|today|tomorrow|yesterday)'/i
const TIME_TYPE = /^(date|time)/

const isMoment = (text: string | null): text is string =>
  text !== null && Object.hasOwn(DAYS, text.toLowerCase())

/** The parts of the gate that `Moments` uses. */
export interface Calendar {
  /** Returns the types of the parameters of a statement; none if it cannot be prepared. */
  typesIn(sql: string): readonly string[]
  /** Returns the start of the client's transaction, ms since 1970. */
  began(): number
}

/** Replaces `'now'` and similar words by the virtual time, where only their column shows that they are a time and no text. One object serves one connection. */
export class Moments {
  private readonly prepared = new Map<string, string>()

  constructor(private readonly calendar: Calendar) {}

  translated(one: Message): Message {
    const { name, sql } = textIn(one.type, one.bytes)
    if (one.type === 'B') return this.bound(one, this.prepared.get(name!) ?? '')
    if (one.type === 'P') this.prepared.set(name!, sql!)
    if (sql === undefined || !QUOTED.test(sql)) return one
    if (one.type === 'Q') return messagesIn(query(this.inLiterals(sql))).messages[0]
    const types = one.bytes.subarray(one.bytes.indexOf(0, one.bytes.indexOf(0, HEAD) + 1) + 1)
    return { type: 'P', bytes: message('P', Buffer.from(`${name}\0${this.inLiterals(sql)}\0`), types) }
  }

  private inLiterals(sql: string): string {
    const tokens: string[] = []
    for (let at = 0; at < sql.length; at += tokens.at(-1)!.length) tokens.push(tokenAt(sql, at))
    const wordIn = (token: string): string | null => /^'(\w+)'$/.exec(token)?.[1].toLowerCase() ?? null
    const places = tokens.flatMap((token, i) => (isMoment(wordIn(token)) ? i : []))
    const given = Math.max(0, ...Array.from(sql.matchAll(/\$(\d+)/g), ([, n]) => Number(n)))
    const probe = tokens.map((token, i) => (places.includes(i) ? `$${given + 1 + places.indexOf(i)}` : token))
    const types = this.calendar.typesIn(probe.join('')).slice(given)
    for (const [n, i] of places.entries()) {
      const word = wordIn(tokens[i])!
      const moment = word === 'now' ? 'pg_catalog.now()' : `(pg_catalog."current_date"() + ${DAYS[word]})`
      if (TIME_TYPE.test(types[n] ?? '')) tokens[i] = `${moment}::${types[n]}`
    }
    return tokens.join('')
  }

  private bound(bind: Message, sql: string): Message {
    const values = parametersIn(bind.bytes)
    if (!values.some(isMoment)) return bind
    const types = this.calendar.typesIn(sql)
    const { bytes } = bind
    const afterNames = bytes.indexOf(0, bytes.indexOf(0, HEAD) + 1) + 1
    let at = afterNames + 2 + 2 * bytes.readInt16BE(afterNames) + 2
    const parts = [bytes.subarray(HEAD, at)]
    for (const [n, value] of values.entries()) {
      const end = at + 4 + Math.max(0, bytes.readInt32BE(at))
      const isTime = isMoment(value) && TIME_TYPE.test(types[n] ?? '')
      parts.push(isTime ? sized(this.textOf(value.toLowerCase())) : bytes.subarray(at, end))
      at = end
    }
    return { type: 'B', bytes: message('B', ...parts, bytes.subarray(at)) }
  }

  private textOf(word: string): string {
    const text = new Date(this.calendar.began() + DAYS[word] * 86_400_000).toISOString()
    return word === 'now' ? text.replace('T', ' ') : text.slice(0, 10)
  }
}

function sized(text: string): Buffer {
  const bytes = Buffer.from(`    ${text}`)
  bytes.writeInt32BE(text.length)
  return bytes
}
