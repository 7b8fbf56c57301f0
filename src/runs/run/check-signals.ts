/** The signals that checks send to the simulator besides their results. */
import type { RunView } from '../../checks/check/index.js'
import { formatCount } from '../../engine/input/format-count.js'
import type { RunOutcome } from './run-outcome.js'

/** A run lists what its checks have tolerated among its reached states, so that a campaign counts it. */
const EXCUSED_PREFIX = 'excused: '

export type LivenessSignals = { -readonly [K in 'overdue' | 'hasWaited']?: RunOutcome[K] }

/** Returns the functions of a `RunView` that write to `liveness` and `reached`. */
export const createSignals = (
  liveness: LivenessSignals,
  reached: Set<string>,
): Pick<RunView, 'overdue' | 'waited' | 'excuse'> => ({
  overdue: (check, load) => void (liveness.overdue ??= { check, load }),
  waited: () => void (liveness.hasWaited = true),
  excuse: (text) => void reached.add(EXCUSED_PREFIX + text),
})

/** Returns a line for each tolerated event, with the number of its runs. */
export const describeExcuses = (reached: Readonly<Record<string, number>>): string[] =>
  Object.entries(reached)
    .filter(([name]) => name.startsWith(EXCUSED_PREFIX))
    .map(([name, runs]) => `in ${formatCount(runs, 'run')}, ${name.slice(EXCUSED_PREFIX.length)}`)
    .sort()
