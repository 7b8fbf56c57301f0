import type { Counterexample, Model, Step } from './model.js'
import { guardModel } from './exploration-guard.js'
import { explore } from './explore.js'
import { validateProperties } from './model-validation.js'
import { getActionKey, replaceInitialStates } from './model-paths.js'

/** The depth and state limits of the search for a shortcut from each state of a counterexample. The starting state has depth 1. */
const MAX_SHORTCUT_DEPTH = 4

const MAX_SHORTCUT_STATES = 1000

/**
 * Returns a shorter path to the same violation. It first removes steps, in long sequences and then one by one, together with later steps
 * that depend on them. Then it searches around every state on the path for a violation a few steps away. No single step of the result can
 * be removed. The same path always has the same result.
 *
 * @example
 * ```ts
 * import { explore, shrinkPath } from 'seedbed/explore'
 * import { PaxosSpecification } from 'seedbed/protocols/paxos/specification'
 * class Forgetful extends PaxosSpecification {
 *   protected override mayAccept() { return true }
 * }
 * const model = new Forgetful({ acceptors: 3, values: 2, ballots: 2 })
 * const { violations } = explore(model, { order: 'depth', stopAt: { property: 'agreement' } })
 * const found = violations.find(({ property }) => property === 'agreement')!
 * shrinkPath(model, found).path.length <= found.path.length // => true
 * ```
 * @public
 */
export function shrinkPath<State, Action>(
  model: Model<State, Action>,
  found: Counterexample<State, Action>,
): Counterexample<State, Action> {
  let best = found
  return guardModel(model, () => {
    for (;;) {
      const shorter = removeStepRanges(model, best) ?? findShortcut(model, best)
      if (shorter === undefined) return best
      best = shorter
    }
  })
}

/** Shortens a counterexample by deleting ranges of consecutive steps, long ranges first. Returns undefined if none can be deleted. */
function removeStepRanges<State, Action>(
  model: Model<State, Action>,
  found: Counterexample<State, Action>,
): Counterexample<State, Action> | undefined {
  let best = found
  for (let size = Math.max(1, best.path.length >> 1); size >= 1; size >>= 1) {
    let from = 0
    while (from < best.path.length) {
      const last = from + size
      const shorter = replayWithoutSteps(model, best, (i) => i >= from && i < last)
      if (shorter === undefined) from += size
      else best = shorter
    }
  }
  return best === found ? undefined : best
}

/** Searches a few steps around each state of a counterexample for a shorter way to violate the same property; undefined if there is none. */
function findShortcut<State, Action>(
  model: Model<State, Action>,
  { property, initial, path }: Counterexample<State, Action>,
): Counterexample<State, Action> | undefined {
  for (let taken = 0; taken < path.length; taken++) {
    const state = taken === 0 ? initial : path[taken - 1].state
    const depth = Math.min(MAX_SHORTCUT_DEPTH, path.length - taken)
    const { violations } = explore(replaceInitialStates(model, [state]), {
      depth,
      states: MAX_SHORTCUT_STATES,
      stopAt: { property },
    })
    const nearer = violations.find((one) => one.property === property)
    if (nearer !== undefined) return { property, initial, path: [...path.slice(0, taken), ...nearer.path] }
  }
  return undefined
}

/**
 * Returns the path without some steps, and without later steps that are then impossible. Returns undefined if the result has no violation
 * or is not shorter.
 */
function replayWithoutSteps<State, Action>(
  model: Model<State, Action>,
  { property, initial, path }: Counterexample<State, Action>,
  left: (step: number) => boolean,
): Counterexample<State, Action> | undefined {
  const { holds } = findInvariant(model, property)
  const taken: Step<State, Action>[] = []
  let state = initial
  if (!holds(state)) return path.length === 0 ? undefined : { property, initial, path: [] }
  for (const [i, { action }] of path.entries()) {
    if (left(i)) continue
    const step = applyAction(model, state, action)
    if (step === undefined) continue
    taken.push(step)
    state = step.state
    if (!holds(state)) return taken.length < path.length ? { property, initial, path: taken } : undefined
  }
  return undefined
}

/** Returns the step of an action from a state; undefined if the action is impossible or changes nothing. */
function applyAction<State, Action>(
  model: Model<State, Action>,
  state: State,
  wanted: Action,
): Step<State, Action> | undefined {
  const key = getActionKey(model, wanted)
  let found: Step<State, Action> | undefined
  model.successors(state, (action, next) => {
    if (found === undefined && getActionKey(model, action) === key) found = { action, state: next }
  })
  return found === undefined || model.key(found.state) === model.key(state) ? undefined : found
}

function findInvariant<State, Action>(
  { properties }: Model<State, Action>,
  name: string,
): { holds(this: void, state: State): boolean } {
  const property = validateProperties(properties).find((one) => one.name === name && one.kind === 'always')
  if (property === undefined) throw new TypeError(`the model has no property "${name}"`)
  return { holds: (state) => property.holds(state) }
}
