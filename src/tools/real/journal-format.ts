/**
 * The format of a disk. Each line after the heading has the CRC-32 and the length of its text, as eight hex digits each.
 *
 *     seedbed journal 2 of n1
 *     … 0000000000000008       the mark: the journal has at least the flushes up to this one. It is overwritten in place
 *     … ["log",0,{…},{…}]      the records that a compaction has written
 *     … 7                      the end of these records, with the number of their flush
 *     … 8,["log",2,{…}]        one line for each later flush
 */
import { crc32 } from 'node:zlib'
import { InputError, formatValue } from '../../engine/input/input-error.js'
import { CorruptRecordError } from '../../engine/kernel/disk.js'
import { UNMARKED_JOURNAL_VERSION, upgradeJournalLine } from '../../stored/real-nodes.js'

const VERSION = 2
const PREFIX = 18
const NEWLINE = 10

/** Keep so many records of a file, and add these. */
export type Change = readonly [file: string, kept: number, ...records: unknown[]]

export const headingOf = (id: string, version = VERSION): string => `seedbed journal ${version} of ${id}\n`

const hex = (n: number): string => n.toString(16).padStart(8, '0')

const prefixOf = (text: string | Buffer): string => `${hex(crc32(text))} ${hex(Buffer.byteLength(text))} `

export const lineOf = (text: string): string => `${prefixOf(text)}${text}\n`

export const markOf = (flushes: number): string => lineOf(String(flushes).padStart(16, '0'))

/** Returns the text of a line; undefined if it is incomplete or does not match its checksum. */
function textIn(line: Buffer): string | undefined {
  const text = line.subarray(PREFIX, -1)
  const isWhole = line.at(-1) === NEWLINE && line.toString('latin1', 0, PREFIX) === prefixOf(text)
  return isWhole ? text.toString() : undefined
}

/** Returns whether a crash may have interrupted this last line: it is too short, or has zeros where the disk has written nothing. */
function isTorn(line: Buffer): boolean {
  const length =
    PREFIX + parseInt(/^\w{8} (\w{8}) /.exec(line.toString('latin1', 0, PREFIX))?.[1] ?? '', 16) + 1
  if (line.length > length) return false
  const isCut = line.at(-1) !== NEWLINE && line.length !== length
  // A flipped bit may make a single zero.
  return isCut || line.includes('\0\0') || line[0] === 0 || line.at(-1) === 0
}

function* linesIn(chunks: Iterable<Buffer>): Generator<Buffer, undefined> {
  let parts: Buffer[] = []
  for (const chunk of chunks) {
    let at = 0
    for (let end; (end = chunk.indexOf(NEWLINE, at)) !== -1; at = end + 1) {
      yield Buffer.concat([...parts, chunk.subarray(at, end + 1)])
      parts = []
    }
    if (at < chunk.length) parts.push(chunk.subarray(at))
  }
  if (parts.length > 0) yield Buffer.concat(parts)
}

class IncompleteJournalError extends CorruptRecordError {
  constructor(path: string, index: number) {
    super(path, index, false)
    this.message = `"${path}" ends before data that had been flushed. No crash can cause this, but an interrupted copy can`
  }
}

/** The facts about a journal that has been read. */
export interface Reading {
  readonly version: number
  readonly flushes: number
  /** The bytes up to the end of the last whole line. */
  readonly size: number
  readonly lastLine: Buffer
}

/**
 * Passes the changes of a journal to `apply`, without those of a torn last line.
 *
 * @throws InputError for another format or node; CorruptRecordError for damage that no crash can cause
 */
export function readJournal(
  chunks: Iterable<Buffer>,
  path: string,
  id: string,
  apply: (change: Change) => void,
): Reading {
  const lines = linesIn(chunks)
  let lastLine = lines.next().value ?? Buffer.alloc(0)
  const version = versionIn(lastLine, path, id)
  const mark = markIn(lines, version, path)
  let size = lastLine.length + mark.length
  let index = 0
  /** Undefined before the end of the records of the compaction. */
  let flushes: number | undefined
  for (const line of lines) {
    const text = textIn(line)
    if (text === undefined) {
      if (isTorn(line) && lines.next().done) break
      throw new CorruptRecordError(path, index, false)
    }
    const changes = JSON.parse(`[${upgradeJournalLine(text)}]`) as unknown[]
    // The records of a compaction have no number.
    const flush = typeof changes[0] === 'number' ? (changes.shift() as number) : undefined
    const step = flush === undefined || flushes === undefined ? 1 : flush - flushes
    if (step > 1) throw new CorruptRecordError(path, index, false)
    // A process that had lost its lock may have written a number again. It has acknowledged nothing of that line.
    if (step === 1) {
      for (const change of changes) apply(change as Change)
      flushes = flush ?? flushes
    }
    size += line.length
    lastLine = line
    index++
  }
  // A crash may have mixed the old mark with the new one, which then counts for nothing.
  if (flushes === undefined || flushes < Number(textIn(mark))) throw new IncompleteJournalError(path, index)
  return { version, flushes, size, lastLine }
}

function markIn(lines: ReturnType<typeof linesIn>, version: number, path: string): Buffer {
  if (version === UNMARKED_JOURNAL_VERSION) return Buffer.alloc(0)
  const mark = lines.next().value
  if (mark?.length !== markOf(0).length) throw new CorruptRecordError(path, 0, false)
  return mark
}

function versionIn(heading: Buffer, path: string, id: string): number {
  const found = heading.toString('latin1', 0, 130)
  const version = [UNMARKED_JOURNAL_VERSION, VERSION].find((one) => found === headingOf(id, one))
  if (version !== undefined) return version
  throw new InputError(
    'startNode.folder',
    `${path} begins with ${formatValue(found.trim())}; expected ${formatValue(headingOf(id).trim())}`,
  )
}
