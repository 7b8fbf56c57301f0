/** Tests that each server recovers. `recovers` cannot tell, because clients turn to other servers. */
import type { Gap } from '../../engine/input/gap.js'
import { memoiseByScenario } from './memoise-by-scenario.js'
import { drawPlan } from './plan.js'
import { PlanRuns } from './plan-runs.js'
import { type RunOutcome, toRunResult, withGap, withNotExamined } from './run-outcome.js'
import { withExemption } from './run-record.js'
import { instantiateScenario, type ScenarioInstance, withOverrides } from './scenario-instance.js'
import type { AskingOptions, ServerCounts } from './silent-servers.js'
import { type PlanExecutor, type PlannedRun, withoutFaults } from './under-load.js'

/** One in so many seeds gets an extra run: if a server has ignored or rejected its requests, and if one has only had a fault. */
const SEEDS_PER_RUN = { suspicious: 4, untested: 20 }

/** How long a server may reject requests in a run without faults before that counts as usual, ms. */
const USUAL_REJECTIONS_MS = 1000

const NO_SERVERS: ServerCounts = { ignoring: 0, failing: 0 }

interface AskingContext extends Omit<PlannedRun, 'runs'> {
  readonly run: PlanExecutor
  readonly within: number
}

/** Returns a passed outcome, with a gap for each server that stays silent or rejects every request after the faults, but not without them. */
export async function testEachServer(
  planned: Omit<AskingContext, 'within'>,
  passed: RunOutcome,
): Promise<RunOutcome> {
  const { subject, plan, seed, run } = planned
  const { silence } = passed
  const within = subject.parts.checks.find(({ recoversWithin }) => recoversWithin)?.recoversWithin
  if (silence === undefined || within === undefined || subject.parts.story !== undefined) return passed
  if (plan.ignoredChecks?.includes('recovers')) return passed
  const isSampled = isOneIn(SEEDS_PER_RUN.untested, seed)
  const isSuspicious = (field: keyof ServerCounts, usual = NO_SERVERS): boolean =>
    silence[field].length > 0 && usual[field] === 0 && isOneIn(SEEDS_PER_RUN.suspicious, seed)
  if (!isSampled && !isSuspicious('ignoring') && !isSuspicious('failing')) return passed

  // If some servers always ignore or reject requests, as followers may, that is no sign of a bug.
  const tolerated = await countUsualFailures({ ...subject, run, within })
  if (!isSampled && !isSuspicious('ignoring', tolerated) && !isSuspicious('failing', tolerated)) return passed
  const context = { ...planned, plan: toRunResult(subject, plan, seed, passed).plan, within }
  const asked = await askServers(context, { tolerated })
  return isAccepted(asked, tolerated) ? passed : compareWithControl(context, asked, passed)
}

const isAccepted = (asked: RunOutcome | undefined, tolerated: ServerCounts): boolean =>
  describeProblem(asked) === undefined &&
  asked!.silence!.ignoring.length <= tolerated.ignoring &&
  (asked!.silence!.failing.length <= tolerated.failing || !asked!.silence!.isServing)

async function compareWithControl(
  context: AskingContext,
  asked: RunOutcome | undefined,
  passed: RunOutcome,
): Promise<RunOutcome> {
  const { seed, within } = context
  const problem = describeProblem(asked)
  const calm = { ...context, plan: withoutFaults(context.plan, {}) }
  const control = await askServers(calm, { tolerated: NO_SERVERS })
  if (describeProblem(control) !== undefined || asked?.silence === undefined)
    return withNotExamined(passed, NOT_EXAMINED)
  // Roles may have moved, so more servers must be affected than in the control run.
  const listUnusual = (field: keyof ServerCounts): string[] => {
    const [own, usual] = [asked.silence![field], control!.silence![field]]
    return own.length > usual.length ? own.filter((id) => !usual.includes(id)) : []
  }
  const describe = (id: string): string => `after the faults of seed ${seed}, ${id} was running and connected`
  const ending = problem === undefined ? ` for ${within} ms` : `. The run ended because ${problem}`
  const silent = listUnusual('ignoring').map((id): Gap => ({
    code: 'server-stays-silent',
    subject: id,
    message: `${describe(id)}, but responded to no request${ending}. Without faults, it responds. Look for something that ${id} still waits for, such as a promise or a lock`,
  }))
  if (silent.length > 0) return silent.reduce(withGap, passed)
  if (problem !== undefined) return withNotExamined(passed, NOT_EXAMINED)
  const error = asked.history.findLast(
    ({ outcome, output }) => outcome !== 'ok' && typeof output === 'string',
  )
  return (asked.silence.isServing ? listUnusual('failing') : [])
    .map((id): Gap => ({
      code: 'server-keeps-rejecting',
      subject: id,
      message: `${describe(id)}, but served no request${ending}, while another server did. Without faults, it serves clients. Look for a state that ${id} does not leave after a fault${error ? `. The last error of a client was: ${String(error.output)}` : ''}`,
    }))
    .reduce(withGap, passed)
}

const NOT_EXAMINED = 'the recovery of each server in some runs, because the added requests ended them early'

/** Samples seeds independently of the portfolio, which repeats every 20 seeds. */
const isOneIn = (count: number, seed: number): boolean => (seed + Math.floor(seed / 20)) % count === count - 1

/** Returns why a run has not asked its servers to the end. */
function describeProblem(outcome: RunOutcome | undefined): string | undefined {
  if (outcome === undefined) return 'the workload has thrown'
  if (outcome.violations.length > 0) return outcome.violations[0].message.split('\n', 1)[0]
  return outcome.silence === undefined ? 'it was undecided' : undefined
}

/** Runs a plan without the user's checks, and asks each server after the faults. Returns undefined if the workload has too few requests. */
function askServers(
  { subject, plan, seed, run, within }: AskingContext,
  asking: Omit<AskingOptions, 'within'>,
): Promise<RunOutcome | undefined> {
  const fresh = instantiateScenario(withExemption(subject.scenario, 'added-load'), subject)
  const unchecked = withOverrides(fresh, {
    checks: [{ name: 'responses', fairPhase: within, monitor: () => ({}) }],
    sometimes: [],
  })
  const options = { quiet: true, outsideModel: true, asking: { within, ...asking } }
  return run({ subject: unchecked, plan, seed, runs: new PlanRuns() }, options).catch(() => undefined)
}

/** Returns the numbers of servers that are silent, and that serve no client, with seed 0 and no faults. */
const countUsualFailures = memoiseByScenario(
  async ({ run, within, ...subject }: ScenarioInstance & Pick<AskingContext, 'run' | 'within'>) => {
    const plan = withoutFaults(drawPlan(subject.parts, 0), {})
    const asking = { tolerated: NO_SERVERS, rejectionsWithin: USUAL_REJECTIONS_MS }
    const { ignoring = [], failing = [] } =
      (await askServers({ subject, plan, seed: 0, run, within }, asking))?.silence ?? {}
    return { ignoring: ignoring.length, failing: failing.length }
  },
)
