import { fork } from 'node:child_process'
import type { Property } from 'seedbed/lab'
import { InputError } from '../../../engine/input/index.js'
import { builtFile } from '../../system/own-package.js'
import { readOverdueMs } from '../threads/watch.js'
import { conditionFlags } from '../../system/conditions.js'

/** The input of one grader process. */
export interface GradingTask {
  /** The `lab.ts` of the lab. */
  readonly lab: string
  /** The file of the solution. */
  readonly file: string
  /** The student's own files by uploaded name, if the folder also holds other students' files. Only these may be imported. */
  readonly siblings?: Readonly<Record<string, string>> | undefined
  /** The names of the properties to grade. */
  readonly properties: readonly string[]
  /** Whether to print the console output of the solution. */
  readonly output?: boolean
  /** Determines the private seeds. */
  readonly secret?: string | undefined
  /** The file for a report of the first failure. */
  readonly report?: string | undefined
}

/** The result of a property, as plain data. */
export interface PropertyResult {
  readonly name: string
  readonly points: number
  readonly of: number
  readonly rule: string
  /** With `undecided`, the points are unknown. */
  readonly verdict: 'pass' | 'fail' | 'undecided'
  /** Set if the verdict is `undecided`. */
  readonly isUnjudged?: true
  readonly message?: string
  readonly seed?: number
  readonly method?: string
  readonly helpers?: readonly string[]
  /** The calls that led to an error of the solution, innermost first. */
  readonly thrown?: readonly string[]
  /** The error of a script, a check or a client that has cost the points. */
  readonly testError?: string
  readonly change?: string
  readonly happened?: readonly string[]
  /** The file with the report of this failure. */
  readonly report?: string
}

/** A message from the grader process to the command. */
export type GraderMessage =
  | { readonly loading: true }
  | { readonly begun: string }
  /** The solution has handled many events, so the limit on CPU time begins again. */
  | { readonly progress: true }
  | { readonly judged: PropertyResult }
  /** The reason why grading of the student's solution had to stop. */
  | { readonly stopped: string }
  /** The reason why the grader cannot continue, for which no student may lose points. */
  | { readonly unjudged: string }
  /** A mistake in the lab. */
  | { readonly error: string }

/** Thrown for a solution that cannot be loaded. */
export class SolutionLoadError extends InputError {
  constructor(reason: string) {
    super('', reason)
  }
}

/** Returns a zero-point result for a property that failed through the solution's fault. */
const createFailedResult = ({ name, points, rule }: Property, message: string): PropertyResult => ({
  name,
  points: 0,
  of: points,
  rule,
  verdict: 'fail',
  message,
})

export const createUngradedResult = (property: Property, reason: string): PropertyResult => ({
  ...createFailedResult(property, `not judged: ${reason}`),
  verdict: 'undecided',
  isUnjudged: true,
})

/** The reason why a grader process stopped before its last property. */
type GraderStopReason = Extract<GraderMessage, { stopped: string } | { unjudged: string }>

/**
 * Grades properties in a child process. If it dies, the current property fails or stays ungraded, and a new process grades the
 * rest.
 *
 * @param onResult - called with each result
 * @throws Unloadable when the solution cannot be loaded
 */
export async function gradeProperties(
  task: Omit<GradingTask, 'properties'>,
  properties: readonly Property[],
  onResult: (result: PropertyResult) => void = () => undefined,
): Promise<PropertyResult[]> {
  // Validate SEEDBED_PATIENCE now, so that an invalid value is not blamed on the solution.
  readOverdueMs()
  const results: PropertyResult[] = []
  const keep = (result: PropertyResult): void => {
    results.push(result)
    onResult(result)
  }
  while (results.length < properties.length) {
    const open = properties.slice(results.length).map(({ name }) => name)
    const report = results.some((result) => result.report !== undefined) ? undefined : task.report
    const end = await gradeInChildProcess({ ...task, report, properties: open }, keep)
    if (end === undefined) break
    const property = properties[results.length]
    keep(
      'stopped' in end
        ? createFailedResult(property, end.stopped)
        : createUngradedResult(property, end.unjudged),
    )
  }
  return results
}

/** The messages with which V8 ends a process at its own limits. A machine without free memory causes other messages. */
const V8_MEMORY_ERROR = /heap limit|invalid (size|array length|table size)/i

/** Runs one grader process. Returns why it stopped early; undefined if it graded all properties. */
async function gradeInChildProcess(
  task: GradingTask,
  keep: (result: PropertyResult) => void,
): Promise<GraderStopReason | undefined> {
  const child = fork(builtFile('cli/lab-worker.js'), {
    // Code run by `eval` would bypass the step limit, and could access the real `process`.
    execArgv: ['--disallow-code-generation-from-strings', ...conditionFlags()],
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  })
  let lastOutput = ''
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    if (task.output === true) process.stderr.write(text)
    lastOutput = (lastOutput + text).slice(-20_000)
  })
  const closed = new Promise((resolve) => child.on('close', resolve).on('error', resolve))
  let phase: 'starting' | 'loading' | 'judging' = 'starting'
  try {
    return await new Promise((resolve, reject) => {
      const stop = (end: GraderStopReason): void => {
        child.removeAllListeners('message')
        if (phase === 'judging' || 'unjudged' in end) resolve(end)
        else
          reject(
            phase === 'loading' ? new SolutionLoadError(end.stopped) : new InputError('lab', end.stopped),
          )
      }
      child.on('message', (message: GraderMessage) => {
        if ('loading' in message) phase = 'loading'
        else if ('begun' in message) phase = 'judging'
        else if ('error' in message) reject(new InputError('lab', message.error))
        else if ('stopped' in message || 'unjudged' in message) stop(message)
        else if ('judged' in message) {
          keep(message.judged)
          if (message.judged.name === task.properties.at(-1)) resolve(undefined)
        }
      })
      child.on('error', ({ message }) =>
        stop({ unjudged: `the process of the grader has failed: ${message}` }),
      )
      child.on('close', (code, signal) =>
        stop(
          V8_MEMORY_ERROR.test(lastOutput)
            ? { stopped: 'the solution needs too much memory' }
            : { unjudged: `the process of the grader was ended (${signal ?? code})` },
        ),
      )
      // A process that could not start has no channel.
      if (child.connected) child.send(task)
    })
  } finally {
    child.removeAllListeners('message').kill('SIGKILL')
    await closed
  }
}
