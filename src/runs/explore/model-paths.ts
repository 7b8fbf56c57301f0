import type { Counterexample, Model, StateKey, Step } from './model.js'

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
  if (initial === undefined || state === undefined)
    throw new TypeError(
      `the model "${model.name}" is not deterministic: successors and canonical must return the same result each time for the same state`,
    )
  return { initial, path }
}

/** Returns the model with other initial states. */
export function replaceInitialStates<State, Action>(
  model: Model<State, Action>,
  initial: readonly State[],
): Model<State, Action> {
  return {
    name: model.name,
    properties: model.properties,
    initial: () => initial,
    successors: (state, visit) => model.successors(state, visit),
    key: (state) => model.key(state),
    within: (state) => model.within?.(state) !== false,
    describeAction: (action) => model.describeAction(action),
    describeState: (state) => model.describeState(state),
  }
}
