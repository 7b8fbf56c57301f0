/** Observes one run of a test program, and judges it as `go test` would. */
import path from 'node:path'
import type { CheckResult } from '../../../checks/check/index.js'
import type { GoTestDetails } from '../../../engine/faults/kinds/settings.js'
import { Output } from '../../machine/output.js'
import { loggedRefusal } from '../../machine/refusal.js'
import type { ProgramMachine } from '../../machine/runtime.js'
import { type Frame, parseReport } from '../internals.js'
import type { Calls, Memory } from '../memory.js'
import type { GoModule } from '../module.js'
import { isOwn } from '../panics.js'
import type { Supervisor } from '../runtime.js'
import { LineDelays, type Scale } from './line-delays.js'

/** The most lines of output that are kept. */
const MAX_LINES = 100_000
/** The number of lines in the details of a failure, the most delays among them, and the most frames of a goroutine. */
const [SHOWN_LINES, SHOWN_DELAYS, SHOWN_FRAMES] = [40, 5, 4]
/** The most lines of a message. */
const MESSAGE = 8
/** The beginning of an entry of `t.Log`, `t.Error` or `t.Skip`. */
const ENTRY = /^ +\S+\.go:\d+: /
/** The lines of the package `testing` that say which test runs, and how all of them have ended. */
const FRAMING = /^(=== (RUN|PAUSE|CONT|NAME) .*|PASS|FAIL)$/

export interface TestOptions extends Scale {
  /** The most steps of the run. */
  readonly steps: number
  /** Returns whether goroutines may be delayed in a file, by its name in tracebacks. */
  readonly isDelayed: (file: string, module: GoModule) => boolean
  /** The name of the package's folder. */
  readonly folder: string
}

interface TestOutput {
  readonly text: string
  /** ms of virtual time. */
  readonly at: number
  readonly isDelay?: true
}

/** The facts about a run that the command reads. */
export interface TestFacts {
  /** How the test has ended. With `absent`, no test or subtest has matched. */
  readonly end: 'passed' | 'failed' | 'skipped' | 'absent' | 'undecided'
  /** The message of a failure or a skip, or the reason why the run is undecided. */
  readonly message: string
  /** The exit code of the program, if it has exited. */
  readonly code: number | undefined
  /** The output, with the delays. */
  readonly log: readonly string[]
  /** The interval of the program's periodic work, if a run without delays has shown one, ms. */
  readonly period: number | undefined
  /** The lines that have started goroutines for one task, in a run without delays. */
  readonly tasks: readonly string[]
  /** The number of delays. */
  readonly delays: number
  /** The time at which the test function woke up for the check that has failed, if a goroutine was still delayed then, ms. */
  readonly earlyLook?: number | undefined
  /** The number of times that the test function has woken up before its failure. */
  readonly wakeUps?: number
}

export class TestRun implements Supervisor {
  readonly steps: number
  earlier = 0
  /** The panic of each process whose parent has not waited for it, by process ID. */
  private readonly panics = new Map<number, TestRun['failure']>()
  private readonly written: TestOutput[] = []
  private readonly output = new Output((text) => this.add({ text, at: this.now }))
  private readonly delays: LineDelays
  private failure: { readonly message: string; readonly at: number } | undefined
  private atFailure: Pick<TestFacts, 'earlyLook' | 'wakeUps'> = {}
  private undecided: string | undefined
  private refusal: string | undefined
  private code: number | undefined

  constructor(
    private readonly machine: ProgramMachine,
    private module: GoModule,
    options: TestOptions,
  ) {
    const { isDelayed, folder } = options
    const nameOf = (file: string): string => {
      const name = path.posix.basename(file)
      const parent = path.posix.basename(path.posix.dirname(file))
      const isUnique = this.module.tested!.filter((one) => path.posix.basename(one) === name).length === 1
      return isUnique || parent === folder ? name : `${parent}/${name}`
    }
    this.steps = options.steps
    this.delays = new LineDelays(
      machine.effects,
      options,
      {
        nameOf: (file) => (isDelayed(file, this.module) ? nameOf(file) : undefined),
        isOwn: (frame) => isOwn(this.module, frame),
      },
      ({ place, at, ms }) => {
        const text = `seedbed: at ${(at / 1000).toFixed(3)}s, a goroutine is delayed by ${ms} ms ${place}`
        this.add({ text, at, isDelay: true })
        machine.effects.attempt(() => machine.effects.env.log(text), undefined)
      },
    )
  }

  private get now(): number {
    return this.machine.effects.uptime()
  }

  calls(memory: Memory): Calls {
    return { ...this.delays.calls(memory), test_fails: () => (this.fail(this.lastEntry()), 0) }
  }

  wrote(text: string): void {
    this.output.write(text)
  }

  exits(code: number): void {
    this.code = code
    if (code !== 0) this.fail(this.lastEntry() ?? `exit status ${code}`)
  }

  dies(error: Error): void {
    // The package `testing` reports a panic as a failure without a message, just before the program dies.
    if (this.failure?.at === this.now) this.failure = undefined
    this.fail(messageOf(error))
  }

  /** Adds the code of a program that the test starts. A package that the test contains too keeps its role there. */
  includes({ ownPackages, tested = [] }: GoModule): void {
    const { module } = this
    // Tracebacks name no package for a program that was built from a list of files.
    const further = tested
      .map((file) => file.replace(/^command-line-arguments\//, ''))
      .filter((file) => !module.ownPackages.includes(path.posix.dirname(file)))
    this.module = {
      ...module,
      ownPackages: [...new Set([...module.ownPackages, ...ownPackages])],
      tested: [...new Set([...module.tested!, ...further])],
    }
  }

  /** Records the panic of another process. It counts as the cause if the test fails before it has waited for this process. */
  childDies(pid: number, name: string, error: Error): void {
    const message = messageOf(error)
    const at = this.now
    const text = `seedbed: process ${pid} (${name}) has died: ${message}`
    this.panics.set(pid, { message, at })
    this.add({ text, at })
    this.machine.line('stdout', text)
  }

  waitedFor(pid: number): void {
    this.panics.delete(pid)
  }

  refuses(call: string, reason: string): void {
    this.refusal ??= `${call}: ${reason}`
    loggedRefusal(this.machine, call, reason, call)
  }

  exhausted(loop: readonly Frame[] | undefined): never {
    const used = `the run has used its ${this.steps / 1e9} billion steps after ${(this.now / 1000).toFixed(2)}s`
    const place = loop?.map(({ file, line }) => ` at ${path.posix.basename(file)}:${line}`).join('')
    this.undecided = `${used}${place === undefined ? '' : `, in a loop without a pause${place}`}; --steps allows more`
    return this.machine.terminate('the steps are used up')
  }

  get facts(): TestFacts {
    const { delays, code, atFailure } = this
    const log = this.lines().map(({ text }) => text)
    const { period, tasks } = delays.rhythm
    return { ...this.ending(), code, log, period, tasks, delays: delays.all.length, ...atFailure }
  }

  get result(): CheckResult {
    const { end, message } = this.ending()
    if (end === 'passed') return { verdict: 'pass' }
    if (end !== 'failed')
      return { verdict: 'undecided', reason: end === 'skipped' ? `skipped: ${message}` : message }
    const { at } = this.failure!
    const delays = this.delays.all.filter((one) => one.at <= at)
    const details: GoTestDetails = { log: this.facts.log, excerpt: this.excerpt(at), delays }
    return { verdict: 'fail', message, details }
  }

  private ending(): Pick<TestFacts, 'end' | 'message'> {
    const { failure, refusal, undecided, code } = this
    if (failure !== undefined && refusal === undefined) return { end: 'failed', message: failure.message }
    if (failure !== undefined)
      return { end: 'undecided', message: `the test fails after a call of ${refusal}` }
    if (code === undefined) return { end: 'undecided', message: undecided ?? 'the test has not ended' }
    const lines = this.lines().map(({ text }) => text)
    if (lines.some((text) => text.endsWith('testing: warning: no tests to run')))
      return { end: 'absent', message: 'no test has this name' }
    const results = lines
      .map((text) => /--- (PASS|SKIP): (\S+) \(/.exec(text))
      .filter((found) => found !== null)
    if (results.length === 0) return { end: 'undecided', message: 'the program has ended before its test' }
    // A test whose subtests were all skipped has tested nothing. Each subtest follows its parent.
    const last = results.filter(([, , name], i) => !results[i + 1]?.[2].startsWith(`${name}/`))
    if (results[0][1] === 'PASS' && last.some(([, result]) => result === 'PASS'))
      return { end: 'passed', message: '' }
    return {
      end: 'skipped',
      message: lines.findLast((text) => ENTRY.test(text))?.trim() ?? 'no reason given',
    }
  }

  private add(line: TestOutput): void {
    if (this.written.push(line) === 2 * MAX_LINES) this.written.splice(0, MAX_LINES)
  }

  private lines(): TestOutput[] {
    const { rest } = this.output
    const all = rest === '' ? this.written : [...this.written, { text: rest, at: this.now }]
    return all.filter(({ text }) => !FRAMING.test(text))
  }

  private fail(message = 'the test has failed without a message'): void {
    const { earlyLook, testFunction } = this.delays
    if (this.failure === undefined) this.atFailure = { earlyLook, wakeUps: testFunction.wakeUps }
    this.failure ??= [...this.panics.values()].at(0) ?? { message, at: this.now }
  }

  /** Returns the last line of this instant with the indented lines after it. When a test fails, this is its message. */
  private lastEntry(): string | undefined {
    if (this.failure !== undefined) return undefined
    const { now } = this
    const lines = this.lines().flatMap(({ text, at, isDelay }) => (at === now && !isDelay ? text : []))
    const first = lines.findLastIndex((text) => ENTRY.test(text) || /^\S/.test(text))
    if (first === -1) return undefined
    // The package `log` begins its lines with the date.
    const head = lines[first].trim().replace(/^\d{4}\/\d\d\/\d\d \d\d:\d\d:\d\d(\.\d+)? /, '')
    return [head, ...lines.slice(first + 1, first + MESSAGE).map((text) => `    ${text.trim()}`)].join('\n')
  }

  /** Returns the last lines up to the instant of the failure, and the first ones after it. */
  private excerpt(failedAt: number): string[] {
    const all = this.lines().filter(({ at, isDelay }) => at <= failedAt || !isDelay)
    const shown = new Set(all.filter(({ isDelay }) => isDelay).slice(-SHOWN_DELAYS))
    const lines = all.filter((one) => !one.isDelay || shown.has(one))
    const report = lines.findIndex(({ text, at }) => at === failedAt && /^(panic|fatal error): /.test(text))
    const end = report === -1 ? lines.findLastIndex(({ at }) => at <= failedAt) + 1 : report
    const texts = lines.map(({ text }) => text)
    const after = report === -1 ? texts.slice(end) : ownGoroutines(this.module, texts.slice(end))
    const omitted = (count: number): string[] => (count > 0 ? [`… ${count} more lines`] : [])
    return [
      ...omitted(end - SHOWN_LINES),
      ...texts.slice(Math.max(0, end - SHOWN_LINES), end),
      ...after.slice(0, SHOWN_LINES),
      ...omitted(after.length - SHOWN_LINES),
    ]
  }
}

/** Returns the first line of a panic, with its place. */
function messageOf(error: Error): string {
  const [, place] = /([^/\s(]+\.go:\d+):1\)$/.exec(error.stack ?? '') ?? []
  const [message] = error.message.replace(/ \[recovered.*\]/, '').split('\n')
  return place === undefined || message.includes('test timed out') ? message : `${message} at ${place}`
}

/** Shortens Go's report of a panic to the user's frames. Goroutines that wait at the same place are listed once. After a timeout, these show a deadlock. */
function ownGoroutines(module: GoModule, report: readonly string[]): string[] {
  const [head, ...goroutines] = report.join('\n').split(/\n+(?=goroutine \d+ )/)
  const counts = new Map<string, number>()
  for (const text of goroutines) {
    const [, state] = /\[([^\],]*)/.exec(text) ?? []
    const { frames } = parseReport(text.split('\ncreated by ')[0])
    const places = frames
      .filter((frame) => isOwn(module, frame) && !frame.file.endsWith('_testmain.go'))
      .map(
        ({ name, file, line }) =>
          `\n    ${path.posix.basename(file)}:${line} in ${name.replace(/^.*\//, '')}`,
      )
    const key = `[${state}]:${places.slice(0, SHOWN_FRAMES).join('')}`
    if (places.length > 0) counts.set(key, (counts.get(key) ?? 0) + 1)
  }
  const listed = [...counts].map(
    ([key, count]) => `${count === 1 ? 'goroutine' : `${count} goroutines`} ${key}`,
  )
  return [head, ...listed].join('\n').split('\n')
}
