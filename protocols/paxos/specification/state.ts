import type { Property } from 'seedbed/explore'

/** A set of small whole numbers, one bit each. @internal */
export type Bits = number

/** The sentinel for "no ballot" and "no value". */
export const NONE = -1

/** The state of an acceptor, and all messages that it has sent. @internal */
export interface SpecAcceptor {
  /** The highest ballot it has taken part in. */
  readonly maxBal: number
  /** The ballot and the value of its last vote. */
  readonly maxVBal: number
  readonly maxVal: number
  /** The 1b messages it has sent, see `Sizing.promise`. */
  readonly promises: Bits
  /** The 2b messages it has sent, see `Sizing.vote`. */
  readonly votes: Bits
}

/**
 * The acceptors, and the messages of proposers. Messages are never removed, because they may be received late,
 * repeatedly or not at all.
 * @public
 */
export interface PaxosSpecState {
  /** The ballots of 1a messages. */
  readonly prepares: Bits
  /** The 2a messages, see `Sizing.vote`. */
  readonly accepts: Bits
  readonly acceptors: readonly SpecAcceptor[]
}

/** The numbers of acceptors, values and ballots. @public */
export interface PaxosSizes {
  readonly acceptors: number
  readonly values: number
  /** The number of ballots. They begin at 0. */
  readonly ballots: number
}

/** Assigns a number to each possible message. @internal */
export class Sizing {
  /** The number of different promises, and of different votes, that one acceptor can send. */
  readonly promises: number
  readonly votes: number
  /** The number of possible states of one acceptor. */
  private readonly columns: number
  private readonly numeric: boolean

  constructor(readonly sizes: PaxosSizes) {
    const { acceptors, ballots, values } = sizes
    this.votes = ballots * values
    this.promises = this.promise(ballots, NONE, NONE)
    this.columns = 2 ** (this.promises + this.votes) * (ballots + 1) * (this.votes + 1)
    this.numeric = this.columns ** acceptors * 2 ** (ballots + this.votes) <= Number.MAX_SAFE_INTEGER
  }

  /** Returns the number of a vote for a value in a ballot. */
  vote(bal: number, value: number): number {
    return bal * this.sizes.values + value
  }

  /** Returns the number of a promise for a ballot with this vote in a lower ballot, or without a vote. */
  promise(bal: number, maxVBal: number, maxVal: number): number {
    const before = bal + (this.sizes.values * bal * (bal - 1)) / 2
    return before + (maxVBal === NONE ? 0 : 1 + this.vote(maxVBal, maxVal))
  }

  /** Returns the whole state of one acceptor as a number. */
  column({ maxBal, maxVBal, maxVal, promises, votes }: SpecAcceptor): number {
    const vote = maxVBal === NONE ? 0 : 1 + this.vote(maxVBal, maxVal)
    const sent = promises * 2 ** this.votes + votes
    return (sent * (this.sizes.ballots + 1) + maxBal + 1) * (this.votes + 1) + vote
  }

  /** Returns the key of a state: a number if all states fit into a safe integer, otherwise a string. */
  key({ prepares, accepts, acceptors }: PaxosSpecState): number | string {
    const sent = accepts * 2 ** this.sizes.ballots + prepares
    if (!this.numeric)
      return acceptors.reduce((text, one) => `${text} ${this.column(one).toString(36)}`, sent.toString(36))
    let key = sent
    for (const acceptor of acceptors) key = key * this.columns + this.column(acceptor)
    return key
  }
}

/** A step of the Paxos specification. @public */
export interface PaxosSpecAction {
  readonly type: 'Phase1a' | 'Phase1b' | 'Phase2a' | 'Phase2b' | 'Crash'
  readonly bal?: number
  readonly acceptor?: number
  readonly value?: number
}

/** Describes an action, such as `Phase2b(a1, ballot 0, v1)`. */
export function describeSpecAction({ type, acceptor, bal, value }: PaxosSpecAction): string {
  const parts = [
    ...(acceptor === undefined ? [] : [`a${acceptor + 1}`]),
    ...(bal === undefined ? [] : [`ballot ${bal}`]),
    ...(value === undefined ? [] : [`v${value + 1}`]),
  ]
  return `${type}(${parts.join(', ')})`
}

/** Describes the state of each acceptor, and the proposers' requests and votes. */
export function describeSpecState(state: PaxosSpecState, { sizes }: Sizing): string[] {
  const { values, ballots } = sizes
  const votesIn = (votes: number): string[] => {
    const found: string[] = []
    for (let vote = 0; vote < ballots * values; vote++)
      if ((votes >> vote) & 1) found.push(`v${(vote % values) + 1} in ballot ${Math.floor(vote / values)}`)
    return found
  }
  const acceptors = state.acceptors.map(({ maxBal, maxVBal, maxVal, votes }, i) => {
    const promised = maxBal === NONE ? 'in no ballot' : `in ballot ${maxBal}`
    const last = maxVBal === NONE ? 'no vote' : `last vote v${maxVal + 1} in ballot ${maxVBal}`
    return `a${i + 1} ${promised}, ${last}; has voted: ${votesIn(votes).join(', ') || 'never'}`
  })
  const begun = Array.from({ length: ballots }, (_, bal) => bal).filter((bal) => (state.prepares >> bal) & 1)
  return [
    ...acceptors,
    `ballots begun: ${begun.join(', ') || 'none'}; asked for: ${votesIn(state.accepts).join(', ') || 'nothing'}`,
  ]
}

/** Returns all sets of `size` acceptors. Larger quorums need no check, because each contains one of these. */
export function listQuorums(acceptors: number, size: number): number[][] {
  const extended = (quorum: readonly number[]): number[][] => {
    if (quorum.length === size) return [[...quorum]]
    const found: number[][] = []
    for (let next = (quorum.at(-1) ?? -1) + 1; next < acceptors; next++)
      found.push(...extended([...quorum, next]))
    return found
  }
  return extended([])
}

/** Returns the properties that must hold in every state. */
export function createSpecProperties(
  sizing: Sizing,
  quorums: readonly (readonly number[])[],
): Property<PaxosSpecState>[] {
  const { values, ballots } = sizing.sizes
  const voted = (state: PaxosSpecState, acceptor: number, bal: number, value: number): boolean =>
    ((state.acceptors[acceptor].votes >> sizing.vote(bal, value)) & 1) !== 0
  const votedAny = (state: PaxosSpecState, acceptor: number, bal: number): boolean =>
    ((state.acceptors[acceptor].votes >> (bal * values)) & ((1 << values) - 1)) !== 0

  const chosen = (state: PaxosSpecState): number[] => {
    const found: number[] = []
    for (let value = 0; value < values; value++)
      for (let bal = 0; bal < ballots; bal++)
        if (quorums.some((quorum) => quorum.every((acceptor) => voted(state, acceptor, bal, value)))) {
          found.push(value)
          break
        }
    return found
  }
  /**
   * Returns whether no other value was or will be chosen in this ballot: some quorum has voted for this value, or will
   * not vote.
   */
  const isNoOtherValueChoosable = (state: PaxosSpecState, value: number, bal: number): boolean =>
    quorums.some((quorum) =>
      quorum.every(
        (acceptor) =>
          voted(state, acceptor, bal, value) ||
          (state.acceptors[acceptor].maxBal > bal && !votedAny(state, acceptor, bal)),
      ),
    )
  const safeAt = (state: PaxosSpecState, value: number, bal: number): boolean => {
    for (let lower = 0; lower < bal; lower++) if (!isNoOtherValueChoosable(state, value, lower)) return false
    return true
  }

  return [
    {
      name: 'agreement',
      kind: 'always',
      holds: (state) => chosen(state).length <= 1,
    },
    {
      name: 'one-value-per-ballot',
      kind: 'always',
      holds: ({ accepts }) => {
        for (let bal = 0; bal < ballots; bal++) {
          const proposed = (accepts >> (bal * values)) & ((1 << values) - 1)
          if ((proposed & (proposed - 1)) !== 0) return false
        }
        return true
      },
    },
    {
      name: 'votes-safe',
      kind: 'always',
      holds: (state) =>
        state.acceptors.every((_, acceptor) => {
          for (let bal = 1; bal < ballots; bal++)
            for (let value = 0; value < values; value++)
              if (voted(state, acceptor, bal, value) && !safeAt(state, value, bal)) return false
          return true
        }),
    },
    { name: 'value-chosen', kind: 'sometimes', holds: (state) => chosen(state).length > 0 },
  ]
}
