/** Lets some seeds start the members of a cluster in the same millisecond, or in a random order. */
import type { Fault } from '../../engine/faults/index.js'
import { getClusterMetadata, START_ORDER } from '../../engine/kernel/member-state.js'
import type { ScenarioOptions } from '../scenario/index.js'
import { canAffectAnyServer, getDeferrableNemeses } from './live-faults.js'

/** The orders by `seed % 9`. This period is coprime to that of the portfolio, so each strategy meets each order. */
const ORDERS: Readonly<Record<number, string | undefined>> = { 2: 'together', 7: 'random' }

/** Lower seeds keep the usual order, so that short tests begin with the common case. */
const FIRST_SEED = 20

/**
 * Returns the plan entry for the start order of a seed; undefined for the usual order. The order varies only if the nemesis may crash any
 * server from the start, because the system then cannot rely on it.
 */
export function chooseStartOrder(parts: ScenarioOptions, seed: number): Fault | undefined {
  const value = ORDERS[seed % 9]
  if (value === undefined || seed < FIRST_SEED || parts.story || parts.schedules === false) return undefined
  const { roles = [], starts = [] } = getClusterMetadata(parts.servers.process) ?? {}
  const nemeses = getDeferrableNemeses(parts)
  const mayVary =
    starts.length > 0 &&
    roles.some(({ names }) => names.length > 1) &&
    nemeses.length > 0 &&
    nemeses.every(({ options }) => options.after === undefined) &&
    canAffectAnyServer(parts, 'crash')
  return mayVary ? { fault: 'setting', at: 0, name: START_ORDER, value } : undefined
}

export const isStartOrder = (fault: Fault): boolean => fault.fault === 'setting' && fault.name === START_ORDER
