/** The format of a disk: a heading, and then one line for each flush. A line has the CRC-32 and the length of its text, as eight hex digits each. */
import { crc32 } from 'node:zlib'
import { InputError, shown } from '../../engine/input/input-error.js'
import { CorruptRecordError } from '../../engine/kernel/disk.js'

const PREFIX = 18
const NEWLINE = 10

export const headingOf = (id: string): string => `seedbed journal 1 of ${id}\n`

const hex = (n: number): string => n.toString(16).padStart(8, '0')

const prefixOf = (text: string | Buffer): string => `${hex(crc32(text))} ${hex(Buffer.byteLength(text))} `

export const lineOf = (text: string): string => `${prefixOf(text)}${text}\n`

/**
 * Returns whether the end of a journal is one line that a crash has interrupted: it is too short, or has zeros where the disk has written nothing.
 * Any other line was flushed, and other nodes may rely on it.
 */
function isTorn(rest: Buffer): boolean {
  const length =
    PREFIX + parseInt(/^\w{8} (\w{8}) /.exec(rest.toString('latin1', 0, PREFIX))?.[1] ?? '', 16) + 1
  const end = rest.indexOf(NEWLINE)
  if (rest.length > length || (end !== -1 && end < rest.length - 1)) return false
  // A flipped bit may make a single zero.
  return rest.includes('\0\0') || rest[0] === 0 || rest.at(-1) === 0 || (end === -1 && rest.length !== length)
}

/**
 * Returns the texts of a journal, without a torn last one.
 *
 * @throws InputError for another format or node; CorruptRecordError for a damaged line
 */
export function* textsIn(bytes: Buffer, path: string, id: string): Generator<string> {
  const heading = headingOf(id)
  if (bytes.toString('latin1', 0, heading.length) !== heading)
    throw new InputError(
      'startNode.folder',
      `${path} begins with ${shown(bytes.toString('latin1', 0, 130).split('\n')[0])}; expected ${shown(heading.trim())}`,
    )
  for (let [at, index] = [heading.length, 0]; at < bytes.length; index++) {
    const end = bytes.indexOf(NEWLINE, at)
    const text = bytes.subarray(at + PREFIX, end)
    if (end < at + PREFIX || bytes.toString('latin1', at, at + PREFIX) !== prefixOf(text)) {
      if (isTorn(bytes.subarray(at))) return
      throw new CorruptRecordError(path, index, false)
    }
    yield text.toString()
    at = end + 1
  }
}
