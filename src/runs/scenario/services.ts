import { InputError, invalidArgument, invalidValue, isObject, unknownWord } from '../../engine/input/index.js'
import { createProcess, type Env, type ProcessFactory } from '../../engine/kernel/index.js'
import { findHostingPlugIn, hosting, isHosting } from '../../engine/kernel/process.js'
import { adapted } from './adaptable.js'
import type { FactoryModifier } from './factory-traits.js'
import type { Servers } from './options.js'
import type { Makes, ProcessOf } from './types.js'

/** Maps each node's name to the class or function that creates its process. */
export type Services = Readonly<Record<string, ProcessFactory>>

/**
 * Creates servers of different kinds, such as a shop and the payment service that it calls. Each kind has one node with its own name. Nodes
 * call each other by these names, and faults, failures and reports use them.
 *
 * `services.with({ payment: Other })`, passed to `variant`, replaces some of them. A process created by `with`, as in `raft.with(Class)`,
 * keeps the options of the one that it replaces.
 *
 * @throws InputError for a value that is not a process
 *
 * @example
 * ```ts
 * import { run, scenario, seconds, services } from 'seedbed'
 * class Shop {
 *   constructor(readonly env) {}
 *   async start() {
 *     this.env.note('answer', await this.env.call('payment', { order: 'o-1' }, { timeout: 100 }))
 *   }
 * }
 * class Payment {
 *   serve({ order }) {
 *     return `${order} is paid`
 *   }
 * }
 * const orders = scenario({
 *   name: 'orders',
 *   servers: services({ shop: Shop, payment: Payment }),
 *   duration: seconds(1),
 *   checks: [],
 * })
 * const { trace } = await run(orders, { seed: 1, trace: true })
 * const note = [...trace].find(({ kind }) => kind === 'note')
 * const answer = [note.node, note.payload.data]
 * answer // => ['shop', 'o-1 is paid']
 * ```
 * @public
 */
export const services = Object.assign(
  <S extends Services>(
    processes: S,
  ): Servers<ProcessFactory & Makes<{ '~nodes': { [K in keyof S]: ProcessOf<S[K]> } }>> => {
    const names = Object.keys(processes)
    // The quorum is all nodes: services are not replicas, so the system works only if each one is up.
    return { count: names.length, names, quorum: names.length, process: combineFactories(processes) }
  },
  {
    with(changed: Services): ProcessFactory {
      const applyTo = (own: ProcessFactory): ProcessFactory => {
        const { processes } = own as Partial<NamedFactories>
        if (processes === undefined)
          throw new InputError('', 'services.with() changes servers made by services(), not others')
        for (const name of Object.keys(changed))
          if (!Object.hasOwn(processes, name))
            throw unknownWord('services.with', name, Object.keys(processes), 'a service of the scenario')
        const others = Object.entries(changed).map(([name, process]) => [
          name,
          adapted(processes[name], process),
        ])
        return combineFactories({ ...processes, ...(Object.fromEntries(others) as Services) })
      }
      return Object.assign(combineFactories(changed), { applyTo } satisfies FactoryModifier)
    },
  },
)

interface NamedFactories {
  readonly processes: Services
}

function combineFactories(processes: Services): ProcessFactory & NamedFactories {
  if (!isObject(processes as unknown))
    throw invalidArgument(
      'services',
      'the first argument',
      'an object that maps node names to classes, such as { shop: Shop }',
      processes,
    )
  for (const [name, process] of Object.entries(processes))
    if (typeof process !== 'function')
      throw invalidValue(`services.${name}`, 'a class, or a function that creates a process', process)
  const process = Object.assign((env: Env) => createProcess(processes[env.id], env), { processes })
  const all = Object.values(processes)
  if (all.some(isHosting)) hosting(process, findHostingPlugIn(all))
  return process
}
