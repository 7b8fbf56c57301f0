import { rmSync } from 'node:fs'
import { afresh, outlives, summarize } from 'seedbed/search'
import { run, type RunResult } from 'seedbed'
import { Exit } from '../exit-code.js'
import {
  keepFailure,
  keepShrunk,
  type Kept,
  keptJson,
  type KeptShrunk,
  notYetShrunk,
  shrunkPath,
} from '../../files/failure-files.js'
import { Interrupt } from '../supervised/supervision.js'
import { colour, jsonText, print, printable } from '../output/print.js'
import {
  exitOfRun,
  faultsTable,
  fileLines,
  keptLines,
  operationsLines,
  softwareLines,
  thrownTable,
  timerLines,
  verdictWord,
} from '../output/describe.js'
import { label, traceWidth } from '../output/layout.js'
import type { Recorded } from '../../campaign/story.js'
import { describeSkipped } from '../../../runs/scenario/index.js'
import { count } from '../output/table.js'
import { type LimitedShrunk, timeToShrink } from '../../campaign/shrink-within.js'
import { ShownShrinking } from '../shrink/shrunk-line.js'
import { hostsPrograms } from '../../../runs/run/programs.js'
import { printCostly, sampled } from '../../campaign/threads/costly-package.js'
import { cannotRun, shrinkFailure } from '../../campaign/threads/tasks.js'
import { watchThisThread } from '../threads/watch.js'
import { printResult, announceFailure, saveInterimResult } from '../supervised/known.js'
import type { Job } from './prepare.js'
import { reportSharedVariables } from './shared-variables.js'
import { reasonLines, unlessEmpty } from './smoke-test.js'
import { trafficLines } from './traffic-output.js'

/** Runs one seed and prints all details. */
export async function runOne(job: Job, seed: number): Promise<Exit> {
  const { scenario, subject, mutant } = job
  const begun = performance.now()
  const { parameters, strategy } = subject
  // A failure file needs only a small part of the trace. Unless the events are listed, the rest is dropped, so that a long run needs no more memory.
  const options = {
    seed,
    parameters,
    strategy,
    trace: true,
    ...(job.trace === undefined && { traceAround: [Infinity] }),
    ...(mutant && { mutant }),
  }
  const watch = watchThisThread(scenario.name)
  watch(seed)
  const runIt = (): Promise<RunResult> =>
    run(scenario, options)
      .catch(cannotRun(seed))
      .finally(() => watch(null))
  const [found, costly] = hostsPrograms(scenario.options(parameters)) ? await sampled(runIt) : [await runIt()]
  if (found.verdict !== 'fail') printCostly(costly, seed)
  if (job.trace !== undefined) await printTrace(found, job.trace)
  if (found.verdict === 'pass' && (await reportSharedVariables(job, seed, 1))) return Exit.failed
  const wallMs = Math.round(performance.now() - begun)
  const textOf = (result: RunResult, kept?: Kept): string =>
    job.json ? jsonText(asJson(result, wallMs, kept)) : printable(runText(job, result, kept))
  const { result, kept } =
    found.verdict === 'pass' ? await unlessEmpty(job, found) : await keep(job, found, textOf)
  const exit = exitOfRun(result)
  saveInterimResult(textOf(result, kept), exit)
  const described = kept && (await withWholeStory(job, found, kept))
  const files = await writeFiles(job, result, kept)
  printResult(textOf(result, described), exit)
  if (!job.json) for (const line of files) print(`\n${line}`)
  return exit
}

/** Prints the last events of a run. */
async function printTrace({ trace }: RunResult, most: number): Promise<void> {
  const { traceLines } = await import('seedbed/report')
  const lines = traceLines(trace, { last: most + 1, width: traceWidth() })
  if (lines.length > most) print(`earlier events are omitted; --trace ${10 * most} lists more`)
  for (const line of lines.slice(-most)) print(line)
  print()
}

/**
 * Writes the requested files.
 *
 * @returns lines that name the files
 */
async function writeFiles(job: Job, result: RunResult, kept: Kept | undefined): Promise<string[]> {
  const { scenario, mutant, report, history, observations, exports, around } = job
  const lines: string[] = []
  if (report !== undefined) {
    const { writeRunReport } = await import('./write-report.js')
    const { reportCommand } = await import('./write-report.js')
    const command = reportCommand(job, result.seed, kept)
    const options = { command, ...(around !== undefined && { around }) }
    if (await writeRunReport(report, { scenario, mutant }, kept?.shrunk?.failure ?? result, options))
      lines.push(`report to open: ${report}`)
  }
  if (history !== undefined) {
    const { writeHistory } = await import('./write-history.js')
    if (writeHistory(history, result)) lines.push(`history: ${history}`)
  }
  if (observations !== undefined) {
    const { tracedAgain, writeObservations } = await import('./write-observations.js')
    const observed = writeObservations(observations, await tracedAgain({ scenario, mutant }, result))
    if (observed.length > 0) lines.push(observed.join('\n'))
  }
  if (exports.length > 0) {
    const { writeExports } = await import('./write-exports.js')
    const written = await writeExports(exports, { scenario, mutant }, kept?.shrunk?.failure ?? result)
    if (written.length > 0) lines.push(written.join('\n'))
  }
  return lines
}

/** Repeats a long run whose trace has gaps, because its list of events may need the omitted ones. A shrunk run has its own list. */
async function withWholeStory({ scenario, mutant }: Job, found: RunResult, kept: Kept): Promise<Kept> {
  if (kept.shrunk !== undefined || found.verdict !== 'fail' || found.trace!.gaps.length === 0) return kept
  const { seed, parameters, plan, digest } = kept.failure
  const options = { seed, parameters, plan, trace: true, outsideModel: true, quiet: true }
  const result = await run(scenario, { ...options, ...(mutant && { mutant }) })
  // The result may differ if runs depend on those before them.
  if (result.digest !== digest) return kept
  const { recordOf } = await import('../../campaign/story.js')
  return { ...kept, story: recordOf(result).story }
}

interface Judged {
  readonly result: RunResult
  /** Absent if the run fails only after other runs. */
  readonly kept?: Kept
}

/**
 * Stores a run that did not pass, and shrinks it. The printed failure must also occur in a new thread, because the strategy and shrinking have
 * run other plans in this one.
 */
async function keep(
  job: Job,
  found: RunResult,
  textOf: (result: RunResult, kept?: Kept) => string,
): Promise<Judged> {
  const { scenario, subject, out, shrinkFor } = job
  const store = (recorded: Recorded): Kept => {
    const failure = { ...recorded.failure, scenario: scenario.name }
    return { ...recorded, failure, file: keepFailure(failure, subject.reference, out) }
  }
  const whole = store((await import('../../campaign/story.js')).recordOf(found))
  const { failure, file } = whole
  if (found.verdict === 'undecided') return { result: found, kept: whole }
  announceFailure(failure, file)
  const end = shrinkFor === undefined ? undefined : performance.now() + shrinkFor
  const saveInterim = (shrunk?: KeptShrunk): void =>
    saveInterimResult(
      textOf(found, { ...whole, ...(shrunk && { shrunk }) }),
      Exit.failed,
      end && end - performance.now(),
    )
  saveInterim()
  const interrupt = new Interrupt()
  const shrunk = job.shrink ? await shrinkOne(job, whole, interrupt, saveInterim) : undefined
  interrupt.release()
  const kept: Kept = { ...whole, ...(shrunk && { shrunk }) }
  // Its thread had not run anything before.
  const wasFirst = shrunk === undefined && found.strategy !== 'guided'
  if (wasFirst || interrupt.aborted) return { result: found, kept }
  const { again, isSame, runFirstOf } = await import('../threads/pool.js')
  const smallest = shrunk?.failure ?? failure
  const [first] = await runFirstOf([again(smallest, subject)])
  if (isSame(smallest, first)) return { result: found, kept }
  if (file !== undefined) rmSync(shrunkPath(file), { force: true })
  const [alone] = shrunk === undefined ? [first] : await runFirstOf([again(failure, subject)])
  if (isSame(failure, alone))
    return { result: found, kept: { ...whole, unshrunk: outlives(first.outliving) } }
  if (file !== undefined) rmSync(file)
  const { verdict, violations, undecided } = afresh(summarize(found), alone.summary, alone.outliving)
  const { digest, events, virtualMs, faults, reached } = alone.summary
  const result = { ...found, verdict, violations, undecided, digest, events, virtualMs, faults, reached }
  return verdict === 'fail' ? { result, kept: store(alone.recorded!) } : { result }
}

async function shrinkOne(
  job: Job,
  whole: Kept,
  interrupt: Interrupt,
  saveInterim: (partial: KeptShrunk) => void,
): Promise<KeptShrunk | undefined> {
  const { reference, mutant } = job.subject
  const { failure, file } = whole
  const progress = new ShownShrinking()
  const keepSmall = (shrunk: LimitedShrunk): KeptShrunk => {
    const kept = keepShrunk(shrunk, whole, reference)
    saveInterim(kept)
    return kept
  }
  keepSmall(notYetShrunk(whole))
  try {
    const limits = job.shrinkFor === undefined ? {} : { time: timeToShrink(job.shrinkFor, performance.now()) }
    const task = { reference, failure, limits, ...(mutant !== undefined && { mutant }) }
    const shrunk = await shrinkFailure(task, {
      interrupt,
      onRun: (partial) => progress.show(partial),
      onSmaller: keepSmall,
    })
    if (shrunk !== null) return keepSmall(shrunk)
    if (file !== undefined) rmSync(shrunkPath(file), { force: true })
    return undefined
  } finally {
    progress.clear()
  }
}

function asJson(result: RunResult, wallMs: number, kept: Kept | undefined): object {
  const { scenario, seed, parameters, mutant, verdict, digest, events, virtualMs, violations, undecided } =
    result
  const { operations, reached, faults, thrown = [] } = summarize(result)
  return {
    scenario,
    ...(mutant !== undefined && { mutant }),
    parameters,
    seed,
    strategy: result.strategy,
    runs: 1,
    passed: verdict === 'pass' ? 1 : 0,
    failed: verdict === 'fail' ? 1 : 0,
    undecided: verdict === 'undecided' ? 1 : 0,
    verdict,
    events,
    virtualMs,
    wallMs,
    digest,
    faults,
    operations,
    reached,
    ...(result.skippedRules && { skippedRules: result.skippedRules }),
    thrown,
    ...(result.traffic && { traffic: result.traffic }),
    ...(result.plan.software && { software: result.plan.software }),
    failures: violations.map(({ check, kind, message, at, node, place, stack }) => ({
      seed,
      check,
      kind,
      message,
      at,
      node,
      place,
      stack,
      ...keptJson(kept),
    })),
    ...(undecided.length > 0 && {
      reasons: undecided,
      file: verdict === 'undecided' ? kept?.file : undefined,
    }),
  }
}

function runText(job: Job, result: RunResult, kept: Kept | undefined): string {
  const lines: string[] = []
  const print = (line = ''): void => void lines.push(line)
  const { scenario, seed, verdict, digest, events, virtualMs, mutant, undecided, outsideModel } = result
  const { operations, reached, faults, thrown = [] } = summarize(result)
  const states = (job.scenario.options(job.subject.parameters).sometimes ?? []).map(({ name }) => name)
  const title = `${scenario}${mutant === undefined ? '' : ` with the mutant ${mutant}`}`
  print(`${colour.bold(title)} · seed ${seed} · ${verdictWord(verdict)}`)
  print()
  print(`${label('digest')}${digest}`)
  if (result.strategy !== undefined) print(`${label('strategy')}${result.strategy}`)
  print(`${label('events')}${count(events)} in ${Math.round(virtualMs) / 1000} s of virtual time`)
  for (const line of operationsLines(operations, result.traffic)) print(line)
  for (const line of softwareLines(result.plan.software)) print(line)
  if (verdict !== 'fail') for (const line of timerLines(result.longTimers)) print(line)
  if (result.skippedRules) print(`${label('skipped')}${describeSkipped(result.skippedRules)}`)
  print()
  print(faultsTable(faults))
  for (const line of trafficLines(result.traffic)) print(line)
  if (thrown.length > 0) print(`\n${thrownTable(thrown)}`)
  if (states.length > 0) print(`\n  states reached: ${reached.length} of ${states.length}`)
  for (const name of states)
    print(reached.includes(name) ? `  ${colour.green('✓')} ${name}` : `  ${colour.dim(`· ${name}`)}`)
  if (outsideModel.length > 0)
    print(`\n  beyond what the protocol claims to survive: ${outsideModel.join(', ')}`)
  for (const reason of undecided) print(`\n${reasonLines(reason).join('\n')}`)
  if (verdict === 'undecided' && kept?.file !== undefined)
    for (const line of fileLines(kept.file)) print(line)
  if (kept === undefined || verdict !== 'fail') return lines.join('\n')
  return [...lines, '', ...keptLines(kept)].join('\n')
}
