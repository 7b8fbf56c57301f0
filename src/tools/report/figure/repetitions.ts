import { getMessageKind, getTriggerKey } from '../causes/step-kinds.js'
import type { TraceStep } from '../causes/steps.js'
import type { Scene } from './scene.js'

/** The maximum number of steps of one round of a timer. A token that circulates is no such round. */
const MAX_ROUND_STEPS = 200

/** Returns a step, and all that its messages lead to. Returns undefined if they go on for too long. */
export function listRound(first: TraceStep): TraceStep[] | undefined {
  const round = new Set([first])
  for (const { sent } of round) {
    for (const { receiver } of sent) if (receiver) round.add(receiver)
    if (round.size > MAX_ROUND_STEPS) return undefined
  }
  return [...round]
}

/** Finds the timers whose rounds only repeat the previous one, as heartbeats do. Returns the first timer of each series, with the later rounds. */
export function findRepetitions({ steps, statuses }: Scene): Map<TraceStep, TraceStep[][]> {
  const isQuiet = (step: TraceStep): boolean =>
    !statuses.has(step) &&
    !step.ends &&
    step.writes.length === 0 &&
    step.changes.every(({ to }) => typeof to === 'number')
  const repetitions = new Map<TraceStep, TraceStep[][]>()
  const previous = new Map<string, { readonly first: TraceStep; readonly shape: string }>()
  for (const first of steps.filter(({ event, sent }) => event.kind === 'timeout' && sent.length > 0)) {
    const key = `${first.event.node} ${getTriggerKey(first)}`
    const round = listRound(first)
    if (!round?.every(isQuiet)) {
      previous.delete(key)
      continue
    }
    const shape = round
      .flatMap(({ sent }) => sent.map((one) => `${getMessageKind(one)} ${one.to} ${one.arrival?.kind}`))
      .sort()
      .join()
    const before = previous.get(key)
    if (before?.shape === shape) repetitions.get(before.first)!.push(round)
    else {
      previous.set(key, { first, shape })
      repetitions.set(first, [])
    }
  }
  return repetitions
}
