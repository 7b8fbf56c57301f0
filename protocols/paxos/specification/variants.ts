import { explorable, type ModelVariant, type Visit } from 'seedbed/explore'
import { PaxosSpecification, type Promised } from './paxos-specification.js'
import {
  NONE,
  type PaxosSizes,
  type PaxosSpecAction,
  type PaxosSpecState,
  type SpecAcceptor,
} from './state.js'

class IgnoresAcceptedValue extends PaxosSpecification {
  protected override showsSafe(): boolean {
    return true
  }
}

class PromiseNotRecorded extends PaxosSpecification {
  protected override promised({ maxBal }: SpecAcceptor): number {
    return maxBal
  }
}

class AcceptsLowerBallot extends PaxosSpecification {
  protected override mayAccept(): boolean {
    return true
  }
}

class PromiseOmitsVote extends PaxosSpecification {
  protected override told(): Promised {
    return { maxVBal: NONE, maxVal: NONE }
  }
}

class DuplicateBallots extends PaxosSpecification {
  protected override mayPropose(): boolean {
    return true
  }
}

class QuorumOfHalf extends PaxosSpecification {
  protected override quorumSize(): number {
    return Math.max(1, Math.floor(this.sizes.acceptors / 2))
  }
}

/** A model in which an acceptor can crash. The crash and the recovery from disk are one step. */
abstract class Crashing extends PaxosSpecification {
  override successors(state: PaxosSpecState, visit: Visit<PaxosSpecState, PaxosSpecAction>): void {
    super.successors(state, visit)
    state.acceptors.forEach((own, acceptor) => {
      const acceptors = state.acceptors.with(acceptor, this.recovered(own))
      visit({ type: 'Crash', acceptor }, { ...state, acceptors })
    })
  }

  protected abstract recovered(own: SpecAcceptor): SpecAcceptor
}

class CrashForgetsPromise extends Crashing {
  protected override recovered(own: SpecAcceptor): SpecAcceptor {
    return { ...own, maxBal: own.maxVBal }
  }
}

class CrashForgetsVote extends Crashing {
  protected override recovered(own: SpecAcceptor): SpecAcceptor {
    return { ...own, maxVBal: NONE, maxVal: NONE }
  }
}

const violates = 'agreement'
const createVariant = (
  name: string,
  summary: string,
  Mistaken: new (sizes: PaxosSizes) => PaxosSpecification,
  parameters?: Partial<PaxosSizes>,
): ModelVariant<keyof PaxosSizes> => ({
  name,
  summary,
  violates,
  ...(parameters && { parameters }),
  model: (sizes) => new Mistaken(sizes),
})

/** Known bugs in Paxos. Each variant changes one condition or one part of the state. @internal */
export const paxosVariants: readonly ModelVariant<keyof PaxosSizes>[] = [
  createVariant(
    'ignores-accepted-value',
    'A proposer asks for votes for its own value, even if the promises contain votes.',
    IgnoresAcceptedValue,
  ),
  createVariant('promise-not-recorded', 'An acceptor does not record its promises.', PromiseNotRecorded),
  createVariant(
    'accepts-lower-ballot',
    'An acceptor votes in a ballot below the one it has promised.',
    AcceptsLowerBallot,
  ),
  createVariant(
    'promise-omits-vote',
    'An acceptor promises without reporting its last vote.',
    PromiseOmitsVote,
  ),
  createVariant('duplicate-ballots', 'Two proposers use the same ballot, for two values.', DuplicateBallots),
  createVariant(
    'quorum-of-half',
    'Half of the acceptors are a quorum: two quorums may not overlap.',
    QuorumOfHalf,
    {
      acceptors: 4,
    },
  ),
  createVariant(
    'crash-forgets-promise',
    'A promise is not on disk when it is sent: a crash loses it.',
    CrashForgetsPromise,
  ),
  createVariant(
    'crash-forgets-vote',
    'A vote is not on disk when it is sent: a crash loses it.',
    CrashForgetsVote,
  ),
]

/** The Paxos specification and its faulty variants, for `seedbed explore`. @public */
export const paxosSpec = explorable({
  name: 'paxos-spec',
  summary: 'Single-decree Paxos in atomic steps, over messages that are never lost and never removed.',
  parameters: {
    acceptors: { byDefault: 3, least: 1, most: 5, meaning: 'acceptors' },
    values: { byDefault: 2, least: 1, most: 3, meaning: 'values that may be proposed' },
    ballots: { byDefault: 2, least: 1, most: 4, meaning: 'ballots, from 0 on' },
  },
  model: (sizes) => new PaxosSpecification(sizes),
  variants: paxosVariants,
})
