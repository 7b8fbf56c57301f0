import fs from 'node:fs'
import { nodeError } from '../../machine/errors.js'
import { FILE_CONSTANTS } from '../../machine/linux.js'
import { absolute, pathOfUrl } from '../../../tools/system/paths.js'

// The original functions. They are called with invalid arguments only, to throw Node's own errors.
const { accessSync, chmodSync, fstatSync, openSync, writeFileSync, writeSync } = fs
const { O_APPEND, O_CREAT, O_EXCL, O_RDONLY, O_RDWR, O_SYNC, O_TRUNC, O_WRONLY } = FILE_CONSTANTS

/** A path as the program wrote it, for messages, and as an absolute path. */
export interface Path {
  readonly shown: string
  readonly full: string
}

/** @throws TypeError (Node's own) when the value is not a path */
export function pathOf(given: unknown): Path {
  const text = Buffer.isBuffer(given) ? given.toString() : given instanceof URL ? pathOfUrl(given) : given
  if (typeof text !== 'string' || text.includes('\0')) return accessSync(given as string) as never
  return { shown: text, full: absolute(text) }
}

/** @throws TypeError or RangeError (Node's own) when the value is not a file descriptor */
export function fdOf(given: unknown): number {
  if (!Number.isInteger(given) || (given as number) < 0 || (given as number) > 2 ** 31 - 1)
    fstatSync(given as number)
  return given as number
}

const WRITE = O_TRUNC | O_CREAT | O_WRONLY
const APPEND = O_APPEND | O_CREAT | O_WRONLY
const letters = {
  r: O_RDONLY,
  'rs sr': O_SYNC,
  w: WRITE,
  'wx xw': WRITE | O_EXCL,
  a: APPEND,
  'ax xa': APPEND | O_EXCL,
  'as sa': APPEND | O_SYNC,
}
const flags = new Map<unknown, number>()
for (const [names, bits] of Object.entries(letters))
  for (const name of names.split(' ')) flags.set(name, bits).set(`${name}+`, (bits & ~O_WRONLY) | O_RDWR)

/** @throws TypeError or RangeError (Node's own) for invalid flags */
export function flagsOf(given: unknown): number {
  if (typeof given === 'number' && (given | 0) === given) return given
  return flags.get(given ?? 'r') ?? openSync('', given as string)
}

/** @throws TypeError (Node's own) when the option `flush` is no boolean */
export function flushOf({ flush }: Options): boolean {
  if (typeof (flush ?? false) !== 'boolean') writeFileSync('', '', { flush: flush as boolean })
  return flush === true
}

/** @throws TypeError or RangeError (Node's own) when the value is not a file mode */
export function modeOf(given: unknown, otherwise?: number): number {
  if (given === undefined && otherwise !== undefined) return otherwise
  if (typeof given === 'string' && /^[0-7]+$/.test(given)) return parseInt(given, 8)
  if (!Number.isInteger(given) || (given as number) < 0) chmodSync('/', given as number)
  return given as number
}

export interface Options {
  readonly encoding?: BufferEncoding | 'buffer' | null
  readonly flag?: unknown
  readonly mode?: unknown
  readonly signal?: AbortSignal
  readonly [name: string]: unknown
}

/** Returns the options of a call. A string stands for the encoding. */
export const optionsOf = (given: unknown): Options =>
  typeof given === 'string' ? { encoding: given as BufferEncoding } : ((given ?? {}) as Options)

/** Returns bytes in the encoding that the program asked for. */
export function encoded(bytes: Buffer, { encoding }: Options): Buffer | string {
  return encoding === undefined || encoding === null || encoding === 'buffer'
    ? bytes
    : bytes.toString(encoding)
}

/**
 * Returns data to write as bytes.
 *
 * @throws TypeError (Node's own) when the data is neither text nor bytes
 */
export function bytesOf(data: unknown, encoding?: unknown): Uint8Array {
  if (typeof data === 'string') return Buffer.from(data, (encoding ?? 'utf8') as BufferEncoding)
  if (!ArrayBuffer.isView(data)) writeFileSync('/dev/null', data as string)
  const { buffer, byteOffset, byteLength } = data as ArrayBufferView
  return new Uint8Array(buffer, byteOffset, byteLength)
}

/** A part of a program's memory and a position in a file; null is the current position. */
export interface Span {
  readonly bytes: Uint8Array
  readonly position: number | null
}

/**
 * Reads the arguments `buffer, offset, length, position`, or the same values as options.
 *
 * @throws TypeError or RangeError (Node's own) for invalid values
 */
export function spanOf(given: readonly unknown[]): Span {
  let [buffer, offset, length, position] = given
  if (typeof buffer === 'object' && buffer !== null && !ArrayBuffer.isView(buffer))
    ({ buffer = Buffer.alloc(16_384), offset, length, position } = buffer as Record<string, unknown>)
  else if (typeof offset === 'object' && offset !== null)
    ({ offset, length, position } = offset as Record<string, unknown>)
  if (!ArrayBuffer.isView(buffer)) return writeSync(1, buffer as Uint8Array) as never
  const from = Number(offset ?? 0)
  const count = Number(length ?? buffer.byteLength - from)
  if (from < 0 || count < 0 || from + count > buffer.byteLength) {
    const [name, value, most] =
      from < 0 || from > buffer.byteLength
        ? ['offset', from, buffer.byteLength]
        : ['length', count, buffer.byteLength - from]
    const message = `The value of "${name}" is out of range. It must be >= 0 && <= ${most}. Received ${value}`
    throw nodeError(RangeError, 'ERR_OUT_OF_RANGE', message)
  }
  const isPlace = typeof position === 'bigint' || (typeof position === 'number' && position >= 0)
  const bytes = new Uint8Array(buffer.buffer, buffer.byteOffset + from, count)
  return { bytes, position: isPlace ? Number(position) : null }
}
