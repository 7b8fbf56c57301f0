/** Starts a test runner with a request, and collects the responses of its tests. */
import { spawn } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { stripVTControlCharacters } from 'node:util'
import { InputError } from '../../../engine/input/index.js'
import type { TestRunner } from '../../../runs/search/failing-test.js'
import { Exit } from '../exit-code.js'
import { printNote } from '../output/print.js'
import { saveInterimResult } from '../supervised/known.js'
import { Interrupt, type Known } from '../supervised/supervision.js'
import { endRunner, EXIT_WHEN_DONE, HAS_PROCESS_GROUPS } from './end-runner.js'
import { HOLD_TIMERS } from './hold-timers.js'
import { type Launch, launchOf, likelyRunners, type Runner } from './launch.js'
import { type Answer, ANSWERS, type ListedTest, REQUEST, type Request } from './request.js'

export type Question = Omit<Request, 'cwd' | 'columns' | 'debugPort'>

const POLL_MS = 20
/** The idle timeouts for hooks, other tests and shutdown: after the result, after the requested test has responded, and before either. */
const MAX_IDLE_MS = { result: 10_000, wantedTest: 30_000, nothing: 300_000 }
/** How many trailing characters of the runner's output are kept, and how many lines an error shows. */
const LOG = { characters: 20_000, lines: 25 }

/** One execution of a test runner, with the responses of its tests. */
export class Answers {
  readonly tests: ListedTest[] = []
  /** The output of the replay or shrink command inside the test. */
  stdout = ''
  exit: Exit | undefined
  error: string | undefined
  isInterrupted = false
  private log = ''
  /** The process ids of the tests that are currently handling the request. */
  private readonly pids: number[] = []
  private idleMs = 0
  private known: Known | undefined
  private bytesRead = 0

  private constructor(
    readonly runner: Runner,
    private readonly launch: Launch,
  ) {}

  /** Sends the query to the stored runner, or else to the likely ones. It filters by test title first, and runs the whole file if that finds nothing. */
  static async find(question: Question, stored: TestRunner | undefined): Promise<Answers> {
    const { testFile, test } = question
    let first: Answers | undefined
    for (const runner of stored ? [stored] : likelyRunners(testFile))
      for (const title of new Set([runner.title ?? test, undefined])) {
        const answers = await new Answers(runner, launchOf(runner, testFile, title)).collect(question)
        if (answers.isInterrupted || (title === undefined ? answers.tests : answers.wanted).length > 0)
          return answers
        if (title === undefined) first ??= answers
      }
    return first ?? Answers.find(question, { name: 'vitest' })
  }

  /** Starts the same runner again. */
  again(question: Question): Promise<Answers> {
    return new Answers(this.runner, this.launch).collect(question)
  }

  /** The tests with the wanted name and mutant. */
  get wanted(): ListedTest[] {
    return this.tests.filter(({ number }) => number !== undefined)
  }

  /** Returns the error for a runner that has ended without a result. */
  silence(testFile: string): InputError {
    const lines = stripVTControlCharacters(this.log)
      .split('\n')
      .filter((line) => line.trim() !== '')
      .slice(-LOG.lines)
    const what = `${this.runner.name} has ended without a result from the tests of ${relative('', testFile)}`
    return new InputError(
      '',
      this.error ?? [lines.length > 0 ? `${what}\nlast output:` : what, ...lines].join('\n  '),
    )
  }

  private async collect(question: Question): Promise<this> {
    const folder = mkdtempSync(join(tmpdir(), 'seedbed-runner-'))
    const interrupt = new Interrupt()
    try {
      const child = this.start(question, folder)
      let hasEnded = false
      child.on('exit', () => (hasEnded = true)).on('error', ({ message }) => (this.error = message))
      for (let isLast = false; !isLast;) {
        isLast = hasEnded || child.pid === undefined || interrupt.aborted || this.isOverdue(question)
        await sleep(POLL_MS)
        if (this.pids.length === 0) this.idleMs += POLL_MS
        this.read(join(folder, ANSWERS))
      }
      if (this.isOverdue(question))
        printNote(
          `${this.runner.name} was stopped, because it had not exited after ${Math.round(this.idleMs / 1000)} s without a response from a test`,
        )
      if (interrupt.aborted) this.stop()
      await endRunner(child)
      // An orphaned child process of the tests would keep these pipes open.
      for (const stream of [child.stdout, child.stderr]) stream.destroy()
      return this
    } finally {
      interrupt.release()
      rmSync(folder, { recursive: true, force: true, maxRetries: 3 })
    }
  }

  private isOverdue({ work }: Question): boolean {
    if (this.exit !== undefined) return this.idleMs > MAX_IDLE_MS.result
    return this.idleMs > (this.wanted.length > (work?.by ?? 0) ? MAX_IDLE_MS.wantedTest : MAX_IDLE_MS.nothing)
  }

  private start(question: Question, folder: string) {
    const { cwd, args, inherited } = this.launch
    const { debugPort, stdout } = process
    const request: Request = {
      ...question,
      cwd: process.cwd(),
      debugPort,
      columns: stdout.isTTY ? stdout.columns : undefined,
    }
    const preload = join(folder, 'hold-timers.cjs')
    writeFileSync(join(folder, REQUEST), JSON.stringify(request))
    writeFileSync(join(folder, ANSWERS), '')
    writeFileSync(preload, HOLD_TIMERS + EXIT_WHEN_DONE)
    // Remove the variables of an outer test runner, whose test may have started this command.
    const env = Object.fromEntries(
      Object.entries(process.env).filter(
        ([name]) => !/^(VITEST(_MODE|_\w+_ID)?|JEST_WORKER_ID|NODE_TEST_CONTEXT)$/.test(name),
      ),
    )
    const options = [`--require=${preload}`, ...inherited].map((one) => JSON.stringify(one))
    const child = spawn(process.execPath, args, {
      cwd,
      env: { ...env, SEEDBED_REQUEST: folder, NODE_OPTIONS: [env.NODE_OPTIONS ?? '', ...options].join(' ') },
      detached: HAS_PROCESS_GROUPS,
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (text: string) => {
        this.log = (this.log + text).slice(-LOG.characters)
        for (const line of text.match(
          /^(Debugger listening|Starting inspector|Waiting for the debugger).*/gm,
        ) ?? [])
          process.stderr.write(`${line}\n`)
      })
    return child
  }

  private read(file: string): void {
    const bytes = readFileSync(file)
    const end = bytes.lastIndexOf('\n') + 1
    for (const line of bytes.toString('utf8', this.bytesRead, end).split('\n').slice(0, -1)) {
      const { test, pid, stdout = '', stderr, ...state } = JSON.parse(line) as Answer
      this.idleMs = 0
      if (pid === 0) this.pids.pop()
      else if (pid !== undefined) this.pids.push(pid)
      if (test !== undefined) this.tests.push(test)
      if (stderr !== undefined) process.stderr.write(stderr)
      if (state.known !== undefined) saveInterimResult(state.known.text, state.known.exit)
      this.stdout += stdout
      Object.assign(this, state)
    }
    this.bytesRead = end
  }

  /** Ends the work, which may be in a child process of the runner, and keeps its result so far. */
  private stop(): void {
    this.isInterrupted = true
    if (this.known?.text) this.stdout ||= `${this.known.text}\n`
    this.exit ??= this.known?.exit ?? Exit.interrupted
    try {
      for (const pid of this.pids) process.kill(pid, 'SIGKILL')
    } catch {
      // It has already ended.
    }
  }
}
