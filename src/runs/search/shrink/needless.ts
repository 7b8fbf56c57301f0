import type { Attempts } from './attempts.js'
import { LISTS, type Reduction } from './reduction.js'

/**
 * Counts the single faults, operations and decisions without which the current plan still has its violation in a full run. Shrinking keeps such a part on
 * purpose: an operator's command whose task is needed, or a part without which the correct protocol fails too.
 *
 * @returns undefined if the work was stopped
 */
export async function countNeedless(reduction: Reduction, attempts: Attempts): Promise<number | undefined> {
  const { current, plan } = reduction
  let count = 0
  for (const list of LISTS) {
    const items: readonly unknown[] = plan[list] ?? []
    for (let i = 0; i < items.length; i++) {
      if (attempts.aborted) return undefined
      const without = reduction.changed({ [list]: items.toSpliced(i, 1) })
      if (await attempts.failsInFull({ ...current, plan: without })) count++
    }
  }
  return count
}
