import type { Exploration, ExplorationProgress, ExploreOptions, Model } from './model.js'
import { guardModel } from './exploration-guard.js'
import { Explorer } from './explorer.js'
import { replaceInitialStates } from './model-paths.js'
import { serializeState } from './state-sample.js'

/** The number of explored states between two checks of the abort signal. */
const PROGRESS_INTERVAL = 1 << 10

/**
 * The state limit of the second exploration. That one runs if the model's `key` gave different states the same key, and compares states by
 * their full contents instead. The limit is raised to the state count of the first exploration.
 */
const MAX_STATES_KEYED_BY_CONTENT = 50_000

/**
 * Runs the model checker: visits each reachable state once, and checks the properties in it. The same model and options give the same
 * result. By default, exploration ends with the first violation. In breadth-first order, the counterexample is as short as possible.
 *
 * @throws InputError for an invalid option or model, or an invalid return value of the model's functions; PlainStyleError if
 * the model uses a promise, a real timer, the real clock or real randomness
 *
 * @example
 * ```ts
 * import { explore } from 'seedbed/explore'
 * import { TCommit } from 'seedbed/protocols/two-phase-commit/specification'
 * const { states, generated, depth } = explore(new TCommit(3))
 * const counts = [states, generated, depth]
 * counts // => [34, 94, 7]
 * ```
 * @public
 */
export function explore<State, Action>(
  model: Model<State, Action>,
  options: ExploreOptions & { readonly onProgress?: (progress: ExplorationProgress) => void } = {},
): Exploration<State, Action> {
  const exploration = exploring(model, options)
  for (;;) {
    const { done, value } = exploration.next()
    if (done) return value
    options.onProgress?.(value)
  }
}

/**
 * Runs the model checker like `explore`, but pauses after each batch of states. The generator yields the progress, so that its caller can
 * do other work in between, and end the exploration with the signal.
 *
 * @throws InputError for an option that is invalid for this model
 *
 * @example
 * ```ts
 * import { exploring } from 'seedbed/explore'
 * import { TwoPhase } from 'seedbed/protocols/two-phase-commit/specification'
 * const portions = [...exploring(new TwoPhase(4))].map(({ states }) => states)
 * portions.length // => 1
 * ```
 * @public
 */
export function* exploring<State, Action>(
  model: Model<State, Action>,
  options: ExploreOptions = {},
): Generator<ExplorationProgress, Exploration<State, Action>, void> {
  const { first, hasMerged } = yield* exploreFirst(model, options)
  if (first.violations.length > 0 || first.endedBy === 'interrupted') return first
  if (model.refine?.()) return yield* exploreInBatches(model, new Explorer(model, options), options)
  if (!hasMerged) return first
  // The model's `key` gave different states the same key, so explore again and compare full contents. The key may omit fields on purpose,
  // and with them the state space may be infinite. So this pass is bounded, and its result is used only if it finds a violation.
  const states = Math.min(options.states ?? Infinity, Math.max(MAX_STATES_KEYED_BY_CONTENT, first.states))
  const exact = { ...options, states, order: 'breadth', symmetry: false, reduction: false } as const
  const second = yield* exploreInBatches(model, new Explorer(keyByContents(model), exact), options)
  return second.violations.length > 0 ? second : first
}

/** Runs the first exploration. Its memory is free after the return, so that a second one fits the same budget. */
function* exploreFirst<State, Action>(
  model: Model<State, Action>,
  options: ExploreOptions,
): Generator<ExplorationProgress, { first: Exploration<State, Action>; hasMerged: boolean }, void> {
  const explorer = new Explorer(model, options)
  const first = yield* exploreInBatches(model, explorer, options)
  return { first, hasMerged: explorer.hasMerged }
}

function* exploreInBatches<State, Action>(
  model: Model<State, Action>,
  explorer: Explorer<State, Action>,
  { signal }: ExploreOptions,
): Generator<ExplorationProgress, Exploration<State, Action>, void> {
  let count = 0
  const expandBatch = (): boolean => {
    if (count === 0) explorer.begin()
    while (explorer.expandNext()) if (++count % PROGRESS_INTERVAL === 0) return true
    return false
  }
  while (guardModel(model, expandBatch)) {
    yield explorer.progress()
    if (signal?.aborted) explorer.interrupt()
  }
  return explorer.result()
}

/** Returns a copy of the model whose keys include the full contents of each state. */
function keyByContents<State, Action>(model: Model<State, Action>): Model<State, Action> {
  return {
    ...replaceInitialStates(model, model.initial()),
    key: (state) => `${model.key(state)} ${serializeState(state)}`,
  }
}
