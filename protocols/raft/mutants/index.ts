import type { Mutant } from 'seedbed'
import { persistenceMutants } from './persistence.js'
import { electionMutants } from './elections.js'
import { replicationMutants } from './replication.js'
import { clientMutants } from './clients.js'
import { readMutants } from './reads.js'
import { membershipMutants } from './membership.js'

/** Known bugs in Raft implementations. Each mutant changes a few lines. @internal */
export const raftMutants: readonly Mutant[] = [
  ...persistenceMutants,
  ...electionMutants,
  ...replicationMutants,
  ...clientMutants,
  ...readMutants,
  ...membershipMutants,
]
