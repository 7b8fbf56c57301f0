import { supportsAfterEffects } from '../../../engine/faults/fault.js'
import type { Fault } from '../../../engine/faults/index.js'
import { limitServersDown, limitPermanentLosses } from '../../../engine/faults/most-down.js'
import { clientIds, type ScenarioOptions, serverIds } from '../../scenario/index.js'
import { getRecoveryQuorum } from '../../scenario/node-ids.js'
import { drawLogUniform } from '../../../engine/faults/kinds/kind.js'
import { type RandomStream, RandomStreams } from '../../../engine/kernel/index.js'
import { mapOperationTimes } from '../pending-operations.js'
import { getPlanFields, type Plan, type PlanFields, createPlan } from '../plan.js'
import { canDelayMessages, drawSchedule, swarm } from './scheduled.js'
import type { Lesson, Strategy, StrategySite } from './strategy.js'

/**
 * Makes a mutated list of faults valid again: times are whole ms within the run, a quorum survives for good, and no more servers are down
 * at once than the fault model allows.
 */
function repairFaults(faults: readonly Fault[], parts: ScenarioOptions): readonly Fault[] {
  const { duration, faultModel, faults: nemesis } = parts
  const quorum =
    typeof nemesis === 'function' && nemesis.keepsQuorum === true ? getRecoveryQuorum(parts) : undefined
  const nodes = { servers: serverIds(parts), clients: clientIds(parts), quorum }
  const end = Math.round(duration * 0.98)
  const kept: Fault[] = []
  for (const fault of [...faults].sort((a, b) => a.at - b.at)) {
    const at = Math.max(1, Math.round(fault.at))
    if (at >= end) continue
    const until = fault.until === undefined ? undefined : Math.min(end, Math.round(fault.until))
    if (until === undefined) kept.push({ ...fault, at })
    else if (until > at) kept.push({ ...fault, at, until })
  }
  return limitServersDown(limitPermanentLosses(kept, nodes), faultModel?.mostDown, nodes.servers)
}

/** The data that mutations use. */
interface MutationContext {
  readonly random: RandomStream
  readonly seed: number
  readonly site: StrategySite
}

type FaultMutation = (faults: readonly Fault[], by: MutationContext) => readonly Fault[]

/**
 * Returns a small mutation of a plan with good coverage. It usually keeps the parent's random numbers, so that both runs are the
 * same up to the first difference. Faults are mutated only if their nemesis allows it.
 */
function mutatePlan(parent: Lesson, by: MutationContext): Plan {
  const { random, seed, site } = by
  const { parts } = site
  const { chanceOf = parent.seed, ...rest } = getPlanFields(parent.plan)
  const keepsChance = random.chance(0.7)
  let plan: PlanFields = { ...rest, chanceOf: keepsChance ? chanceOf : seed }
  const mixes = typeof parts.faults === 'function' && parts.faults.mixes === true
  if (mixes) {
    let { faults } = plan
    for (let times = random.int(1, 3); times > 0; times--) faults = random.pick(FAULT_MUTATIONS)(faults, by)
    plan = { ...plan, faults: repairFaults(faults, parts) }
  }
  if (canDelayMessages(parts) && random.chance(mixes ? 0.3 : 0.7)) plan = mutateSchedule(plan, by)
  if (random.chance(mixes ? 0.3 : 0.7)) plan = { ...plan, operations: clusterOperations(plan, by) }
  return createPlan(plan)
}

/** Replaces or removes the plan's message reordering schedule (PCT or POS). */
function mutateSchedule({ schedule, ...plan }: PlanFields, { random, site }: MutationContext): PlanFields {
  if (schedule !== undefined && random.chance(0.3)) return plan
  return { ...plan, schedule: drawSchedule(random, site.parts, random.pick(['pct', 'pos'])) }
}

/** Moves operations closer to one time, because concurrent operations cause contention. Each client keeps its order. */
function clusterOperations(
  { operations }: PlanFields,
  { random, site }: MutationContext,
): PlanFields['operations'] {
  const centre = site.parts.duration * random.next()
  const pull = random.between(0.2, 0.9)
  return mapOperationTimes(operations, (at) => Math.round(at + pull * (centre - at)))
}

/** Draws the time by which a mutation moves a fault, forwards or backwards: from 2 ms to a quarter of the run. */
function drawTimeShift(random: RandomStream, duration: number): number {
  const far = drawLogUniform(random, 2, duration / 4)
  return random.chance(0.5) ? far : -far
}

function mutateOneFault(change: (fault: Fault, by: MutationContext) => Fault): FaultMutation {
  return (faults, by) => {
    if (faults.length === 0) return faults
    const chosen = by.random.int(0, faults.length - 1)
    return faults.map((fault, index) => (index === chosen ? change(fault, by) : fault))
  }
}

function shiftFaultBy(fault: Fault, by: number): Fault {
  return { ...fault, at: fault.at + by, ...(fault.until !== undefined && { until: fault.until + by }) }
}

/** Selects some faults of another plan. */
function sampleFaults(faults: readonly Fault[], random: RandomStream): readonly Fault[] {
  const share = random.between(0.1, 0.6)
  return faults.filter(() => random.chance(share))
}

const moveFault = mutateOneFault((fault, { random, site }) =>
  shiftFaultBy(fault, drawTimeShift(random, site.parts.duration)),
)

const stretchFault = mutateOneFault((fault, { random }) =>
  fault.until === undefined
    ? fault
    : { ...fault, until: fault.at + (fault.until - fault.at) * drawLogUniform(random, 0.2, 4) },
)

/** Changes the number of side effects after which a crash happens. */
const moveCrashPoint: FaultMutation = (faults, by) => {
  const crashes = faults.filter(supportsAfterEffects)
  if (crashes.length === 0) return moveFault(faults, by)
  const chosen = by.random.pick(crashes)
  return faults.map((fault) => (fault === chosen ? { ...chosen, afterEffects: by.random.int(1, 12) } : fault))
}

const FAULT_MUTATIONS: readonly FaultMutation[] = [
  moveFault,
  stretchFault,
  moveCrashPoint,
  /** Removes some faults. */
  (faults, { random }) => {
    const share = random.between(0.1, 0.5)
    return faults.filter(() => !random.chance(share))
  },
  /** Adds some new faults. */
  (faults, { random, seed, site }) => [...faults, ...sampleFaults(site.draw(seed).faults, random)],
  /** Repeats a fault at another time. */
  (faults, { random, site }) => {
    if (faults.length === 0) return faults
    const fault = random.pick(faults)
    return [...faults, shiftFaultBy(fault, drawTimeShift(random, site.parts.duration))]
  },
  /** Combines two plans: one up to a time, and the other after it. */
  (faults, { random, site }) => {
    const other = random.pick(site.lessons).plan.faults
    const moment = site.parts.duration * random.next()
    return [...faults.filter(({ at }) => at < moment), ...other.filter(({ at }) => at >= moment)]
  },
]

/**
 * Creates a coverage-guided strategy. Seeds are divided into blocks, each of which begins with plans from `base`. The remaining seeds
 * mutate those plans, preferring the ones with unique coverage. As in fuzzing, rare coverage has priority (Böhme et al., Coverage-based
 * Greybox Fuzzing as Markov Chain, CCS 2016). The coverage consists of features of the trace and the states of processes.
 *
 * @param base - plans the first seeds of a block
 * @param block - the number of seeds in a block
 * @param fresh - the number of seeds in a block that `base` plans
 */
export function createGuidedStrategy(base: Strategy, block: number, fresh: number): Strategy {
  const learns = (seed: number): boolean => seed % block >= fresh
  return {
    name: 'guided',
    learnsFrom: (seed) =>
      learns(seed) ? Array.from({ length: fresh }, (_, i) => seed - (seed % block) + i) : [],
    teaches: (seed) => !learns(seed),
    plan(seed, site) {
      const { lessons } = site
      if (!learns(seed) || lessons.length === 0) return base.plan(seed, site)
      const random = new RandomStreams(seed).get('plan/guided')
      const parent = pickRunToMutate(random, lessons)
      const plan = mutatePlan(parent, { random, seed, site })
      // If the mutation changed nothing, generate a fresh plan. Strategies of earlier releases, which have no `usage`, keep the duplicate,
      // so that their seeds still give the same runs.
      return site.usage !== undefined && isSameAsParent(plan, parent) ? base.plan(seed, site) : plan
    },
  }
}

/** Returns whether a mutated plan would repeat the run of the plan that it came from. */
function isSameAsParent(plan: Plan, parent: Lesson): boolean {
  const own = getPlanFields(plan)
  const other = getPlanFields(parent.plan)
  return (
    own.chanceOf === (other.chanceOf ?? parent.seed) &&
    own.operations === other.operations &&
    own.schedule === other.schedule &&
    JSON.stringify(own.faults) === JSON.stringify(other.faults.toSorted((a, b) => a.at - b.at))
  )
}

/** The `swarm` strategy with coverage guidance, in blocks of twenty seeds. @public */
export const guided = createGuidedStrategy(swarm, 20, 10)

/** Chooses the earlier run whose plan is mutated. Runs with rare coverage are more likely. */
function pickRunToMutate(random: RandomStream, lessons: readonly Lesson[]): Lesson {
  const runs = new Map<number, number>()
  for (const { coverage } of lessons)
    for (const feature of coverage) runs.set(feature, (runs.get(feature) ?? 0) + 1)
  const weights = lessons.map(({ coverage }) => {
    let rare = 1
    for (const feature of coverage) if (runs.get(feature) === 1) rare++
    return rare
  })
  let left = weights.reduce((sum, weight) => sum + weight, 0) * random.next()
  return lessons.find((_, i) => (left -= weights[i]) < 0) ?? lessons[lessons.length - 1]
}

/**
 * The coverage-guided part of the default strategy. It mutates the plans of the first three of every ten seeds. Recording coverage slows a
 * run, and three runs give about as much information as nine.
 */
export const guidedSwarm = createGuidedStrategy(swarm, 10, 3)
