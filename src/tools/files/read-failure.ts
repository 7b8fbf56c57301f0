import { readFileSync } from 'node:fs'
import { getHeapStatistics } from 'node:v8'
import type { Failure } from 'seedbed/search'
import { decodeText } from '../../engine/input/decode-text.js'
import { InputError } from '../../engine/input/index.js'
import { refused } from './bad-input.js'
import { statOf } from './write-whole.js'
import { parseStoredFailure } from '../../runs/search/internal.js'

const MB = 2 ** 20
/** The size of the largest failure file, in bytes. It has room for about a million operations. */
const LARGEST = 128 * MB
/** The memory that is needed to read one byte of a failure file: for its text, its data, and their validated copy. */
const MEMORY_PER_BYTE = 8

const inMb = (bytes: number): string => `${Math.ceil(bytes / MB)} MB`

/**
 * Reads a failure file. Its references to variables stay, because its scenario may read them from files.
 *
 * @throws InputError when the file does not exist, is too large, or is not a failure file
 */
export const readFailure = (file: string): Failure => readWith(file, parseStoredFailure)

/** Reads a file within the limits of failure files. @throws InputError that names the file */
export function readWith<T>(file: string, parse: (text: string) => T): T {
  const stat = statOf(file)
  if (stat === undefined) throw new InputError('', `there is no file ${file}`)
  if (!stat.isFile()) throw new InputError('', `${file} is not a file`)
  try {
    refuseTooLarge(stat.size)
    refuseBeyondMemory(stat.size)
    return parse(decodeText(readFileSync(file)))
  } catch (error) {
    throw refused(error, `${file} cannot be read`, file)
  }
}

/** @throws InputError if a failure file of this size, in bytes, would not be read */
export function refuseTooLarge(size: number): void {
  if (size > LARGEST)
    throw new InputError('', `it has ${inMb(size)}; a failure file may have at most ${inMb(LARGEST)}`)
}

function refuseBeyondMemory(size: number): void {
  const { heap_size_limit: limit, used_heap_size: used } = getHeapStatistics()
  const needed = used + size * MEMORY_PER_BYTE
  if (needed <= limit) return
  const option = `NODE_OPTIONS=--max-old-space-size=${Math.ceil(needed / MB)}`
  throw new InputError(
    '',
    `it has ${inMb(size)}, too much for the ${inMb(limit)} of memory that Node may use; set ${option}`,
  )
}
