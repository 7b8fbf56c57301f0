import type { RaftOptions } from '../options.js'
import { raft, type RaftClass } from '../raft.js'
import { mutantsOf } from '../../common/mutants-of.js'

/**
 * Creates a mutant of Raft: the servers of its scenario (default: `raft-kv`), with one bug in their class.
 *
 * @param options - the options that the mistake requires; all others are those of the scenario
 */
export const mutant = mutantsOf('raft', 'raft-kv', (server: RaftClass, options?: Partial<RaftOptions>) =>
  raft.with(server, options),
)
