import {
  campaign,
  type CampaignResult,
  type RunSummary,
  seedsOfShard,
  type Shard,
  type ShrinkProgress,
} from 'seedbed/search'
import { furtherSeeds } from '../../../runs/search/work.js'
import { Exit } from '../exit-code.js'
import { Interrupt } from '../supervised/supervision.js'
import { print, printable } from '../output/print.js'
import { Progress } from '../output/progress.js'
import { ShownShrinking } from '../shrink/shrunk-line.js'
import { printResult, announceFailure, saveInterimResult } from '../supervised/known.js'
import { defaultWorkers, gather } from '../threads/pool.js'
import type { Executor } from '../../campaign/threads/tasks.js'
import {
  type Addition,
  campaignJson,
  campaignText,
  type CampaignEnd,
  endAfterSmokeTest,
  exitOf,
  firstKept,
  progressLine,
} from './campaign-output.js'
import type { Kept } from '../../files/failure-files.js'
import { FoundFailures } from '../../campaign/found-failures.js'
import { addAccepted } from '../../files/accepted.js'
import { attempt } from '../files/unwritten.js'
import { type Findings, judged, newFindings } from '../../campaign/findings/findings.js'
import { countsOutages, failedOutages, keepOutages } from './outages.js'
import { Journal } from './journal.js'
import type { Job } from './prepare.js'
import { reportSharedVariables } from './shared-variables.js'
import { keepSmokeTest } from './smoke-test.js'
import { run, type RunResult } from 'seedbed'

export interface Seeds {
  /** The number of seeds. Default: as many as the budget allows. */
  readonly seeds?: number
  /** Whether more seeds follow until the default work is done. */
  readonly grows?: boolean
  readonly from: number
  readonly shard?: Shard
  readonly workers?: number
  /** The time limit, ms of real time. */
  readonly budget?: number
  /** The path of a journal. */
  readonly resume?: string
  /** Whether to run the standard outages first. */
  readonly outages?: boolean
  /** Whether to group the failures by their likely causes. */
  readonly causes?: boolean
  /** Runs the seeds. Default: threads of this machine. */
  readonly executor?: Executor
  /** Called when runs and shrinking have ended, before the results are printed. */
  readonly onAllDone?: () => void
  /** A further test after all seeds have passed. It returns an addition to the results, or prints its own and returns the exit code. */
  readonly afterPass?: (job: Job) => Promise<Addition | Exit>
}

/** The minimum number of runs for which several threads are faster than one. */
const WORTH_THREADS = 50
const REPORT_EVERY_MS = 300
/** More seeds than any budget allows. */
const ENDLESS = 1e9

/** Runs many seeds, writes each failure to a file as soon as it is found, and prints the results. */
export async function runMany(given: Job, asked: Seeds): Promise<Exit> {
  const range = seedsOf(asked)
  const { from } = range
  let { seeds } = range
  const journal = asked.resume === undefined ? undefined : Journal.open(asked.resume, given)
  const job = journal?.job ?? given
  const { scenario, subject } = job
  const knownFrom = (first: number): RunSummary[] =>
    (journal?.known ?? []).filter(({ seed }) => seed >= first && seed < from + seeds)
  const known = knownFrom(from)
  const workers =
    asked.workers ?? (!asked.grows && seeds - known.length < WORTH_THREADS ? 1 : defaultWorkers())
  const executor = asked.executor ?? (await gather(workers))
  const interrupt = new Interrupt()
  const progress = new Progress()
  const shrinking = new ShownShrinking()
  let allRun = false
  let partial: CampaignResult | undefined
  let nextReport = 0
  /** Gives the main thread the text to print if the command is ended in the middle of a run. */
  const saveProgress = (): void => {
    if (partial === undefined) return
    const now = elapsed()
    const { result, ...findings } = withFindings(job, { ...partial, interrupted: !allRun }, outages)
    const course: CampaignEnd = {
      ...(asked.seeds !== undefined && { seeds }),
      known: known.length,
      ...(outages?.length && { outages }),
      ended: allRun ? 'seeds' : 'interrupt',
      wallMs: Math.round(now),
      ...findings,
    }
    const text = textOf(job, result, found, course, firstKept(result, found, course))
    saveInterimResult(text, exitOf(result, course), found.timeLeft)
    // The text of a large campaign takes longer to make. It gets 2 % of the time at most.
    nextReport = now + Math.max(REPORT_EVERY_MS, 50 * (elapsed() - now))
  }
  const onShrinking = (progress: ShrinkProgress): void => {
    // A terminal has one progress line. It shows the campaign until all runs have ended.
    if (allRun || !process.stderr.isTTY) shrinking.show(progress)
  }
  const found = new FoundFailures(job, executor, from, interrupt, {
    onFound: announceFailure,
    onKept: saveProgress,
    onShrinking,
  })
  const summaries: RunSummary[] = job.report === undefined ? [] : [...known]
  const grow = (result: CampaignResult): number => {
    const more = furtherSeeds(result)
    seeds += more
    for (const summary of knownFrom(from + result.runs)) {
      known.push(summary)
      found.look(summary)
      if (job.report !== undefined) summaries.push(summary)
    }
    return more
  }
  const begun = performance.now()
  const elapsed = (): number => performance.now() - begun
  const outOfTime = (): boolean => asked.budget !== undefined && elapsed() >= asked.budget
  let outages: CampaignEnd['outages']
  try {
    const smokeTest = await keepSmokeTest(job)
    if (smokeTest?.endsCampaign) return await endAfterSmokeTest(job, smokeTest, elapsed())
    // A journal has no outages, so those that count run again.
    if (asked.outages && (known.length === 0 || countsOutages(job)))
      outages = await keepOutages(job, progress, interrupt)
    for (const summary of known) found.look(summary)
    const whole = await campaign(scenario, {
      seeds,
      from,
      parameters: subject.parameters,
      known: journal?.known ?? [],
      more: asked.grows ? grow : undefined,
      bail: job.bail,
      tolerates: found.isAccepted,
      smokeTest,
      runner: (these, onRun, signal) => found.runSeeds(these, onRun, signal),
      concurrency: executor.size,
      onRun: (summary, all) => {
        partial = all
        if (elapsed() >= nextReport) saveProgress()
        journal?.add(summary)
        found.look(summary)
        if (job.report !== undefined) summaries.push(summary)
        // A queue shows its own progress.
        if (executor.remote) return
        progress.show(() => progressLine(all, asked.seeds === undefined ? undefined : seeds, elapsed()))
      },
      confirm: async (failures) => {
        await found.keepExamples(failures, outages)
        if (asked.causes) await found.findCauses(workers, progress)
        allRun = true
        saveProgress()
        progress.clear()
        progress.show(() => 'writing and shrinking the failures')
        return found.confirmed(failures)
      },
      signal: {
        get aborted() {
          return interrupt.aborted || outOfTime()
        },
      },
    })
    asked.onAllDone?.()
    progress.clear()
    const { result, ...findings } = (job.accept ? afterAccepting : withFindings)(job, whole, outages)
    if (result.failed === 0 && !interrupt.aborted && (await reportSharedVariables(job, from, result.runs)))
      return Exit.failed
    const course: CampaignEnd = {
      ...(asked.seeds !== undefined && { seeds }),
      known: known.length,
      ...(outages?.length && { outages }),
      ended: endOf(result, job, interrupt),
      wallMs: Math.round(elapsed()),
      ...findings,
    }
    // Threads may have run seeds beyond the one that ended the campaign.
    const counted = summaries.filter(({ seed }) => course.ended !== 'bail' || seed < from + result.runs)
    const hasPassed = exitOf(result, course) === Exit.passed
    if (hasPassed && asked.afterPass) {
      // Ctrl-C ends the command at once from here on, and must not print a pass.
      interrupt.release()
      const cutShort: CampaignEnd = { ...course, ended: 'interrupt' }
      saveInterimResult(textOf(job, result, found, cutShort, undefined), Exit.interrupted)
    }
    const addition = hasPassed ? await asked.afterPass?.(job) : undefined
    if (typeof addition === 'number') return addition
    await printResults(job, result, found, { ...course, ...(addition && { addition }) }, counted)
    return exitOf(result, course)
  } finally {
    progress.clear()
    interrupt.release()
    journal?.close()
    await executor.dismiss()
  }
}

interface Judged {
  readonly result: CampaignResult
  readonly findings?: Findings
}

/** Returns the causes of a campaign of programs, and its result without the accepted failures. */
function withFindings({ accepted }: Job, result: CampaignResult, outages: CampaignEnd['outages']): Judged {
  return accepted === undefined ? { result } : judged(result, failedOutages(outages), accepted)
}

/** Does the same after it has added the new causes to the file of accepted ones. */
function afterAccepting(job: Job, whole: CampaignResult, outages: CampaignEnd['outages']): Judged {
  const { file, ids } = job.accepted!
  const before = withFindings(job, whole, outages)
  const added = newFindings(before.findings).flatMap((one) => [...one.ids])
  if (added.length === 0 || !attempt('--accept', file, () => addAccepted(file, added, 'seedbed')))
    return before
  const { result, findings } = judged(whole, failedOutages(outages), { file, ids: [...ids, ...added] })
  return { result, findings: { ...findings, added: new Set(added).size } }
}

function endOf(result: CampaignResult, { bail }: Job, interrupt: Interrupt): CampaignEnd['ended'] {
  if (!result.interrupted) return 'seeds'
  if (bail && result.failures.length > 0) return 'bail'
  return interrupt.aborted ? 'interrupt' : 'budget'
}

function seedsOf({ seeds = ENDLESS, from, shard }: Seeds): { readonly seeds: number; readonly from: number } {
  return shard === undefined ? { seeds, from } : seedsOfShard(shard, { seeds, from })
}

function textOf(
  job: Job,
  result: CampaignResult,
  found: FoundFailures,
  course: CampaignEnd,
  full: Kept | undefined,
): string {
  return job.json
    ? campaignJson(job, result, found, course)
    : printable(campaignText(job, result, found, course, full))
}

async function printResults(
  job: Job,
  result: CampaignResult,
  found: FoundFailures,
  course: CampaignEnd,
  summaries: readonly RunSummary[],
): Promise<void> {
  const full = firstKept(result, found, course)
  // This also ends the time limit for shrinking, which does not apply to writing files.
  saveInterimResult(textOf(job, result, found, course, full), exitOf(result, course))
  let reported = false
  if (job.report !== undefined) {
    const { writeCampaignReport } = await import('./write-report.js')
    reported = await writeCampaignReport(job.report, job, result, summaries, {
      kept: found.kept,
      findings: course.findings,
      worst: full,
    })
  }
  const files = result.runs > 0 ? await writeFilesOfOne(job, result, found) : []
  if (!job.json && full !== undefined) await printConsoleOutput(job, full)
  printResult(textOf(job, result, found, course, full), exitOf(result, course))
  if (job.json) return
  if (reported) print(`report to open: ${job.report}`)
  for (const line of files) print(line)
}

/** Repeats the run of the printed failure if its handlers write to the console. Other runs of a campaign print nothing. */
async function printConsoleOutput({ scenario, mutant }: Job, kept: Kept): Promise<void> {
  const { failure, silenced } = kept.shrunk ?? kept
  const { seed, parameters, plan } = failure
  if (silenced) await run(scenario, { seed, parameters, plan, outsideModel: true, ...(mutant && { mutant }) })
}

/**
 * Writes the files about a single run.
 *
 * @returns lines that name the files
 */
async function writeFilesOfOne(job: Job, result: CampaignResult, { kept }: FoundFailures): Promise<string[]> {
  const { history, observations, exports } = job
  if (history === undefined && observations === undefined && exports.length === 0) return []
  const one = await oneOfMany(job, result, observations !== undefined)
  const lines: string[] = []
  if (history !== undefined) {
    const { writeHistory } = await import('./write-history.js')
    if (writeHistory(history, one)) lines.push(`history of seed ${one.seed}: ${history}`)
  }
  const written: string[] = []
  if (observations !== undefined) {
    const { writeObservations } = await import('./write-observations.js')
    written.push(...writeObservations(observations, one))
  }
  if (exports.length > 0) {
    const { writeExports } = await import('./write-exports.js')
    written.push(...(await writeExports(exports, job, kept.get(one.seed)?.shrunk?.failure ?? one)))
  }
  if (written.length > 0) lines.push('', `seed ${one.seed}`, ...written)
  return lines
}

/**
 * Runs one seed of a campaign again, for files about a single run. It is the first that failed, else the first undecided one, else the first of
 * all.
 *
 * @param trace - whether all events are needed
 */
export function oneOfMany(job: Job, { failures, from }: CampaignResult, trace: boolean): Promise<RunResult> {
  const { seed } = failures.find(({ verdict }) => verdict === 'fail') ?? failures[0] ?? { seed: from }
  const { parameters, strategy } = job.subject
  const mutant = job.mutant && { mutant: job.mutant }
  return run(job.scenario, { seed, parameters, strategy, quiet: true, trace, ...mutant })
}
