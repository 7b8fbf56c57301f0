import type { Sometimes } from 'seedbed'
import { commitSometimes, sometimesNoted } from '../atomic-commit/sometimes.js'

/** States that a campaign of Paxos Commit must reach to test it well. @internal */
export const paxosCommitSometimes: readonly Sometimes[] = [
  ...commitSometimes,
  sometimesNoted('a ballot of a leader, since ballot 0 came to nothing', 'ballot'),
]
