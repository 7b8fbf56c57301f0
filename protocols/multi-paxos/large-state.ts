import type { NodeId } from 'seedbed'
import { encodedSize, fitsIn } from '../../src/engine/kernel/internal.js'
import { linesOf } from '../replicated-log/line.js'
import type { Chosen } from './messages.js'
import type { Snapshot, Value } from './storage.js'
import { isResendDue, Transfers } from './transfers.js'

/** Three rules for large state, large values and slow learners. */
export abstract class LargeState extends Transfers {
  /** Volatile: the most recent compacted values, contiguous up to the snapshot's slot. */
  declare private replacedValues: { readonly value: Value; readonly bytes: number }[] | undefined

  /**
   * Rule 1: a server keeps compacted values in memory, up to the size of the snapshot. Otherwise, a learner that is one
   * slot behind would need the whole snapshot, and one that has just installed a snapshot would need the next.
   */
  protected override save(snapshot: Snapshot): void {
    const isSmall = snapshot.data.length <= this.largeFrom && fitsIn(snapshot.data, this.largeFrom)
    const isNeeded = !isSmall || [...linesOf(this).values()].some(({ isSlow }) => isSlow)
    if (isNeeded && this.knowsAllUpTo(snapshot.slot)) this.keepReplacedValues(snapshot)
    else this.replacedValues &&= undefined
    super.save(snapshot)
  }

  private knowsAllUpTo(slot: number): boolean {
    for (let at = this.snapshotSlot + 1; at <= slot; at++) if (!this.learned.has(at)) return false
    return true
  }

  private keepReplacedValues({ slot, data }: Snapshot): void {
    const replaced = (this.replacedValues ??= [])
    for (let at = this.snapshotSlot + 1; at <= slot; at++) {
      const value = this.learned.get(at)!
      replaced.push({ value, bytes: encodedSize(value) })
    }
    let room = data.length
    replaced.splice(
      0,
      replaced.findLastIndex(({ bytes }) => (room -= bytes) <= 0),
    )
  }

  protected override sendChosen(to: NodeId, from: number): void {
    const replaced = this.replacedValues ?? []
    const first = replaced.length - (this.snapshotSlot + 1 - from)
    if (from > this.snapshotSlot || first < 0) return super.sendChosen(to, from)
    const values = replaced.slice(first, first + this.settings.catchUpLimit).map(({ value }) => value)
    this.sendBulk(to, {
      type: 'chosen',
      promised: this.promised,
      slot: from,
      values,
      more: true,
    })
  }

  /** Rule 2: a learner that is far behind requests the next values without waiting for a heartbeat. */
  protected learnFrom(chosen: Chosen, sender: NodeId): void {
    const known = this.lastApplied
    this.handleChosen(chosen)
    if (chosen.more && this.lastApplied > known) this.askForChosen(sender)
  }

  /** Rule 3: a large proposal is not resent with every heartbeat, because it may still be in flight. */
  protected override sendAccept(slot: number): void {
    const proposal = this.proposals.get(slot)!
    const age = proposal.age ?? 0
    if (age > 0 || !fitsIn(proposal.value, this.largeFrom)) proposal.age = age + 1
    if (isResendDue(age)) super.sendAccept(slot)
  }
}
