import type { Mutant } from 'seedbed'
import { acceptorMutants } from './acceptors.js'
import { persistenceMutants } from './persistence.js'
import { proposerMutants } from './proposers.js'

/** Known bugs in Multi-Paxos implementations. Each mutant changes a few lines. @internal */
export const multiPaxosMutants: readonly Mutant[] = [
  ...acceptorMutants,
  ...persistenceMutants,
  ...proposerMutants,
]
