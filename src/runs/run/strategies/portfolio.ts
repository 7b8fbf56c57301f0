import { guided, createGuidedStrategy } from './guided.js'
import { createLiveStrategy } from './live.js'
import { probingStrategy } from './probing.js'
import { roundsStrategy } from './rounds.js'
import { pct, pos, random, swarm } from './scheduled.js'
import type { Strategy } from './strategy.js'
import { getLiveNemeses } from '../live-faults.js'
import type { ScenarioOptions } from '../../scenario/index.js'
import { unknownWord } from '../../../engine/input/index.js'
import { getHosting } from '../hosting.js'

/**
 * The portfolio's coverage-guided strategy, which learns from the first three of every ten seeds. Recording coverage slows a run, and three runs
 * give about as much information as nine.
 */
export const guidedSwarm = createGuidedStrategy(swarm, 10, 3)

/**
 * Uses the strategies of a table in turn.
 *
 * @param first - the strategies of the first seeds, if they differ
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

/** Strategies that draw a few separate faults before the run, weighted by how soon they find the mutants (docs/explanations/strategies.md). */
export const SPARSE_STRATEGIES: readonly Strategy[] = [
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

/** Strategies that draw many faults during the run, weighted by how soon they find published flaws (docs/explanations/strategies.md). */
export const DENSE_STRATEGIES: readonly Strategy[] = [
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

/** The default strategies of earlier releases. Stored journals and studio links depend on the runs of their seeds. */
const firstPortfolio = createRoundRobin('portfolio-1', SPARSE_STRATEGIES)
const secondPortfolio = createRoundRobin('portfolio-2', [...SPARSE_STRATEGIES, ...DENSE_STRATEGIES])

/** Returns a portfolio that targets the links seen in a trial run. Its first seeds skip the trial run, so that single runs and small campaigns cost nothing extra. */
const createTargetedPortfolio = (name: string, table: readonly Strategy[]): Strategy =>
  createRoundRobin(
    name,
    table.map((strategy) => ({ ...strategy, needsUsage: true })),
    [...SPARSE_STRATEGIES, ...DENSE_STRATEGIES],
  )

const TARGETED_SPARSE_STRATEGIES = [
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

/** The dense strategies for servers that send each other nothing. Such servers have no leader, so `reactive` has little to react to. */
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

/** The positions in each block of twenty seeds at which `probing` replaces the strategy of `portfolio-3`. */
const PROBING_SEED_POSITIONS = [1, 2, 9, 16, 18, 19]

const withProbing = (table: readonly Strategy[]): Strategy[] =>
  table.map((strategy, i) => (PROBING_SEED_POSITIONS.includes(i) ? probingStrategy : strategy))

const thirdPortfolio = createTargetedPortfolio('portfolio-3', [
  ...TARGETED_SPARSE_STRATEGIES,
  ...DENSE_STRATEGIES,
])

/** Generates the same plans as `portfolio`, but `Runner` adds no client load after the faults. */
const fourthPortfolio = createTargetedPortfolio(
  'portfolio-4',
  withProbing([...TARGETED_SPARSE_STRATEGIES, ...DENSE_STRATEGIES]),
)

/** Uses all strategies in turn, because none of them finds every bug first. @public */
export const portfolio: Strategy = createTargetedPortfolio(
  'portfolio',
  withProbing([...TARGETED_SPARSE_STRATEGIES, ...DENSE_STRATEGIES]),
)

/** The strategy that replaces a portfolio if the servers send each other nothing. */
export const leaderlessPortfolios: ReadonlyMap<Strategy, Strategy> = new Map([
  [
    portfolio,
    createTargetedPortfolio(
      'portfolio',
      withProbing([...TARGETED_SPARSE_STRATEGIES, ...LEADERLESS_STRATEGIES]),
    ),
  ],
  [
    fourthPortfolio,
    createTargetedPortfolio(
      'portfolio-4',
      withProbing([...TARGETED_SPARSE_STRATEGIES, ...LEADERLESS_STRATEGIES]),
    ),
  ],
  [
    thirdPortfolio,
    createTargetedPortfolio('portfolio-3', [...TARGETED_SPARSE_STRATEGIES, ...LEADERLESS_STRATEGIES]),
  ],
])

/** Returns the strategy for a scenario. If no generator can draw its faults, the portfolio uses all seeds for the other strategies. */
export function adaptStrategy(strategy: Strategy, parts: ScenarioOptions): Strategy {
  if (![portfolio, secondPortfolio, thirdPortfolio, fourthPortfolio].includes(strategy)) return strategy
  if (getLiveNemeses(parts).length === 0) return firstPortfolio
  return strategy === secondPortfolio ? strategy : (getHosting(parts).portfolio?.(parts) ?? strategy)
}

/** Injects one typical production incident per seed. Incidents apply only to hosted programs. */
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
    incidentsStrategy,
  ],
  ...[firstPortfolio, secondPortfolio, thirdPortfolio, fourthPortfolio],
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

/** Resolves a strategy object or name. Default: the portfolio. @throws InputError for an unknown name @public */
export function chosen(strategy: Strategy | string | undefined): Strategy {
  return typeof strategy === 'string' ? strategyNamed(strategy) : (strategy ?? portfolio)
}
