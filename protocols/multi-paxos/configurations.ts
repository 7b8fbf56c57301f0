import type { NodeId } from 'seedbed'
import type { Json } from 'seedbed/protocols/state-machines'
import type { MultiPaxosSettings } from './options.js'
import type { Value } from './storage.js'

/** A command that changes the acceptors. All other commands go to the state machine. @internal */
export interface MembershipChange {
  readonly f: 'changeMembership'
  readonly add?: readonly NodeId[]
  readonly remove?: readonly NodeId[]
}

export function isMembershipChange(input: unknown): boolean {
  return typeof input === 'object' && input !== null && 'f' in input && input.f === 'changeMembership'
}

/**
 * Returns the window size α that was logged with a membership change; 0 if the quorum sizes were fixed. An old entry of a
 * real disk may lack it.
 */
export const getLoggedWindow = (value: Value | undefined): number | undefined =>
  value && isMembershipChange(value.input) ? (value as { window?: number }).window : undefined

/** Returns the window size α for membership changes under these options; 0 if they allow no changes. */
export const getChangeWindow = ({
  window,
  quorums,
}: Pick<MultiPaxosSettings, 'window' | 'quorums'>): number => (quorums === undefined ? window : 0)

/**
 * Returns the acceptors after a change, or none if it cannot be applied. A stored log may contain any change. One that
 * can be applied is not validated, because the snapshot of another server may already contain its result.
 */
function applyMembershipChange(
  acceptors: readonly NodeId[],
  { add = [], remove = [] }: MembershipChange,
): NodeId[] {
  try {
    const kept = acceptors.filter((id) => !add.includes(id) && !remove.includes(id))
    return [...new Set([...kept, ...add])].sort()
  } catch {
    return []
  }
}

/** The acceptors from a slot on. */
interface Configuration {
  readonly from: number
  readonly acceptors: readonly NodeId[]
}

/**
 * The acceptors of each slot. A change that is chosen in a slot takes effect α slots later, and a leader proposes at
 * most α slots ahead of the last applied one. Therefore, a proposer always knows the acceptors of a slot ("Paxos Made
 * Simple", end of §3).
 */
export class Configurations {
  private list: readonly Configuration[]

  /** @param acceptors - the acceptors of the first slots */
  constructor(acceptors: readonly NodeId[]) {
    this.list = [{ from: 0, acceptors }]
  }

  /** Returns the acceptors of a slot, according to the known changes. */
  of(slot: number): readonly NodeId[] {
    return this.list.findLast(({ from }) => from <= slot)!.acceptors
  }

  /** Returns the acceptor set of this slot, followed by those of all later configurations. */
  after(slot: number): readonly (readonly NodeId[])[] {
    return [this.of(slot), ...this.list.filter(({ from }) => from > slot).map(({ acceptors }) => acceptors)]
  }

  /** Returns the first slot of the configuration that this slot belongs to. */
  beginningOf(slot: number): number {
    return this.list.findLast(({ from }) => from <= slot)!.from
  }

  /** The latest change: its first slot and its acceptors. */
  get latest(): Configuration {
    return this.list.at(-1)!
  }

  /** Changes the latest configuration, unless the change is malformed or leaves no acceptor. Returns whether it did. */
  change(change: MembershipChange, from: number): boolean {
    const acceptors = applyMembershipChange(this.latest.acceptors, change)
    if (acceptors.length === 0) return false
    this.list = [...this.list, { from, acceptors }]
    return true
  }

  /** Adopts the configurations of a server that has applied more slots, and keeps the earlier ones. */
  extend({ list }: Configurations): void {
    this.list = [...this.list.filter(({ from }) => from < list[0].from), ...list]
  }

  /** Deletes configurations that only slots before this one need. */
  forget(slot: number): void {
    const first = this.list.findLastIndex(({ from }) => from <= slot + 1)
    this.list = this.list.slice(first)
  }

  snapshot(): Json {
    return this.list as unknown as Json
  }

  /** Restores the result of `snapshot`. */
  restore(snapshot: Json): void {
    this.list = snapshot as unknown as readonly Configuration[]
  }
}
