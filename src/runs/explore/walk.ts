import { invalidValue, rejectUnknownFields, unknownWord } from '../../engine/input/index.js'
import { RandomStreams, type RandomStream } from '../../engine/kernel/index.js'
import { guardModel } from './exploration-guard.js'
import { validateProperties, getInitialStates, visitSuccessors } from './model-validation.js'
import type { Counterexample, Model, Property, Step } from './model.js'

/** @public */
export interface WalkOptions {
  /** The seed, which determines all walks. */
  readonly seed: number
  /** The largest number of walks. Default: 1000. */
  readonly walks?: number
  /** The largest number of steps in one walk. Default: 100. */
  readonly steps?: number
  /** The property whose violation ends the search. Default: any. */
  readonly property?: string
}

/** The result of random walks. @public */
export interface Walks<State = unknown, Action = unknown> {
  /** The number of random walks that were made, including the one that found a violation. */
  readonly walks: number
  /** The total number of steps. */
  readonly steps: number
  /** The walk that ended in a violation, if there was one. */
  readonly counterexample?: Counterexample<State, Action>
}

/**
 * Walks randomly through a model until a property is violated that must always hold. Each step is chosen with equal probability from the
 * actions that change the state. Each walk has its own random stream. Walks can find violations in models that are too large to explore.
 * Use `shrinkPath` to shorten the path.
 *
 * @throws InputError for an unknown property or an invalid number
 *
 * @example
 * ```ts
 * import { buildModel, shrinkPath, walk } from 'seedbed/explore'
 * import { paxosSpec } from 'seedbed/protocols/paxos/specification'
 * const { model } = buildModel(paxosSpec, {}, 'duplicate-ballots')
 * const { counterexample } = walk(model, { seed: 1, property: 'agreement' })
 * shrinkPath(model, counterexample!).path.length // => 9
 * ```
 * @public
 */
export function walk<State, Action>(model: Model<State, Action>, options: WalkOptions): Walks<State, Action> {
  rejectUnknownFields('walk', options, { seed: true, walks: true, steps: true, property: true })
  const { seed, walks: most = 1000, steps: longest = 100, property } = options
  const judged = selectInvariants(model, property)
  for (const [name, value] of Object.entries({ walks: most, steps: longest }))
    if (!Number.isInteger(value) || value < 1) throw invalidValue(name, 'a positive integer', value)
  const streams = new RandomStreams(seed)
  let steps = 0
  return guardModel(model, () => {
    for (let walks = 1; walks <= most; walks++) {
      const counterexample = walkOnce(model, judged, longest, streams.get(`walk/${walks}`))
      steps += counterexample.path.length
      if (counterexample.property !== undefined)
        return { walks, steps, counterexample: { ...counterexample, property: counterexample.property } }
    }
    return { walks: most, steps }
  })
}

function selectInvariants<State, Action>(
  { name, properties }: Model<State, Action>,
  wanted: string | undefined,
): Property<State>[] {
  const always = validateProperties(properties).filter(({ kind }) => kind === 'always')
  if (wanted === undefined) return always
  const named = always.filter((property) => property.name === wanted)
  if (named.length > 0) return named
  const names = always.map((property) => property.name)
  throw unknownWord('property', wanted, names, `a property that "${name}" must always hold`)
}

function walkOnce<State, Action>(
  model: Model<State, Action>,
  judged: readonly Property<State>[],
  longest: number,
  random: RandomStream,
): Omit<Counterexample<State, Action>, 'property'> & { readonly property: string | undefined } {
  const initial = random.pick(getInitialStates(model))
  const path: Step<State, Action>[] = []
  let state = initial
  for (;;) {
    const violated = judged.find((property) => !property.holds(state))
    if (violated !== undefined) return { property: violated.name, initial, path }
    const key = model.key(state)
    const steps: Step<State, Action>[] = []
    visitSuccessors(model, state, (action, next) => {
      if (model.key(next) !== key) steps.push({ action, state: next })
    })
    if (steps.length === 0 || path.length === longest || model.within?.(state) === false)
      return { property: undefined, initial, path }
    const step = random.pick(steps)
    path.push(step)
    state = step.state
  }
}
