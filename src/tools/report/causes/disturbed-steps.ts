/** Finds the steps with messages that were lost, held or duplicated, if they are few enough to show. */
import type { Violation } from '../../../checks/check/index.js'
import type { TraceEvent } from '../../../engine/trace/index.js'
import type { Plan } from '../../../runs/run/index.js'
import { groupBy } from '../values.js'
import type { Message, TraceStep } from './step-types.js'

/** The maximum number of steps whose messages have met the same fate. */
const MAX_STEPS_PER_FATE = 3
/** In a plan with more faults, some reason is rare by chance. All its losses then count as one fate. */
const MAX_DISTINGUISHED_FAULTS = 5

interface Disturbance {
  readonly step: TraceStep
  readonly message: Message
  readonly fate: string
}

/** Returns the steps that send a lost message, or receive a late one or a duplicate. Of many, only those that concern a node of the violation count. */
export function findDisturbedSteps(
  steps: readonly TraceStep[],
  isLate: (message: Message) => boolean,
  violation: Violation,
  { faults }: Plan,
): TraceStep[] {
  const words = new Set(violation.message.match(/[\w-]+/g))
  // A partition has one fate, whether it has begun before or after the sending.
  const getReason = ({ payload }: TraceEvent): string =>
    faults.length <= MAX_DISTINGUISHED_FAULTS ? String(payload).replace(' while under way', '') : 'lost'
  const all = steps.flatMap((step): Disturbance[] => {
    const { received, sent } = step
    const fate = received && (received.repeat ?? (isLate(received) ? 'late' : undefined))
    const losses = sent.flatMap((message) =>
      message.arrival?.kind === 'drop' ? { step, message, fate: getReason(message.arrival) } : [],
    )
    return received && fate ? [{ step, message: received, fate }, ...losses] : losses
  })
  const isNamed = ({ message: { sender, to } }: Disturbance): boolean =>
    words.has(to) || words.has(sender?.event.node ?? '')
  return [...groupBy(all, ({ fate }) => fate).values()].flatMap((own) => {
    const choices = [own, own.filter(isNamed)].map((some) => [...new Set(some.map(({ step }) => step))])
    return choices.find(({ length }) => length <= MAX_STEPS_PER_FATE) ?? []
  })
}
