/**
 * Deprecated re-exports of `seedbed/explore`, so that existing imports from `seedbed/search` keep working.
 *
 * @packageDocumentation
 */

export {
  /** @deprecated Import it from `seedbed/explore`. */
  buildModel,
  /** @deprecated Import it from `seedbed/explore`. */
  explorable,
  /** @deprecated Import it from `seedbed/explore`. */
  explore,
  /** @deprecated Import it from `seedbed/explore`. */
  exploring,
  /** @deprecated Import it from `seedbed/explore`. */
  linearizableWorld,
  /** @deprecated Import it from `seedbed/explore`. */
  PlainStyleError,
  /** @deprecated Import it from `seedbed/explore`. */
  shrinkPath,
  /** @deprecated Import it from `seedbed/explore`. */
  walk,
  /** @deprecated Import it from `seedbed/explore`. */
  worldModel,
  /** @deprecated Import it from `seedbed/explore`. */
  type BuiltModel,
  /** @deprecated Import it from `seedbed/explore`. */
  type Counterexample,
  /** @deprecated Import it from `seedbed/explore`. */
  type EndedBy,
  /** @deprecated Import it from `seedbed/explore`. */
  type Explorable,
  /** @deprecated Import it from `seedbed/explore`. */
  type ExplorableDefinition,
  /** @deprecated Import it from `seedbed/explore`. */
  type Exploration,
  /** @deprecated Import it from `seedbed/explore`. */
  type ExplorationProgress,
  /** @deprecated Import it from `seedbed/explore`. */
  type ExploreOptions,
  /** @deprecated Import it from `seedbed/explore`. */
  type Ghosts,
  /** @deprecated Import it from `seedbed/explore`. */
  type Model,
  /** @deprecated Import it from `seedbed/explore`. */
  type ModelVariant,
  /** @deprecated Import it from `seedbed/explore`. */
  type Note,
  /** @deprecated Import it from `seedbed/explore`. */
  type Property,
  /** @deprecated Import it from `seedbed/explore`. */
  type SizeParameter,
  /** @deprecated Import it from `seedbed/explore`. */
  type Sizes,
  /** @deprecated Import it from `seedbed/explore`. */
  type StateKey,
  /** @deprecated Import it from `seedbed/explore`. */
  type Step,
  /** @deprecated Import it from `seedbed/explore`. */
  type TimerBudget,
  /** @deprecated Import it from `seedbed/explore`. */
  type Visit,
  /** @deprecated Import it from `seedbed/explore`. */
  type WalkOptions,
  /** @deprecated Import it from `seedbed/explore`. */
  type Walks,
  /** @deprecated Import it from `seedbed/explore`. */
  type WorldAction,
  /** @deprecated Import it from `seedbed/explore`. */
  type WorldBudgets,
  /** @deprecated Import it from `seedbed/explore`. */
  type WorldModel,
  /** @deprecated Import it from `seedbed/explore`. */
  type WorldModelOptions,
  /** @deprecated Import it from `seedbed/explore`. */
  type WorldNode,
  /** @deprecated Import it from `seedbed/explore`. */
  type WorldProperty,
  /** @deprecated Import it from `seedbed/explore`. */
  type WorldState,
  /** @deprecated Import it from `seedbed/explore`. */
  type WorldView,
} from '../explore/index.js'
