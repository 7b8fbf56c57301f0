import { guided, guidedBy } from './guided.js'
import { live } from './live.js'
import { probing } from './probing.js'
import { rounds } from './rounds.js'
import { pct, pos, random, swarm } from './scheduled.js'
import type { Strategy } from './strategy.js'
import { openNemeses } from '../live-faults.js'
import type { ScenarioOptions } from '../../scenario/index.js'
import { unknownWord } from '../../../engine/input/index.js'
import { hostingOf } from '../hosting.js'

/**
 * The portfolio's coverage-guided strategy, which learns from the first three of every ten seeds. Recording coverage slows a run, and three runs
 * give about as much information as nine.
 */
export const learner = guidedBy(swarm, 10, 3)

/**
 * Uses the strategies of a table in turn.
 *
 * @param first - the strategies of the first seeds, if they differ
 */
export function inTurn(name: string, table: readonly Strategy[], first = table): Strategy {
  const member = (seed: number): Strategy => first.at(seed) ?? table[seed % table.length]
  return {
    name,
    member,
    learnsFrom: (seed) => member(seed).learnsFrom?.(seed) ?? [],
    teaches: (seed) => learner.teaches!(seed) && member(seed - (seed % 10) + 9).learnsFrom !== undefined,
    plan: (seed, site) => member(seed).plan(seed, site),
  }
}

/** Strategies that draw a few separate faults before the run, weighted by how soon they find the mutants (docs/explanations/strategies.md). */
export const sparse: readonly Strategy[] = [swarm, swarm, swarm, swarm, pct, pos, random, swarm, pos, learner]

const links = live('links')
const outages = live('outages')
export const storm = live('storm')
export const reactive = live('reactive')

/** Strategies that draw many faults during the run, weighted by how soon they find published flaws (docs/explanations/strategies.md). */
export const dense: readonly Strategy[] = [
  storm,
  reactive,
  links,
  reactive,
  outages,
  reactive,
  storm,
  reactive,
  reactive,
  reactive,
]

/** The default strategies of earlier releases. Stored journals and studio links depend on the runs of their seeds. */
const firstPortfolio = inTurn('portfolio-1', sparse)
const secondPortfolio = inTurn('portfolio-2', [...sparse, ...dense])

/** Returns a portfolio that targets the links seen in a trial run. Its first seeds skip the trial run, so that single runs and small campaigns cost nothing extra. */
const aimedAfterFirstSeeds = (name: string, table: readonly Strategy[]): Strategy =>
  inTurn(
    name,
    table.map((strategy) => ({ ...strategy, needsUsage: true })),
    [...sparse, ...dense],
  )

const aimedSparse = [swarm, swarm, swarm, rounds, pct, pos, random, rounds, rounds, learner]

/** The dense strategies for servers that send each other nothing. Such servers have no leader, so `reactive` has little to react to. */
const denseOfClients = [storm, rounds, links, rounds, outages, rounds, rounds, rounds, reactive, rounds]

/** The positions in each block of twenty seeds at which `probing` replaces the strategy of `portfolio-3`. */
const PROBING = [1, 2, 9, 16, 18, 19]

const withProbing = (table: readonly Strategy[]): Strategy[] =>
  table.map((strategy, i) => (PROBING.includes(i) ? probing : strategy))

const thirdPortfolio = aimedAfterFirstSeeds('portfolio-3', [...aimedSparse, ...dense])

/** Generates the same plans as `portfolio`, but `Runner` adds no client load after the faults. */
const fourthPortfolio = aimedAfterFirstSeeds('portfolio-4', withProbing([...aimedSparse, ...dense]))

/** Uses all strategies in turn, because none of them finds every bug first. @public */
export const portfolio: Strategy = aimedAfterFirstSeeds('portfolio', withProbing([...aimedSparse, ...dense]))

/** The strategy that replaces a portfolio if the servers send each other nothing. */
export const portfoliosOfClients: ReadonlyMap<Strategy, Strategy> = new Map([
  [portfolio, aimedAfterFirstSeeds('portfolio', withProbing([...aimedSparse, ...denseOfClients]))],
  [fourthPortfolio, aimedAfterFirstSeeds('portfolio-4', withProbing([...aimedSparse, ...denseOfClients]))],
  [thirdPortfolio, aimedAfterFirstSeeds('portfolio-3', [...aimedSparse, ...denseOfClients])],
])

/** Returns the strategy for a scenario. If no generator can draw its faults, the portfolio uses all seeds for the other strategies. */
export function fitted(strategy: Strategy, parts: ScenarioOptions): Strategy {
  if (![portfolio, secondPortfolio, thirdPortfolio, fourthPortfolio].includes(strategy)) return strategy
  if (openNemeses(parts).length === 0) return firstPortfolio
  return strategy === secondPortfolio ? strategy : (hostingOf(parts).portfolio?.(parts) ?? strategy)
}

/** Injects one typical production incident per seed. Incidents apply only to hosted programs. */
const incidents: Strategy = {
  name: 'incidents',
  prepare: async (subject) => hostingOf(subject.parts).incidents?.prepare?.(subject) ?? {},
  plan: (seed, site) => (hostingOf(site.parts).incidents ?? swarm).plan(seed, site),
}

/** All strategies that the command line knows by name. @public */
export const strategies: readonly Strategy[] = [
  ...[portfolio, random, swarm, pct, pos, guided],
  ...[links, storm, reactive, outages, rounds, probing, incidents],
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
