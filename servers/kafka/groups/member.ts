import type { Response } from '../wire/messages.js'

/** A member of a consumer group, as it is stored. */
export interface MemberRecord {
  readonly id: string
  /** The name of a static member, which keeps its partitions when it restarts: `group.instance.id`. */
  readonly instance?: string
  readonly clientId: string
  readonly address: string
  /** The time without a heartbeat after which it loses its partitions, ms. */
  readonly sessionTimeout: number
  /** The longest time for which others wait until it joins again, ms. */
  readonly rebalanceTimeout: number
  readonly protocols: readonly { readonly name: string; readonly metadata: string }[]
  readonly assignment: string
}

/** A member of a consumer group. */
export class Member {
  assignment = ''
  /** Answers its request to join, while it waits for others. */
  joining: ((response: Response<'JoinGroup'>) => void) | undefined
  /** Answers its request for its partitions, while it waits for the leader. */
  syncing: ((response: Response<'SyncGroup'>) => void) | undefined
  /** The time at which its session ends without a heartbeat, ms. */
  deadline = Infinity
  /** The time until which it must ask for its partitions in a new generation, ms. */
  syncsUntil = Infinity

  constructor(public record: Omit<MemberRecord, 'assignment'>) {}

  get id(): string {
    return this.record.id
  }

  supports(protocol: string): boolean {
    return this.record.protocols.some(({ name }) => name === protocol)
  }

  metadataOf(protocol: string): string {
    return this.record.protocols.find(({ name }) => name === protocol)?.metadata ?? ''
  }

  hasSameProtocols({ protocols }: Pick<MemberRecord, 'protocols'>): boolean {
    const own = this.record.protocols
    return (
      own.length === protocols.length &&
      own.every(({ name, metadata }, i) => name === protocols[i].name && metadata === protocols[i].metadata)
    )
  }
}
