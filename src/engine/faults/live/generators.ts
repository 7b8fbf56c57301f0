import { clientOutages, serverOutage } from './outages.js'
import {
  amnesia,
  anyReactions,
  freshReceivers,
  quickTakeovers,
  falseStarts,
  leaderOutages,
  interruptions,
  lostFollowers,
  silences,
  takeovers,
} from './reactions.js'
import { badNetwork, linkPeriods, nodePeriods, partitionPeriods } from './periods.js'
import { bareQuorums, jitter, lostAnswerers, weakTypes } from './round-trips.js'
import type { Generator } from './run-context.js'
import { byRole, heldUnderWay, strikes } from './strikes.js'

const storm = badNetwork(1)
const noise = badNetwork(0.5)
const restarts = nodePeriods([
  strikes.restart,
  strikes.restart,
  strikes.crash,
  strikes.interrupt,
  ...byRole.suspendNode,
  ...byRole.interruptNode,
])
const machines = nodePeriods(byRole.degradeNode)

/** Starts each generator with its probability, so that runs have different combinations. */
function mixOf(...parts: readonly (readonly [probability: number, generator: Generator])[]): Generator {
  return (context) => {
    for (const [probability, generator] of parts) if (context.random.chance(probability)) generator(context)
  }
}

/** Returns a fault generator that starts one of the given generators at random. */
function oneOf(...all: readonly Generator[]): Generator {
  return (context) => context.random.pick(all)(context)
}

// Reactive faults need role changes to react to, so each is combined with faults that target the leader.
const leaderFaults = oneOf(leaderOutages, leaderOutages, silences)
const successions = mixOf([1, takeovers], [1, leaderOutages], [0.15, interruptions])
const doubts = mixOf([1, amnesia], [1, oneOf(silences, silences, silences, leaderOutages)])
const halfDone = mixOf([1, interruptions], [1, leaderFaults])
const anything = mixOf([1, anyReactions], [0.85, leaderFaults])

const oneReaction = oneOf(successions, successions, doubts, doubts, halfDone, anything, anything)
const quickSuccessions = mixOf([1, quickTakeovers], [1, leaderOutages])
const brokenPromises = mixOf([1, freshReceivers], [1, oneOf(lostFollowers, lostFollowers, silences)])
const lateNews = mixOf([1, falseStarts], [1, oneOf(silences, lostFollowers)])

const lateAndLost = oneOf(jitter, weakTypes, mixOf([1, jitter], [1, weakTypes]))

/** Starts a random generator that loses or delays individual messages, among those whose fault kinds are allowed. */
const singleMessages: Generator = (context) => {
  const { scope } = context
  const choices = [
    ...(scope.allows('loss') || scope.allows('reorder') ? [lateAndLost] : []),
    ...(scope.allows(heldUnderWay.kind) ? [mixOf([1, bareQuorums], [0.3, jitter])] : []),
  ]
  oneOf(...(choices.length > 0 ? choices : [linkPeriods]))(context)
}

/** Starts faults whose damage only a specific request reveals. If the servers exchange no messages, there is no leader to target. */
const beforeProbes: Generator = (context) => {
  const ofMemory = oneOf(brokenPromises, lateNews)
  const ofLeaders = [ofMemory, ofMemory, ofMemory, oneOf(lostAnswerers, quickSuccessions), oneReaction]
  oneOf(...(context.scope.needsClients ? [lostAnswerers, singleMessages, oneReaction] : ofLeaders))(context)
}

/** The generators that draw faults while a run is in progress. */
export const generators = {
  links: mixOf([1, linkPeriods], [0.5, restarts], [0.3, leaderOutages], [0.15, machines]),
  storm: mixOf([1, storm], [0.6, restarts], [0.3, partitionPeriods], [0.15, machines]),
  rounds: mixOf([1, singleMessages], [0.3, restarts], [0.1, machines]),
  reactive: mixOf([1, oneReaction], [0.2, noise]),
  probing: mixOf([1, beforeProbes], [0.1, machines]),
  outages: mixOf(
    [0.7, clientOutages],
    [0.7, serverOutage],
    [0.3, noise],
    [0.3, leaderOutages],
    [0.3, restarts],
  ),
} satisfies Record<string, Generator>

export type GeneratorName = keyof typeof generators
