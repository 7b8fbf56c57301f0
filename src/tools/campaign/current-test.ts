/** Reads the current test's state from the test runner. This uses private runner state, so any field may be missing. */
import { executionAsyncResource } from 'node:async_hooks'
import { existsSync, realpathSync } from 'node:fs'
import { isMainThread } from 'node:worker_threads'
import type { TestRunner } from '../../runs/search/failing-test.js'

export interface CurrentTest {
  /** The test runner, if it is recognised. `node` stands for `node:test` and for plain scripts. */
  readonly runner?: TestRunner['name']
  /** The file that the runner has started. */
  readonly file?: string
  readonly title?: string
  readonly project?: string
  readonly task?: VitestTask
  /** The time after which the runner ends the test, ms. */
  readonly timeout?: number
  /** Returns whether the runner has cancelled the test, or has ended it. */
  readonly isOver?: () => boolean
}

export interface VitestTask {
  readonly name: string
  readonly type?: string
  readonly suite?: VitestTask
  readonly file?: VitestTask
  readonly tasks?: readonly VitestTask[]
  readonly concurrent?: boolean
  readonly timeout?: number
  readonly context?: {
    readonly signal?: { readonly aborted: boolean }
    onTestFinished?(hook: () => void): void
  }
  readonly result?: {
    readonly state?: string
    readonly duration?: number
    readonly retryCount?: number
  }
}

interface VitestWorker {
  readonly filepath?: string
  readonly current?: VitestTask
  readonly config: { readonly name?: string }
}

interface JestExpect {
  readonly testPath?: string
  readonly currentTestName?: string
  readonly currentConcurrentTestName?: () => string | undefined
}

/** A test or a suite of jest. */
export interface JestNode {
  readonly name: string
  readonly children?: readonly JestNode[]
  readonly duration?: number | null
  readonly errors?: readonly unknown[]
}

interface JestCircus {
  readonly testTimeout: number
  readonly rootDescribeBlock?: JestNode
  readonly currentDescribeBlock?: JestNode
  readonly hasStarted?: boolean
  readonly currentlyRunningTest: {
    readonly timeout?: number
    readonly concurrent?: boolean
    readonly invocations: number
  } | null
}

const readGlobal = <T>(key: string | symbol): T | undefined => Reflect.get(globalThis, key) as T | undefined

export const getVitestWorker = (): VitestWorker | undefined => readGlobal('__vitest_worker__')

export function getJestState(): { expect: JestExpect | undefined; circus: JestCircus | undefined } {
  const key = Object.getOwnPropertySymbols(globalThis).find((one) => one.description === 'JEST_STATE_SYMBOL')
  return {
    expect: readGlobal<{ state?: JestExpect }>(Symbol.for('$$jest-matchers-object'))?.state,
    circus: key && readGlobal<JestCircus>(key),
  }
}

/** Returns the test that is running. `node:test` shows it only before the first `await`. @param task - the test, if the caller knows it */
export const getCurrentTest = (task?: VitestTask): CurrentTest =>
  detectVitestTest(task) ?? detectJestTest() ?? detectNodeTest() ?? {}

/** Returns the names of the suites of a test, then its own name. `vitest -t` joins them with a space, since vitest 5 with ` > `. */
export function getTestNamePath({ suite, name }: VitestTask): string[] {
  return suite === undefined || suite.name === '' ? [name] : [...getTestNamePath(suite), name]
}

function detectVitestTest(given: VitestTask | undefined): CurrentTest | undefined {
  const worker = getVitestWorker()
  if (worker === undefined) return undefined
  const ofFile: CurrentTest = {
    runner: 'vitest',
    file: worker.filepath,
    project: worker.config.name || undefined,
  }
  // With concurrent tests, `worker.current` is merely the test that started last.
  const task = given ?? (worker.current?.concurrent ? undefined : worker.current)
  if (task?.type !== 'test') return ofFile
  const attempt = task.result?.retryCount
  // Ignore a signal that is already aborted: when vitest retries a test, it reuses the signal of the previous attempt.
  const signal = task.context?.signal?.aborted ? undefined : task.context?.signal
  const isOver = (): boolean =>
    signal?.aborted === true || task.result?.duration !== undefined || task.result?.retryCount !== attempt
  return { ...ofFile, task, title: getTestNamePath(task).join(' '), timeout: task.timeout, isOver }
}

function detectJestTest(): CurrentTest | undefined {
  const { expect = {}, circus } = getJestState()
  const { testPath: file, currentTestName: title } = expect
  if (file === undefined) return undefined
  const test = circus?.currentlyRunningTest
  // In jest 29, concurrent tests start while another test is the current one.
  const isOther = (expect.currentConcurrentTestName?.() ?? title) !== title
  if (!circus || !test || test.concurrent || isOther) return { runner: 'jest', file }
  const { invocations } = test
  const isOver = (): boolean => circus.currentlyRunningTest !== test || test.invocations !== invocations
  return { runner: 'jest', file, title, timeout: test.timeout || circus.testTimeout, isOver }
}

function detectNodeTest(): CurrentTest | undefined {
  const [, main = ''] = process.argv
  if (!isMainThread || 'Bun' in globalThis || 'Deno' in globalThis || !existsSync(main)) return undefined
  // A main script inside node_modules is an unknown test runner.
  if (/[\\/]node_modules[\\/]/.test(main + realpathSync(main))) return undefined
  const ofFile: CurrentTest = { runner: 'node', file: realpathSync(main) }
  const { name, timeout, signal } = executionAsyncResource() as {
    name?: string
    timeout?: number | null
    signal?: AbortSignal
  }
  if (typeof name !== 'string' || signal === undefined) return ofFile
  return { ...ofFile, title: name, timeout: timeout ?? Infinity, isOver: () => signal.aborted }
}

/** Returns whether another test of this file has ended in this process. It is true if the runner does not tell. */
export function mayFollowOtherTests({ runner, title, task }: CurrentTest): boolean {
  const hasEnded = ({ tasks, result }: VitestTask): boolean =>
    tasks?.some(hasEnded) ?? result?.duration !== undefined
  const hasEndedInJest = ({ children, duration }: JestNode): boolean =>
    children?.some(hasEndedInJest) ?? typeof duration === 'number'
  if (runner === 'vitest') return task?.file === undefined || hasEnded(task.file)
  const root = getJestState().circus?.rootDescribeBlock
  return runner === 'jest' ? root === undefined || hasEndedInJest(root) : title !== undefined
}
