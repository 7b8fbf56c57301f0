import { getMessageImpact, getFaultSpec } from '../../../../engine/faults/fault.js'
import type { Fault } from '../../../../engine/faults/index.js'
import { findLinkFaultKinds } from '../../../../engine/faults/live/roles.js'
import type { RandomStream } from '../../../../engine/kernel/index.js'
import { constant, type Cut } from '../../../../engine/network/index.js'
import { isCommand } from '../operator-tasks.js'
import type { FaultBounds } from './bounds.js'
import { drawExactLogUniform, removeRandomItems } from './random-choices.js'
import { type DraftPlan, truncateDraft, keepFaults, mapDraftTimes } from './draft.js'
import {
  createLinkCut,
  getLinkEndpoints,
  getAffectedLinks,
  formatLink,
  type FaultPeriod,
} from './link-faults.js'

/** A random plan mutation. It returns undefined if it does not apply to the plan. */
export type DraftMutation = (
  draft: DraftPlan,
  random: RandomStream,
  bounds: FaultBounds,
) => DraftPlan | undefined

/** Draws a duration between 1 % and `share` of the plan's duration, ms. */
function drawDuration(random: RandomStream, { duration }: DraftPlan, share: number): number {
  return Math.ceil(drawExactLogUniform(random, duration / 100, duration * share))
}

const removeFaults: DraftMutation = (draft, random) =>
  draft.faults.length === 0 ? undefined : keepFaults(draft, removeRandomItems(draft.faults, random))

const removeOperations: DraftMutation = (draft, random) =>
  draft.operations.length === 0
    ? undefined
    : { ...draft, operations: removeRandomItems(draft.operations, random) }

const removeDecisions: DraftMutation = (draft, random) => {
  const { schedule, ...unscheduled } = draft
  if (schedule !== undefined) return unscheduled
  const lists = (['delays', 'losses', 'overrides'] as const).filter((list) => draft[list]?.length)
  if (lists.length === 0) return undefined
  const list = random.pick(lists)
  return { ...draft, [list]: removeRandomItems<unknown>(draft[list]!, random) }
}

/** Picks a fault, and removes some of the faults with the same kind, or with the same node or links. */
const removeSimilarFaults: DraftMutation = (draft, random, { nodes }) => {
  if (draft.faults.length < 3) return undefined
  const placeOf = (fault: Fault): string =>
    'node' in fault ? fault.node : getAffectedLinks(fault, nodes).join()
  const keyOf = random.pick([placeOf, ({ fault }: Fault): string => fault])
  const key = keyOf(random.pick(draft.faults))
  const alike = draft.faults.filter((fault) => keyOf(fault) === key)
  const kept = new Set(random.chance(0.5) ? [] : removeRandomItems(alike, random))
  return keepFaults(
    draft,
    draft.faults.filter((fault) => kept.has(fault) || keyOf(fault) !== key),
  )
}

/** Removes a period, with the faults in it. Its operations are removed too, or some of them stay to build up the same state. */
function withoutPeriod(draft: DraftPlan, random: RandomStream, from: number, length: number): DraftPlan {
  const isOutside = ({ at }: { readonly at: number }): boolean => at < from || at >= from + length
  const share = random.pick([0, 0, random.next()])
  const operations = draft.operations.filter((operation) => isOutside(operation) || random.chance(share))
  const faults = draft.faults.filter((fault) => !isCommand(fault) || fault.at === 0 || isOutside(fault))
  return mapDraftTimes({ ...keepFaults(draft, faults), operations }, (time) =>
    time < from ? time : Math.max(from, time - length),
  )
}

const removeRandomPeriod: DraftMutation = (draft, random) => {
  const length = drawDuration(random, draft, 0.7)
  return withoutPeriod(draft, random, random.int(0, draft.duration - length), length)
}

/** Keeps only the end of a plan, after a start-up period without faults. */
const trimPlanStart: DraftMutation = (draft, random) => {
  const begin = Math.round(draft.duration * random.between(0.1, 0.9))
  const lead = Math.round(begin * random.next() * random.next())
  const cut = withoutPeriod(draft, random, 0, begin - lead)
  if (random.chance(0.3)) return cut
  const faults = cut.faults
    .filter(({ until = Infinity }) => until > lead)
    .map((fault) => (fault.until === undefined ? fault : { ...fault, at: Math.max(lead, fault.at) }))
  return { ...cut, faults }
}

const trimPlanEnd: DraftMutation = (draft, random) =>
  draft.isTimed ? undefined : truncateDraft(draft, draft.duration - drawDuration(random, draft, 0.7))

function getFaultPeriod({ at, until = Infinity }: Fault, { duration }: DraftPlan): FaultPeriod {
  return { at, until: Math.min(until, duration) }
}

/** Adds a link fault to a plan, and removes the faults that it overlaps for most of their duration. */
function addCoveringFault(draft: DraftPlan, wide: Fault, nodes: readonly string[]): DraftPlan {
  const names = new Set(getAffectedLinks(wide, nodes).map(formatLink))
  const span = getFaultPeriod(wide, draft)
  const isCovered = (fault: Fault): boolean => {
    const { at, until } = getFaultPeriod(fault, draft)
    const overlap = Math.min(until, span.until) - Math.max(at, span.at)
    if (getMessageImpact(fault) === undefined || overlap < (until - at) / 2) return false
    return getAffectedLinks(fault, nodes).every((link) => names.has(formatLink(link)))
  }
  return { ...draft, faults: [...draft.faults.filter((fault) => !isCovered(fault)), wide] }
}

const LINK_BLOCKING_KINDS = findLinkFaultKinds('blocks links')

/** Returns a fault on these links: a partition or loss, a copy of the fault `model`, or a fault that blocks the links. */
function createLinkFault(
  links: readonly Cut[],
  span: FaultPeriod,
  model: Fault,
  random: RandomStream,
  kinds: readonly string[],
): Fault {
  if (getMessageImpact(model)?.messages === 'lost' || random.chance(0.4))
    return createLinkCut(links, span, kinds)
  const ends = getLinkEndpoints(links)
  const degrades = getFaultSpec(model.fault).strike?.role === 'degrades links'
  if (degrades && random.chance(0.5)) return { ...model, ...span, ...ends } as Fault
  const { kind, make } = LINK_BLOCKING_KINDS.find((one) => kinds.includes(one.kind)) ?? LINK_BLOCKING_KINDS[0]
  const blocked = make(ends, random, () => constant(span.until - span.at))
  return Object.assign({ fault: kind }, span, blocked)
}

const isLinkFault = (fault: Fault): boolean => getMessageImpact(fault) !== undefined

/** Merges two link faults that are close in time. */
const mergeLinkFaults: DraftMutation = (draft, random, { nodes, kinds }) => {
  const faults = draft.faults.filter(isLinkFault)
  if (faults.length < 2) return undefined
  const first = random.int(0, faults.length - 2)
  const pair = [
    faults[first],
    faults[first + Math.floor(drawExactLogUniform(random, 1, faults.length - 1 - first))],
  ]
  const spans = pair.map((fault) => getFaultPeriod(fault, draft))
  const whole = { at: Math.min(spans[0].at, spans[1].at), until: Math.max(spans[0].until, spans[1].until) }
  const span = random.pick([whole, whole, ...spans])
  const links = pair.flatMap((fault) => getAffectedLinks(fault, nodes))
  if (links.length === 0) return undefined
  const rest = { ...draft, faults: draft.faults.filter((fault) => !pair.includes(fault)) }
  return addCoveringFault(rest, createLinkFault(links, span, random.pick(pair), random, kinds), nodes)
}

/** Extends a link fault in time, and sometimes to more links of one of its nodes. The result replaces the faults that it overlaps. */
const widenLinkFault: DraftMutation = (draft, random, { nodes, kinds }) => {
  const faults = draft.faults.filter(isLinkFault)
  if (faults.length === 0) return undefined
  const fault = random.pick(faults)
  const own = getAffectedLinks(fault, nodes)
  if (own.length === 0) return undefined
  const more = (): number => (random.chance(0.4) ? 0 : drawDuration(random, draft, 0.3))
  const { at, until } = getFaultPeriod(fault, draft)
  const span = { at: Math.max(0, Math.floor(at) - more()), until: Math.ceil(until) + more() }
  const node = random.pick(random.pick(own))
  const used = faults.flatMap((other) => getAffectedLinks(other, nodes))
  const [sent, received] = [0, 1].map((side) => used.filter((link) => link[side] === node))
  const links = [...own, ...random.pick([[], [], sent, received, [...sent, ...received]])]
  const rest = { ...draft, faults: draft.faults.filter((other) => other !== fault) }
  return addCoveringFault(rest, createLinkFault(links, span, fault, random, kinds), nodes)
}

/** Replaces a fault that holds in-flight messages by extra latency just before it, which needs no exact timing. */
const replaceHoldWithLatency: DraftMutation = (draft, random, { nodes }) => {
  const holds = draft.faults.filter((fault) => 'underWay' in fault && fault.underWay === true && fault.at > 0)
  if (holds.length === 0) return undefined
  const hold = random.pick(holds)
  const { at, until } = getFaultPeriod(hold, draft)
  const span = { at: Math.max(0, Math.floor(at) - drawDuration(random, draft, 0.05)), until: Math.ceil(at) }
  const late: Fault = {
    fault: 'latency',
    ...span,
    ...getLinkEndpoints(getAffectedLinks(hold, nodes)),
    extra: constant(Math.round(until - at)),
  }
  return { ...draft, faults: draft.faults.map((fault) => (fault === hold ? late : fault)) }
}

/** Moves a fault, its beginning or its end. */
const moveFault: DraftMutation = (draft, random) => {
  if (draft.faults.length === 0) return undefined
  const i = random.int(0, draft.faults.length - 1)
  const fault = draft.faults[i]
  if (isCommand(fault)) return undefined
  const by = drawDuration(random, draft, 0.15) * random.pick([-1, 1])
  const [early, late] = random.pick([
    [by, by],
    [by, 0],
    [0, by],
  ])
  const at = Math.max(0, Math.round(fault.at + early))
  if (fault.until === undefined)
    return fault.at === 0 ? undefined : { ...draft, faults: draft.faults.with(i, { ...fault, at }) }
  const until = Math.max(at + 1, Math.round(fault.until + late))
  return { ...draft, faults: draft.faults.with(i, { ...fault, at, until }) }
}

/**
 * Moves a random operation to another time. Other operations of its client are pushed along where needed, so that their order stays the
 * same.
 */
const moveOperation: DraftMutation = (draft, random) => {
  if (draft.operations.length === 0) return undefined
  const moved = random.pick(draft.operations)
  const at = Math.max(0, Math.round(moved.at + drawDuration(random, draft, 0.3) * random.pick([-1, 1])))
  const index = draft.operations.indexOf(moved)
  const operations = draft.operations.map((operation, i) => {
    if (operation.client !== moved.client) return operation
    return { ...operation, at: i === index ? at : (i < index ? Math.min : Math.max)(operation.at, at) }
  })
  return { ...draft, operations }
}

/** Slightly shifts all events after a random time. */
const shiftLaterEvents: DraftMutation = (draft, random) => {
  const from = random.int(0, draft.duration)
  const by = drawDuration(random, draft, 0.1) * random.pick([-1, 1])
  return mapDraftTimes(draft, (time) => (time <= from ? time : Math.max(from, time + by)))
}

const redrawRandomValues: DraftMutation = (draft, random) => ({ ...draft, tape: draft.tape.redrawn(random) })

/**
 * Scales down both the number of operations and one of a node's random values. If that value sets a batch or log size, fewer operations
 * then fill it.
 */
const scaleDownOperations: DraftMutation = (draft, random) => {
  const factor = random.next()
  const tape = draft.tape.scaled(random, factor)
  const { length } = draft.operations
  const count = Math.round(length * factor)
  if (tape === undefined || count === length) return undefined
  const first = random.pick([0, length - count, length - count])
  return { ...draft, tape, operations: draft.operations.slice(first, first + count) }
}

/** Gives one or more links the median of their latencies. */
const useMedianLatencies: DraftMutation = (draft, random) =>
  draft.tape.links.length === 0 ? undefined : { ...draft, tape: draft.tape.calmer(random) }

/** The mutations that make a plan smaller. */
export const REDUCING_MUTATIONS: readonly DraftMutation[] = [
  removeFaults,
  removeOperations,
  removeDecisions,
  removeSimilarFaults,
  removeRandomPeriod,
  trimPlanStart,
  trimPlanEnd,
  mergeLinkFaults,
  widenLinkFault,
  useMedianLatencies,
  scaleDownOperations,
  replaceHoldWithLatency,
]

const NEUTRAL_MUTATIONS: readonly DraftMutation[] = [
  moveFault,
  moveFault,
  moveOperation,
  shiftLaterEvents,
  widenLinkFault,
  redrawRandomValues,
  redrawRandomValues,
]

/** Applies one or more small mutations that keep the plan at about the same size. */
export const perturb: DraftMutation = (draft, random, bounds) => {
  let changed = draft
  do changed = random.pick(NEUTRAL_MUTATIONS)(changed, random, bounds) ?? changed
  while (random.chance(0.5))
  return changed
}
