import { run, type RunResult } from 'seedbed'
import { summarize } from 'seedbed/search'
import { describeSkipped } from '../../../runs/scenario/index.js'
import { collectRunWarnings, collectTrafficWarnings } from '../../../runs/search/campaign-warnings.js'
import { getRunReasons } from '../../../runs/search/verdict.js'
import { evaluateRun, type EvaluatedRun } from '../../campaign/evaluate-run.js'
import type { SavedFailure } from '../../campaign/saved-failure.js'
import { getTraceWidth } from '../../campaign/explanation-layout.js'
import { cannotRun } from '../../files/bad-input.js'
import { Exit } from '../exit-code.js'
import { keptJson } from '../files/keep-failures.js'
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
  violationLines,
} from '../output/describe.js'
import { label } from '../output/layout.js'
import { colour, jsonText, print, printable } from '../output/print.js'
import { count } from '../output/table.js'
import { ShownShrinking } from '../shrink/shrunk-line.js'
import { printResult, announceFailure, saveInterimResult } from '../supervised/known.js'
import { Interrupt } from '../supervised/supervision.js'
import { printCostly, watchThisThread } from '../threads/watch.js'
import { examinationOf } from './examination.js'
import type { Job } from './prepare.js'
import { reasonLines } from './smoke-test.js'
import { writeJunit } from './write-junit.js'
import { trafficLines, warningLines } from './warning-lines.js'
import { getCampaignHooks } from '../../campaign/hooks.js'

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
  const [found, costly] = (await getCampaignHooks({ scenario, parameters })?.sampled(runIt)) ?? [
    await runIt(),
  ]
  if (found.verdict !== 'fail') printCostly(costly, seed)
  if (job.trace !== undefined) await printTrace(found, job.trace)
  const wallMs = Math.round(performance.now() - begun)
  const textOf = (result: RunResult, kept?: SavedFailure): string =>
    job.json ? jsonText(asJson(result, wallMs, kept)) : printable(runText(job, result, kept))
  const { result, kept } = await judged(job, found, textOf)
  const exit = exitOfRun(result)
  saveInterimResult(textOf(result, kept), exit)
  const described = kept && (await withWholeStory(job, found, kept))
  const files = await writeFiles(job, result, kept)
  writeJunit(job, `seed ${seed}`, getRunReasons([result]), () => runText(job, result, described))
  printResult(textOf(result, described), exit)
  if (!job.json) for (const line of files) print(`\n${line}`)
  return exit
}

/** Prints the last events of a run. */
async function printTrace({ trace }: RunResult, most: number): Promise<void> {
  const { traceLines } = await import('seedbed/report')
  const lines = traceLines(trace, { last: most + 1, width: getTraceWidth() })
  if (lines.length > most) print(`earlier events are omitted; --trace ${10 * most} lists more`)
  for (const line of lines.slice(-most)) print(line)
  print()
}

/**
 * Writes the requested files.
 *
 * @returns lines that name the files
 */
async function writeFiles(job: Job, result: RunResult, kept: SavedFailure | undefined): Promise<string[]> {
  const { scenario, mutant, report, history, observations, exports, around } = job
  const lines: string[] = []
  if (report !== undefined) {
    const { writeRunReport } = await import('./write-report.js')
    const { reportCommand } = await import('./write-report.js')
    const command = reportCommand(job, result.seed, kept)
    const options = { command, source: job.hasSource, ...(around !== undefined && { around }) }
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

/** Explains a failure again from a full trace, if the original trace has gaps. A shrunk failure already has its own explanation. */
async function withWholeStory(
  { scenario, mutant }: Job,
  found: RunResult,
  kept: SavedFailure,
): Promise<SavedFailure> {
  if (kept.shrunk !== undefined || found.verdict !== 'fail' || found.trace!.gaps.length === 0) return kept
  const { seed, parameters, plan, digest } = kept.failure
  const options = { seed, parameters, plan, trace: true, outsideModel: true, quiet: true }
  const result = await run(scenario, { ...options, ...(mutant && { mutant }) })
  // The result may differ if runs depend on those before them.
  if (result.digest !== digest) return kept
  const { createFailureRecord } = await import('../../campaign/failure-record.js')
  return { ...kept, story: createFailureRecord(result).story }
}

/** Evaluates a run, and shows the progress of shrinking. */
async function judged(
  job: Job,
  found: RunResult,
  textOf: (result: RunResult, kept?: SavedFailure) => string,
): Promise<EvaluatedRun> {
  const interrupt = new Interrupt()
  const progress = new ShownShrinking()
  const end = job.shrinkFor && performance.now() + job.shrinkFor
  let isAnnounced = false
  const examination = examinationOf(job, interrupt, {
    onFound: undefined,
    onKept(kept) {
      if (kept === undefined || found.verdict !== 'fail') return
      if (!isAnnounced) announceFailure(kept.failure, kept.file)
      isAnnounced = true
      const isUnexplained = (kept.shrunk ?? kept).story === undefined
      saveInterimResult(textOf(found, kept), Exit.failed, {
        within: end && end - performance.now(),
        isUnexplained,
      })
    },
    onShrinking: (partial) => progress.show(partial),
  })
  try {
    return await evaluateRun(examination, found)
  } finally {
    progress.clear()
    interrupt.release()
    await examination.source.close()
  }
}

function asJson(result: RunResult, wallMs: number, kept: SavedFailure | undefined): object {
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

function runText(job: Job, result: RunResult, kept: SavedFailure | undefined): string {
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
  const hasStatistics = verdict !== 'fail' || job.stats
  if (hasStatistics) print(`\n${faultsTable(faults)}`)
  lines.push(
    ...(hasStatistics ? trafficLines(result.traffic) : warningLines(collectTrafficWarnings(result.traffic))),
    ...warningLines(collectRunWarnings(result)),
  )
  if (hasStatistics && thrown.length > 0) print(`\n${thrownTable(thrown)}`)
  if (hasStatistics && states.length > 0) print(`\n  states reached: ${reached.length} of ${states.length}`)
  for (const name of hasStatistics ? states : [])
    print(reached.includes(name) ? `  ${colour.green('✓')} ${name}` : `  ${colour.dim(`· ${name}`)}`)
  if (outsideModel.length > 0)
    print(`\n  beyond what the protocol claims to survive: ${outsideModel.join(', ')}`)
  for (const reason of undecided) print(`\n${reasonLines(reason).join('\n')}`)
  if (verdict === 'undecided' && kept?.file !== undefined)
    for (const line of fileLines(kept.file)) print(line)
  if (verdict !== 'fail') return lines.join('\n')
  return [...lines, '', ...(kept ? keptLines(kept) : violationLines(result.violations[0]))].join('\n')
}
