/** Finds JSON and MessagePack in traffic of unknown format. A frame may begin with any short header, such as a length, a type or a checksum. */
import { asText, type DecodedMessage } from '../../../engine/trace/message-format.js'
import { isPlain } from '../../../engine/trace/process-log.js'
import { formatPlain, pickMessageNameField } from '../../../tools/report/values.js'
import { MessagePack } from './message-pack.js'

const LONGEST_HEADER = 16
const LONGEST_TEXT = 1_000
/** A run may end within a message, but a stream with more unread bytes than this share has another format. */
const MAX_UNREAD = 0.1

/** Formats a decoded message with its kind first, so that truncation keeps the kind. */
export const formatFrame = (value: unknown): string =>
  formatPlain(withKindFirst(value, 2) ?? value, LONGEST_TEXT)

/** Moves the field with the kind to the front. It may be inside an envelope, such as `{ to, body }`. Returns undefined if there is none. */
function withKindFirst(value: unknown, depth: number): ReadonlyMap<string, unknown> | undefined {
  if (depth === 0 || !isPlain(value) || Array.isArray(value)) return undefined
  const fields = new Map(Object.entries(value as object) as [string, unknown][])
  const name = pickMessageNameField(
    [...fields.keys()].filter((one) => ['string', 'number'].includes(typeof fields.get(one))),
  )
  if (name !== undefined) return new Map([[name, fields.get(name)], ...fields])
  for (const [field, part] of fields) {
    const inner = withKindFirst(part, depth - 1)
    if (inner !== undefined) return new Map([[field, part], ...fields]).set(field, inner)
  }
  return undefined
}

type Read = (bytes: string, at: number) => { readonly value: unknown; readonly to: number } | undefined

const readJson: Read = (bytes, at) => {
  if (!/^(?:\{\s*["}]|\[)/.test(bytes.slice(at, at + 32))) return undefined
  let to = at
  let depth = 0
  let isQuoted = false
  do {
    const character = bytes[to++]
    if (character === '"') isQuoted = !isQuoted
    else if (isQuoted) to += Number(character === '\\')
    else if ('{['.includes(character)) depth++
    else if ('}]'.includes(character)) depth--
  } while (depth > 0 && to < bytes.length && bytes[to] >= '\t')
  return { value: JSON.parse(asText(bytes.slice(at, to))), to }
}

/** Nearly any bytes are valid MessagePack. So a message must be a map whose keys are names, or a list with such a map or with a name. */
const readMessagePack: Read = (bytes, at) => {
  if (!/[\x81-\x9f\xdc\xde]/.test(bytes[at])) return undefined
  const reader = new MessagePack(bytes, at)
  const value = reader.read()
  const isList =
    Array.isArray(value) &&
    value.some((part) => isNamed(part) || (typeof part === 'string' && /^\w{3,}$/.test(part)))
  return isList || isNamed(value) ? { value, to: reader.at } : undefined
}

function isNamed(value: unknown): boolean {
  const keys = typeof value === 'object' && value !== null ? Object.keys(value) : []
  return keys.length > 0 && keys.every((key) => /^(?!null$|true$|false$)[a-z_$@][\w.:-]*$/i.test(key))
}

/** @param usual - the length of the last header, which is tried first */
function frameAt(
  bytes: string,
  from: number,
  read: Read,
  usual: number,
): (DecodedMessage & { header: number }) | undefined {
  for (let i = -1; i <= LONGEST_HEADER; i++) {
    const header = i === -1 ? usual : i
    try {
      const found = from + header < bytes.length ? read(bytes, from + header) : undefined
      if (found === undefined) continue
      const words = /^\s*([a-z]{2}[ -~]*)$/i.exec(bytes.slice(from, from + header))?.[1] ?? ''
      const { value, to } = found
      return { text: words + formatFrame(value), body: { head: words, value }, from, to, header }
    } catch {
      // A byte of the header looks like the beginning of a value.
    }
  }
  return undefined
}

/** Returns the messages of a stream or a datagram; undefined if it has another format. */
export function readFrames(bytes: string): DecodedMessage[] | undefined {
  for (const read of [readJson, readMessagePack]) {
    const messages: DecodedMessage[] = []
    let from = 0
    for (
      let frame = frameAt(bytes, 0, read, 0);
      frame;
      frame = frameAt(bytes, from, read, read === readJson ? 0 : frame.header)
    ) {
      // A program waits for the line end too.
      from =
        frame.to +
        (read === readJson && frame.header === 0
          ? /^\r?\n?/.exec(bytes.slice(frame.to, frame.to + 2))![0].length
          : 0)
      messages.push({ text: frame.text, body: frame.body!, from: frame.from, to: from })
    }
    const unread = bytes.length - from
    if (messages.length === 0 || unread > Math.max(4, MAX_UNREAD * bytes.length)) continue
    return unread > 4 ? [...messages, { text: asText(bytes.slice(from)), from, to: bytes.length }] : messages
  }
  return undefined
}
