/** Counts operations by kind, because one kind that never succeeds hardly changes the overall success rate. */
import { findLabel, MESSAGE_TYPE_FIELDS } from '../../engine/kernel/label.js'
import type { Operation } from '../../checks/history/index.js'
import type { Plan } from './plan.js'

/** The numbers of operations of one kind, and of their successes. */
export interface RequestCounts {
  all: number
  ok: number
  /** The operations that began before the faults ended. */
  duringFaults: number
  /** The operations that succeeded before the faults ended. */
  okDuringFaults: number
  /** The operations that ended before the first fault. */
  beforeFaults: number
  okBeforeFaults: number
}

/** The counts for each kind of operation, such as `get`. */
export type RequestKindCounts = Readonly<Record<string, Readonly<RequestCounts>>>

/** The kind of all operations whose input has no field that names a kind. */
export const UNNAMED_KIND = 'operations'

/** The only kind of a campaign whose inputs have too many names. */
export const ALL_KINDS = 'all operations'

const REQUEST_KIND_FIELDS = ['f', ...MESSAGE_TYPE_FIELDS]
/** A request field with more distinct values than this is treated as data, not as an operation kind. */
const MAX_REQUEST_KINDS = 20

const createCounts = (): RequestCounts => ({
  all: 0,
  ok: 0,
  duringFaults: 0,
  okDuringFaults: 0,
  beforeFaults: 0,
  okBeforeFaults: 0,
})

/** Counts the operations of a run by kind. It omits the failed requests of a story, which may assert that a request blocks or is rejected. */
export function countRequestKinds(
  history: readonly Operation[],
  plan: Plan,
  faultsEnded = 0,
): RequestKindCounts | undefined {
  const { storyEnd = -1 } = plan
  let firstFault = Infinity
  for (const fault of plan.faults)
    if (fault.fault !== 'setting')
      firstFault = Math.min(firstFault, 'at' in fault && typeof fault.at === 'number' ? fault.at : 0)
  const kinds = new Map<string, RequestCounts>()
  for (const { input, outcome, invoked, completed } of history) {
    const ok = Number(outcome === 'ok')
    if (!ok && invoked <= storyEnd) continue
    const kind = findLabel(input, REQUEST_KIND_FIELDS) ?? UNNAMED_KIND
    let counts = kinds.get(kind)
    if (counts === undefined) kinds.set(kind, (counts = createCounts()))
    const ended = completed ?? Infinity
    counts.all++
    counts.ok += ok
    // A run without faults counts for neither.
    if (invoked < faultsEnded && firstFault < Infinity) counts.duringFaults++
    if (ended <= faultsEnded && firstFault < Infinity) counts.okDuringFaults += ok
    if (ended > firstFault) continue
    counts.beforeFaults++
    counts.okBeforeFaults += ok
  }
  return kinds.size === 0 ? undefined : Object.fromEntries(kinds)
}

/** Adds the counts of a run to those of a campaign. If there are too many kinds, they are merged into `ALL_KINDS`. */
export function addRequestKinds(sum: RequestKindCounts = {}, more: RequestKindCounts): RequestKindCounts {
  const entries = [...Object.entries(sum), ...Object.entries(more)]
  const isData = ALL_KINDS in sum || new Set(entries.map(([kind]) => kind)).size > MAX_REQUEST_KINDS
  const kinds = new Map<string, RequestCounts>()
  for (const [name, counts] of entries) {
    const kind = isData ? ALL_KINDS : name
    const total = kinds.get(kind) ?? createCounts()
    for (const field of Object.keys(total) as (keyof RequestCounts)[]) total[field] += counts[field]
    kinds.set(kind, total)
  }
  return Object.fromEntries(kinds)
}
