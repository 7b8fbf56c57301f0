import { sometimes, type Sometimes } from 'seedbed'
import { sometimesFault } from 'seedbed/check'
import type { Outcome, Vote } from './messages.js'

/** Creates a state that is reached when a server sends this note. @internal */
export function sometimesNoted(
  name: string,
  note: string,
  of: (data: any) => boolean = () => true,
): Sometimes {
  return sometimes(name, () => ({ kinds: [note], noted: (_node, _kind, data) => of(data) }))
}

const hasOutcome =
  (outcome: Outcome) =>
  (data: { outcome: Outcome }): boolean =>
    data.outcome === outcome
const hasVote =
  (vote: Vote) =>
  (data: { vote: Vote }): boolean =>
    data.vote === vote

/** States that a campaign of every commit protocol must reach. @internal */
export const commitSometimes: readonly Sometimes[] = [
  sometimesNoted('a transaction committed', 'learned', hasOutcome('commit')),
  sometimesNoted('a transaction aborted after votes were asked for', 'learned', hasOutcome('abort')),
  sometimesNoted('a participant voted no', 'voted', hasVote('no')),
  sometimesNoted('a participant had only read', 'voted', hasVote('read-only')),
  sometimesNoted('work refused, since others held the records', 'refused'),
  sometimesNoted('a participant that had not voted aborted alone', 'abandoned'),
  sometimesNoted('a prepared participant that had to ask what was decided', 'in-doubt'),
  sometimesFault('a crash between two effects of one handler', 'crash:between-effects'),
]
