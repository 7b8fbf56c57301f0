import type { Operation } from '../../../../checks/history/index.js'
import { type Override, RandomStreams } from '../../../../engine/kernel/index.js'
import type { Plan } from '../../../run/index.js'
import type { ShrinkAttempts } from '../attempts.js'
import type { ShrinkCandidate } from '../candidate-runner.js'
import { withDistinctValues } from '../distinct-values.js'
import { minimise } from '../minimise.js'
import { planSize } from '../plan-size.js'
import type { ShrinkState } from '../shrink-state.js'
import { mapLazily } from '../lookahead.js'
import { isLatencyStream, RandomTapePlayer, RandomTape } from '../walk/tape.js'
import { abbreviateRequests } from '../request-text.js'

/** A failing plan, and the random numbers with which it fails. */
interface RecordedFailure {
  readonly plan: Plan
  readonly tape: RandomTape
  readonly overrides: readonly Override[]
}

/** The maximum number of runs that correct the sequence numbers of delayed and lost messages after one removal. */
const MAX_RENUMBERINGS = 3

/**
 * Removes operations and faults that are needed only because they consume random numbers or message sequence numbers. Removing such an event
 * would shift all later random values. This pass replays the original values, and stores the relevant ones as overrides.
 */
export async function removeIdleEvents(reduction: ShrinkState, attempts: ShrinkAttempts): Promise<void> {
  for (const list of ['operations', 'faults'] as const)
    if (reduction.plan[list].length > 0 && !reduction.isOver)
      await reduction.withDrafts(() => removeIdleEntries(list, reduction, attempts))
}

async function removeIdleEntries(
  list: 'operations' | 'faults',
  reduction: ShrinkState,
  attempts: ShrinkAttempts,
): Promise<void> {
  const { current, plan, duration } = reduction
  const player = new RandomTapePlayer(new RandomTape(), duration, false)
  const { history } = await attempts.recorded({ candidate: current, player })
  if (!canRemovalShiftDraws(plan, player.recorded)) return
  const operations = list === 'operations' ? withActualStartTimes(plan.operations, history) : plan.operations
  let best: RecordedFailure = {
    plan: { ...plan, operations },
    tape: player.recorded,
    overrides: player.overrides,
  }
  const items: readonly unknown[] = best.plan[list]
  // Remove events one by one: removing larger chunks has already failed, and few of the remaining events are irrelevant.
  for (const item of items.toReversed()) {
    const rest = (best.plan[list] as readonly unknown[]).filter((other) => other !== item)
    const kept = list === 'faults' ? reduction.completeFaults(rest as Plan['faults']) : rest
    if (kept.length < best.plan[list].length)
      best = (await runWithRecording({ ...best.plan, [list]: kept }, best, reduction, attempts)) ?? best
    reduction.noteDraft(best.plan)
  }
  const removed = items.length - best.plan[list].length
  if (removed === 0) return
  // The removals may require pinning random values (overrides), which lengthen the plan again. An override is easier to read than an
  // irrelevant operation, so allow one per original operation; for faults, allow only one per removed fault.
  const most = (plan.overrides?.length ?? 0) + (list === 'operations' ? items.length : removed)
  const smaller = { ...current, plan: best.plan }
  const keeping = (kept: readonly Override[]): ShrinkCandidate => ({
    ...current,
    plan: { ...best.plan, overrides: kept },
  })
  const overrides = await minimise(
    dropRedundantOverrides(best.overrides, smaller),
    async (kept, upcoming) =>
      (await attempts.violationOf(keeping(kept), mapLazily(upcoming, keeping))) !== null,
    (pieces) => pieces <= 2 * most,
  )
  if (overrides.length > most) return
  const distinct = await withDistinctValues({ ...best.plan, overrides }, reduction, attempts)
  if (distinct !== undefined) await reduction.takePlan(distinct)
}

/** Returns whether a removal can shift later random values: a node draws random numbers after its start, or a link treats its messages differently. */
function canRemovalShiftDraws(plan: Plan, { tracks }: RandomTape): boolean {
  if (plan.calm !== true || planSize(plan).decisions > 0) return tracks.size > 0
  return [...tracks].some(([name, { times }]) => name.startsWith('node/') && times.at(-1)! > 0)
}

/** Sets each operation's time to its actual start. An operation that waited for an earlier one then keeps its time when that one is removed. */
function withActualStartTimes(
  operations: Plan['operations'],
  history: readonly Operation[],
): Plan['operations'] {
  const waiting = [...history]
  const latest = new Map<string, number>()
  const timed = operations.map((operation) => {
    const { client, at } = operation
    const i = waiting.findIndex(({ process }) => String(process).split('.')[0] === client)
    latest.set(client, Math.max(at, i < 0 ? (latest.get(client) ?? 0) : waiting.splice(i, 1)[0].invoked))
    return { ...operation, at: latest.get(client)! }
  })
  return timed.sort((a, b) => a.at - b.at)
}

/** Runs a smaller plan with recorded random numbers. Returns undefined unless it fails in the same way. */
async function runWithRecording(
  smaller: Plan,
  before: RecordedFailure,
  { current, duration, shownAt }: ShrinkState,
  attempts: ShrinkAttempts,
): Promise<RecordedFailure | undefined> {
  let latest = before.tape
  const attempt = async (plan: Plan, tape: RandomTape): Promise<RecordedFailure | undefined> => {
    if (!attempts.hasBudget) return void attempts.refuse()
    const player = new RandomTapePlayer(tape, duration, false)
    const failed = await attempts.steered({ candidate: { ...current, plan }, player }, shownAt !== undefined)
    latest = player.recorded
    return failed === null ? undefined : { plan, tape: latest, overrides: player.overrides }
  }
  let plan = smaller
  let found = await attempt(plan, before.tape)
  // Delays and losses identify messages by sequence number, which the removal has shifted. Correcting one can shift later ones, so repeat.
  for (let turn = 0; found === undefined && turn < MAX_RENUMBERINGS; turn++) {
    const next = renumberMessages(smaller, before.tape, latest)
    if (JSON.stringify(abbreviateRequests(next)) === JSON.stringify(abbreviateRequests(plan))) break
    plan = next
    found = await attempt(plan, before.tape)
  }
  if (found === undefined)
    for (const tape of listRecordingsWithoutDraws(before.tape, latest)) found ??= await attempt(plan, tape)
  return found
}

/** Returns a plan whose delays and losses name the messages that another run sent at the same times. */
function renumberMessages(plan: Plan, before: RandomTape, after: RandomTape): Plan {
  const moved = <T extends { readonly link: string; readonly n: number }>(decision: T): T => {
    const [old, now] = [before, after].map(
      ({ tracks }) => tracks.get(`link/${decision.link}/latency`)?.times ?? [],
    )
    const time = old[decision.n]
    if (!now.includes(time)) return decision
    return {
      ...decision,
      n: Math.min(now.indexOf(time) + decision.n - old.indexOf(time), now.lastIndexOf(time)),
    }
  }
  const { delays, losses } = plan
  return {
    ...plan,
    ...(delays && { delays: delays.map(moved) }),
    ...(losses && { losses: losses.map(moved) }),
  }
}

/** The maximum number of recording variants to try when several random numbers were drawn at the same time. */
const MAX_TIE_VARIANTS = 4

/**
 * Handles an ambiguity after removing an event: several random values were drawn at one instant, and now fewer are. It is unknown which
 * of them belonged to the removed event, so this returns copies of the recording that each omit different ones.
 */
function listRecordingsWithoutDraws(before: RandomTape, after: RandomTape): RandomTape[] {
  const ties = [...before.tracks].flatMap(([name, { times, values }]) => {
    const now = after.tracks.get(name)?.times ?? []
    const first = times.findIndex((time, i) => time !== now[i])
    if (first <= 0 || times[first - 1] !== times[first]) return []
    const start = times.indexOf(times[first])
    const end = times.lastIndexOf(times[first]) + 1
    if (new Set(values.slice(start, end)).size === 1) return []
    return { name, times, values, start, left: first - start, missing: end - first }
  })
  const tie = ties.sort((a, b) => a.times[a.start] - b.times[b.start]).at(0)
  if (tie === undefined) return []
  const { name, times, values, start, left, missing } = tie
  return Array.from({ length: Math.min(left, MAX_TIE_VARIANTS) }, (_, i) => {
    const track = { times: times.toSpliced(start + i, missing), values: values.toSpliced(start + i, missing) }
    return new RandomTape(new Map(before.tracks).set(name, track))
  })
}

/** Removes the pinned random values (overrides) that the seed would produce anyway. */
function dropRedundantOverrides(overrides: readonly Override[], { seed, plan }: ShrinkCandidate): Override[] {
  const streams = new RandomStreams(plan.chanceOf ?? seed)
  return overrides.filter(({ stream, n, value }) => {
    const own = plan.calm === true && isLatencyStream(stream) ? streams.middle(stream) : streams.get(stream)
    return value !== own.nth(n)
  })
}
