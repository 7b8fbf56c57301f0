import { kvWorkload, type Workload } from 'seedbed'
import { finiteInteger } from '../common/number-limits.js'
import { readOptions } from '../common/read-options.js'

/**
 * Creates a workload for `registersClient`. Clients put and get the keys `k0`, `k1`, … in this order, so that several of them compete for
 * each register. Written values are unique.
 *
 * @param options - `keys` is the number of registers (default: 30), and `operations` the number for each client (default: 60)
 * @throws InputError for an invalid value
 *
 * @example
 * ```ts
 * import { registersWorkload } from 'seedbed/protocols/paxos'
 * const workload = registersWorkload({ keys: 10, operations: 20 })
 * ```
 * @public
 */
export function registersWorkload(
  options: { readonly keys?: number; readonly operations?: number } = {},
): Workload {
  const rules = { keys: finiteInteger(1), operations: finiteInteger(0) }
  const { keys = 30, operations = 60 } = readOptions('registersWorkload', options, rules)
  const workload = kvWorkload({ keys, operations, mix: { get: 2, put: 3, cas: 0, delete: 0 } })
  return {
    draw(site) {
      const drawn = workload.draw(site)
      return drawn.map(({ at, input }) => {
        const newest = Math.floor((keys * at) / site.duration)
        const key = `k${Math.max(0, Math.min(keys - 1, newest) - (site.random.chance(0.5) ? 0 : site.random.int(1, 2)))}`
        return { at, input: { ...(input as object), key } }
      })
    },
    // Every second client writes its own register, so that a value must be chosen. Half of the others read a register
    // that no client has written.
    probe: ({ client, random }) => {
      const n = Number(client.slice(1)) % 4
      if (n % 2 === 1)
        return { f: 'put', key: `${client}.${random.int(0, 1_000_000)}`, value: `${client}.probe` }
      return { f: 'get', key: `k${n === 2 ? keys : random.int(0, keys - 1)}` }
    },
  }
}
