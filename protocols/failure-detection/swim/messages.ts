import type { NodeId } from 'seedbed'
import { checkWholeNumber } from '../../replicated-log/replicated-log.js'
import { checkTimes, type DetectorOptions } from '../failure-detector.js'

/** Probes a member. @public */
export interface SwimPing {
  readonly type: 'swim-ping'
  readonly number: number
  /** The suspicion about the receiver, so that it can object at once. */
  readonly accusation?: MemberEvidence
}

/** Asks another member to ping a member that has not answered. @public */
export interface SwimPingRequest {
  readonly type: 'swim-ping-request'
  readonly number: number
  readonly target: NodeId
}

/** The answer to a ping, or a forwarded answer. @public */
interface SwimAck {
  readonly type: 'swim-ack'
  readonly number: number
}

/** The reply of a helper that runs but got no answer from the target. @public */
interface SwimNack {
  readonly type: 'swim-nack'
  readonly number: number
}

/** The latest news about members. @public */
interface SwimGossip {
  readonly type: 'swim-gossip'
  readonly rumours: readonly MemberEvidence[]
}

/**
 * Everything that a member knows about the group, including itself. If `asks` is set, the receiver replies with its own.
 * @public
 */
export interface SwimSync {
  readonly type: 'swim-sync'
  readonly members: readonly MemberEvidence[]
  readonly asks: boolean
}

/** All messages between members. @public */
export type SwimMessage = SwimPing | SwimPingRequest | SwimAck | SwimNack | SwimGossip | SwimSync

/** The status of a member. A suspect has some time to object. @internal */
export type MemberStatus = 'alive' | 'suspect' | 'dead'

/** A statement about a member. @internal */
export interface MemberEvidence {
  readonly node: NodeId
  readonly status: MemberStatus
  /** The incarnation that the statement is about. Only the member itself raises it, in order to object. */
  readonly incarnation: number
  /** The member that made the statement. */
  readonly from: NodeId
}

const weights: Readonly<Record<MemberStatus, number>> = { alive: 0, suspect: 1, dead: 2 }

/**
 * Returns whether evidence about a member replaces what is known. A later incarnation always does. At the same incarnation, dead
 * beats suspect, and suspect beats alive.
 *
 * @example
 * ```ts
 * import { outweighs } from './messages.js'
 * const beats = (a, b) => outweighs({ status: a[0], incarnation: a[1] }, { status: b[0], incarnation: b[1] })
 * const answers = [beats(['suspect', 3], ['alive', 3]), beats(['alive', 3], ['suspect', 3]), beats(['alive', 4], ['dead', 3])]
 * answers // => [true, false, true]
 * ```
 * @internal
 */
export function outweighs(
  evidence: Pick<MemberEvidence, 'status' | 'incarnation'>,
  known: Pick<MemberEvidence, 'status' | 'incarnation'>,
): boolean {
  return evidence.incarnation === known.incarnation
    ? weights[evidence.status] > weights[known.status]
    : evidence.incarnation > known.incarnation
}

/** The latest news about each member, until it has been sent often enough. @public */
export class Rumours {
  private readonly news = new Map<NodeId, { readonly evidence: MemberEvidence; times: number }>()

  /** Adds news, which replaces older news about the same member. */
  add(evidence: MemberEvidence): void {
    this.news.set(evidence.node, { evidence, times: 0 })
  }

  get size(): number {
    return this.news.size
  }

  /** Returns the news for the next member. Each item is dropped after it has been sent `most` times. */
  next(most: number): readonly MemberEvidence[] {
    const rumours = [...this.news.values()]
    for (const rumour of rumours) if (++rumour.times >= most) this.news.delete(rumour.evidence.node)
    return rumours.map(({ evidence }) => evidence)
  }
}

/** Options of `Swim`. The defaults are those of memberlist for a local network. Times in ms. @public */
export interface SwimOptions extends DetectorOptions {
  /** The length of a protocol period, in which one member is probed. Default: 1000. */
  readonly probeInterval?: number
  /** The time without an answer after which other members are asked to ping. Default: 500. */
  readonly probeTimeout?: number
  /** The number of members that are asked to ping. Default: 3. */
  readonly indirectProbes?: number
  /**
   * The shortest time for a suspect to object, in periods. With more than ten members it is multiplied by log₁₀ of the group
   * size. Default: 4.
   */
  readonly suspicionMultiplier?: number
  /** The factor by which this time is longer while no other member confirms the suspicion. Default: 6. */
  readonly longestSuspicion?: number
  /** The time between two rounds of gossip. Default: 200. */
  readonly gossipInterval?: number
  /** The number of members that each round reaches. Default: 3. */
  readonly gossipTo?: number
  /** How often a member sends each item of news, per digit of the group size. Default: 4. */
  readonly resendMultiplier?: number
  /** How long dead members still get news, so that they can object. Default: 30,000. */
  readonly gossipToDead?: number
  /** The time between two full syncs with another member. Default: 30,000. */
  readonly syncInterval?: number
  /** The largest factor by which a member that doubts itself extends its periods. Default: 8. */
  readonly longestPeriod?: number
}

/** Options with every default filled in. @internal */
export type SwimSettings = Required<Omit<SwimOptions, keyof DetectorOptions>>

/** The settings of memberlist for a local network, for a worldwide one, and for processes on one machine. @public */
export const swimPresets = {
  lan: {},
  wan: {
    probeInterval: 5_000,
    probeTimeout: 3_000,
    suspicionMultiplier: 6,
    gossipInterval: 500,
    gossipTo: 4,
    gossipToDead: 60_000,
    syncInterval: 60_000,
  },
  local: {
    probeTimeout: 200,
    indirectProbes: 1,
    suspicionMultiplier: 3,
    resendMultiplier: 2,
    gossipInterval: 100,
    gossipToDead: 15_000,
    syncInterval: 15_000,
  },
} as const satisfies Readonly<Record<string, SwimOptions>>

/** Fills in the defaults. @throws RangeError when an option makes no sense. */
export function swimSettings({ watches: _, onChange: __, ...options }: SwimOptions): SwimSettings {
  const filled: SwimSettings = {
    probeInterval: 1_000,
    probeTimeout: 500,
    indirectProbes: 3,
    suspicionMultiplier: 4,
    longestSuspicion: 6,
    gossipInterval: 200,
    gossipTo: 3,
    resendMultiplier: 4,
    gossipToDead: 30_000,
    syncInterval: 30_000,
    longestPeriod: 8,
    ...options,
  }
  const { probeInterval, probeTimeout, gossipInterval, syncInterval, gossipToDead } = filled
  checkTimes({ probeInterval, probeTimeout, gossipInterval, syncInterval }, 'above 0')
  checkTimes({ gossipToDead }, '0 or more')
  if (probeTimeout >= probeInterval)
    throw new RangeError(
      `probeTimeout is ${probeTimeout}; it must be below probeInterval, which is ${probeInterval}`,
    )
  checkWholeNumber('indirectProbes', filled.indirectProbes, 0)
  const { suspicionMultiplier, longestSuspicion, gossipTo, resendMultiplier, longestPeriod } = filled
  const counts = { suspicionMultiplier, longestSuspicion, gossipTo, resendMultiplier, longestPeriod }
  for (const [name, count] of Object.entries(counts)) checkWholeNumber(name, count, 1)
  return filled
}
