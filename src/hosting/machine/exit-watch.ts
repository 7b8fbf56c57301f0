import { basename } from 'node:path'
import { findRunningPackage, findThrowLocation, captureStack } from '../../engine/input/index.js'
import { outsideHandlers } from '../../engine/kernel/guard/index.js'
import type { ErrorExit } from '../../runs/run/error-exits.js'
import type { ProgramOptions } from './options.js'

const MAX_STACK_FRAMES = 50

/** Matches the reasons of a program's own non-zero exits. A stop that seedbed decides, as after a disk error, has another reason. */
const NON_ZERO_EXIT = /^(exit with code (?!0$)|killed by )/

/** The regular responses to SIGTERM. By convention, the code is 128 plus the number of the signal. */
const SIGTERM_EXITS: readonly string[] = ['killed by SIGTERM', 'exit with code 143']

/** Detects the non-zero exit of one incarnation, and finds its source line. */
export class ExitWatch {
  private isStopping = false
  private origin: Error | undefined

  constructor(
    private readonly node: string,
    private readonly options: ProgramOptions & { readonly file?: string },
    private readonly exits: ErrorExit[],
  ) {}

  /** Records that seedbed has sent SIGTERM. */
  expectStop(): void {
    this.isStopping = true
  }

  /** Remembers the running line as the cause of the exit. A program may set `process.exitCode` long before it ends. */
  markOrigin(): void {
    this.origin = captureStack(MAX_STACK_FRAMES)
  }

  /** Counts a non-zero exit for the warning. With `failOnExit`, it returns the error of the violation instead. */
  report(reason: string): Error | undefined {
    if (!NON_ZERO_EXIT.test(reason) || (this.isStopping && SIGTERM_EXITS.includes(reason))) return undefined
    const { failOnExit, mayFail, file } = this.options
    if (mayFail === true && !failOnExit) return undefined
    const error = Object.assign(this.origin ?? captureStack(0), { name: 'ExitError', message: reason })
    // The stack is formatted on its first read, which must happen while the program's source maps apply.
    const place = outsideHandlers(() => findThrowLocation(error)?.place)
    if (failOnExit) return error
    const code = findRunningPackage(error) ?? basename(file ?? 'a member')
    const where = place === undefined ? `in ${code}` : `at ${place}`
    this.exits.push({ where, count: 1, node: this.node, reason })
    return undefined
  }
}
