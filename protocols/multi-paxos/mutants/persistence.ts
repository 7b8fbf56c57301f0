import { CorruptRecordError, type Mutant } from 'seedbed'
import { LOWEST } from '../../paxos/messages.js'
import { MultiPaxos } from '../multi-paxos.js'
import type { Snapshot, Vote } from '../storage.js'
import { mutant } from './define.js'
import type { MembershipChange } from '../configurations.js'

const scenario = 'multi-paxos-membership'

export const persistenceMutants: readonly Mutant[] = [
  mutant(
    {
      name: 'slot-crash-forgets-promise',
      summary: 'an acceptor forgets its promises in a restart, and accepts lower ballots again',
      source:
        'Lamport, "Paxos Made Simple", §2.5: "an acceptor records its intended response in stable storage before actually sending"',
      caughtBy: 'promises-kept',
      difficulty: 'd1',
    },
    class extends MultiPaxos {
      protected override persistPromise(): void {}
    },
  ),
  mutant(
    {
      name: 'slot-crash-forgets-votes',
      summary: 'an acceptor forgets its votes in a restart',
      source: 'Lamport, "Paxos Made Simple", §2.5',
      caughtBy: 'votes-kept',
      difficulty: 'd1',
    },
    class extends MultiPaxos {
      protected override persistVotes(): void {}
    },
  ),
  mutant(
    {
      name: 'accepted-before-flush',
      summary: 'an acceptor reports its vote before it is on disk',
      source:
        'Chandra, Griesemer & Redstone, "Paxos Made Live", §4.1: writes are flushed before messages are sent',
      caughtBy: 'votes-kept',
      difficulty: 'd1',
    },
    class extends MultiPaxos {
      protected override persistVotes(votes: readonly Vote[]): void {
        for (const vote of votes) this.storage.appendVote(vote)
      }
    },
  ),
  mutant(
    {
      name: 'rejoins-empty',
      summary: 'an acceptor with a damaged disk starts without its state, and votes at once',
      source:
        'Chandra, Griesemer & Redstone, "Paxos Made Live", §5.1; Michael, Ports, Sharma & Szekeres, "Recovering Shared Objects Without Stable Storage" (2017); palantir/atlasdb issue 1508 (2017)',
      caughtBy: 'votes-kept',
      difficulty: 'd1',
      scenario: 'multi-paxos-kv',
    },
    class extends MultiPaxos {
      protected override restore(): void {
        try {
          super.restore()
        } catch (error) {
          if (!(error instanceof CorruptRecordError)) throw error
          this.promised = LOWEST
          this.storage.writePromise(LOWEST)
          this.votes.dropUpTo(Infinity)
          this.storage.replaceVotes([])
          this.env.disk.replace('snapshot', [])
          this.snapshot = null
          this.storage.flush()
        }
      }
    },
  ),
  mutant(
    {
      name: 'drops-votes-first',
      summary:
        'votes are deleted before the snapshot that replaces them is on disk: a crash in between loses both',
      source:
        'Chandra, Griesemer & Redstone, "Paxos Made Live", §5.5: the log is truncated once the snapshot is complete',
      caughtBy: 'votes-kept',
      difficulty: 'd2',
    },
    class extends MultiPaxos {
      protected override save(snapshot: Snapshot): void {
        this.dropVotes(snapshot.slot)
        super.save(snapshot)
      }
    },
  ),
  mutant(
    {
      name: 'change-holds-at-once',
      summary:
        'a change of the acceptors takes effect in the next slot, in which the leader may already have asked the old ones',
      source:
        'Lamport, "Paxos Made Simple", §3: the servers of instance i + α are those after command i; Lamport, Malkhi & Zhou, "Reconfiguring a State Machine" (2010)',
      caughtBy: 'learned-is-chosen',
      difficulty: 'd1',
      scenario,
    },
    class extends MultiPaxos {
      protected override changeMembership(change: MembershipChange): boolean {
        return this.configurations.change(change, this.lastApplied + 1)
      }
    },
  ),
  mutant(
    {
      name: 'new-acceptors-unasked',
      summary:
        'a leader proposes to new acceptors that have not promised anything, and may have voted for other leaders',
      source:
        'Lamport, Malkhi & Zhou, "Reconfiguring a State Machine" (2010): phase 1 is of every configuration that is in force',
      caughtBy: 'votes-safe',
      difficulty: 'd2',
      scenario,
    },
    class extends MultiPaxos {
      protected override mayProposeIn(slot: number): boolean {
        return slot <= this.lastApplied + this.settings.window
      }
    },
  ),
  mutant(
    {
      name: 'proposes-beyond-window',
      summary: 'a leader proposes more than α slots ahead, where it cannot know the acceptors',
      source: 'van Renesse & Altinbuken, "Paxos Made Moderately Complex", §2.1: WINDOW',
      caughtBy: 'learned-is-chosen',
      difficulty: 'd1',
      scenario,
    },
    class extends MultiPaxos {
      protected override mayProposeIn(slot: number): boolean {
        return this.havePromised(this.configurations.of(slot))
      }
    },
  ),
  mutant(
    {
      name: 'votes-never-dropped',
      scenario: 'multi-paxos-kv',
      summary: 'a snapshot does not replace the votes for its slots: disk and memory grow without limit',
      source:
        'Chandra, Griesemer & Redstone, "Paxos Made Live", §5.5: snapshots make old log entries unnecessary',
      caughtBy: 'votes-dropped',
      difficulty: 'd0',
    },
    class extends MultiPaxos {
      protected override dropVotes(): void {}
    },
  ),
]
