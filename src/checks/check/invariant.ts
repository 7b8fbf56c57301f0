import type { Check, Finding, NodeView, RunView } from './check.js'
import { DefinitionSite } from './definition-site.js'
import type { DeferredCall, FromScenario, NoCall } from './inference.js'

/** Called once for each run. Returns a function that checks a node and returns a violation message, if any. */
type NodeCheckFactory<P> = (run: RunView) => (node: NodeView<P>) => Finding

/** @hidden See `DeferredCall`. */
export function invariant<_>(...none: NoCall): DeferredCall
/**
 * Defines a property that must hold after every event. `watch` is called once for each run, and returns a function that is called after
 * each event with the node that has just acted. Data about the past (history variables) belongs in its closure. The function returns a
 * message if the property is violated, and nothing or `true` otherwise. It is also called for clients, except the running ones of `callers(server)`.
 *
 * @param name - the name of the property, in kebab case
 * @typeParam P - the type of the nodes' processes
 *
 * @example
 * ```ts
 * import { invariant } from 'seedbed'
 * const oneLeaderATerm = invariant<{ leader: boolean; term: number }>('one-leader-a-term', () => {
 *   const leaders = new Map<number, string>()
 *   return ({ id, process }) => {
 *     if (!process?.leader) return
 *     const other = leaders.get(process.term) ?? id
 *     leaders.set(process.term, other)
 *     if (other !== id) return `${other} and ${id} both led term ${process.term}`
 *   }
 * })
 * oneLeaderATerm.name // => 'one-leader-a-term'
 * ```
 * @public
 */
export function invariant<P>(name: string, watch: NodeCheckFactory<P>): Check<FromScenario<'process', P>>
export function invariant<P>(name: string, watch: NodeCheckFactory<P>): Check {
  return createInvariant(name, 'changed', watch)
}

/** @hidden See `DeferredCall`. */
export function recordInvariant<_>(...none: NoCall): DeferredCall
/**
 * Defines a property of records on disks. It is like `invariant`, but is checked only after events with a write, and when a node has come
 * up or gone down. This is faster, because most events write nothing.
 *
 * @param name - the name of the property, in kebab case
 * @typeParam P - the type of the nodes' processes
 *
 * @example
 * ```ts
 * import { recordInvariant } from 'seedbed'
 * const oneVoteATerm = recordInvariant('one-vote-a-term', () => ({ id, readDisk }) => {
 *   const terms = readDisk<{ term: number }>('votes').map(({ term }) => term)
 *   if (new Set(terms).size < terms.length) return `${id} has voted twice in a term`
 * })
 * oneVoteATerm.name // => 'one-vote-a-term'
 * ```
 * @public
 */
export function recordInvariant<P>(
  name: string,
  watch: NodeCheckFactory<P>,
): Check<FromScenario<'process', P>>
export function recordInvariant<P>(name: string, watch: NodeCheckFactory<P>): Check {
  return createInvariant(name, 'wrote', watch)
}

/**
 * Marks the generated clients of `callers(server)`, which invariants skip: they have no state, and could be mistaken for servers.
 * @internal
 */
export const WITHOUT_STATE = Symbol.for('seedbed.without-state')

const isStatelessClient = ({ role, process }: NodeView): boolean =>
  role === 'client' && process !== null && WITHOUT_STATE in process

function createInvariant<P>(name: string, hook: 'changed' | 'wrote', watch: NodeCheckFactory<P>): Check {
  return {
    name,
    origin: new DefinitionSite(watch),
    readsNodes: true,
    monitor(run) {
      const judge = watch(run)
      if (typeof judge !== 'function')
        throw new TypeError(
          'its function is called once for each run, and must return a function that checks a node after each event: () => (node) => …',
        )
      return {
        [hook]: (node: NodeView<P>) => (isStatelessClient(node) ? undefined : judge(node)),
      }
    },
  }
}
