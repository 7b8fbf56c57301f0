import { explorable, type ModelVariant } from 'seedbed/explore'
import { Rm, type RmState, TCommit } from './tcommit.js'
import { TwoPhase, TwoPhaseCrashes, type TwoPhaseCrashesState } from './two-phase.js'

class HalfSuffices extends TwoPhaseCrashes {
  protected override mayCommit({ tmPrepared }: TwoPhaseCrashesState): boolean {
    let votes = 0
    for (let set = tmPrepared; set > 0; set >>= 1) votes += set & 1
    return 2 * votes >= this.n
  }
}

class VoteNotForced extends TwoPhaseCrashes {
  protected override forceVote(state: TwoPhaseCrashesState): TwoPhaseCrashesState {
    return state
  }
}

class PreparedTimesOutAndAborts extends TwoPhaseCrashes {
  protected override onTimeout(rm: RmState): RmState | undefined {
    return rm === Rm.prepared ? Rm.aborted : super.onTimeout(rm)
  }
}

class PreparedTimesOutAndCommits extends TwoPhaseCrashes {
  protected override onTimeout(rm: RmState): RmState | undefined {
    return rm === Rm.prepared ? Rm.committed : super.onTimeout(rm)
  }
}

class DecisionNotForced extends TwoPhaseCrashes {
  protected override forceDecision(state: TwoPhaseCrashesState): TwoPhaseCrashesState {
    return state
  }
}

const violates = 'agreement'

/** Known bugs in two-phase commit. Each variant changes one condition or one write to the log. @internal */
export const twoPhaseVariants: readonly ModelVariant<'n'>[] = [
  {
    name: 'half-suffices',
    summary:
      'The transaction manager commits once half of the resource managers are prepared: the others may abort.',
    violates,
    model: ({ n }) => new HalfSuffices(n),
  },
  {
    name: 'vote-not-forced',
    summary:
      'A resource manager votes before the vote is in its log: it forgets the vote in a crash, and aborts.',
    violates,
    model: ({ n }) => new VoteNotForced(n),
  },
  {
    name: 'prepared-times-out-and-aborts',
    summary: 'A prepared resource manager waits too long for the decision, and aborts.',
    violates,
    model: ({ n }) => new PreparedTimesOutAndAborts(n),
  },
  {
    name: 'prepared-times-out-and-commits',
    summary: 'A prepared resource manager waits too long for the decision, and commits.',
    violates,
    model: ({ n }) => new PreparedTimesOutAndCommits(n),
  },
  {
    name: 'decision-not-forced',
    summary:
      'The transaction manager sends its decision before it is in its log: after a crash it decides anew.',
    violates,
    model: ({ n }) => new DecisionNotForced(n),
  },
]

const n = { byDefault: 3, least: 2, most: 9, meaning: 'resource managers' }

/** The specification of transaction commit, for `seedbed explore`. @public */
export const tcommitSpec = explorable({
  name: 'tcommit-spec',
  summary: 'Transaction commit without a protocol: resource managers prepare, and commit or abort together.',
  parameters: { n },
  model: (sizes) => new TCommit(sizes.n),
})

/** The specification of two-phase commit, for `seedbed explore`. @public */
export const twoPhaseSpec = explorable({
  name: 'two-phase-spec',
  summary: 'Two-phase commit in atomic steps, over messages that are never lost and never removed.',
  parameters: { n },
  model: (sizes) => new TwoPhase(sizes.n),
})

/** The specification of two-phase commit with crashes, and its faulty variants, for `seedbed explore`. @public */
export const twoPhaseCrashes = explorable({
  name: 'two-phase-crashes',
  summary: 'Two-phase commit with crashes, forced log records and timeouts.',
  parameters: { n },
  model: (sizes) => new TwoPhaseCrashes(sizes.n),
  variants: twoPhaseVariants,
})
