/** Checks a large history in a child process. V8 aborts the process when its heap is full, and may do so for a worker thread's heap too. */
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync } from 'node:fs'
import { getHeapStatistics } from 'node:v8'
import { InputError } from '../../../engine/input/index.js'
import { statOf } from '../../files/write-whole.js'
import { builtFile } from '../../system/own-package.js'
import type { CheckArguments, Judged, Refused } from './judged.js'
import { sourceOf, STDIN } from './read-history-file.js'

/** Files smaller than this fraction of the heap are checked in this process. A history needs up to about 30 times its file size. */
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
    // The child prints nothing. It inherits stdout only to detect colour support.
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

/** Explains why the child process exited without a result. Running out of memory shows only in V8's output on stderr. */
function describeEnd(stderr: string, end: string): string {
  if (!/out of memory/i.test(stderr))
    return `the checker process ended with ${end}: ${stderr.trim().slice(0, 300) || 'the machine may lack memory'}`
  const mb = Math.round(heapBytes() / 2 ** 20)
  return `the history and its check need more than Node's heap of ${mb} MB. Split the history, or set NODE_OPTIONS=--max-old-space-size=${2 * mb}`
}
