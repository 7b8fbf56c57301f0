/** Checks the arguments of a story's calls, because test runners do not check types. */
import { InputError, refuseUnknownFields, shown } from '../../../engine/input/index.js'
import type { Within } from '../../scenario/sim.js'

/** The default time limit of a wait, ms. */
const PATIENCE = 30_000

export function limitIn(options: Within | undefined = {}, method: string): number {
  refuseUnknownFields(`sim.${method}`, options, { within: true })
  return checkedTime(`sim.${method}.within`, options.within ?? PATIENCE)
}

export function checkedTime(field: string, ms: number): number {
  if (typeof ms === 'number' && ms >= 0 && ms < Infinity) return ms
  throw new InputError(field, `found ${shown(ms)}; expected a number of ms, 0 or more`)
}

export function refuseMore(method: string, more: readonly unknown[]): void {
  if (more.length > 0)
    throw new InputError(
      `sim.${method}`,
      `found ${shown(more[0])} after the node; it takes only one node. To end a fault later, use sim.advance(ms) and its method end`,
    )
}
