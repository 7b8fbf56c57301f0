/** Turns the bytes of users' files into text. A byte order mark selects UTF-16 or UTF-8, and is removed. Without one, the text is UTF-8. */
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js'
import { InputError } from './input-error.js'
import { createLineError } from './line-number.js'

interface Decoder {
  readonly encoding: string
  decode(bytes?: Uint8Array, options?: { stream: boolean }): string
}
interface Runtime {
  readonly TextDecoder: new (encoding: string, options: { fatal: boolean }) => Decoder
  readonly process?: { getBuiltinModule?(name: 'node:util'): Runtime }
}

// A browser has only the global. With jsdom, jest has only the module.
const runtime = globalThis as unknown as Runtime
const { TextDecoder } = runtime.process?.getBuiltinModule?.('node:util') ?? runtime

const createDecoder = (start: Uint8Array, fatal: boolean): Decoder =>
  new TextDecoder(getBOMEncoding(start) ?? 'utf-8', { fatal })

const describeInvalidBytes = (encoding: string): string =>
  `this is not ${encoding.toUpperCase()}; save the file as UTF-8`

/** Decodes code. An invalid byte becomes U+FFFD, as it does when Node or dotenv reads the file. */
export const decodeSource = (bytes: Uint8Array): string => createDecoder(bytes, false).decode(bytes)

/** Decodes a configuration file like code. @throws InputError with the line of a zero byte */
export const decodeConfiguration = (bytes: Uint8Array, name = ''): string =>
  rejectZeroBytes(decodeSource(bytes), name)

/**
 * Decodes data. An invalid byte is an error, because replacing it would change a value.
 *
 * @param name - the name of the file in errors
 * @throws InputError with the line of an invalid byte or a zero byte
 */
export function decodeText(bytes: Uint8Array, name = ''): string {
  const decoder = createDecoder(bytes, true)
  let text: string
  try {
    text = decoder.decode(bytes)
  } catch {
    text = decodeConfiguration(bytes, name)
    throw createLineError(name, text, text.indexOf('\uFFFD'), describeInvalidBytes(decoder.encoding))
  }
  return rejectZeroBytes(text, name)
}

/** Returns the text. @throws InputError if it has a zero byte, as binary files and UTF-16 without a byte order mark do */
export function rejectZeroBytes(text: string, name: string): string {
  if (!text.includes('\0')) return text
  const problem = 'found a zero byte; save the file as UTF-8, or as UTF-16 with a byte order mark'
  throw createLineError(name, text, text.indexOf('\0'), problem)
}

/** The number of bytes that contain the byte order mark, and the first character after it. */
export const START_BYTES = 4

/**
 * Returns a function that decodes data in pieces. Call it without a piece at the end.
 *
 * @param start - the first piece, with at least `START_BYTES` bytes unless the file is shorter
 * @throws InputError as `decodeText` does, but allows zero bytes after the start. So does the function
 */
export function createStreamDecoder(start: Uint8Array, name: string): (piece?: Uint8Array) => string {
  decodeConfiguration(start.subarray(0, START_BYTES), name)
  const decoder = createDecoder(start, true)
  return (piece) => {
    try {
      return decoder.decode(piece, { stream: piece !== undefined })
    } catch {
      throw new InputError(name, describeInvalidBytes(decoder.encoding))
    }
  }
}
