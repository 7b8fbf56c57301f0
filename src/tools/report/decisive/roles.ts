import type { RoleChange, Trace, TraceEvent } from '../../../engine/trace/index.js'
import type { Milestones } from '../../../engine/trace/milestones.js'
import type { Decisive } from './scored.js'

/** The kind of the notes that stand for milestones. Their data is their text. */
const MILESTONE = 'seedbed/milestone'

/** Returns the text of a note that stands for a milestone; undefined for other events. */
export function milestoneText({ kind, payload }: TraceEvent): string | undefined {
  const note = kind === 'note' ? (payload as { readonly kind: string; readonly data: string }) : undefined
  return note?.kind === MILESTONE ? note.data : undefined
}

const LEADING = /lead|primary|master|coordinator/i

/**
 * Returns the latest changes of role before a time. If some role leads, these are the beginnings and ends of leadership. Otherwise they are all
 * changes, and repeated attempts of a node, such as view changes, become one line.
 *
 * @param until - ms
 */
export function roleChanges(trace: Trace, { roles }: Milestones, until: number, most: number): Decisive[] {
  const hasLeaders = roles.some(({ role = '' }) => LEADING.test(role))
  const before = new Map<string, RoleChange>()
  const shown = new Map<RoleChange, string>()
  for (const change of roles.filter(({ at }) => at <= until)) {
    const { node, role, term } = change
    const last = before.get(node)
    before.set(node, change)
    // A node that goes down or starts has a line of its own.
    if (role === undefined || (last?.role === undefined && !LEADING.test(role))) continue
    const [leads, led] = [role, last?.role ?? ''].map((word) => LEADING.test(word))
    if (hasLeaders && !leads && !led) continue
    if (!hasLeaders && role === last?.role && shown.has(last) && isAttempt(last, roles)) shown.delete(last)
    const when = term === undefined ? '' : ` (${term.name} ${term.number})`
    shown.set(change, `${hasLeaders ? 'becomes' : 'changes to the state'} ${role}${when}`)
  }
  return [...shown].slice(-most).map(([{ at, node }, text]) => milestone(trace, at, text, node))
}

/** Returns whether a role differs from the one in which its node began. */
function isAttempt({ node, role }: RoleChange, roles: readonly RoleChange[]): boolean {
  return role !== roles.find((one) => one.node === node)!.role
}

/** Returns the beginning of the fair phase, if it comes before a time. */
export function fairPhaseOf(
  trace: Trace,
  { fairPhase }: Milestones,
  servers: readonly string[],
  until: number,
): Decisive[] {
  if (fairPhase === undefined || fairPhase.from >= until) return []
  const { core } = fairPhase
  const outside = core.length === 0 ? [] : servers.filter((id) => !core.includes(id))
  const rest =
    outside.length === 0
      ? ''
      : `, but ${outside.join(' ')} ${outside.length === 1 ? 'is' : 'are'} cut off from the other servers from now on`
  return [milestone(trace, fairPhase.from, `the faults end${rest}`)]
}

/**
 * Returns a note for a milestone. Its position lies right after the event that caused it, or before the events of its time. If the process has
 * noted the change of its leadership itself, that note is returned.
 */
function milestone(trace: Trace, at: number, text: string, node?: string): Decisive {
  const first = firstAt(trace, at)
  const own: TraceEvent[] = []
  for (let id = first; node !== undefined && id < trace.length && trace.get(id).at === at; id++) {
    const event = trace.get(id)
    if (event.node === node && event.kind !== 'drop') own.push(event)
  }
  const noted = own.find(
    ({ kind, payload }) => kind === 'note' && LEADING.test((payload as { readonly kind: string }).kind),
  )
  const id = own.length === 0 ? first - 0.5 : own[0].id + 0.5
  const payload = { kind: MILESTONE, data: text }
  return { event: noted ?? { id, kind: 'note', at, ...(node && { node }), payload }, also: [] }
}

/** Returns the position of the first event from a time on, ms. */
function firstAt(trace: Trace, at: number): number {
  let [first, end] = [0, trace.length]
  while (first < end) {
    const middle = (first + end) >> 1
    if (trace.get(middle).at < at) first = middle + 1
    else end = middle
  }
  return first
}
