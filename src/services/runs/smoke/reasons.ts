/** The answers of one server with one status from 500 on, and one body. */
export interface Reason {
  readonly server: string
  readonly status: number
  readonly body: string
  readonly times: number
}

/** The number of bytes of a body that are read. Error pages begin with a long head. */
export const READ = 4096
/** The longest text of a reason, in characters. */
const LONGEST = 200
/** The largest number of reasons that a run counts, and of the most frequent ones that a result keeps. */
const COUNTED = 1000
const KEPT = 50

/** Matches a word with a digit, such as an id or a part of a time. */
const VALUE = /((?<![\w-])(?=[\w-]*\d)[\w-]+|\*)/

/** Returns the beginning of a body as one line. Of an HTML page it returns the visible text, and of a stack trace the message. */
export function reasonOf(bytes: string): string {
  const text = fromUtf8(bytes)
  const visible = /^\s*<(!doctype html|html)/i.test(text) ? textOfPage(text) : text
  const [message] = visible.split(/(?:\n|\\n) {4}at /, 1)
  const characters = Array.from(message.replace(/\s+/g, ' ').trim())
  return characters.length > LONGEST ? `${characters.slice(0, LONGEST - 1).join('')}…` : characters.join('')
}

/** Decodes bytes. Those that are not UTF-8 become U+FFFD. */
function fromUtf8(bytes: string): string {
  return bytes.replace(/[\xC0-\xFF][\x80-\xBF]*|[\x80-\xBF]/g, (character) => {
    try {
      return decodeURIComponent(character.replace(/./gs, (byte) => `%${byte.charCodeAt(0).toString(16)}`))
    } catch {
      return '\uFFFD'
    }
  })
}

const ENTITIES: Readonly<Record<string, string>> = {
  '&nbsp;': ' ',
  '&lt;': '<',
  '&gt;': '>',
  '&quot;': '"',
  '&#39;': "'",
  '&amp;': '&',
}

function textOfPage(page: string): string {
  return page
    .replace(/<(head|style|script)\b.*?(<\/\1>|$)/gis, '')
    .replace(/<br>/gi, '\n')
    .replace(/<[^<>]*>/g, ' ')
    .replace(/&#?\w+;/g, (entity) => ENTITIES[entity] ?? entity)
}

/** Counts the bodies of server errors. Bodies that differ only in words with digits count as one, with `*` for the words that differ. */
export class ReasonCounts {
  private readonly byKey = new Map<string, Reason>()

  constructor(reasons: readonly Reason[] = []) {
    for (const reason of reasons) this.add(reason)
  }

  add(reason: Reason): void {
    const parts = reason.body.split(VALUE)
    const key = JSON.stringify([reason.server, reason.status, parts.filter((_, i) => i % 2 === 0)])
    const known = this.byKey.get(key)
    if (known === undefined) {
      if (this.byKey.size < COUNTED) this.byKey.set(key, reason)
      return
    }
    const merged = known.body.split(VALUE).map((part, i) => (part === parts[i] ? part : '*'))
    this.byKey.set(key, { ...known, body: merged.join(''), times: known.times + reason.times })
  }

  /** Returns the field of a `Traffic`. */
  field(): { readonly reasons?: readonly Reason[] } {
    const reasons = [...this.byKey.keys()].sort().map((key) => this.byKey.get(key)!)
    return reasons.length === 0 ? {} : { reasons: reasons.sort((a, b) => b.times - a.times).slice(0, KEPT) }
  }
}
