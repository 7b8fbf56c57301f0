import { run, type RunResult } from 'seedbed'
import type { CampaignResult, RunSummary } from 'seedbed/search'
import { createEmptyResult } from '../../../runs/search/campaign-result.js'
import { getDefaultWorkerCount, type Executor } from '../../campaign/executor.js'
import { MAX_FAILURE_KINDS, type FoundFailures } from '../../campaign/found-failures.js'
import type { AcceptedFailures } from '../../campaign/findings.js'
import type { CampaignJob, CampaignListener } from '../../campaign/job.js'
import { CampaignSeeds } from '../../campaign/campaign-seeds.js'
import { deriveInterimOutcome, runCampaign } from '../../campaign/pipeline.js'
import { type CampaignFacts, collectOutcome } from '../../campaign/outcome.js'
import { formatOutageProgress } from '../../campaign/outage-progress.js'
import type { SavedFailure } from '../../campaign/saved-failure.js'
import { addAccepted } from '../../files/accepted.js'
import type { Exit } from '../exit-code.js'
import { tryWrite } from '../files/unwritten.js'
import { print, toPrintable } from '../output/print.js'
import { Progress } from '../output/progress.js'
import { formatThousands } from '../output/table.js'
import { ShrinkProgressDisplay } from '../shrink/shrunk-line.js'
import { printResult, saveEmptyResult, saveInterimResult } from '../supervised/known.js'
import { Interrupt } from '../supervised/supervision.js'
import {
  type CampaignOutput,
  type ExtraOutput,
  formatCampaignJson,
  formatCampaignText,
  getCampaignExitCode,
  formatCampaignProgress,
} from './campaign-output.js'
import { createCampaignContext } from './examination.js'
import { getStrategy } from '../../load/subject.js'
import { Journal } from './journal.js'
import type { RunJob } from './prepare.js'
import { writeJunit } from './write-junit.js'

export interface SeedOptions extends Pick<CampaignJob, 'seeds' | 'from' | 'shard' | 'budget' | 'outages'> {
  readonly workers?: number
  /** The path of a journal. */
  readonly resume?: string
  /** Whether to group the failures by their likely causes. */
  readonly causes?: boolean
  /** Runs the seeds. Default: threads of this machine. */
  readonly executor?: Executor
  /** Called when runs and shrinking have ended, before the results are printed. */
  readonly onAllDone?: () => void
  /** An extra step after all seeds have passed. It returns additional output, or prints its own result and returns an exit code. */
  readonly afterPass?: (job: RunJob, result: CampaignResult) => Promise<ExtraOutput | Exit>
}

/** The minimum number of runs for which several threads are faster than one. */
const MIN_RUNS_FOR_THREADS = 50
const REPORT_EVERY_MS = 300
/** Without a terminal, the time before the first line of progress. A typical campaign ends sooner. */
const LOG_AFTER_MS = { outages: 10_000, seeds: 30_000 }

/** Runs a campaign, shows its progress, and prints its outcome. */
export async function runManySeeds(given: RunJob, asked: SeedOptions): Promise<Exit> {
  const journal = asked.resume === undefined ? undefined : Journal.open(asked.resume, given)
  const job = journal?.job ?? given
  const { seeds, from, shard, budget, outages } = asked
  const isSmall =
    typeof seeds === 'number' &&
    seeds / (shard?.count ?? 1) - (journal?.known.length ?? 0) < MIN_RUNS_FOR_THREADS
  const workers = asked.workers ?? (isSmall ? 1 : getDefaultWorkerCount())
  const interrupt = new Interrupt()
  const progress = new Progress()
  const shrinking = new ShrinkProgressDisplay()
  const summaries: RunSummary[] = []
  let campaign: CampaignSeeds
  let facts: Partial<CampaignFacts> = {}
  let causes: CampaignOutput['causes']
  let allRun = false
  let nextReport = 0
  let further = 0
  /** Gives the main thread the text to print if the command is ended in the middle of a run. */
  const saveProgress = (): void => {
    const now = campaign.elapsed
    const sofar = deriveInterimOutcome(campaign, facts)
    if (sofar === undefined) return
    const { timeLeft: within, isUnexplained } = campaign.found
    saveInterimResult(formatOutput(job, { ...sofar, causes }), getCampaignExitCode(sofar), {
      within,
      isUnexplained,
    })
    // Formatting a large campaign is slow, so limit it to 2 % of the time.
    nextReport = now + Math.max(REPORT_EVERY_MS, 50 * (campaign.elapsed - now))
  }
  const listener: CampaignListener = {
    onOutage: (of) => progress.show(() => formatOutageProgress(of), LOG_AFTER_MS.outages),
    onFurtherSeed() {
      further++
      progress.show(() => `further seeds: ${formatThousands(further)}`, LOG_AFTER_MS.seeds)
    },
    onRun(summary, all) {
      if (campaign.elapsed >= nextReport) saveProgress()
      journal?.add(summary)
      if (job.report !== undefined) summaries.push(summary)
      // A queue shows its own progress.
      if (!asked.executor?.remote)
        progress.show(
          () => formatCampaignProgress(all, campaign.requested, campaign.elapsed),
          LOG_AFTER_MS.seeds,
        )
    },
    ...(journal && { onPlan: journal.addPlan }),
    onKept: saveProgress,
    onShrinking(partial) {
      // A terminal has one progress line. It shows the campaign until all runs have ended.
      if (allRun || !process.stderr.isTTY) shrinking.show(partial)
    },
    async afterRuns() {
      if (asked.causes) causes = await findLikelyCauses(job, campaign.found, workers, interrupt)
      allRun = true
      progress.clear()
      progress.show(() => 'writing and shrinking the failures')
    },
  }
  const examination = createCampaignContext(job, interrupt, listener, workers)
  try {
    campaign = await CampaignSeeds.of({
      ...examination,
      seeds,
      from,
      shard,
      budget,
      outages,
      executor: asked.executor ?? examination.executor,
      known: journal?.known,
      knownAreCurrent: journal?.isCurrent,
      stopsAt: getStopCondition(job, asked),
      accept: job.accept ? createAcceptedWriter(job.accepted!) : undefined,
    })
    const whole = createEmptyResult(job.scenario.name, campaign.from, [])
    const beforeRuns = { whole, outages: [], ended: 'interrupt' } as const
    if (job.json) saveEmptyResult(formatCampaignJson(job, collectOutcome(beforeRuns, campaign)))
    const judgement = await runCampaign(campaign, (found) => (facts = found))
    asked.onAllDone?.()
    progress.clear()
    // Ctrl-C ends the command at once from here on.
    interrupt.release()
    const addition = judgement.verdict === 'pass' ? await asked.afterPass?.(job, judgement.result) : undefined
    if (typeof addition === 'number') return addition
    // Grouping by cause is meaningless if runs depend on each other.
    const shown = { ...judgement, addition, causes: campaign.found.areDependent ? undefined : causes }
    const name = shard === undefined ? 'campaign' : `shard ${shard.index}/${shard.count}`
    writeJunit(job, name, shown.reasons, () => formatCampaignText(job, shown))
    await printResults(job, shown, summaries)
    if ('error' in shown) throw shown.error
    return getCampaignExitCode(shown)
  } finally {
    progress.clear()
    interrupt.release()
    journal?.close()
    await examination.source.close()
  }
}

/** A default campaign stops at its first failure, unless it is to list all causes. */
function getStopCondition(
  { bail, hasPrograms }: RunJob,
  { seeds, causes }: SeedOptions,
): CampaignJob['stopsAt'] {
  if (bail) return 'any'
  return seeds === 'auto' && !hasPrograms && !causes ? 'failure' : undefined
}

const createAcceptedWriter =
  ({ file, owner }: AcceptedFailures): CampaignJob['accept'] =>
  (ids, frequencies) =>
    tryWrite('--accept', file, () => addAccepted(file, ids, 'seedbed', frequencies, owner))

/** Groups the failures by the code that probably causes them, and stores an example of each group. */
async function findLikelyCauses(
  { subject }: RunJob,
  found: FoundFailures,
  processes: number,
  signal: Interrupt,
): Promise<CampaignOutput['causes']> {
  const runs = await found.sampled()
  if (runs.every(({ verdict }) => verdict === 'pass')) return undefined
  const { findCauses } = await import('../causes/find-causes.js')
  const progress = new Progress()
  const onProgress = (done: number, all: number): void =>
    progress.show(
      () => `looking for causes: ${formatThousands(done)} of ${formatThousands(all)} runs repeated`,
    )
  const causes = await findCauses([{ subject, runs }], { processes, signal, onProgress })
  for (const { failures } of causes?.slice(0, MAX_FAILURE_KINDS) ?? []) found.keepOneOf(failures)
  return causes
}

const formatOutput = (job: RunJob, shown: CampaignOutput): string =>
  job.json ? formatCampaignJson(job, shown) : toPrintable(formatCampaignText(job, shown))

async function printResults(
  job: RunJob,
  shown: CampaignOutput,
  summaries: readonly RunSummary[],
): Promise<void> {
  const { result, worst, ended } = shown
  const text = formatOutput(job, shown)
  // This also ends the time limit for shrinking, which does not apply to writing files.
  saveInterimResult(text, getCampaignExitCode(shown))
  const reported =
    job.report !== undefined &&
    (await (await import('./write-report.js')).writeCampaignReport(job.report, job, shown, summaries))
  const files = result.runs > 0 && ended !== 'smoke-test' ? await writeSingleRunFiles(job, shown) : []
  if (!job.json && worst !== undefined) await printConsoleOutput(job, worst)
  printResult(text, getCampaignExitCode(shown))
  if (job.json) return
  if (reported) print(`report to open: ${job.report}`)
  for (const line of files) print(line)
}

/** Repeats the run of the printed failure if its handlers write to the console. Other runs of a campaign print nothing. */
async function printConsoleOutput({ scenario, mutant }: RunJob, kept: SavedFailure): Promise<void> {
  const { failure, silenced } = kept.shrunk ?? kept
  const { seed, parameters, plan } = failure
  if (silenced) await run(scenario, { seed, parameters, plan, outsideModel: true, ...(mutant && { mutant }) })
}

/**
 * Writes the files about a single run.
 *
 * @returns lines that name the files
 */
async function writeSingleRunFiles(
  job: RunJob,
  { result, found: { kept } }: CampaignOutput,
): Promise<string[]> {
  const { history, observations, exports } = job
  if (history === undefined && observations === undefined && exports.length === 0) return []
  const one = await rerunRepresentativeSeed(job, result, observations !== undefined)
  const lines: string[] = []
  if (history !== undefined) {
    const { writeHistory } = await import('./write-history.js')
    if (writeHistory(history, one)) lines.push(`history of seed ${one.seed}: ${history}`)
  }
  const written: string[] = []
  if (observations !== undefined) {
    const { writeTelemetry } = await import('./write-observations.js')
    written.push(...writeTelemetry(observations, one))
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
function rerunRepresentativeSeed(
  job: RunJob,
  { failures, from }: CampaignResult,
  trace: boolean,
): Promise<RunResult> {
  const { seed } = failures.find(({ verdict }) => verdict === 'fail') ?? failures[0] ?? { seed: from }
  const { parameters } = job.subject
  const strategy = getStrategy(job.subject)
  const mutant = job.mutant && { mutant: job.mutant }
  return run(job.scenario, { seed, parameters, strategy, quiet: true, trace, ...mutant })
}
