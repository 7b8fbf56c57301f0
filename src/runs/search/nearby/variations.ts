/** Random mutations of a stored failure's plan. They produce the similar plans that test whether a bug is really fixed. */
import { supportsAfterEffects } from '../../../engine/faults/fault.js'
import type { Fault } from '../../../engine/faults/index.js'
import { drawLogUniform } from '../../../engine/faults/kinds/kind.js'
import type { RandomStream } from '../../../engine/kernel/index.js'
import type { TraceEvent } from '../../../engine/trace/index.js'
import type { Plan, PlannedOperation } from '../../run/index.js'
import type { ToleratedFaults } from './tolerated-faults.js'
import type { ExtraClients } from './extra-clients.js'
import { regenerateInputs, countSharedValues } from './adapt-plan.js'
import type { DescribedRun } from '../../run/further/described-run.js'
import { mapFaultTimes, roundTime, type TimedPlan, listPlanTimes, mapPlanTimes } from './retime.js'

export interface VariationContext {
  readonly random: RandomStream
  readonly claims: ToleratedFaults
  readonly crowd: ExtraClients
  /** Plans that the current scenario generates. The first has the failure's seed. */
  readonly samples: readonly Plan[]
  /** The run of the plan that is changed. */
  readonly run: DescribedRun
  /** The simulated time near which a mutation should pick or place faults and operations, ms. */
  readonly focus: number
  /** The descriptions of the stored failure's steps. */
  readonly wanted: ReadonlySet<string>
}

/** A plan mutation. It returns undefined if the plan has nothing to mutate, or the scenario forbids the change. */
export type PlanVariation = (plan: TimedPlan, site: VariationContext) => TimedPlan | undefined

/** Picks a random item, preferring items near the time `focus`. */
function pickNearFocus<T>(
  items: readonly T[],
  timeOf: (item: T) => number,
  { random, focus }: VariationContext,
): T | undefined {
  const sorted = items.toSorted((a, b) => Math.abs(timeOf(a) - focus) - Math.abs(timeOf(b) - focus))
  return sorted[Math.floor(drawLogUniform(random, 1, sorted.length + 1)) - 1]
}

/** Draws a duration between a fraction of the message latency and the length of the plan, ms. */
const drawDuration = ({ duration }: TimedPlan, { random, run }: VariationContext): number =>
  drawLogUniform(random, Math.max(0.1, run.latency / 4), Math.max(duration, 20 * run.latency, 1))

/** Draws an offset from `time` that leads either near the time `focus` or to a random time. */
function drawTimeOffset(time: number, plan: TimedPlan, site: VariationContext): number {
  const { random, run, focus } = site
  if (random.chance(0.3)) return focus + random.between(-1, 2) * run.latency - time
  return random.pick([-1, 1]) * drawDuration(plan, site)
}

const pickFault = ({ faults }: TimedPlan, site: VariationContext): Fault | undefined =>
  pickNearFocus(
    faults.filter(({ fault }) => fault !== 'setting'),
    ({ at }) => at,
    site,
  )

const replaceItem = <T>(items: readonly T[], old: T, ...news: T[]): T[] =>
  items.flatMap((one) => (one === old ? news : [one]))

const getLinkName = ({ node, peer }: TraceEvent): string => `${node}>${peer}`

const shiftLaterEvents: PlanVariation = (plan, site) => {
  const times = listPlanTimes(plan)
  const from = pickNearFocus(times.slice(1), (time) => time, site)!
  const by = Math.max(drawTimeOffset(from, plan, site), 0.9 * (times[times.indexOf(from) - 1] - from))
  return mapPlanTimes(plan, (ms) => (ms < from ? ms : ms + by))
}

const moveFault: PlanVariation = (plan, site) => {
  const fault = pickFault(plan, site)
  if (fault === undefined || !site.claims.mixes) return undefined
  const end = site.random.pick([fault.at, fault.until ?? fault.at, undefined])
  const by = drawTimeOffset(end ?? fault.at, plan, site)
  return {
    ...plan,
    faults: replaceItem(
      plan.faults,
      fault,
      mapFaultTimes(fault, (ms) => (ms === (end ?? ms) ? ms + by : ms)),
    ),
  }
}

const moveOperation: PlanVariation = (plan, site) => {
  const one = pickNearFocus(plan.operations, ({ at }) => at, site)
  // Changing the time cannot reorder a client's requests, because each client sends its operations in array order.
  return (
    one && {
      ...plan,
      operations: replaceItem(plan.operations, one, {
        ...one,
        at: roundTime(one.at + drawTimeOffset(one.at, plan, site)),
      }),
    }
  )
}

const moveCrashPoint: PlanVariation = (plan, site) => {
  const fault = pickNearFocus(plan.faults.filter(supportsAfterEffects), ({ at }) => at, site)
  if (fault === undefined || (fault.afterEffects === undefined && !site.claims.mixes)) return undefined
  const afterEffects = Math.max(1, (fault.afterEffects ?? 2) + site.random.int(-2, 4))
  return { ...plan, faults: replaceItem<Fault>(plan.faults, fault, { ...fault, afterEffects }) }
}

/** Returns the send events of messages that resemble those lost or delayed in the stored failure. */
function findMatchingSends(part: 'losses' | 'delays', { run, wanted }: VariationContext): TraceEvent[] {
  return listSendEvents(run).filter(({ id, node, peer }) => {
    const message = `${run.names.get(id)} from ${node}`
    return wanted.has(part === 'losses' ? `${peer} misses ${message}` : `${peer} gets ${message} late`)
  })
}

const listSendEvents = ({ events }: DescribedRun): TraceEvent[] =>
  events.filter(({ kind, n }) => kind === 'send' && n !== undefined)

/** Retargets a delay or loss. These identify messages by sequence number, and changed code may send more or fewer earlier messages. */
const retargetDelayOrLoss: PlanVariation = (plan, site) => {
  const { random } = site
  const part = random.pick(['losses', 'delays'] as const)
  const all: NonNullable<Plan['losses']> = plan[part] ?? []
  if (all.length === 0) return undefined
  const one = random.pick(all)
  const target = pickNearFocus(
    findMatchingSends(part, site).filter((sent) => getLinkName(sent) === one.link),
    ({ at }) => at,
    site,
  )
  const n = (random.chance(0.8) ? target?.n : undefined) ?? Math.max(0, one.n + random.int(-2, 4))
  return { ...plan, [part]: replaceItem(all, one, { ...one, n }) }
}

/** Changes the durations of message delays, up to the longest delay that the scenario generates. */
export function withDelays(
  plan: TimedPlan,
  claims: ToleratedFaults,
  lengthOf: (ms: number) => number,
): TimedPlan {
  const delays = plan.delays?.map((one) => ({
    ...one,
    ms: roundTime(Math.min(lengthOf(one.ms), Math.max(one.ms, claims.timeOn(one.link, 'late')))),
  }))
  return { ...plan, ...(delays && { delays }) }
}

const resizeDelays: PlanVariation = (plan, { claims, random }) =>
  plan.delays?.length
    ? withDelays(plan, claims, (ms) => (random.chance(0.5) ? ms : ms * drawLogUniform(random, 0.5, 3)))
    : undefined

export const reseedPlan = (
  { calm, ...plan }: TimedPlan,
  { random }: Pick<VariationContext, 'random'>,
): TimedPlan => ({
  ...plan,
  chanceOf: random.int(0, 2 ** 30),
  ...(calm === true && random.chance(0.7) && { calm }),
})

const repeatFault: PlanVariation = (plan, site) => {
  const fault = pickFault(plan, site)
  if (fault === undefined || !site.claims.drawn.some((one) => one.fault === fault.fault)) return undefined
  const by = (fault.until ?? fault.at) - fault.at + drawDuration(plan, site)
  return { ...plan, faults: [...plan.faults, mapFaultTimes(fault, (ms) => ms + by)] }
}

const removeFault: PlanVariation = (plan, site) => {
  const fault = pickFault(plan, site)
  return fault && site.claims.mixes ? { ...plan, faults: replaceItem(plan.faults, fault) } : undefined
}

/** Replaces a fault by a sampled fault of the same kind, which targets other nodes or links. */
const redrawFault: PlanVariation = (plan, site) => {
  const fault = pickFault(plan, site)
  const alike = site.claims.drawn.filter((one) => one.fault === fault?.fault)
  if (fault === undefined || alike.length === 0) return undefined
  const other = site.random.pick(alike)
  const moved = mapFaultTimes(other, (ms) => (ms === other.at ? fault.at : (fault.until ?? plan.duration)))
  return { ...plan, faults: replaceItem(plan.faults, fault, moved) }
}

/** Swaps two servers in one fault or in all faults, or copies a fault to a second server. */
const swapFaultTargets: PlanVariation = (plan, site) => {
  const { random, claims } = site
  if (claims.equals.length < 2) return undefined
  const [a, b] = random.shuffle(claims.equals)
  const swap = (id: string): string => (id === a ? b : id === b ? a : id)
  const swapped = <T>(part: T): T =>
    JSON.parse(JSON.stringify(part), (_, value: unknown) =>
      typeof value === 'string' ? value.split('>').map(swap).join('>') : value,
    ) as T
  const { faults, delays, losses } = plan
  const fault = pickFault(plan, site)
  if (fault === undefined || random.chance(0.3)) return { ...plan, ...swapped({ faults, delays, losses }) }
  return {
    ...plan,
    faults: replaceItem(faults, fault, swapped(fault), ...(random.chance(0.5) ? [fault] : [])),
  }
}

/** The number of sampled operations from which additional operations are chosen. */
const MAX_SAMPLED_OPERATIONS = 100

/**
 * Regenerates a plan's operations, and picks additional ones that use the same values, such as keys. All are taken from a single sample
 * plan, because written values are unique only within one plan.
 *
 * @param areEarlier - whether the additional operations come before the existing ones
 */
function drawExtraOperations(
  present: Plan['operations'],
  { random, samples, crowd }: VariationContext,
  areEarlier: boolean,
): [same: PlannedOperation[], more: PlannedOperation[]] {
  const drawn = random.pick(samples).operations.slice(0, MAX_SAMPLED_OPERATIONS)
  const same = regenerateInputs(present, drawn.slice(areEarlier ? Math.ceil(drawn.length / 4) : 0), crowd)
  const isFree = ({ id, client }: PlannedOperation): boolean =>
    same.every((one) => one.client !== client || (areEarlier ? id < one.id : id !== one.id))
  const scored = drawn.filter(isFree).map((one) => ({
    one,
    score: Math.max(0, ...same.map((other) => countSharedValues(one, other))) + 2 * random.next(),
  }))
  return [
    same,
    scored
      .sort((a, b) => b.score - a.score)
      .slice(0, random.pick([1, 2, 4, 8]))
      .map(({ one }) => one),
  ]
}

const compareById = (a: PlannedOperation, b: PlannedOperation): number => a.id - b.id

const addOperations: PlanVariation = (plan, site) => {
  if (plan.operations.filter((one) => !site.crowd.has(one)).length > MAX_SAMPLED_OPERATIONS / 4)
    return undefined
  const [same, more] = drawExtraOperations(plan.operations, site, false)
  const added = more.map((one) => {
    // The added operation must not delay a later operation of its client.
    const next = same.find(({ id, client }) => client === one.client && id > one.id)
    return {
      ...one,
      at: roundTime(Math.min(next?.at ?? Infinity, site.focus + drawTimeOffset(site.focus, plan, site))),
    }
  })
  return added.length === 0 ? undefined : { ...plan, operations: [...same, ...added].sort(compareById) }
}

/**
 * Inserts a period with other operations before the plan, sometimes with a copy of its faults. A shrunk plan starts from an empty
 * system, so this exposes a fix that works only in that state.
 *
 * @returns the plan, and the length of the prepended period, ms
 */
export function prependActivity(plan: TimedPlan, site: VariationContext): [TimedPlan, number] {
  const { random, claims, run } = site
  const [same, more] = drawExtraOperations(plan.operations, site, true)
  const repeats = claims.mixes && random.chance(0.3)
  const length = roundTime(
    drawLogUniform(random, 20, 150) * Math.max(run.latency, 0.1) + (repeats ? plan.duration : 0),
  )
  const later = mapPlanTimes({ ...plan, operations: same }, (ms) => ms + length)
  const earlier = more
    .sort(compareById)
    .map((one, i) => ({ ...one, at: roundTime((0.7 * length * i) / more.length) }))
  const faults = repeats
    ? plan.faults.flatMap((fault) => (fault.fault === 'setting' ? [] : { until: plan.duration, ...fault }))
    : []
  return [
    { ...later, faults: [...faults, ...later.faults], operations: [...earlier, ...later.operations] },
    length,
  ]
}

/** Shifts the message numbers of delays, losses and overrides by the number of messages that a run sent before `time`. */
export function shiftMessageNumbers(plan: TimedPlan, run: DescribedRun, time: number): TimedPlan {
  const before = listSendEvents(run)
    .filter(({ at }) => at < time)
    .map(getLinkName)
  const moved = <T extends { readonly link: string; readonly n: number }>(one: T): T => ({
    ...one,
    n: one.n + before.filter((link) => link === one.link).length,
  })
  const { delays, losses } = plan
  const overrides = plan.overrides?.map((one) => {
    const [kind, link] = one.stream.split('/')
    return kind === 'link' ? { ...one, n: moved({ link, n: one.n }).n } : one
  })
  return {
    ...plan,
    ...(overrides && { overrides }),
    ...(delays && { delays: delays.map(moved) }),
    ...(losses && { losses: losses.map(moved) }),
  }
}

/** The mutations that only adjust a failure's timing. They reproduce the failure after a harmless code change. */
export const TIMING_VARIATIONS: readonly PlanVariation[] = [
  shiftLaterEvents,
  shiftLaterEvents,
  moveFault,
  moveFault,
  moveOperation,
  moveCrashPoint,
  retargetDelayOrLoss,
  retargetDelayOrLoss,
  resizeDelays,
  reseedPlan,
]

/** The mutations that add, remove or retarget faults, or add operations. They find related failures that an incomplete fix leaves open. */
export const STRUCTURAL_VARIATIONS: readonly PlanVariation[] = [
  repeatFault,
  removeFault,
  redrawFault,
  swapFaultTargets,
  addOperations,
  addOperations,
]
