// The wire format of NATS. Data are strings with one character for each byte.
import { asText, type DecodedMessage } from 'seedbed/server'

/** A control line, and the headers and payload that follow it. */
export interface Frame {
  verb: string
  args: string[]
  headers: string
  payload: string
  /** The position after its last byte. It lies beyond the data while the payload is incomplete. */
  end: number
  /** Whether the sizes in the control line are missing or impossible. */
  isMalformed: boolean
}

/** The verbs that have a body, and how many sizes end their control line. */
const SIZES: Record<string, number> = { PUB: 1, MSG: 1, HPUB: 2, HMSG: 2 }

/** Reads the frame that begins at `from`. Returns nothing until its control line is complete. */
export function readFrame(bytes: string, from = 0): Frame | undefined {
  const body = bytes.indexOf('\n', from) + 1
  if (body === 0) return undefined
  const [word = '', ...args] = bytes
    .slice(from, body)
    .trimEnd()
    .split(/[ \t]+/)
  const frame: Frame = {
    verb: word.toUpperCase(),
    args,
    headers: '',
    payload: '',
    end: body,
    isMalformed: false,
  }
  const count = SIZES[frame.verb]
  if (count === undefined) return frame

  const sizes = args.splice(-count).map((size) => (/^\d+$/.test(size) ? Number(size) : NaN))
  const [headerSize = NaN, size = NaN] = count === 2 ? sizes : [0, ...sizes]
  if (!(headerSize <= size)) return { ...frame, isMalformed: true }
  const headers = bytes.slice(body, body + headerSize)
  const payload = bytes.slice(body + headerSize, body + size)
  return { ...frame, headers, payload, end: body + size + 2 }
}

export interface Message {
  subject: string
  replyTo?: string | undefined
  headers: string
  payload: string
}

/** Returns the bytes that deliver a message to the subscription `sid`. */
export function writeMessage(sid: string, { subject, replyTo, headers, payload }: Message): string {
  const route = replyTo === undefined ? `${subject} ${sid}` : `${subject} ${sid} ${replyTo}`
  const size = headers.length + payload.length
  const line = headers === '' ? `MSG ${route} ${size}` : `HMSG ${route} ${headers.length} ${size}`
  return `${line}\r\n${headers}${payload}\r\n`
}

/** A pattern has no empty token, and `>` only at its end. */
export function isPattern(text: string): boolean {
  const tokens = text.split('.')
  return !tokens.includes('') && !tokens.slice(0, -1).includes('>')
}

/** A subject is a pattern without wildcards. */
export function isSubject(text: string): boolean {
  return text.split('.').every((token) => !['', '*', '>'].includes(token))
}

/** `*` stands for one token, and `>` for one or more. */
export function matches(pattern: string, subject: string): boolean {
  const wanted = pattern.split('.')
  const found = subject.split('.')
  const lengthFits = wanted.at(-1) === '>' ? found.length >= wanted.length : found.length === wanted.length
  return lengthFits && !found.includes('') && wanted.every((token, i) => ['*', '>', found[i]].includes(token))
}

/** Describes what one side of a connection has sent, for event lists and reports. */
export function readMessages(bytes: string): DecodedMessage[] {
  const messages: DecodedMessage[] = []
  for (let from = 0; ;) {
    const frame = readFrame(bytes, from)
    if (frame === undefined || frame.end > bytes.length) return messages
    messages.push({ text: describe(frame), from, to: frame.end })
    from = frame.end
  }
}

function describe({ verb, args, headers, payload }: Frame): string {
  if (['PING', 'PONG', '+OK'].includes(verb)) return ''
  if (verb === 'CONNECT') return verb
  if (verb === 'INFO') return args.join('').includes('"ldm":true') ? 'INFO lame duck mode' : verb
  const fields = headers.replace('NATS/1.0', '').trim().replaceAll('\r\n', ', ')
  return [verb, ...args, fields && `[${fields}]`, payload]
    .filter(Boolean)
    .map((part) => asText(part))
    .join(' ')
}
