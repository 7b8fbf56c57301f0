/** Judges a large history in a process of its own. V8 aborts a process whose heap is full, and may do so for the heap of a thread too. */
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync } from 'node:fs'
import { getHeapStatistics } from 'node:v8'
import { InputError } from '../../../engine/input/index.js'
import { statOf } from '../../files/write-whole.js'
import { builtFile } from '../../system/own-package.js'
import type { CheckArguments, Judged, Refused } from './judged.js'
import { sourceOf, STDIN } from './read-history-file.js'

/** A history takes up to about 30 times the size of its file. A file below this share of the heap is not worth the start of a process. */
const SMALL_SHARE = 1 / 500

const heapBytes = (): number => getHeapStatistics().heap_size_limit

/** Returns whether a history may exceed the heap. The size of a pipe is unknown. */
export function mayExceedHeap(file: string): boolean {
  const stat = file === STDIN ? undefined : statOf(file)
  return stat?.isFile() !== true || stat.size > SMALL_SHARE * heapBytes()
}

/** @throws InputError as `judgeFile` does, and if the history does not fit the heap */
export async function judgeApart(file: string, options: CheckArguments): Promise<Judged> {
  const source = sourceOf(file)
  const input = file === STDIN ? 0 : opened(file)
  const child = fork(builtFile('cli/check-process.js'), [JSON.stringify([source, options])], {
    // The process prints nothing. It takes the choice of colours from stdout.
    stdio: [input, 'inherit', 'pipe', 'ipc'],
    serialization: 'advanced',
  })
  if (file !== STDIN) closeSync(input)
  let answer: Judged | Refused | undefined
  let stderr = ''
  child.on('message', (message: Judged | Refused) => (answer = message))
  child.stderr!.on('data', (bytes: Buffer) => (stderr += bytes.toString()))
  const [code, signal] = (await once(child, 'close')) as [number | null, string | null]
  if (answer === undefined) throw new InputError(source, describeEnd(stderr, signal ?? `exit code ${code}`))
  if (answer.verdict === 'error') throw new InputError('', answer.error)
  return answer
}

function opened(file: string): number {
  try {
    return openSync(file, 'r')
  } catch (error) {
    throw new InputError('', `${file} cannot be read: ${(error as Error).message}`)
  }
}

/** Returns the reason for which the process has ended without an answer. Only V8's report tells that the heap was full. */
function describeEnd(stderr: string, end: string): string {
  if (!/out of memory/i.test(stderr))
    return `the checker process ended with ${end}: ${stderr.trim().slice(0, 300) || 'the machine may lack memory'}`
  const mb = Math.round(heapBytes() / 2 ** 20)
  return `the history and its check need more than Node's heap of ${mb} MB. Split the history, or set NODE_OPTIONS=--max-old-space-size=${2 * mb}`
}
