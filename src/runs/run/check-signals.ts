/** The signals between checks and the simulator, besides events and results. */
import type { RunView } from '../../checks/check/index.js'
import { formatCount } from '../../engine/input/format-count.js'
import type { World } from '../../engine/kernel/world.js'
import type { HookName, MonitorHook } from './active-check.js'
import type { LateFindings } from './late-findings.js'
import type { RunOutcome } from './run-outcome.js'

/** A run lists what its checks have tolerated among its reached states, so that a campaign counts it. */
const EXCUSED_PREFIX = 'excused: '

export type LivenessSignals = { -readonly [K in 'overdue' | 'hasWaited']?: RunOutcome[K] }

/** Returns the functions of a `RunView` that stop the world, and write to `liveness` and `reached`. */
export const createSignals = (
  world: World,
  liveness: LivenessSignals,
  reached: Set<string>,
): Pick<RunView, 'overdue' | 'waited' | 'excuse' | 'stop'> => ({
  stop: () => world.stop(),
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

/** Stops the checks that assume that no timer fires early. Each still reports its earlier findings. */
export function removeHooksThatTrustTimers(hooks: Record<HookName, MonitorHook[]>, late: LateFindings): void {
  for (const name of Object.keys(hooks) as HookName[])
    hooks[name] = hooks[name].filter(
      ({ watcher }) => !watcher.trustsTimers || (name === 'end' && late.has(watcher.name)),
    )
}
