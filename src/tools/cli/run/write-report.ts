import { writeReference } from '../../files/reference.js'
import { commandFor } from '../maelstrom/command-line.js'
import { quoted, quotedPath } from '../../files/quoted.js'
import type { Kept } from '../../files/failure-files.js'
import { type Findings, runsOf } from '../../campaign/findings/findings.js'
import type { Job } from './prepare.js'
import { type Mutant, type Plan, run, type RunResult, type Scenario } from 'seedbed'
import { campaignReport, focusOf, momentsOf, runReport, type RunReportOptions } from 'seedbed/report'
import type { CampaignResult, RunSummary } from 'seedbed/search'
import { attemptLater } from '../files/unwritten.js'
import { writeWhole } from '../../files/write-whole.js'
import { studioFor } from '../studio/studio-page.js'

/** Returns the command that writes the report of one run again, from its failure file if there is one. */
export function reportCommand(job: Job, seed: number, kept: Kept | undefined): string {
  const report = `--report ${quotedPath(job.report!)}`
  const file = kept?.shrunk?.file ?? kept?.file
  if (file !== undefined) return `npx seedbed replay ${quotedPath(file)} ${report}`
  const { reference, parameters, mutant, strategy } = job.subject
  if (reference.program !== undefined)
    return commandFor(
      writeReference({ file: reference.program }, process.cwd()),
      parameters,
      `--seed ${seed} ${report}`,
    )
  const defaults = job.scenario.parameters ?? {}
  const set = Object.entries(parameters).filter(([key, value]) => value !== defaults[key])
  return [
    `npx seedbed run ${quotedPath(writeReference(reference, process.cwd()))} --seed ${seed}`,
    ...set.map(([key, value]) => `--set ${quoted(`${key}=${value}`)}`),
    ...(mutant === undefined ? [] : [`--mutant ${quoted(mutant)}`]),
    ...(strategy === undefined || strategy === 'portfolio' ? [] : [`--strategy ${quoted(strategy)}`]),
    report,
  ].join(' ')
}

/** The input that determines a run. */
export interface RunInput {
  readonly seed: number
  readonly parameters: RunResult['parameters']
  readonly plan: Plan
}

/** The scenario of a run, and its mutant if there is one. */
export interface Played {
  readonly scenario: Scenario
  readonly mutant?: Mutant | undefined
}

/** The maximum number of events for which all states are stored. Longer runs store only those around the selected time. */
const SHORT = 20_000
/** The maximum number of events for which the whole trace of a failure is stored. Its steps are selected from no more. */
const WHOLE = 100_000

/**
 * Runs a plan again and writes its report, with the state of each node.
 *
 * @returns false if the file cannot be written. The command reports this at the end
 */
export async function writeRunReport(
  path: string,
  played: Played,
  input: RunInput | RunResult,
  options: RunReportOptions = {},
): Promise<boolean> {
  return attemptLater('--report', path, async () =>
    writeWhole(
      path,
      runReport(await withStates(played, input, options.around), {
        ...options,
        ...(await studioFor(played.scenario, path)),
      }),
    ),
  )
}

async function withStates(
  { scenario, mutant }: Played,
  input: RunInput | RunResult,
  around?: number,
): Promise<RunResult> {
  const { seed, parameters, plan } = input
  const options = {
    seed,
    parameters,
    plan,
    outsideModel: true,
    quiet: true,
    ...(mutant && { mutant }),
  }
  // If there is already a result, it gives the length of the run.
  const first = 'events' in input ? input : await run(scenario, options)
  if (first.events <= SHORT)
    return run(scenario, { ...options, states: { from: 0, to: Infinity }, trace: true })
  // The steps of a violation are those of the terminal only if they come from the same events.
  const fails = first.violations.length > 0
  const traceAround = [...momentsOf(first, around), ...(fails ? momentsOf(first) : [])]
  const kept = { states: focusOf(first, around), ...(!(fails && first.events <= WHOLE) && { traceAround }) }
  return run(scenario, { ...options, ...kept, trace: true })
}

interface Found {
  readonly kept: ReadonlyMap<number | string, Kept>
  /** The causes in a campaign of programs, and the failure of the worst one. */
  readonly findings: Findings | undefined
  readonly worst: Kept | undefined
}

/** Writes the report of a campaign. It begins with the shrunk worst or first failure, or else with the most eventful run. */
export async function writeCampaignReport(
  path: string,
  job: Job,
  result: CampaignResult,
  summaries: readonly RunSummary[],
  found: Found,
): Promise<boolean> {
  return attemptLater('--report', path, async () =>
    writeWhole(path, await campaignPage(job, result, summaries, found, path)),
  )
}

async function campaignPage(
  job: Job,
  result: CampaignResult,
  summaries: readonly RunSummary[],
  found: Found,
  path: string,
): Promise<string> {
  const { scenario, mutant, subject } = job
  const { parameters } = subject
  const example = mostEventful(summaries)
  const kept = (found.findings && found.worst) ?? (example && found.kept.get(example.seed))
  const shrunk = kept?.shrunk?.failure
  const plan = shrunk ?? kept?.failure ?? (example && (await planned(job, example.seed)))
  const story = plan && (await withStates({ scenario, mutant }, plan))
  return campaignReport({
    result,
    summaries,
    parameters,
    causes: (found.findings?.all ?? []).map((one) => ({
      ids: [...one.ids],
      runs: runsOf(one),
      isAccepted: one.isAccepted,
    })),
    ...(story && {
      story,
      shrunk: shrunk !== undefined,
      command: reportCommand(job, story.seed, kept),
      ...(await studioFor(scenario, path)),
    }),
    ...(mutant && { mutant: mutant.name }),
  })
}

/** Runs a seed to get the plan that the strategy generates for it. */
function planned({ scenario, mutant, subject }: Job, seed: number): Promise<RunResult> {
  const { parameters, strategy } = subject
  return run(scenario, { seed, parameters, strategy, quiet: true, ...(mutant && { mutant }) })
}

/** Returns the run to describe: the first failure, or else the run with the most kinds of effective faults and reached states. */
function mostEventful(summaries: readonly RunSummary[]): RunSummary | undefined {
  const inOrder = [...summaries].sort((a, b) => a.seed - b.seed)
  const failed =
    inOrder.find(({ verdict }) => verdict === 'fail') ??
    inOrder.find(({ verdict }) => verdict === 'undecided')
  if (failed !== undefined || inOrder.length === 0) return failed
  return inOrder.reduce((best, next) => (activityScore(next) > activityScore(best) ? next : best))
}

function activityScore({ faults, reached }: RunSummary): number {
  return Object.values(faults).filter(({ effective }) => effective > 0).length + 2 * reached.length
}
