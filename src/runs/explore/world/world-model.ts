import { seal } from '../../../engine/kernel/seal.js'
import { validateProperties } from '../model-validation.js'
import type { Model } from '../model.js'
import {
  encodeActionKey,
  encodeStateKey,
  type WorldAction,
  type WorldNode,
  type WorldState,
  type WorldView,
} from './world-state.js'
import { Budgets, checkWorldOptions, type WorldModelOptions } from './world-options.js'
import { WorldFormatter } from './describe.js'
import { IndependenceRelation, Successors } from './successors.js'
import { SymmetryReducer } from './symmetry.js'
import { WorldStateTables } from './world-space.js'
import { DefinitionSite } from '../../../checks/check/definition-site.js'
import { UnknownFields } from '../unknown-fields.js'

/** The memory of a state and its arrays, without their items. */
const STATE_BYTES = 240

/** A model whose transitions are computed by running real process code. Pass it to `explore`. @public */
export interface WorldModel extends Model<WorldState, WorldAction> {
  /** The number of distinct per-node states and of distinct messages found so far. */
  readonly size: { readonly local: number; readonly messages: number }
}

/**
 * Creates a model of a world of processes. It contains every order of deliveries and timers, with the losses, duplicates and crashes that
 * the budgets allow. The same processes run in a simulation, but model checking restricts them to a plain style: their state consists of
 * fields with plain data, Maps, Sets and arrays, they use only named timers, and no handler returns a promise.
 *
 * A delivery without any effect is not a step: the message stays in flight, as if it were late. A message to a node that is down also
 * waits. A message that is never delivered is equivalent to a lost one, so no behaviour is missed.
 *
 * @throws InputError for an invalid option; PlainStyleError, also during the exploration, if a process does not have the plain style
 *
 * @example
 * ```ts
 * import { worldModel } from 'seedbed/explore'
 * class Idle {}
 * worldModel({ name: 'idle', servers: { count: 2, process: Idle }, properties: [] }).initial().length // => 1
 * ```
 * @public
 */
export function worldModel(options: WorldModelOptions): WorldModel {
  checkWorldOptions(options)
  for (const operations of options.clients?.operations ?? [])
    for (const operation of operations) seal(operation)
  const properties = validateProperties(options.properties, new DefinitionSite())
  const budgets = new Budgets(options.budgets ?? {})
  const partsOf = (keepsOrder: boolean): WorldModelParts => {
    const space = new WorldStateTables(options, budgets, keepsOrder)
    return {
      space,
      successors: new Successors(space, budgets, options),
      describer: new WorldFormatter(space),
      independence: new IndependenceRelation(space, budgets, options.timing),
      renaming: new SymmetryReducer(space, options.interchangeable ?? [], budgets.betweenEffects),
    }
  }
  let parts = partsOf(false)
  const { within, untested } = options
  const successors: WorldModel['successors'] = (state, visit) => parts.successors.visit(state, visit)
  const fields = new UnknownFields('process')
  return {
    name: options.name,
    properties: [
      {
        name: 'no-uncaught-errors',
        kind: 'always',
        holds: (state) => parts.space.view(state).failures.length === 0,
      },
      ...properties.map((property) => {
        const holds = property.holds.bind(property)
        const holdsIn = (state: WorldState): boolean => {
          const { space } = parts
          const answer = space.ask(state, holds)
          const list = (): unknown[] => state.nodes.map(({ process }) => process)
          fields.observe(property.name, list, (watch) => holds(withProcesses(space.view(state), watch)))
          return answer
        }
        return { ...property, holds: holdsIn }
      }),
    ],
    initial: () => parts.successors.initial(),
    successors,
    key: encodeStateKey,
    actionKey: encodeActionKey,
    independent: (one, other) => parts.independence.holds(one, other),
    ...(parts.renaming.isNeeded ? { canonical: (state: WorldState) => parts.renaming.canonical(state) } : {}),
    ...(within !== undefined && { within: (state: WorldState) => within(parts.space.view(state)) }),
    refine() {
      budgets.assertNoneMisspelt()
      const isTooCoarse = parts.space.keys.hasMerged && parts.space.mirror.orderMatters
      if (isTooCoarse) parts = partsOf(true)
      return isTooCoarse
    },
    tables: {
      key: encodeStateKey,
      successors,
      countBytes: () => parts.space.keys.storedBytes,
      countState: ({ nodes, flight }) => STATE_BYTES + 8 * (nodes.length + flight.length),
      restore: (key) => parts.space.restore(key as string, budgets.nothingSpent.length),
    },
    ...(untested && { untested }),
    listGaps: () => [...budgets.listGaps(), ...fields.listGaps()],
    describeAction: (action) => parts.describer.action(action),
    describeState: (state) => parts.describer.state(state),
    get size() {
      return { local: parts.space.steps.count, messages: parts.space.messages.all.length }
    },
  }
}

/** Returns a view of a state in which each process is replaced. */
function withProcesses(view: WorldView, replace: (process: unknown) => unknown): WorldView {
  const nodes = view.nodes.map(
    (node) => Object.create(node, { process: { value: replace(node.process) } }) as WorldNode,
  )
  return Object.create(view, { nodes: { value: nodes } }) as WorldView
}

/** The components of a world model. They share state and message indexes, so they must be replaced together. */
interface WorldModelParts {
  readonly space: WorldStateTables
  readonly successors: Successors
  readonly describer: WorldFormatter
  readonly independence: IndependenceRelation
  readonly renaming: SymmetryReducer
}
