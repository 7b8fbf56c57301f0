import { multiPaxos, type MultiPaxosClass } from '../multi-paxos.js'
import { mutantsOf } from '../../common/mutants-of.js'

/**
 * Creates a mutant of Multi-Paxos: the servers of its scenario (default: `multi-paxos-leaders`), with one bug in
 * their class.
 */
export const mutant = mutantsOf('multi-paxos', 'multi-paxos-leaders', (server: MultiPaxosClass) =>
  multiPaxos.with(server),
)
