/** Checks a large history in a child process. V8 aborts the process when its heap is full, and may do so for a worker thread's heap too. */
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync } from 'node:fs'
import { getHeapStatistics } from 'node:v8'
import { InputError } from '../../../engine/input/index.js'
import { statOf } from '../../files/write-whole.js'
import { builtFile } from '../../system/own-package.js'
import type { CheckArguments, HistoryResult, RejectedHistory } from './judged.js'
import { getDisplayName, STDIN } from './read-history-file.js'

/** Files smaller than this fraction of the heap are checked in this process. A history needs up to about 30 times its file size. */
const MAX_IN_PROCESS_HEAP_SHARE = 1 / 500

const getHeapLimit = (): number => getHeapStatistics().heap_size_limit

/** Returns whether a history may exceed the heap. The size of a pipe is unknown. */
export function mayExceedHeap(file: string): boolean {
  const stat = file === STDIN ? undefined : statOf(file)
  return stat?.isFile() !== true || stat.size > MAX_IN_PROCESS_HEAP_SHARE * getHeapLimit()
}

/** @throws InputError as `checkHistoryFile` does, and if the history does not fit the heap */
export async function checkInChildProcess(file: string, options: CheckArguments): Promise<HistoryResult> {
  const source = getDisplayName(file)
  const input = file === STDIN ? 0 : openForReading(file)
  const child = fork(builtFile('cli/check-process.js'), [JSON.stringify([source, options])], {
    // The child prints nothing. It inherits stdout only to detect colour support.
    stdio: [input, 'inherit', 'pipe', 'ipc'],
    serialization: 'advanced',
  })
  if (file !== STDIN) closeSync(input)
  let answer: HistoryResult | RejectedHistory | undefined
  let stderr = ''
  child.on('message', (message: HistoryResult | RejectedHistory) => (answer = message))
  child.stderr!.on('data', (bytes: Buffer) => (stderr += bytes.toString()))
  const [code, signal] = (await once(child, 'close')) as [number | null, string | null]
  if (answer === undefined)
    throw new InputError(source, describeProcessExit(stderr, signal ?? `exit code ${code}`))
  if (answer.verdict === 'error') throw new InputError('', answer.error)
  return answer
}

function openForReading(file: string): number {
  try {
    return openSync(file, 'r')
  } catch (error) {
    throw new InputError('', `${file} cannot be read: ${(error as Error).message}`)
  }
}

/** Explains why the child process exited without a result. Running out of memory shows only in V8's output on stderr. */
function describeProcessExit(stderr: string, end: string): string {
  if (!/out of memory/i.test(stderr))
    return `the checker process ended with ${end}: ${stderr.trim().slice(0, 300) || 'the machine may lack memory'}`
  const mb = Math.round(getHeapLimit() / 2 ** 20)
  return `the history and its check need more than Node's heap of ${mb} MB. Split the history, or set NODE_OPTIONS=--max-old-space-size=${2 * mb}`
}
