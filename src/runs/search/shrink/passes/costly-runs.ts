/** Shrinks a failure of which the budget affords only few runs. The largest cuts come first, because they make all later runs cheaper. */
import { getFaultKind } from '../../../../engine/faults/fault.js'
import type { Fault } from '../../../../engine/faults/index.js'
import { type RandomStream, RandomStreams } from '../../../../engine/kernel/index.js'
import type { Plan, PlannedOperation } from '../../../run/index.js'
import type { ShrinkAttempts } from '../attempts.js'
import { mapLazily } from '../lookahead.js'
import { dropIncompleteTasks } from '../operator-tasks.js'
import type { ShrinkState } from '../shrink-state.js'
import { cutAfterViolation, slicePlan, truncatePlan, tryFinalWindows } from './large-pieces.js'
import { getSeenTime, type Outline, outlineRun } from './outline.js'
import { formatRequest } from '../request-text.js'

/** The share of the remaining budget that each step may use. */
const STEP_BUDGET_SHARE = 0.5
/** A group is removed in one attempt if it has at least this share of the faults, or of the operations. */
const MIN_GROUP_SHARE = 0.15
/** Random candidates are tried while a plan has more faults or operations than this. */
const MAX_READABLE = { faults: 4, operations: 8 }
/** The number of random candidates without a failure after which a step ends. */
const MAX_RANDOM_CANDIDATES = 60
/** A window has this share of the time up to the violation. Much shorter ones fail too rarely to repay their runs. */
const WINDOW_SHARE = 1 / 3
/** The time that a window lasts longer, so that the violation may come a little later, ms. */
const WINDOW_MARGIN_MS = 200
/** A window sends its requests this many times as fast as the original plan, so that more of them can meet the bug. */
const WINDOW_REQUEST_RATE = 1.5

type PlanEntry = Fault | PlannedOperation

/** Removes large parts of a plan with few runs. The usual passes continue from the result. */
export async function cutLargestFirst(reduction: ShrinkState, attempts: ShrinkAttempts): Promise<void> {
  const workload = reduction.plan.operations
  attempts.grant(STEP_BUDGET_SHARE)
  await attempts.screenIfUseful(reduction.current)
  if (reduction.shownAt !== undefined || getSeenTime(reduction) === undefined)
    await cutAfterViolation(reduction)
  await tryFinalWindows(reduction, 1)
  const random = new RandomStreams(0).get('seeds')
  do {
    await removeGroups(reduction, attempts)
    await reduction.without('faults', undefined, (pieces) => pieces <= 4)
    attempts.grant(STEP_BUDGET_SHARE)
  } while (await tryBusyWindows(reduction, attempts, workload, random))
  do attempts.grant(STEP_BUDGET_SHARE)
  while (await tryHalfOfOperations(reduction, attempts, random))
  await reduction.confirm()
  reduction.backToSmallest()
}

/** Removes in one attempt what cannot have contributed: idle faults, operations that never began, and all that follows the violation. */
async function trimPlan(reduction: ShrinkState, attempts: ShrinkAttempts): Promise<Outline> {
  const { plan, duration, shownAt } = reduction
  const outline = await outlineRun(reduction, attempts)
  const begun = { faults: outline.faults, operations: outline.operations }
  const end = Math.min(duration, Math.ceil(((shownAt ?? duration) + 1) / 10) * 10)
  const trimmed = end < duration ? truncatePlan(reduction, end, { ...plan, ...begun }) : begun
  const isSmaller =
    trimmed.faults.length < plan.faults.length || trimmed.operations.length < plan.operations.length
  const isTrimmed = isSmaller && (await reduction.takePlan(trimmed))
  return { ...outline, ...(isTrimmed ? trimmed : isSmaller ? plan : begun) }
}

/**
 * Removes groups of related entries, the largest first. Without one client or one kind of fault, most random streams keep their values. So
 * such a plan fails more often than one without a half of the entries.
 */
async function removeGroups(reduction: ShrinkState, attempts: ShrinkAttempts): Promise<void> {
  const tried = new Set<string>()
  const tryEach = async (outline: Outline): Promise<boolean> => {
    for (const [name, group] of listGroups(outline)) {
      if (tried.has(name)) continue
      tried.add(name)
      const faults = reduction.completeFaults(outline.faults.filter((fault) => !group.has(fault)))
      const operations = outline.operations.filter((operation) => !group.has(operation))
      if (await reduction.takePlan({ faults, operations })) return true
    }
    return false
  }
  while (!reduction.isOver && (await tryEach(await trimPlan(reduction, attempts))));
}

/** Returns the large groups of a plan's entries with their names, the largest first. No group has an operation that the violation names. */
function listGroups({ faults, operations, named }: Outline): [string, ReadonlySet<PlanEntry>][] {
  const others = operations.filter(({ id }) => !named.has(id))
  return [
    ...groupEntries(faults, faults.length, listFaultGroups),
    ...groupEntries(others, operations.length, listOperationGroups),
  ]
    .filter(({ group, share }) => group.size > 1 && share >= MIN_GROUP_SHARE)
    .sort((a, b) => b.share - a.share)
    .map(({ name, group }) => [name, group])
}

function groupEntries<T extends PlanEntry>(
  entries: readonly T[],
  total: number,
  listNames: (entry: T) => readonly string[],
): { name: string; group: ReadonlySet<PlanEntry>; share: number }[] {
  const groups = new Map<string, Set<PlanEntry>>()
  for (const entry of entries)
    for (const name of listNames(entry)) groups.set(name, (groups.get(name) ?? new Set()).add(entry))
  return [...groups].map(([name, group]) => ({ name, group, share: group.size / total }))
}

function listFaultGroups(fault: Fault): string[] {
  const kind = `kind ${getFaultKind(fault)}`
  const { node, from, to, groups } = fault as Partial<Record<'node' | 'from' | 'to' | 'groups', unknown>>
  return ['faults', kind, `${kind} ${JSON.stringify([node, from, to, groups])}`]
}

function listOperationGroups({ client, input }: PlannedOperation): string[] {
  const hasFields = typeof input === 'object' && input !== null && !ArrayBuffer.isView(input)
  const fields = hasFields ? Object.entries(input) : [['', input] as const]
  return [
    'operations',
    `client ${client}`,
    ...fields.map(([name, value]) => `field ${name} ${formatRequest(value)}`),
  ]
}

/** Tries random halves of the operations. If the failure depends on chance, smaller removals succeed hardly more often, and gain less. */
async function tryHalfOfOperations(
  reduction: ShrinkState,
  attempts: ShrinkAttempts,
  random: RandomStream,
): Promise<boolean> {
  if (reduction.plan.operations.length <= MAX_READABLE.operations || reduction.isOver) return false
  const { operations, named } = await trimPlan(reduction, attempts)
  const others = operations.filter(({ id }) => !named.has(id))
  if (others.length === 0) return false
  const count = Math.ceil(others.length / 2)
  return reduction.takeFirst(
    mapLazily(drawSeeds(random), (seed) => {
      const own = new RandomStreams(seed).get('half')
      const rest = own.chance(0.5) ? others.slice(own.int(0, others.length - count)) : own.shuffle(others)
      const removed = new Set(rest.slice(0, count))
      return { operations: operations.filter((operation) => !removed.has(operation)) }
    }),
  )
}

/** Draws a seed for each random candidate in advance. Worker threads read candidates ahead, which must not change later ones. */
const drawSeeds = (random: RandomStream): number[] =>
  Array.from({ length: MAX_RANDOM_CANDIDATES }, () => random.int(0, 999_999))

/**
 * Looks for a short run with fewer faults that fails with another seed. This helps if the failure depends on chance, so that almost every
 * removal loses it.
 *
 * @param workload - the operations of the original plan
 */
async function tryBusyWindows(
  reduction: ShrinkState,
  attempts: ShrinkAttempts,
  workload: Plan['operations'],
  random: RandomStream,
): Promise<boolean> {
  const { plan, longest } = reduction
  if (plan.faults.length <= MAX_READABLE.faults) return false
  const windows = mapLazily(drawSeeds(random), (seed) => {
    const window = drawWindow(reduction, seed)
    const fits = window.faults.length < plan.faults.length && window.duration! <= longest
    return fits ? withBusyClients(window, workload) : undefined
  })
  const { screening } = attempts
  // A window can show the violation before its end, so it needs no recovery phase even if the current plan does.
  attempts.screening ||= getSeenTime(reduction) !== undefined
  if (await reduction.takeFirst(windows)) return true
  attempts.screening = screening
  return false
}

/** Returns a plan with all faults of the period before the violation, or with a few faults of a random period. */
function drawWindow(reduction: ShrinkState, seed: number): Plan {
  const { plan, duration } = reduction
  const random = new RandomStreams(seed).get('window')
  const seen = getSeenTime(reduction)
  const end = Math.min(seen ?? duration, duration)
  const length = end * WINDOW_SHARE
  const last = Math.floor(end - length)
  const isSparse = random.chance(0.5)
  const from = isSparse || seen === undefined ? random.int(0, last) : last
  const window = slicePlan({ ...plan, operations: [] }, from, from + length + WINDOW_MARGIN_MS, seen)
  const kept = isSparse ? random.shuffle(window.faults).slice(0, MAX_READABLE.faults) : window.faults
  return { ...window, faults: dropIncompleteTasks(window.faults, kept, seen), chanceOf: seed }
}

/** Fills a window with the first operations of a workload, which do not depend on earlier ones. */
function withBusyClients(window: Plan, workload: Plan['operations']): Plan {
  const { storyEnd = 0, duration } = window
  const operations = workload
    .map((one) => ({ ...one, at: storyEnd + Math.round((one.at - storyEnd) / WINDOW_REQUEST_RATE) }))
    .filter(({ at }) => at < duration!)
  return { ...window, operations }
}
