import { rmSync } from 'node:fs'
import { afresh, failureOf, outlives, strategyNamed, summarize, type Failure } from 'seedbed/search'
import { run, type RunResult } from 'seedbed'
import { Exit } from '../exit-code.js'
import {
  keepFailure,
  keepShrunk,
  type KeptShrunk,
  notYetShrunk,
  shrunkJson,
  shrunkPath,
} from '../files/failure-files.js'
import { Interrupt } from '../supervised/supervision.js'
import { colour, jsonText, print, printable } from '../output/print.js'
import {
  exitOfRun,
  faultsTable,
  fileLines,
  fromHere,
  keptLines,
  label,
  operationsLine,
  softwareLines,
  thrownTable,
  timerLines,
  traceWidth,
  verdictWord,
} from '../output/describe.js'
import { count } from '../output/table.js'
import { type LimitedShrunk, timeToShrink } from '../shrink/shrink-within.js'
import { ShownShrinking } from '../shrink/shrunk-line.js'
import { cannotRun, shrinkFailure } from '../threads/tasks.js'
import { watchThisThread } from '../threads/watch.js'
import { printResult, tellFound, tellKnown } from '../supervised/known.js'
import type { Kept } from './found-failures.js'
import type { Job } from './prepare.js'
import { reportSharedVariables } from './shared-variables.js'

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
  const found = await run(scenario, options)
    .catch(cannotRun(seed))
    .finally(() => watch(null))
  if (job.trace !== undefined) await printTrace(found, job.trace)
  if (found.verdict === 'pass' && (await reportSharedVariables(job, seed, 1))) return Exit.failed
  const wallMs = Math.round(performance.now() - begun)
  const textOf = (result: RunResult, kept?: Kept): string =>
    job.json
      ? jsonText(asJson(result, wallMs, kept?.file, kept?.shrunk))
      : printable(runText(job, result, kept))
  const { result, kept } = found.verdict === 'pass' ? { result: found } : await keep(job, found, textOf)
  const exit = exitOfRun(result)
  tellKnown(textOf(result, kept), exit)
  const described = kept && (await retold(job, found, kept))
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

/** Adds the events that led to the violation. They come from the first run, unless its trace has gaps or the shrunk run is shown instead. */
async function retold(job: Job, found: RunResult, kept: Kept): Promise<Kept> {
  const { shrunk, failure } = kept
  if (shrunk === undefined && failure.digest === found.digest && found.trace!.gaps.length === 0) {
    const { storyOf } = await import('../output/story.js')
    return { ...kept, story: storyOf(found) }
  }
  const { retell } = await import('./write-report.js')
  return retell(job, kept, true)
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
  const failure = failureOf(found, scenario.name)
  const file = keepFailure(failure, subject.reference, out)
  const whole: Judged = { result: found, kept: { failure, file } }
  if (found.verdict === 'undecided') return whole
  tellFound(failure, file)
  const end = performance.now() + shrinkFor
  const tell = (shrunk?: KeptShrunk): void => {
    const text = textOf(found, { failure, file, ...(shrunk && { shrunk }) })
    tellKnown(text, Exit.failed, end - performance.now())
  }
  tell()
  const interrupt = new Interrupt()
  const shrunk = job.shrink ? await shrinkOne(job, failure, file, interrupt, tell) : undefined
  interrupt.release()
  const kept: Kept = { failure, file, ...(shrunk && { shrunk }) }
  // Its thread had not run anything before.
  const wasFirst =
    shrunk === undefined && (strategyNamed(subject.strategy).learnsFrom?.(found.seed) ?? []).length === 0
  if (wasFirst || interrupt.aborted) return { result: found, kept }
  const { again, isSame, runFirstOf } = await import('../threads/pool.js')
  const smallest = shrunk?.failure ?? failure
  const [first] = await runFirstOf([again(smallest, subject)])
  if (isSame(smallest, first)) return { result: found, kept }
  if (file !== undefined) rmSync(shrunkPath(file), { force: true })
  const [alone] = shrunk === undefined ? [first] : await runFirstOf([again(failure, subject)])
  if (isSame(failure, alone))
    return { result: found, kept: { failure, file, unshrunk: outlives(first.outliving) } }
  if (file !== undefined) rmSync(file)
  const { verdict, violations, undecided } = afresh(summarize(found), alone.summary, alone.outliving)
  const { digest, events, virtualMs, faults, reached } = alone.summary
  const result = { ...found, verdict, violations, undecided, digest, events, virtualMs, faults, reached }
  if (verdict !== 'fail') return { result }
  const other: Failure = { ...alone.failure!, scenario: scenario.name }
  return { result, kept: { failure: other, file: keepFailure(other, subject.reference, out) } }
}

async function shrinkOne(
  job: Job,
  failure: Failure,
  file: string | undefined,
  interrupt: Interrupt,
  tell: (sofar: KeptShrunk) => void,
): Promise<KeptShrunk | undefined> {
  const { reference, mutant } = job.subject
  const progress = new ShownShrinking()
  const keepSmall = (shrunk: LimitedShrunk): KeptShrunk => {
    const kept = keepShrunk(shrunk, { failure, file }, reference)
    tell(kept)
    return kept
  }
  keepSmall(notYetShrunk(failure))
  try {
    const time = timeToShrink(job.shrinkFor, performance.now())
    const task = { reference, failure, time, ...(mutant !== undefined && { mutant }) }
    const shrunk = await shrinkFailure(task, {
      interrupt,
      onRun: (sofar) => progress.show(sofar),
      onSmaller: keepSmall,
    })
    if (shrunk !== null) return keepSmall(shrunk)
    if (file !== undefined) rmSync(shrunkPath(file), { force: true })
    return undefined
  } finally {
    progress.clear()
  }
}

function asJson(
  result: RunResult,
  wallMs: number,
  file: string | undefined,
  shrunk: KeptShrunk | undefined,
): object {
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
    thrown,
    ...(result.plan.software && { software: result.plan.software }),
    failures: violations.map(({ check, message, at, node, place, stack }) => ({
      seed,
      check,
      message,
      at,
      node,
      place,
      stack,
      file: file ?? null,
      ...(shrunk && { shrunk: shrunkJson(shrunk) }),
    })),
    ...(undecided.length > 0 && { reasons: undecided, file: verdict === 'undecided' ? file : undefined }),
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
  print(`${label('asked')}${operationsLine(operations)}`)
  for (const line of softwareLines(result.plan.software)) print(line)
  for (const line of timerLines(result.longTimers)) print(line)
  print()
  print(faultsTable(faults))
  if (thrown.length > 0) print(`\n${thrownTable(thrown)}`)
  if (states.length > 0) print(`\n  states reached: ${reached.length} of ${states.length}`)
  for (const name of states)
    print(reached.includes(name) ? `  ${colour.green('✓')} ${name}` : `  ${colour.dim(`· ${name}`)}`)
  if (outsideModel.length > 0)
    print(`\n  beyond what the protocol claims to survive: ${outsideModel.join(', ')}`)
  for (const reason of undecided) print(`\n${label('undecided')}${fromHere(reason)}`)
  if (verdict === 'undecided' && kept?.file !== undefined)
    for (const line of fileLines(kept.file)) print(line)
  if (kept === undefined || verdict !== 'fail') return lines.join('\n')
  return [...lines, '', ...keptLines(kept)].join('\n')
}
