/** The part of `replay`, `shrink` and `adopt` that runs inside a test. The command has started the runner only for this. */
import { appendFileSync, existsSync, mkdirSync, readFileSync, realpathSync } from 'node:fs'
import inspector from 'node:inspector'
import { join, relative, resolve } from 'node:path'
import { format } from 'node:util'
import { type Failure, replay, validateFailure } from 'seedbed/search'
import type { StoredTestMetadata } from '../../../runs/search/failing-test.js'
import type { CampaignContext } from '../../campaign/job.js'
import { isSameConfiguration } from '../../campaign/check-fix.js'
import type { InMemorySource } from '../../campaign/in-memory-source.js'
import { runIsolatedTask } from '../../campaign/runs.js'
import { setCallerFolder } from '../../files/launcher.js'
import { isInputError } from '../../files/bad-input.js'
import { errorText } from '../../files/error-text.js'
import { readStored, type StoredFailure } from '../../files/stored-failures.js'
import { Exit } from '../exit-code.js'
import type { LoadedFailureCode } from '../files/loaded.js'
import {
  type RunnerResponse,
  RESPONSES_FILE,
  type ListedTest,
  REQUEST_FILE,
  type RunnerRequest,
  type RequestedCommand,
} from './request.js'
import { revealFailure } from '../../../runs/search/failure-secrets.js'

export interface RunningTest extends Pick<CampaignContext, 'code' | 'accepted'> {
  readonly source: InMemorySource
  readonly testFile: string
  readonly name: string
  readonly marksOf: (failure: Failure) => StoredTestMetadata
  /** Starts the watchdog that detects a handler that never returns. */
  readonly watch: () => void
}

const toRealPath = (path: string): string => (existsSync(path) ? realpathSync(path) : path)

/**
 * Handles the command's request inside a test. Returns whether the test must fail, so that the code after it does not run.
 *
 * @param folder - the value of `SEEDBED_REQUEST`
 */
export async function handleRunnerRequest(folder: string, test: RunningTest): Promise<boolean> {
  const request = JSON.parse(readFileSync(join(folder, REQUEST_FILE), 'utf8')) as RunnerRequest
  const send = (answer: RunnerResponse): void =>
    appendFileSync(join(folder, RESPONSES_FILE), `${JSON.stringify(answer)}\n`)
  if (relative(toRealPath(request.testFile), toRealPath(test.testFile)) !== '') return false
  setCallerFolder(request.cwd)
  const { work } = request
  // No watchdog with `--break`, because a debugger may pause a handler indefinitely.
  if (work === undefined || !('break' in work.options)) test.watch()
  try {
    send({ pid: process.pid })
    const all = readStored(resolveCommandPath(request.file, request), request.cwd)
    const stored = all.find((one) => one.test?.name === test.name) ?? all[0]
    const isWanted = test.name === request.test && test.code.mutant?.name === stored.failure.mutant
    const number = isWanted ? claimTestNumber(folder) : undefined
    const module = isWanted && request.findsModule && { module: await findModule(test.source) }
    const facts =
      work === undefined &&
      (isWanted || request.test === undefined) &&
      (await matchFailureToTest(stored, test, isWanted))
    send({ test: { name: test.name, scenario: test.code.scenario.name, number, ...module, ...facts } })
    if (work === undefined || work.by !== number)
      return facts !== false && facts.run?.digest === stored.failure.digest && facts.run.verdict !== 'pass'
    const exit = await runRequestedCommand(work, stored, test, request, send)
    send({ exit })
    return work.command !== 'replay' || exit !== Exit.passed
  } catch (error) {
    send({ error: isInputError(error) ? error.message : errorText(error) })
    return true
  } finally {
    send({ pid: 0 })
  }
}

/** Returns the module that exports the scenario, or the reason why there is none. */
const findModule = async (source: InMemorySource): Promise<NonNullable<ListedTest['module']>> =>
  (await source.exported())?.reference ?? source.obstacle

/** Makes a path from the command line absolute if the runner has a different working directory. */
const resolveCommandPath = (path: string, { cwd }: RunnerRequest): string =>
  relative(cwd, '.') === '' ? path : resolve(cwd, path)

/** Claims the next free number by creating a folder, because a runner's projects share no memory. */
function claimTestNumber(folder: string): number {
  let number = 0
  while (mkdirSync(join(folder, String(number)), { recursive: true }) === undefined) number++
  return number
}

async function matchFailureToTest(
  stored: StoredFailure,
  { code, marksOf }: RunningTest,
  runs: boolean,
): Promise<Partial<ListedTest>> {
  const { scenario, mutant } = code
  try {
    const failure = revealFailure(stored.failure)
    if (!runs && !isSameConfiguration(failure, scenario, code)) return {}
    validateFailure(failure, scenario)
    if (!runs) return { marks: marksOf(failure) }
    const { digest, verdict } = (await replay(failure, scenario, mutant)).result
    return { run: { digest, verdict } }
  } catch (error) {
    if (isInputError(error)) return { misfit: error.message }
    throw error
  }
}

async function runRequestedCommand(
  work: RequestedCommand,
  stored: StoredFailure,
  { code, accepted, marksOf }: RunningTest,
  request: RunnerRequest,
  send: (answer: RunnerResponse) => void,
): Promise<Exit> {
  const wasDebugged = inspector.url() !== undefined
  const restore = redirectOutput(request, send)
  process.debugPort = request.debugPort
  const paths = Object.entries(work.options)
    .filter(([name]) => ['report', 'metrics', 'traces', 'export', 'out'].includes(name))
    .map(
      ([name, path]: [string, string | string[]]) =>
        [
          name,
          Array.isArray(path)
            ? path.map((one) => resolveCommandPath(one, request))
            : resolveCommandPath(path, request),
        ] as const,
    )
  const options = { ...work.options, ...Object.fromEntries(paths) }
  const loaded: LoadedFailureCode = {
    scenario: code.scenario,
    mutant: 'withoutMutant' in options ? undefined : code.mutant,
    accepted: () => Promise.resolve(accepted),
    runFirst: (task) => runIsolatedTask(code, task),
    marksOf,
    cwd: resolveCommandPath('', request),
  }
  try {
    // These are imported only now, because colours depend on where the output goes.
    const { forwardKnown } = await import('../supervised/known.js')
    const { reportWriteErrors } = await import('../files/unwritten.js')
    const command =
      work.command === 'replay'
        ? (await import('../replay/replay-loaded.js')).replayFailure
        : (await import('../shrink/shrink-loaded.js')).shrinkStoredFailure
    forwardKnown((known) => send({ known }))
    return reportWriteErrors(await command(stored, () => Promise.resolve(loaded), options))
  } finally {
    restore()
    if (!wasDebugged && inspector.url() !== undefined) inspector.close?.()
  }
}

/** Redirects stdout, stderr and the console to the command. Returns a function that restores them. */
function redirectOutput({ columns }: RunnerRequest, send: (answer: RunnerResponse) => void): () => void {
  const streamOf = (name: string): object => ({
    isTTY: columns !== undefined,
    columns,
    write: (text: unknown) => (send({ [name]: String(text) }), true),
  })
  const log = (...values: unknown[]): void => send({ stderr: `${format(...values)}\n` })
  // The reporter of the runner keeps the real streams.
  const { stdout, stderr } = Object.getOwnPropertyDescriptors(process)
  const methods = { ...console }
  for (const name of ['stdout', 'stderr'])
    Object.defineProperty(process, name, { value: streamOf(name), configurable: true })
  Object.assign(console, { log, info: log, debug: log, warn: log, error: log })
  return () => {
    Object.defineProperties(process, { stdout, stderr })
    Object.assign(console, methods)
  }
}
