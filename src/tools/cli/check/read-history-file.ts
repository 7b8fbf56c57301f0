import { createReadStream, readFileSync } from 'node:fs'
import { HistoryFormatError, HistoryReader, type HistoryReaderOptions, type Operation } from 'seedbed/history'
import { createStreamDecoder, START_BYTES } from '../../../engine/input/decode-text.js'
import { InputError } from '../../../engine/input/index.js'
import { statOf } from '../../files/write-whole.js'
import { isDataOperation } from '../../../checks/history/command-marks.js'
import type { HistoryLayout } from './judged.js'

/** The file argument that means stdin. */
export const STDIN = '-'

/** Returns the name of a file for messages. */
export function getDisplayName(file: string): string {
  return file === STDIN ? 'stdin' : file
}

/**
 * Checks that all files exist, before the work begins.
 *
 * @throws InputError that names the first missing file
 */
export function assertHistoryFiles(files: readonly string[]): void {
  if (files.filter((file) => file === STDIN).length > 1)
    throw new InputError('', '"-" is given twice, but stdin can be read only once')
  for (const file of files) {
    if (file === STDIN) continue
    const stat = statOf(file)
    if (stat === undefined) throw new InputError('', `there is no file ${file}`)
    if (stat.isDirectory()) throw new InputError('', `${file} is a folder; give the names of files`)
  }
}

export interface HistoryFile extends HistoryLayout {
  /** The operations in the order of the lines. */
  readonly history: readonly Operation[]
  readonly timeConflict: HistoryReader['timeConflict']
  /** The line of the first time that could not be read. */
  readonly ignoredTime: number | undefined
  /** Returns the operations in the order of their times, or by default in the order that the reader chooses. */
  readonly ordered: (order?: 'time') => readonly Operation[]
  /** Whether times are numbers of events, because some lines have several events. Otherwise they are line numbers. */
  readonly countsEvents: boolean
  /** Whether the history has completed reads, none of which has a `value` field. */
  readonly lacksAnswers: boolean
}

/**
 * Reads a history in pieces, without loading the whole file into memory.
 *
 * @throws InputError that names the file, the line and what was expected
 */
export async function readHistoryFile(
  file: string,
  options: Pick<HistoryReaderOptions, 'model' | 'independent' | 'order'>,
  source: string,
): Promise<HistoryFile> {
  const reader = new HistoryReader({ ...options, source })
  try {
    let blank = true
    for await (const text of readTextChunks(file, source)) {
      blank &&= text.trim() === ''
      reader.read(text)
    }
    // An empty file is probably a failed recording, not a history without operations.
    if (blank) throw new InputError(`${source}:1`, 'expected a history, found an empty file')
    reader.end()
    if (options.order !== 'lines') reader.assertTimes()
    // The command has only built-in models, and none of them knows the commands of operators.
    const history = reader.operations('lines').filter(isDataOperation)
    if (history.length === 0)
      throw new InputError(source, 'expected a history, found no operation of any client')
    const { countsEvents, completionsOnly, lacksAnswers, timeConflict } = reader
    return {
      history,
      countsEvents,
      completionsOnly,
      lacksAnswers,
      isIndependent: reader.hasIndependentKeys,
      timeConflict,
      ignoredTime: options.order === 'lines' ? undefined : reader.ignoredTime,
      ordered: (order) => reader.operations(order).filter(isDataOperation),
    }
  } catch (error) {
    if (error instanceof HistoryFormatError) throw new InputError('', error.message)
    if (error instanceof InputError) throw error
    throw new InputError('', `${source} cannot be read: ${(error as Error).message}`)
  }
}

/** Yields the text of a file in pieces. */
async function* readTextChunks(file: string, source: string): AsyncGenerator<string> {
  let decode: ((piece?: Buffer) => string) | undefined
  let start = Buffer.alloc(0)
  for await (const bytes of readByteChunks(file)) {
    let piece = bytes
    if (decode === undefined) {
      start = piece = Buffer.concat([start, bytes])
      if (start.length < START_BYTES) continue
      decode = createDecoder(start, source)
    }
    yield decode(piece)
  }
  yield decode === undefined ? createDecoder(start, source)(start) : decode()
}

/** The size up to which a file is read at once, bytes. For such a file, a stream costs more than the reading. */
const MAX_UNSTREAMED_BYTES = 65_536

function readByteChunks(file: string): Iterable<Buffer> | AsyncIterable<Buffer> {
  if (file === STDIN) return createReadStream(file, { fd: 0 })
  const stat = statOf(file)
  return stat?.isFile() && stat.size <= MAX_UNSTREAMED_BYTES ? [readFileSync(file)] : createReadStream(file)
}

function createDecoder(start: Buffer, source: string): (piece?: Buffer) => string {
  if (start[0] === 0x1f && start[1] === 0x8b)
    throw new InputError(source, 'the file is compressed; try: zcat FILE | seedbed check -')
  return createStreamDecoder(start, source)
}
