import type { Violation } from '../../../checks/check/index.js'
import type { Trace } from '../../../engine/trace/index.js'

/** A run in which an expected event did not happen. Times are in ms. */
export interface Stall {
  /** The time from which progress was possible: the end of the faults, or the time at which the event was first expected. */
  readonly from: number
  readonly until: number
  /** The clients without any response; empty if the violation is not about clients. */
  readonly waiting: readonly string[]
}

interface Request {
  readonly client: string
  readonly answered?: number
}

interface LivenessDetails {
  readonly from?: unknown
  readonly until?: unknown
  readonly requests?: unknown
  readonly since?: unknown
  readonly due?: unknown
}

/** Reads the details of a liveness check, such as `recovers`; returns undefined for other violations. */
export function parseStall({ details }: Violation): Stall | undefined {
  const { from, until, requests, since, due } = (details ?? {}) as LivenessDetails
  if (typeof since === 'number' && typeof due === 'number')
    return { from: typeof from === 'number' ? from : since, until: due, waiting: [] }
  if (typeof from !== 'number' || typeof until !== 'number' || !Array.isArray(requests)) return undefined
  const waiting = (requests as readonly Request[])
    .filter(({ answered }) => answered === undefined)
    .map(({ client }) => client)
  return { from, until, waiting }
}

/** Returns whether a violation is a missed time limit. A liveness check may also report a violation of safety, which it does before its time limit. */
export function isOverdue(violation: Violation, { processes: { liveness, fairPhase } }: Trace): boolean {
  const within = liveness.get(violation.check)
  if (within === undefined || fairPhase === undefined) return false
  return parseStall(violation) !== undefined || (violation.at ?? Infinity) >= fairPhase.from + within
}
