import type { RunView, Sometimes, SometimesMonitor } from './check.js'

/**
 * Creates the coverage goal "the check had data to evaluate", for use in `Check.reaches`. A campaign fails if none of its runs reaches
 * the goal. This exposes a check that never sees any data, for example because of a misspelled table name.
 * If a hook of `monitor` throws, the goal counts as not reached. The error is left to the check, which reads the same data.
 *
 * @param check - the name of the check
 * @param what - the thing that the check needs, such as `a row`
 *
 * @example
 * ```ts
 * import { canJudge } from 'seedbed/server'
 * const state = canJudge('one-owner', 'a lock', () => ({ kinds: ['locked'], noted: () => true }))
 * state.name // => 'a lock that one-owner can judge'
 * ```
 * @public
 */
export function canJudge(
  check: string,
  what: string,
  monitor: (run: RunView) => SometimesMonitor,
): Sometimes {
  return {
    name: formatCoverageGoalName(check, what),
    monitor(run) {
      const given = monitor(run)
      const guarded: Record<string, unknown> = { ...(given.kinds && { kinds: given.kinds }) }
      for (const hook of ['changed', 'wrote', 'noted', 'sent', 'received', 'end'] as const) {
        const holds: ((...values: any[]) => boolean) | undefined = given[hook]?.bind(given)
        if (holds !== undefined) guarded[hook] = (...values: unknown[]) => tryOrFalse(() => holds(...values))
      }
      return guarded
    },
  }
}

export const formatCoverageGoalName = (check: string, what: string): string =>
  `${what} that ${check} can judge`

/** Returns the result of a function, or false if it throws. */
export function tryOrFalse(holds: () => boolean): boolean {
  try {
    return holds()
  } catch {
    return false
  }
}
