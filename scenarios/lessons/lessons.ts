import type { Lesson } from 'seedbed/lab'
import { challenges } from './challenges.js'
import circuitBreaker from './circuit-breaker.js'
import commitBlocks from './commit-blocks.js'
import commitSucceeds from './commit-succeeds.js'
import linearizability from './linearizability.js'
import paxosAdoption from './paxos-adoption.js'
import paxosDuel from './paxos-duel.js'
import raftElection from './raft-election.js'
import raftFigure8 from './raft-figure-8.js'
import raftLogRepair from './raft-log-repair.js'
import raftStaleRead from './raft-stale-read.js'

/** The lessons and challenges of the studio, by name. @public */
export const lessons: Readonly<Record<string, Lesson>> = {
  'raft-election': raftElection,
  'raft-log-repair': raftLogRepair,
  'raft-figure-8': raftFigure8,
  'raft-stale-read': raftStaleRead,
  'paxos-adoption': paxosAdoption,
  'paxos-duel': paxosDuel,
  'commit-succeeds': commitSucceeds,
  'commit-blocks': commitBlocks,
  'circuit-breaker': circuitBreaker,
  linearizability,
  ...challenges,
}
