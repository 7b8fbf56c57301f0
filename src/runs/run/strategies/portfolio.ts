import { clusterOf } from '../../../engine/kernel/member-state.js'
import { guided, guidedBy } from './guided.js'
import { everyKind, incidentsBy, namedKinds } from '../../../services/runs/incidents/strategy.js'
import { live } from './live.js'
import { rounds } from './rounds.js'
import { pct, pos, random, swarm } from './scheduled.js'
import type { Strategy } from './strategy.js'
import { openNemeses } from '../live-faults.js'
import { hostsPrograms } from '../programs.js'
import type { ScenarioOptions } from '../../scenario/index.js'
import { unknownWord } from '../../../engine/input/index.js'

/**
 * Learns from the first three seeds of each ten. Recording coverage makes a run longer, and three runs give about as much information as
 * nine.
 */
const learner = guidedBy(swarm, 10, 3)

/**
 * Uses the strategies of a table in turn.
 *
 * @param first - the strategies of the first seeds, if they differ
 */
function inTurn(name: string, table: readonly Strategy[], first = table): Strategy {
  const member = (seed: number): Strategy => first.at(seed) ?? table[seed % table.length]
  return {
    name,
    member,
    learnsFrom: (seed) => member(seed).learnsFrom?.(seed) ?? [],
    teaches: (seed) => seed % table.length < sparse.length && learner.teaches!(seed),
    plan: (seed, site) => member(seed).plan(seed, site),
  }
}

/** Strategies that draw a few separate faults before the run, weighted by how soon they find the mutants (docs/explanations/strategies.md). */
const sparse: readonly Strategy[] = [swarm, swarm, swarm, swarm, pct, pos, random, swarm, pos, learner]

const [links, storm, reactive, outages] = (['links', 'storm', 'reactive', 'outages'] as const).map(live)

/** Strategies that draw many faults during the run, weighted by how soon they find published flaws (docs/explanations/strategies.md). */
const dense: readonly Strategy[] = [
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

/** The defaults of earlier releases. Their journals and studio links depend on these seeds. */
const firstPortfolio = inTurn('portfolio-1', sparse)
const secondPortfolio = inTurn('portfolio-2', [...sparse, ...dense])

/** The first seeds need no trial run before them, so that a single run and a small campaign cost nothing more. */
const aimedAfterFirstSeeds = (table: readonly Strategy[]): Strategy =>
  inTurn(
    'portfolio',
    table.map((strategy) => ({ ...strategy, needsUsage: true })),
    [...sparse, ...dense],
  )

const aimedSparse = [swarm, swarm, swarm, rounds, pct, pos, random, rounds, rounds, learner]

/** Uses all strategies in turn, because none of them finds every bug first. @public */
export const portfolio: Strategy = aimedAfterFirstSeeds([...aimedSparse, ...dense])

/** The default for servers that send each other nothing. They have no leader, so `reactive` has little to react to. */
export const portfolioOfClients = aimedAfterFirstSeeds([
  ...aimedSparse,
  ...[storm, rounds, links, rounds, outages, rounds, rounds, rounds, reactive, rounds],
])

/** The default for programs. TCP hides most of what `rounds` does. */
export const portfolioWithoutIncidents = inTurn('portfolio', [...sparse, ...dense])

/** The default for a cluster with a view. Its seeds cost much, so those that react to the view come early. */
const portfolioOfClusters = inTurn('portfolio', [
  ...[swarm, swarm, swarm, reactive, reactive, storm, reactive, pos, reactive, learner],
  ...dense,
])

/** The seeds among each twenty that have an incident. The seeds from which others learn are not among them. */
const WITH_INCIDENT = [3, 5, 7, 11, 13, 15, 17, 18]

/** The seeds for the kinds that a fault model names. Their usual strategies have other seeds too. */
const WITH_NAMED_INCIDENT = [8, 16, 19]

function withIncidents(
  table: readonly Strategy[],
  seeds: readonly number[],
  kindsOf?: typeof namedKinds,
): Strategy[] {
  const incident = incidentsBy(
    (seed) => Math.floor(seed / 20) * seeds.length + seeds.indexOf(seed % 20),
    kindsOf,
  )
  return table.map((usual, i) => (seeds.includes(i) ? incident : usual))
}

const ofPrograms = withIncidents([...sparse, ...dense], WITH_INCIDENT)

/** The defaults for programs that depend on servers. */
const portfolioOfPrograms = inTurn('portfolio', ofPrograms)
const portfolioWithNamedKinds = inTurn(
  'portfolio',
  withIncidents(ofPrograms, WITH_NAMED_INCIDENT, namedKinds),
)

/** Returns whether a fitted strategy is a default with incidents. */
export const drawsIncidents = (strategy: Strategy): boolean =>
  strategy === portfolioOfPrograms || strategy === portfolioWithNamedKinds

/** Returns the strategy for a scenario. If no generator can draw its faults, the portfolio uses all seeds for the other strategies. */
export function fitted(strategy: Strategy, parts: ScenarioOptions): Strategy {
  if (strategy !== portfolio && strategy !== secondPortfolio) return strategy
  const { faults, faultModel } = parts
  if (openNemeses(parts).length === 0) return firstPortfolio
  if (strategy === secondPortfolio) return strategy
  const isDefault =
    typeof faults === 'function' && faults.isPlain === true && faultModel?.hasIncidents === true
  if (!hostsPrograms(parts)) return portfolio
  if (!isDefault && clusterOf(parts.servers.process)?.hasView) return portfolioOfClusters
  if (!isDefault) return portfolioWithoutIncidents
  return parts.clients && namedKinds(parts).length > 0 ? portfolioWithNamedKinds : portfolioOfPrograms
}

/** All strategies that the command line knows by name. @public */
export const strategies: readonly Strategy[] = [
  ...[portfolio, random, swarm, pct, pos, guided],
  ...[
    links,
    storm,
    reactive,
    outages,
    rounds,
    incidentsBy((seed) => seed, everyKind),
    firstPortfolio,
    secondPortfolio,
  ],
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

/** Returns a strategy that is given as an object, by name, or not at all. @throws InputError for an unknown name @public */
export function chosen(strategy: Strategy | string | undefined): Strategy {
  return typeof strategy === 'string' ? strategyNamed(strategy) : (strategy ?? portfolio)
}
