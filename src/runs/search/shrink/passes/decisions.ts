import type { Plan, RunResult } from '../../../run/index.js'
import { run } from '../../../run/run.js'
import { sortOperationsByTime } from '../client-order.js'
import { minimise, listRounderTimes } from '../minimise.js'
import type { PlanPatch, ShrinkState } from '../shrink-state.js'
import { isNodeStream } from '../walk/tape.js'
import { cutAfterViolation } from './large-pieces.js'
import { getDetection } from '../../../run/late-findings.js'

/**
 * The most per-message delays or pinned random values that a shrunk plan may list. If more are needed, the plan keeps its random timing,
 * which is shorter to describe.
 */
const MAX_EXPLICIT_TIMING_ENTRIES = 6
/** The preferred values for overridden random numbers: the minimum, two quartiles, and nearly the maximum. */
const SIMPLE_RANDOM_VALUES = [0, 0.25, 0.75, 0.999]

/**
 * Removes the timing randomness that a failure does not need. A message scheduler is replaced by the few delays that matter, and random
 * latencies by their median.
 */
export async function reduceRandomDecisions(reduction: ShrinkState): Promise<void> {
  await tryOriginalSeed(reduction)
  await removeSchedule(reduction)
  await useMedianLatencies(reduction)
  await reduction.without('delays')
  await reduction.without('overrides')
  await roundDecisions(reduction)
}

/**
 * Looks for a seed with which the failure also occurs without a schedule or without random latencies. With fewer random decisions, the
 * removal of an event affects fewer others.
 */
export async function removeRandomTiming(reduction: ShrinkState): Promise<void> {
  const { schedule, calm, startDate } = reduction.plan
  if (startDate !== undefined) await reduction.takePlan({ startDate: undefined })
  if (schedule !== undefined) await reduction.takeWithAnySeed({ schedule: undefined })
  if (calm !== true) await reduction.takeWithAnySeed({ calm: true })
}

/**
 * Keeps only those splits of TCP writes into separate chunks that the failure needs. A split near the start is tried first, because it
 * allows a shorter run.
 */
export async function reduceSplitWrites(reduction: ShrinkState): Promise<void> {
  if (reduction.plan.splits !== undefined || reduction.parts.network?.splitWrites === false) return
  if ((await reduction.takePlan({ splits: [] })) || reduction.isOver) return
  const { splits = [] } = await recordDecisions(reduction)
  const last = splits.findLast(({ link }) => link.endsWith(`>${getDetection(reduction.violation).node}`))
  const single = last ? [{ ...last, after: 1 + (last.after % 16) }, last] : []
  if (await reduction.takeFirst(single.map((split) => ({ splits: [split] })))) return
  if (await reduction.takePlan({ splits })) await reduction.without('splits')
}

async function tryOriginalSeed(reduction: ShrinkState): Promise<void> {
  const { chanceOf, ...plan } = reduction.plan
  if (chanceOf !== undefined) await reduction.takeWhole(plan)
}

async function removeSchedule(reduction: ShrinkState): Promise<void> {
  const { schedule, ...plan } = reduction.plan
  if (schedule === undefined) return
  if ((await reduction.takeWhole(plan)) || reduction.isOver) return
  const { delays } = (await recordDecisions(reduction)).decisions!
  await acceptIfFewDecisions(reduction, 'delays', { ...plan, delays })
}

/** Replaces a schedule or random latencies by individual delays or overrides, if only a few of those matter. */
async function acceptIfFewDecisions(
  reduction: ShrinkState,
  list: 'delays' | 'overrides',
  plan: Plan,
): Promise<void> {
  const before = reduction.checkpoint()
  if (!(await reduction.takeWhole(plan))) return
  await reduction.without(list, {}, (pieces) => pieces <= MAX_EXPLICIT_TIMING_ENTRIES)
  if ((reduction.plan[list]?.length ?? 0) > MAX_EXPLICIT_TIMING_ENTRIES) before.restore()
}

async function useMedianLatencies(reduction: ShrinkState): Promise<void> {
  const { calm, overrides = [] } = reduction.plan
  if (calm === true || (await reduction.takeWithAnySeed({ calm: true })) || reduction.isOver) return
  const { latencies } = (await recordDecisions(reduction)).decisions!
  const named = new Set(overrides.map(({ stream, n }) => `${stream} ${n}`))
  const drawn = latencies.filter(({ stream, n }) => !named.has(`${stream} ${n}`))
  await acceptIfFewDecisions(reduction, 'overrides', {
    ...reduction.plan,
    calm: true,
    overrides: [...overrides, ...drawn],
  })
}

/** Runs the current plan to record each message's latency and delay. */
function recordDecisions({ scenario, current, mutant }: ShrinkState): Promise<RunResult> {
  const kept = { outsideModel: true, decisions: true, quiet: true }
  return run(scenario, { ...current, ...kept, ...(mutant && { mutant }) })
}

async function roundDecisions(reduction: ShrinkState): Promise<void> {
  for (let i = 0; i < (reduction.plan.overrides?.length ?? 0); i++) {
    const overrides = reduction.plan.overrides!
    const override = overrides[i]
    // A node may use its value as an id. Round ids would be equal, or empty.
    if (isNodeStream(override.stream) || SIMPLE_RANDOM_VALUES.includes(override.value)) continue
    await reduction.takeFirst(
      SIMPLE_RANDOM_VALUES.map((value): PlanPatch => ({
        overrides: overrides.with(i, { ...override, value }),
      })),
    )
  }
  for (let i = 0; i < (reduction.plan.delays?.length ?? 0); i++) {
    const delays = reduction.plan.delays!
    const delay = delays[i]
    await reduction.takeFirst(
      [...listRounderTimes(delay.ms)].map((ms): PlanPatch => ({ delays: delays.with(i, { ...delay, ms }) })),
    )
  }
}

type PlanEntry = { readonly at: number } & (
  | { readonly fault: Plan['faults'][number] }
  | { readonly operation: Plan['operations'][number] }
)

/** The number of seeds to try per removed chunk, for plans with more than `above` events. A shorter plan is readable as it is. */
const SEEDS_BY_PLAN_SIZE = [
  { seeds: 4, above: 6 },
  { seeds: 16, above: 12 },
  { seeds: 48, above: 24 },
]
/** The approximate run budget for each chunk size. */
const MAX_RUNS = 100

/** Removes more faults and operations by retrying each removal with other seeds. Faults and operations form one list, sorted by time. */
export async function shrinkWithOtherSeeds(reduction: ShrinkState): Promise<void> {
  for (const { seeds, above } of SEEDS_BY_PLAN_SIZE) {
    if (listPlanEntries(reduction.plan).length <= above) return
    await minimiseAcrossSeeds(reduction, seeds)
    await cutAfterViolation(reduction)
  }
}

async function minimiseAcrossSeeds(reduction: ShrinkState, seeds: number): Promise<void> {
  const events = listPlanEntries(reduction.plan)
  const whole = (kept: readonly PlanEntry[]): readonly PlanEntry[] => {
    const left = new Set(kept)
    const faults = new Set(
      reduction.completeFaults(kept.flatMap((event) => ('fault' in event ? [event.fault] : []))),
    )
    return events.filter((event) => ('fault' in event ? faults.has(event.fault) : left.has(event)))
  }
  await minimise(
    events,
    (kept) =>
      reduction.takeFewer(
        {
          faults: kept.flatMap((event) => ('fault' in event ? [event.fault] : [])),
          operations: kept.flatMap((event) => ('operation' in event ? [event.operation] : [])),
        },
        seeds,
      ),
    (pieces) => 2 * pieces * seeds <= MAX_RUNS,
    whole,
  )
}

function listPlanEntries({ faults, operations }: Plan): PlanEntry[] {
  const events: PlanEntry[] = [
    ...faults.map((fault) => ({ at: fault.at, fault })),
    ...sortOperationsByTime(operations).map((operation) => ({ at: operation.at, operation })),
  ]
  return events.sort((a, b) => a.at - b.at)
}
