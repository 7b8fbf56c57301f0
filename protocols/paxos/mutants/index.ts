import type { Mutant } from 'seedbed'
import { acceptorMutants } from './acceptors.js'
import { proposerMutants } from './proposers.js'

/** Known bugs in Paxos implementations. Each mutant changes one method. @internal */
export const paxosMutants: readonly Mutant[] = [...acceptorMutants, ...proposerMutants]
