import { fork } from 'node:child_process'
import type { Property } from 'seedbed/lab'
import { InputError } from '../../../engine/input/index.js'
import { builtFile } from '../../system/own-package.js'
import { overdueAfter } from '../threads/watch.js'
import { conditionFlags } from '../../system/conditions.js'

/** The task of one process. */
export interface JudgeTask {
  /** The `lab.ts` of the lab. */
  readonly lab: string
  /** The file of the solution. */
  readonly file: string
  /** Whether the other files in its folder belong to other students. */
  readonly isAlone?: boolean
  /** The names of the properties to judge. */
  readonly properties: readonly string[]
  /** Whether to print the console output of the solution. */
  readonly output?: boolean
  /** Determines the private seeds. */
  readonly secret?: string | undefined
  /** The file for a report of the first failure. */
  readonly report?: string | undefined
}

/** The result of a property, as plain data. */
export interface Result {
  readonly name: string
  readonly points: number
  readonly of: number
  readonly rule: string
  readonly verdict: 'pass' | 'fail' | 'undecided'
  readonly message?: string
  readonly seed?: number
  readonly method?: string
  readonly helpers?: readonly string[]
  /** The calls that led to an error of the solution, innermost first. */
  readonly thrown?: readonly string[]
  readonly change?: string
  readonly happened?: readonly string[]
  /** The file with the report of this failure. */
  readonly report?: string
}

/** A message from the process. */
export type Message =
  | { readonly loading: true }
  | { readonly begun: string }
  | { readonly judged: Result }
  /** The reason why the solution cannot continue. */
  | { readonly stopped: string }
  /** An error of the lab or of seedbed, for which no student may lose points. */
  | { readonly error: string }

/** Thrown for a solution that cannot be loaded. */
export class Unloadable extends InputError {
  constructor(reason: string) {
    super('', reason)
  }
}

/** Returns the result of a property that could not be judged because of the solution. */
export const lost = ({ name, points, rule }: Property, message: string): Result => ({
  name,
  points: 0,
  of: points,
  rule,
  verdict: 'fail',
  message,
})

/**
 * Judges properties in a process of its own. If the solution ends that process, it loses the property in progress, and a new process judges the next ones.
 *
 * @param onResult - called with each result
 * @throws Unloadable when the solution cannot be loaded
 */
export async function judgeAll(
  task: Omit<JudgeTask, 'properties'>,
  properties: readonly Property[],
  onResult: (result: Result) => void = () => undefined,
): Promise<Result[]> {
  // An invalid value is an error of the command, not of the solution.
  overdueAfter()
  const results: Result[] = []
  const keep = (result: Result): void => {
    results.push(result)
    onResult(result)
  }
  while (results.length < properties.length) {
    const open = properties.slice(results.length).map(({ name }) => name)
    const report = results.some((result) => result.report !== undefined) ? undefined : task.report
    const reason = await judgeInProcess({ ...task, report, properties: open }, keep)
    if (reason !== undefined) keep(lost(properties[results.length], reason))
  }
  return results
}

/** The signals with which V8 ends a process whose arrays or heap are too large. */
const FATAL = ['SIGABRT', 'SIGTRAP', 'SIGILL']

/** Returns the reason why the solution could not finish a property; undefined if all are judged. */
async function judgeInProcess(task: JudgeTask, keep: (result: Result) => void): Promise<string | undefined> {
  const child = fork(builtFile('cli/lab-worker.js'), {
    // Code from `eval` would count no steps, and would see the real `process`.
    execArgv: ['--disallow-code-generation-from-strings', ...conditionFlags()],
    stdio: ['ignore', 'ignore', task.output === true ? 'inherit' : 'ignore', 'ipc'],
  })
  let phase: 'starting' | 'loading' | 'judging' = 'starting'
  try {
    return await new Promise((resolve, reject) => {
      const stop = (reason: string): void => {
        child.removeAllListeners('message')
        if (phase === 'judging') resolve(reason)
        else reject(phase === 'loading' ? new Unloadable(reason) : new InputError('lab', reason))
      }
      child.on('message', (message: Message) => {
        if ('loading' in message) phase = 'loading'
        else if ('begun' in message) phase = 'judging'
        else if ('stopped' in message) stop(message.stopped)
        else if ('error' in message) reject(new InputError('lab', message.error))
        else {
          keep(message.judged)
          if (message.judged.name === task.properties.at(-1)) resolve(undefined)
        }
      })
      child.on('error', reject)
      child.on('close', (code, signal) => {
        if (FATAL.includes(signal ?? '') || code === 134) stop('the solution needs too much memory')
        else
          reject(new InputError('lab', `the process that judges ${task.file} was ended (${signal ?? code})`))
      })
      child.send(task)
    })
  } finally {
    child.removeAllListeners('message').kill('SIGKILL')
  }
}
