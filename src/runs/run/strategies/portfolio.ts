import { blackoutsStrategy, withBlackouts } from './blackouts.js'
import { guided, createGuidedStrategy } from './guided.js'
import { createLiveStrategy } from './live.js'
import { probingStrategy } from './probing.js'
import { roundsStrategy } from './rounds.js'
import { pct, pos, random, swarm } from './scheduled.js'
import type { Strategy } from './strategy.js'
import { getDeferrableNemeses } from '../live-faults.js'
import type { ScenarioOptions } from '../../scenario/index.js'
import { unknownWord } from '../../../engine/input/index.js'
import { getHosting } from '../hosting.js'

/**
 * The coverage-guided part of the default strategy. It mutates the plans of the first three of every ten seeds. Recording coverage slows a
 * run, and three runs give about as much information as nine.
 */
export const guidedSwarm = createGuidedStrategy(swarm, 10, 3)

/**
 * Creates a strategy that rotates through `table` by seed number.
 *
 * @param first - overrides the table for the seeds from 0 to `first.length - 1`
 */
export function createRoundRobin(name: string, table: readonly Strategy[], first = table): Strategy {
  const member = (seed: number): Strategy => first.at(seed) ?? table[seed % table.length]
  return {
    name,
    member,
    learnsFrom: (seed) => member(seed).learnsFrom?.(seed) ?? [],
    teaches: (seed) => guidedSwarm.teaches!(seed) && member(seed - (seed % 10) + 9).learnsFrom !== undefined,
    plan: (seed, site) => member(seed).plan(seed, site),
  }
}

/**
 * Strategies that plan a few separate faults before the run. Those that find deliberately planted bugs sooner are listed more often
 * (docs/explanations/strategies.md).
 */
export const FEW_FAULT_STRATEGIES: readonly Strategy[] = [
  swarm,
  swarm,
  swarm,
  swarm,
  pct,
  pos,
  random,
  swarm,
  pos,
  guidedSwarm,
]

const linksStrategy = createLiveStrategy('links')
const outagesStrategy = createLiveStrategy('outages')
export const stormStrategy = createLiveStrategy('storm')
export const reactiveStrategy = createLiveStrategy('reactive')

/**
 * Strategies that generate many faults during the run. Those that find published protocol bugs sooner are listed more often
 * (docs/explanations/strategies.md).
 */
export const MANY_FAULT_STRATEGIES: readonly Strategy[] = [
  stormStrategy,
  reactiveStrategy,
  linksStrategy,
  reactiveStrategy,
  outagesStrategy,
  reactiveStrategy,
  stormStrategy,
  reactiveStrategy,
  reactiveStrategy,
  reactiveStrategy,
]

/** The default strategies of earlier releases. They are kept because saved results and shared links rely on each seed giving the same run. */
const portfolioV1 = createRoundRobin('portfolio-1', FEW_FAULT_STRATEGIES)
const portfolioV2 = createRoundRobin('portfolio-2', [...FEW_FAULT_STRATEGIES, ...MANY_FAULT_STRATEGIES])

/**
 * Creates a rotation of strategies that aim their faults at the network links used in a profiling run. Seeds 0 to 19 use strategies that
 * need no profiling, so that short tests do not pay for that extra run.
 */
const createTargetedPortfolio = (name: string, table: readonly Strategy[]): Strategy =>
  createRoundRobin(
    name,
    table.map((strategy) => ({ ...strategy, needsUsage: true })),
    [...FEW_FAULT_STRATEGIES, ...MANY_FAULT_STRATEGIES],
  )

const TARGETED_FEW_FAULT_STRATEGIES = [
  swarm,
  swarm,
  swarm,
  roundsStrategy,
  pct,
  pos,
  random,
  roundsStrategy,
  roundsStrategy,
  guidedSwarm,
]

/**
 * Replaces `MANY_FAULT_STRATEGIES` if the servers send each other nothing. Such servers elect no leader, so the `reactive` strategy, which
 * injects faults at role changes, gets fewer seeds.
 */
const LEADERLESS_STRATEGIES = [
  stormStrategy,
  roundsStrategy,
  linksStrategy,
  roundsStrategy,
  outagesStrategy,
  roundsStrategy,
  roundsStrategy,
  roundsStrategy,
  reactiveStrategy,
  roundsStrategy,
]

/** The values of `seed % 20` that use the `probing` strategy, which times client requests to expose bad states. */
const PROBING_SEED_POSITIONS = [1, 2, 9, 16, 18, 19]

const insertProbingStrategy = (table: readonly Strategy[]): Strategy[] =>
  table.map((strategy, i) => (PROBING_SEED_POSITIONS.includes(i) ? probingStrategy : strategy))

const portfolioV3 = createTargetedPortfolio('portfolio-3', [
  ...TARGETED_FEW_FAULT_STRATEGIES,
  ...MANY_FAULT_STRATEGIES,
])

/** An earlier default strategy. It generates the same plans as `portfolio-5`, but gets no extra client traffic after the faults. */
const portfolioV4 = createTargetedPortfolio(
  'portfolio-4',
  insertProbingStrategy([...TARGETED_FEW_FAULT_STRATEGIES, ...MANY_FAULT_STRATEGIES]),
)

/** An earlier default strategy. It has no `blackouts`, and members always start in order. */
export const portfolioV5: Strategy = { ...portfolioV4, name: 'portfolio-5' }

/** The default strategy. It rotates through the other search strategies by seed, because none of them finds every bug first. @public */
export const portfolio: Strategy = withBlackouts(portfolioV5)

const leaderlessPortfolio = createTargetedPortfolio(
  'portfolio',
  insertProbingStrategy([...TARGETED_FEW_FAULT_STRATEGIES, ...LEADERLESS_STRATEGIES]),
)

/** Maps each default strategy to its variant for systems whose servers send each other no messages. */
export const leaderlessPortfolios: ReadonlyMap<Strategy, Strategy> = new Map([
  [portfolio, withBlackouts(leaderlessPortfolio)],
  [portfolioV5, leaderlessPortfolio],
  [portfolioV4, leaderlessPortfolio],
  [
    portfolioV3,
    createTargetedPortfolio('portfolio-3', [...TARGETED_FEW_FAULT_STRATEGIES, ...LEADERLESS_STRATEGIES]),
  ],
])

/**
 * Adapts a default strategy (portfolio) to a scenario; other strategies are unchanged. If the scenario's faults cannot be generated during
 * the run, all seeds use strategies that plan faults in advance.
 */
export function adaptStrategy(strategy: Strategy, parts: ScenarioOptions): Strategy {
  if (![portfolio, portfolioV2, portfolioV3, portfolioV4, portfolioV5].includes(strategy)) return strategy
  if (getDeferrableNemeses(parts).length === 0) return portfolioV1
  return strategy === portfolioV2
    ? strategy
    : (getHosting(parts).portfolio?.(parts, strategy === portfolio) ?? strategy)
}

/** Injects one typical production outage per seed. It applies only to real programs; other scenarios get the plans of `swarm`. */
const incidentsStrategy: Strategy = {
  name: 'incidents',
  prepare: async (subject) => getHosting(subject.parts).incidents?.prepare?.(subject) ?? {},
  plan: (seed, site) => (getHosting(site.parts).incidents ?? swarm).plan(seed, site),
}

/** All strategies that the command line knows by name. @public */
export const strategies: readonly Strategy[] = [
  ...[portfolio, random, swarm, pct, pos, guided],
  ...[
    linksStrategy,
    stormStrategy,
    reactiveStrategy,
    outagesStrategy,
    roundsStrategy,
    probingStrategy,
    blackoutsStrategy,
    incidentsStrategy,
  ],
  ...[portfolioV1, portfolioV2, portfolioV3, portfolioV4, portfolioV5],
]

/** Returns the strategy of that name. @throws InputError for an unknown name @public */
export function strategyNamed(name: string, field = 'strategy'): Strategy {
  const found = strategies.find((strategy) => strategy.name === name)
  if (found !== undefined) return found
  throw unknownWord(
    field,
    name,
    strategies.map((strategy) => strategy.name),
    'a strategy',
  )
}

/** Resolves a strategy object or name. Default: `portfolio`. @throws InputError for an unknown name @public */
export function chosen(strategy: Strategy | string | undefined): Strategy {
  return typeof strategy === 'string' ? strategyNamed(strategy) : (strategy ?? portfolio)
}
