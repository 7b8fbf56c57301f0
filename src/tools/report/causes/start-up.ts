/** Recognises the steps in which nodes start and connect without a problem. They are rare, but explain nothing. */
import { normalizeLogLine } from '../../../engine/trace/log-level.js'
import { groupBy } from '../values.js'
import { getMessageKind, getTriggerKey, MAX_COMPARED_NAME_LENGTH } from './step-kinds.js'
import type { TraceStep } from './step-types.js'

/** The maximum number of initial requests on a connection that can count as its handshake. */
const MAX_HANDSHAKE_REQUESTS = 4
/** Connections are set up within this time after a start, and within this share of the run. */
const SET_UP = { ms: 1_000, share: 0.25 }
/** A run may have this many steps of set-up without losing any. */
const MIN_SET_UP_STEPS = 4

/**
 * Finds the steps in which programs set up their connections: socket traffic without an effect, of kinds that occur when the run begins, and later only
 * after a restart.
 *
 * @param isQuiet - returns whether a step has no effect but its messages, and no problem
 */
export function findSetUpSteps(
  steps: readonly TraceStep[],
  isQuiet: (step: TraceStep) => boolean,
): Set<TraceStep> {
  const window = Math.min(SET_UP.ms, SET_UP.share * (steps.at(-1)?.event.at ?? 0))
  const starts = new Map<string | undefined, number>()
  const early = new Set<TraceStep>()
  const traffic: TraceStep[] = []
  for (const step of steps) {
    const { event, received, sent } = step
    if (event.kind === 'start') starts.set(event.node, event.at)
    const messages = [received ?? [], sent].flat()
    if (messages.length === 0 || !messages.every(({ isOfProgram }) => isOfProgram)) continue
    traffic.push(step)
    const ends = [event.node, event.peer, ...sent.map(({ to }) => to)]
    if (ends.some((node) => event.at - (starts.get(node) ?? 0) <= window)) early.add(step)
  }
  const kinds = groupBy(traffic, (step) => [getTriggerKey(step), ...step.sent.map(getMessageKind)].join())
  const setUp = [...kinds.values()]
    .filter((alike) => alike[0].event.at <= window && alike.every((step) => early.has(step)))
    .flat()
    .filter(isQuiet)
  return new Set(setUp.length > MIN_SET_UP_STEPS ? setUp : [])
}

/** Finds connection handshakes: initial requests and responses that also open another connection outside any client operation. */
export function findHandshakeSteps(steps: readonly TraceStep[]): Set<TraceStep> {
  const requests = steps.filter(({ received }) => received?.isOfProgram && !received.isAnswer)
  const first = [...groupBy(requests, ({ received }) => received!.connection).values()].flatMap((own) =>
    own.slice(0, MAX_HANDSHAKE_REQUESTS),
  )
  // Several requests may arrive in one step.
  const partsOf = ({ event, received, sent }: TraceStep): string[] =>
    [received!, ...sent].flatMap(({ name }) =>
      name
        .split('; ')
        .map((part) => `${event.node} ${normalizeLogLine(part).slice(0, MAX_COMPARED_NAME_LENGTH)}`),
    )
  const connections = new Map<string, Set<string | undefined>>()
  for (const step of first.filter(({ operation }) => operation === undefined))
    for (const part of partsOf(step))
      connections.set(part, (connections.get(part) ?? new Set()).add(step.received!.connection))
  const isKnown = (step: TraceStep): boolean =>
    partsOf(step).every((part) =>
      [...(connections.get(part) ?? [])].some((other) => other !== step.received!.connection),
    )
  return new Set(first.filter((step) => step.results.length === 0 && isKnown(step)))
}
