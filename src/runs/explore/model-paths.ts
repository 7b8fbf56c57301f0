import type { Counterexample, Model, ModelTables, StateKey, Step } from './model.js'
import { type GrowableInt32Array, type StateKeyTable } from './state-tables.js'

/** Returns the string or number that identifies an action: the model's `actionKey`, or else the action itself or its JSON. */
export function getActionKey<State, Action>(model: Model<State, Action>, action: Action): StateKey {
  if (model.actionKey !== undefined) return model.actionKey(action)
  return typeof action === 'string' || typeof action === 'number' ? action : JSON.stringify(action)
}

/** A path through a model. */
type ModelPath<State, Action> = Pick<Counterexample<State, Action>, 'initial' | 'path'>

/**
 * Returns the path through the states with these keys. It generates the successors of each state again, so that an exploration has to store
 * only the key of each state. If the keys belong to canonical states, the path still contains real states.
 */
export function reconstructPath<State, Action>(
  model: Model<State, Action>,
  keys: readonly StateKey[],
  canonical: (state: State) => State = (state) => state,
): ModelPath<State, Action> {
  const keyOf = (state: State): StateKey => model.key(canonical(state))
  const initial = model.initial().find((state) => keyOf(state) === keys[0])
  const path: Step<State, Action>[] = []
  let state = initial
  for (const key of keys.slice(1)) {
    if (state === undefined) break
    let found: Step<State, Action> | undefined
    model.successors(state, (action, next) => {
      if (found === undefined && keyOf(next) === key) found = { action, state: next }
    })
    state = found?.state
    if (found !== undefined) path.push(found)
  }
  if (initial === undefined || state === undefined) throw createNondeterminismError(model)
  return { initial, path }
}

const createNondeterminismError = ({ name }: { readonly name: string }): Error =>
  new TypeError(
    `the model "${name}" is not deterministic: successors and canonical must return the same result each time for the same state`,
  )

/** The parent of an initial state. */
export const NO_PARENT = -1

/**
 * Computes states of an exploration again, from the keys on their paths. It keeps the last path, because the next state of a
 * breadth-first search usually shares most of it.
 */
export class StateRecomputer<State, Action> {
  bytes = 0
  /** The states of the last path, with ascending indexes. */
  private readonly path: { readonly index: number; readonly state: State; readonly bytes: number }[] = []
  /** The successors of the state `parent` that are in the table, by their indexes. */
  private readonly children = new Map<number, { readonly state: State; readonly key: StateKey }>()
  private parent: number | undefined

  constructor(
    private readonly model: Model<State, Action>,
    private readonly parents: GrowableInt32Array,
    private readonly canonical: ((state: State) => State) | undefined,
    private readonly measure: (state: State, key: StateKey) => number,
  ) {}

  recompute(index: number, keys: StateKeyTable): State {
    const { path } = this
    const missing: number[] = []
    for (let at = index; ; at = this.parents.get(at)) {
      while (path.length > 0 && path[path.length - 1].index > at) this.bytes -= path.pop()!.bytes
      if (at === (path.at(-1)?.index ?? NO_PARENT)) break
      missing.push(at)
    }
    for (const at of missing.reverse()) {
      const child = this.listChildren(keys).get(at)
      if (child === undefined) throw createNondeterminismError(this.model)
      const bytes = this.measure(child.state, child.key)
      path.push({ index: at, state: child.state, bytes })
      this.bytes += bytes
    }
    return path[path.length - 1].state
  }

  /** Returns the successors of the last state of the path. Of several with one key it has the first, as the exploration had. */
  private listChildren(keys: StateKeyTable): StateRecomputer<State, Action>['children'] {
    const { model, children } = this
    const last = this.path.at(-1)
    const parent = last?.index ?? NO_PARENT
    if (parent === this.parent) return children
    this.parent = parent
    children.clear()
    const add = (generated: State): void => {
      const state = this.canonical ? this.canonical(generated) : generated
      const key = model.key(state)
      const index = keys.find(key)
      if (!children.has(index)) children.set(index, { state, key })
    }
    if (last) model.successors(last.state, (_, next) => add(next))
    else for (const state of model.initial()) add(state)
    return children
  }
}

/** Returns the tables of a model, unless its states or keys may differ from those that the tables know. */
export function getMatchingTables<State>(model: Model<State, any>): ModelTables<State> | undefined {
  const { tables } = model
  return tables?.key === model.key && tables.successors === model.successors ? tables : undefined
}

/** Returns the model with other initial states. */
export function replaceInitialStates<State, Action>(
  model: Model<State, Action>,
  initial: readonly State[],
): Model<State, Action> {
  const tables = getMatchingTables(model)
  const successors: Model<State, Action>['successors'] = (state, visit) => model.successors(state, visit)
  const key = (state: State): StateKey => model.key(state)
  return {
    name: model.name,
    properties: model.properties,
    initial: () => initial,
    successors,
    key,
    ...(tables && { tables: { ...tables, key, successors } }),
    within: (state) => model.within?.(state) !== false,
    describeAction: (action) => model.describeAction(action),
    describeState: (state) => model.describeState(state),
  }
}
