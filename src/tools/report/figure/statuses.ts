/** Finds the steps in which nodes change their role, or decide. */
import { getProcessRole, getProcessTerm } from '../../../engine/trace/state-log.js'
import type { PolicyNotes } from '../causes/policy-notes.js'
import type { Steps, TraceStep } from '../causes/steps.js'

export interface StatusChange {
  /** The new role with its term, such as `leader, term 2`. */
  readonly role: string | undefined
  /** Whether only the term has changed, because a message had a higher one. */
  readonly isMinor: boolean
  readonly decision: string | undefined
}

interface Status {
  readonly role?: string | undefined
  readonly term?: string | undefined
  readonly decision?: string | undefined
}

/** Returns the status of a process without `toView`: the state of its circuit breaker, or a field such as `role`. */
function readStep(
  { fields, results }: TraceStep,
  notes: PolicyNotes,
  before: Status | undefined,
): Status | undefined {
  const breaker = results.flatMap((event) => notes.stateOf(event) ?? []).at(-1)
  if (breaker !== undefined) return { role: breaker }
  if (fields === undefined) return undefined
  const term = getProcessTerm(fields)
  // A flag such as `isLeader` has no word for the other role.
  const role = getProcessRole(fields) ?? (before?.role?.endsWith('leader') ? 'not leader' : before?.role)
  return { role, term: term && `${term.name} ${term.number}` }
}

/** Returns the changes of status by step. The first status of a node is one of them. */
export function findStatusChanges({ all, serverIds, policyNotes }: Steps): Map<TraceStep, StatusChange> {
  const changes = new Map<TraceStep, StatusChange>()
  const withViews = new Set(all.flatMap(({ status }) => status?.node ?? []))
  const last = new Map<string | undefined, Status>()
  /** The node that has been the first to show each decision. The others only learn it. */
  const deciders = new Map<string, string | undefined>()
  for (const step of all) {
    const { node, kind } = step.event
    const before = last.get(node)
    const now = withViews.has(node!) ? step.status : readStep(step, policyNotes, before)
    if (now === undefined || !serverIds.has(node)) continue
    last.set(node, now)
    const decision = now.decision === before?.decision || kind === 'start' ? undefined : now.decision
    if (decision !== undefined && !deciders.has(decision)) deciders.set(decision, node)
    const change = compare(before, now, step, deciders.get(decision!) === node ? decision : undefined)
    if (change.role !== undefined || change.decision !== undefined) changes.set(step, change)
  }
  return changes
}

function compare(before: Status | undefined, now: Status, step: TraceStep, decision?: string): StatusChange {
  const isFirstStart = step.event.kind === 'start' && before === undefined
  const isSameRole = now.role === before?.role
  const isNew = now.role !== undefined && (!isSameRole || now.term !== before?.term)
  const term = isFirstStart ? undefined : now.term
  return {
    role: isNew ? [now.role, term].filter(Boolean).join(', ') : undefined,
    isMinor: isSameRole && step.received !== undefined && decision === undefined,
    decision,
  }
}
