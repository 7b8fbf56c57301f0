/** Clock offsets outlive the faults, and can delay anything that waits for a wall-clock deadline. So liveness failures name them. */
import type { RunView } from '../../checks/check/index.js'

const MIN_REPORTED_OFFSET_MS = 1000
const HINT_PREFIX = '\nClock offsets remain after the faults: '

/** Returns a line that names the largest clock offset of the recovered nodes; an empty string if all offsets are small. */
export function describeClockOffset(run: RunView): string {
  const { fairPhase } = run
  if (fairPhase === undefined) return ''
  const [largest] = run.nodes
    .filter(({ id, role }) => role !== 'server' || fairPhase.core.includes(id))
    .map((node) => ({ id: node.id, ms: Math.round(node.now!() - run.now()) }))
    .filter(({ ms }) => Math.abs(ms) >= MIN_REPORTED_OFFSET_MS)
    .sort((a, b) => Math.abs(b.ms) - Math.abs(a.ms))
  if (largest === undefined) return ''
  const { id, ms } = largest
  return `${HINT_PREFIX}${id} is ${Math.abs(ms)} ms ${ms > 0 ? 'ahead' : 'behind'}. If the system assumes synchronized clocks, set mostOffset in the faultModel`
}

/** Returns a violation's message without the line of `describeClockOffset`. */
export const removeClockOffsetHint = (message: string): string => message.split(HINT_PREFIX, 1)[0]
