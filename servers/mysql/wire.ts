import { notSimulated } from '../../src/hosting/server/internal.js'

/** The first byte of a request. */
export const COMMAND = {
  quit: 1,
  use: 2,
  query: 3,
  ping: 0x0e,
  changeUser: 0x11,
  prepare: 0x16,
  execute: 0x17,
  longData: 0x18,
  close: 0x19,
  resetStatement: 0x1a,
  setOption: 0x1b,
  reset: 0x1f,
} as const

/** The features that the gate offers. They exclude TLS, compression, local files, attributes and results without EOF packets. */
export const CAPABILITIES = 0x008f_e74f
export const WITH_DATABASE = 8
/** MariaDB clears this flag, and then has a further word of flags. Of those, the gate offers the one that marks columns as JSON or UUID. */
export const IS_MYSQL = 1
export const EXTENDED_METADATA = 8

/** Flags in the status of a connection. */
export const IN_TRANSACTION = 1
export const MORE_RESULTS = 8
const STATE_CHANGED = 0x4000

/** The size of the header of a packet, and the largest payload. A longer one continues in the next packet. */
const HEAD = 4
const LARGEST = 0xff_ffff

/** Returns the payload that begins at a position, and the position after it. Returns undefined while it is incomplete. */
export function payloadAt(bytes: Buffer, from = 0): { payload: Buffer; end: number } | undefined {
  const parts: Buffer[] = []
  for (let at = from; at + HEAD <= bytes.length;) {
    const size = bytes.readUIntLE(at, 3)
    const end = at + HEAD + size
    if (end > bytes.length) break
    parts.push(bytes.subarray(at + HEAD, end))
    if (size < LARGEST) return { payload: parts.length === 1 ? parts[0] : Buffer.concat(parts), end }
    at = end
  }
  return undefined
}

/** Returns the number of packets that a payload needs. */
export const packetsFor = (payload: Buffer): number => Math.floor(payload.length / LARGEST) + 1

/** Returns payloads as packets, which are numbered from `first`. */
export function framed(payloads: readonly Buffer[], first: number): Buffer {
  const parts: Buffer[] = []
  for (const payload of payloads)
    for (let at = 0; at <= payload.length; at += LARGEST) {
      const part = payload.subarray(at, at + LARGEST)
      parts.push(uint32(part.length + ((first + parts.length / 2) % 256) * 2 ** 24), part)
    }
  return Buffer.concat(parts)
}

/** Joins bytes. Strings have one character per byte. */
export const bytesOf = (...parts: readonly (string | readonly number[] | Buffer)[]): Buffer =>
  Buffer.concat(
    parts.map((part) => (typeof part === 'string' ? Buffer.from(part, 'latin1') : Buffer.from(part))),
  )

export function uint32(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(4)
  bytes.writeUInt32LE(value)
  return bytes
}

/** Returns bytes after their length. */
export function sized(bytes: Buffer): Buffer {
  const { length } = bytes
  return length < 251 ? bytesOf([length], bytes) : bytesOf([254], uint32(length), uint32(0), bytes)
}

export const query = (sql: string): Buffer => Buffer.from(`\x03${sql}`)

/** Returns the first message of the server: the protocol, two parts of a salt, the character set utf8mb4, and the status "autocommit". */
export function greeting(version: string, id: number): Buffer {
  const isMariaDb = /mariadb/i.test(version)
  const flags = uint32(CAPABILITIES & ~(isMariaDb ? IS_MYSQL : 0))
  return bytesOf(
    ...[
      [10],
      `${version}\0`,
      uint32(id),
      'seedbed!\0',
      flags.subarray(0, 2),
      [45, 2, 0],
      flags.subarray(2),
      [21],
    ],
    ...[Buffer.alloc(6), uint32(isMariaDb ? EXTENDED_METADATA : 0), 'seedbed-salt\0mysql_native_password\0'],
  )
}

export const failure = (code: number, state: string, message: string): Buffer =>
  bytesOf([255, code & 255, code >> 8], `#${state}`, Buffer.from(message))

/** Returns the error for a feature that a simulation does not have. */
export const refusal = (feature: string): Buffer => failure(1235, '42000', notSimulated(feature))

export const success = (status: number): Buffer =>
  bytesOf([0, 0, 0, status & 255, (status & ~STATE_CHANGED) >> 8, 0, 0])

export const isEof = (payload: Buffer): boolean => payload[0] === 254 && payload.length < 9

/** Reads the fields of a payload in turn. It throws a RangeError at the end of the payload. */
export class Fields {
  constructor(
    readonly bytes: Buffer,
    public at = 0,
  ) {}

  take(size: number): Buffer {
    if (this.at + size > this.bytes.length) throw new RangeError('the packet is too short')
    return this.bytes.subarray(this.at, (this.at += size))
  }

  integer(size: number): number {
    return this.take(size).readUIntLE(0, Math.min(size, 6))
  }

  /** Reads an integer of variable size. */
  number(): number {
    const first = this.integer(1)
    return first < 252 ? first : this.integer([2, 3, 8][first - 252])
  }

  /** Reads bytes after their length. */
  sized(): Buffer {
    return this.take(this.number())
  }

  /** Reads text up to a zero byte. */
  text(): string {
    const end = this.bytes.indexOf(0, this.at)
    return this.take((end < 0 ? Infinity : end + 1) - this.at)
      .subarray(0, -1)
      .toString()
  }

  /** Reads a value of the binary protocol, with its length if it has one. */
  cell(type: number): Buffer {
    const from = this.at
    this.take(SIZES[type] ?? this.number())
    return this.bytes.subarray(from, this.at)
  }
}

export const TYPE = { float: 4, double: 5, null: 6, timestamp: 7, date: 10, time: 11, datetime: 12 } as const
/** The sizes of the types of numbers, and of NULL. */
const SIZES: Readonly<Record<number, number>> = { 1: 1, 2: 2, 3: 4, 4: 4, 5: 8, 6: 0, 8: 8, 9: 4, 13: 2 }

export const isNumber = (type: number): boolean => type in SIZES

/** Returns a value of the binary protocol as text. */
export function textOfCell(cell: Buffer, type: number, isUnsigned: boolean): string {
  if (type === TYPE.float) return String(Number(cell.readFloatLE().toPrecision(6)))
  if (type === TYPE.double) return String(cell.readDoubleLE())
  if (cell.length === SIZES[type]) {
    if (cell.length === 8) return String(isUnsigned ? cell.readBigUInt64LE() : cell.readBigInt64LE())
    return String(isUnsigned ? cell.readUIntLE(0, cell.length) : cell.readIntLE(0, cell.length))
  }
  const value = new Fields(cell).sized()
  const isDate = type === TYPE.timestamp || type === TYPE.date || type === TYPE.datetime
  if (!isDate && type !== TYPE.time) return value.toString()
  // Parts that are zero are left out at the end.
  const all = Buffer.concat([value], 12)
  const padded = (n: number, size = 2): string => String(n).padStart(size, '0')
  const clock = (hours: number, at: number): string => {
    const micros = all.readUInt32LE(at + 2)
    return `${padded(hours)}:${padded(all[at])}:${padded(all[at + 1])}${micros ? `.${padded(micros, 6)}` : ''}`
  }
  if (!isDate) return `${all[0] ? '-' : ''}${clock(all.readUInt32LE(1) * 24 + all[5], 6)}`
  const day = `${padded(all.readUInt16LE(), 4)}-${padded(all[2])}-${padded(all[3])}`
  return type === TYPE.date ? day : `${day} ${clock(all[4], 5)}`
}
