import type { PaxosClass } from '../paxos.js'
import { paxosRegisters } from '../registers.js'
import { mutantsOf } from '../../common/mutants-of.js'

/**
 * Creates a mutant of Paxos: the servers of its scenario (default: `paxos-registers`), with one bug in their class.
 */
export const mutant = mutantsOf('paxos', 'paxos-registers', (server: PaxosClass) =>
  paxosRegisters.with(server),
)
