import { type Field, HeaderDecoder } from './hpack.js'

/** The first bytes of a client (RFC 9113, section 3.4). */
export const PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'

/** Returns whether the first bytes of a client are those of HTTP/2. Three bytes are enough, because PRI is no method of HTTP/1. */
export const opensHttp2 = (bytes: string): boolean =>
  bytes.length >= 3 && PREFACE.startsWith(bytes.slice(0, PREFACE.length))

/** The types of frames, by their number (section 6). */
const TYPES = [
  'DATA',
  'HEADERS',
  'PRIORITY',
  'RST_STREAM',
  'SETTINGS',
  'PUSH_PROMISE',
  'PING',
  'GOAWAY',
  'WINDOW_UPDATE',
  'CONTINUATION',
] as const

export type FrameType = (typeof TYPES)[number]

/** The flags of frames. */
export const [END_STREAM, ACK, END_HEADERS] = [1, 1, 4]
const PADDED = 8
const PRIORITY = 32

/** The error codes, by their number (section 7). */
export const ERROR_NAMES: readonly string[] = (
  'NO_ERROR PROTOCOL_ERROR INTERNAL_ERROR FLOW_CONTROL_ERROR SETTINGS_TIMEOUT STREAM_CLOSED FRAME_SIZE_ERROR REFUSED_STREAM ' +
  'CANCEL COMPRESSION_ERROR CONNECT_ERROR ENHANCE_YOUR_CALM INADEQUATE_SECURITY HTTP_1_1_REQUIRED'
).split(' ')

/** A frame without its padding. Bytes are text with one character per byte. */
export interface Frame {
  /** Undefined for the frames of extensions. */
  readonly type: FrameType | undefined
  readonly flags: number
  readonly stream: number
  readonly payload: string
  /** The headers of HEADERS and PUSH_PROMISE, with those of their CONTINUATION frames. */
  readonly fields: readonly Field[]
  /** The length of the payload with its padding, which counts for flow control. */
  readonly length: number
  /** The position of its first byte in the connection. */
  readonly from: number
  /** The position after its last byte. */
  readonly to: number
}

/** The length of the head of a frame. */
const HEAD = 9

/** Returns a number as bytes, the highest first. */
export function bytesOf(value: number, count = 4): string {
  let bytes = ''
  for (let i = count - 1; i >= 0; i--) bytes += String.fromCharCode((value >>> (8 * i)) & 255)
  return bytes
}

/** Reads a number from bytes, the highest first. */
export function numberAt(bytes: string, at: number, count = 4): number {
  let value = 0
  for (let i = 0; i < count; i++) value = value * 256 + bytes.charCodeAt(at + i)
  return value
}

/** Reads the number of a stream or the size of a window, which have 31 bits. */
export const uint31At = (bytes: string, at: number): number => numberAt(bytes, at) % 2 ** 31

export const frame = (type: FrameType, flags: number, stream: number, payload = ''): string =>
  bytesOf(payload.length, 3) + String.fromCharCode(TYPES.indexOf(type), flags) + bytesOf(stream) + payload

/** Returns the value of a header; undefined if it is missing. */
export const fieldOf = (fields: readonly Field[], name: string): string | undefined =>
  fields.find((field) => field[0] === name)?.[1]

/** Whether the payload of a frame may have this length. */
const LENGTHS: Partial<Record<FrameType, (length: number) => boolean>> = {
  RST_STREAM: (length) => length === 4,
  SETTINGS: (length) => length % 6 === 0,
  PING: (length) => length === 8,
  GOAWAY: (length) => length >= 8,
  WINDOW_UPDATE: (length) => length === 4,
}

/** Reads the frames of one direction of a connection. The bytes may arrive in any pieces. */
export class FrameReader {
  /** The largest payload that is accepted. */
  largest = 2 ** 24
  private bytes = ''
  /** The position of `bytes` in the connection. */
  private at = 0
  private readonly decoder = new HeaderDecoder()
  /** A frame whose headers continue in the next one. */
  private begun: Frame | undefined

  constructor(private readonly fromClient: boolean) {}

  /** Whether the preface of a client is still missing. */
  get awaitsPreface(): boolean {
    return this.fromClient && this.at === 0
  }

  add(bytes: string): void {
    this.bytes += bytes
  }

  /**
   * Returns the next frame; undefined if it is not complete yet.
   *
   * @throws RangeError when the bytes are not HTTP/2
   */
  next(): Frame | undefined {
    if (this.awaitsPreface && !this.takePreface()) return undefined
    for (let part; (part = this.single()) !== undefined;) {
      const { begun } = this
      const fits = begun === undefined ? part.type !== 'CONTINUATION' : part.type === 'CONTINUATION'
      if (!fits || (begun ?? part).stream !== part.stream) throw new RangeError('headers are interrupted')
      const whole = begun ? { ...begun, payload: begun.payload + part.payload, to: part.to } : part
      if (whole.type !== 'HEADERS' && whole.type !== 'PUSH_PROMISE') return whole
      this.begun = (part.flags & END_HEADERS) === 0 ? whole : undefined
      if (this.begun !== undefined) continue
      const before = whole.type === 'PUSH_PROMISE' ? 4 : (whole.flags & PRIORITY) === 0 ? 0 : 5
      return { ...whole, fields: this.decoder.decode(whole.payload.slice(before)) }
    }
    return undefined
  }

  /** Returns whether the preface has arrived completely. */
  private takePreface(): boolean {
    if (!PREFACE.startsWith(this.bytes.slice(0, PREFACE.length)))
      throw new RangeError('the preface of HTTP/2 is missing')
    if (this.bytes.length < PREFACE.length) return false
    this.take(PREFACE.length)
    return true
  }

  private single(): Frame | undefined {
    const { bytes, at: from } = this
    if (bytes.length < HEAD) return undefined
    const length = numberAt(bytes, 0, 3)
    const type = TYPES[bytes.charCodeAt(3)]
    const flags = bytes.charCodeAt(4)
    if (length > this.largest || LENGTHS[type]?.(length) === false)
      throw new RangeError(`a frame has the invalid length ${length}`)
    if (bytes.length < HEAD + length) return undefined
    let payload = this.take(HEAD + length).slice(HEAD)
    if ((flags & PADDED) !== 0 && ['DATA', 'HEADERS', 'PUSH_PROMISE'].includes(type)) {
      if (!(payload.charCodeAt(0) < length)) throw new RangeError('a frame is shorter than its padding')
      payload = payload.slice(1, length - payload.charCodeAt(0))
    }
    return { type, flags, stream: uint31At(bytes, 5), payload, fields: [], length, from, to: this.at }
  }

  private take(count: number): string {
    const taken = this.bytes.slice(0, count)
    this.bytes = this.bytes.slice(count)
    this.at += count
    return taken
  }
}
