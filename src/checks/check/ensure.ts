import { isNativePromise } from '../../engine/input/any-realm.js'
import { formatValue, unknownWord } from '../../engine/input/index.js'
import { parseOptions, FUNCTION_OPTION } from '../../engine/input/parse-options.js'
import { type Check, type NodeView, PASS } from './check.js'
import { interpretCondition, requireDataReturnValue, UnusableCheck } from './return-values.js'
import { DEFAULT_MESSAGES, DETAILS } from './default-message.js'
import { DefinitionSite } from './definition-site.js'
import { isHosted } from '../../engine/kernel/member-state.js'
import type { DeferredCall, FromScenario, NoCall, UntypedServers } from './inference.js'

/** Thrown to abort a condition when it reads a server that is not running. */
const NOT_RUNNING_ERROR = new Error(
  'this server is not running; the check is called again after the next event',
)

/** @hidden See `DeferredCall`. */
export function ensure<_>(...none: NoCall): DeferredCall
/**
 * Checks a safety invariant on the servers after every event. The condition gets their processes by name, and returns true if it holds.
 * Otherwise it returns false or an error message. Any other return value is an error, so a mistake in the condition cannot pass.
 *
 * The condition is skipped while a server that it names is down. `Object.values(servers)` lists those that are running.
 *
 * @param name - the name of the property, in kebab case
 * @param options - `memory` is called once for each run. The condition gets its result as a second argument, and may change it
 * @typeParam S - the processes, by the names of their nodes
 *
 * @example
 * ```ts
 * import { ensure, run, scenario, services } from 'seedbed'
 * const inStock = ensure('never-oversold', ({ shop }) => shop.stock >= 0 || `the stock is ${shop.stock}`)
 * const servers = services({ shop: () => ({ stock: -1 }) })
 * const { violations } = await run(scenario({ name: 'selling', servers, duration: 100, checks: [inStock] }), { seed: 1 })
 * violations[0].message // => 'the stock is -1'
 * ```
 *
 * @example
 * ```ts
 * import { ensure } from 'seedbed'
 * const neverRefilled = ensure('never-refilled', ({ shop }, seen) => {
 *   seen.lowest = Math.min(seen.lowest, shop.stock)
 *   return shop.stock === seen.lowest
 * }, { memory: () => ({ lowest: Infinity }) })
 * neverRefilled.name // => 'never-refilled'
 * ```
 * @public
 */
export function ensure<S extends object = UntypedServers, M = any>(
  name: string,
  condition: (servers: S, memory: M) => boolean | string,
  options?: { readonly memory?: () => M },
): Check<FromScenario<'servers', S>>
export function ensure<S extends object, M>(
  name: string,
  condition: (servers: S, memory: M) => boolean | string,
  options: { readonly memory?: () => M } = {},
): Check {
  parseOptions('ensure', options, { memory: FUNCTION_OPTION })
  return {
    name,
    origin: new DefinitionSite(condition, options.memory),
    readsNodes: true,
    monitor(run) {
      const asked = new ServerCondition('ensure', condition, options.memory, run.nodes)
      let hasJudged = false
      return {
        changed({ id, up }) {
          const found = asked.ask()
          hasJudged ||= found !== undefined
          if (found === undefined || found === true) return undefined
          return (
            found || `${DEFAULT_MESSAGES.isFalse} ${up ? `an event of ${id}` : `${id} ${DETAILS.wentDown}`}`
          )
        },
        end: () =>
          hasJudged
            ? PASS
            : {
                verdict: 'undecided',
                reason: `${name} judged nothing: the servers that it reads never ran at the same time`,
                isVacuous: true,
              },
      }
    },
  }
}

/** Evaluates a user's condition on the servers' state, such as `({ shop }) => shop.stock >= 0`, for the `ensure` and `settles` checks. */
export class ServerCondition<S, M> {
  private isSkipped = false
  private readonly call: () => unknown

  /**
   * @param create - creates the state that the condition keeps between calls
   * @param counts - selects the servers that the condition gets. The others are treated as if they were down
   */
  constructor(
    caller: string,
    condition: (servers: S, memory: M) => boolean | string,
    create: (() => M) | undefined,
    nodes: readonly NodeView[],
    counts: (node: NodeView) => boolean = () => true,
  ) {
    if (typeof condition !== 'function')
      throw new TypeError(
        `${caller} takes a name and a function, as in ${caller}('in-stock', ({ shop }) => shop.stock >= 0)`,
      )
    const servers = createServersProxy(nodes, counts, () => (this.isSkipped = true)) as S
    const memory = create && validateMemoryOption(create())
    // Without the `memory` option, no second argument is passed, so the condition's default parameter applies.
    this.call = memory
      ? () => condition(servers, memory)
      : () => (condition as (given: S) => unknown)(servers)
  }

  /** Evaluates the condition. Returns true, false or an error message; undefined if it read a server that is not running. */
  ask(): boolean | string | undefined {
    this.isSkipped = false
    let answer: unknown
    try {
      answer = this.call()
    } catch (error) {
      if (!this.isSkipped) throw error
    }
    // An async condition is a usage error, so its promise is passed on to be reported even if it read a server that is down.
    return this.isSkipped && !isNativePromise(answer) ? undefined : interpretCondition(answer)
  }
}

/** @throws UnusableCheck unless the `memory` option returned an object, because the condition cannot mutate a primitive */
function validateMemoryOption<M>(memory: M): M {
  const expected = 'an object, such as new Map() or { highest: 0 }'
  if (typeof requireDataReturnValue(memory, expected) === 'object' && memory !== null) return memory
  throw new UnusableCheck(`has ${formatValue(memory)} as its memory; expected ${expected}`)
}

/** Returns whether a node is running. A node that runs a real Node.js program counts only once that program has loaded. */
function isRunning(node: NodeView): boolean {
  const process = node.process as object | null
  return process !== null && !(isHosted(process) && process.exports === undefined)
}

/**
 * Returns an object that always has the current processes of the running servers.
 *
 * @param skip - called when a server that is not running is read
 */
function createServersProxy(
  nodes: readonly NodeView[],
  counts: (node: NodeView) => boolean,
  skip: () => void,
): object {
  const servers = new Map(nodes.filter(({ role }) => role === 'server').map((node) => [node.id, node]))
  const runs = (id: string | symbol): boolean => {
    const node = servers.get(id as string)
    return node !== undefined && isRunning(node) && counts(node)
  }
  const read = (empty: object, id: string | symbol): unknown => {
    if (runs(id)) return servers.get(id as string)!.process
    if (servers.has(id as string)) {
      skip()
      throw NOT_RUNNING_ERROR
    }
    if (typeof id === 'symbol' || id === 'toJSON' || id in empty) return Reflect.get(empty, id)
    const { message } = unknownWord('', id, [...servers.keys()], 'a server')
    throw new UnusableCheck(`reads an unknown name: ${message}`)
  }
  return new Proxy(
    {},
    {
      get: read,
      has: (_, id) => runs(id),
      ownKeys: () => [...servers.keys()].filter(runs),
      getOwnPropertyDescriptor: (empty, id) =>
        runs(id) ? { value: read(empty, id), enumerable: true, configurable: true } : undefined,
    },
  )
}
