import type { Sometimes } from 'seedbed'
import type { Outcome } from 'seedbed/protocols/atomic-commit'
import { commitSometimes, sometimesNoted } from '../atomic-commit/sometimes.js'

const hasOutcome =
  (outcome: Outcome) =>
  (data: { outcome: Outcome }): boolean =>
    data.outcome === outcome
const hasMixedFlag =
  (is: boolean) =>
  (data: { mixed: boolean }): boolean =>
    data.mixed === is

/** States that a campaign of two-phase commit must reach for adequate coverage. @internal */
export const twoPhaseSometimes: readonly Sometimes[] = [
  ...commitSometimes,
  sometimesNoted('a coordinator asked about what it had not decided before a crash', 'asked-of-unknown'),
]

/** States that a campaign with presumptions must reach as well. @internal */
export const presumptionSometimes: readonly Sometimes[] = [
  ...twoPhaseSometimes,
  sometimesNoted('a transaction forgotten', 'forgotten'),
]

/** States that a campaign with cooperative termination must reach as well. @internal */
export const cooperativeSometimes: readonly Sometimes[] = [
  ...twoPhaseSometimes,
  sometimesNoted('a participant in doubt that another could tell the decision', 'peer-told'),
]

/** States that a campaign with participants' heuristic decisions must reach. @internal */
export const heuristicSometimes: readonly Sometimes[] = [
  sometimesNoted('a participant in doubt committed alone: XA_HEURCOM', 'heuristic', hasOutcome('commit')),
  sometimesNoted('a participant in doubt rolled back alone: XA_HEURRB', 'heuristic', hasOutcome('abort')),
  sometimesNoted(
    'a mixed outcome reported to the coordinator: AC1 is broken, and known to be',
    'heuristic-reported',
    hasMixedFlag(true),
  ),
  sometimesNoted(
    'a lone decision that turned out to be the right one',
    'heuristic-reported',
    hasMixedFlag(false),
  ),
  sometimesNoted('a lone decision that a participant still knew after a crash', 'heuristic-recovered'),
  sometimesNoted('a lone decision forgotten, when an operator had seen it', 'heuristic-forgotten'),
]
