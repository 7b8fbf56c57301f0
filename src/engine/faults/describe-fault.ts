import type { Written } from './at.js'
import { getFaultSpec, type Fault } from './fault.js'

/**
 * Describes a fault on one line.
 *
 * @example
 * ```ts
 * import { at } from 'seedbed'
 * import { describeFault } from 'seedbed/faults'
 * const cut = at(500).partition(['n1', 'n2'], ['n3', 'n4', 'n5']).until(2_000)
 * describeFault(cut) // => 'at 500 ms partition n1 n2 | n3 n4 n5 until 2000 ms'
 * ```
 * @public
 */
export function describeFault(fault: Fault | Written): string {
  // In a hand-written fault without an end time, `until` is a method instead of a number.
  const { until: end, restartAfter } = fault as { until?: unknown; restartAfter?: number }
  // "crash n1 and restart it at once until 900 ms" would be misleading, so faults with a restart use other wording.
  const ends = restartAfter === undefined ? ' until' : '; the fault ends at'
  const until = typeof end === 'number' ? `${ends} ${end} ms` : ''
  return `at ${fault.at} ms ${describeEffect(fault as Fault)}${until}`
}

/** Describes the effect and the targets of a fault, without its times. @public */
export function describeEffect(fault: Fault): string {
  return getFaultSpec(fault.fault).describe(fault)
}
