// A leader reports what it leaves undone: its fields still tell before `super.leaveOffice`, and are empty after it
import { variant } from 'seedbed'
import { kv, Raft, raft, type Command } from 'seedbed/protocols/raft'
import { streaming } from '../../../protocols/raft/options.js'
import { raftTransfers } from 'seedbed/scenarios'
export class Bookkeeper extends Raft {
  // Declared again, with a start of its own.
  protected override proposed: Record<string, number> = {}
  private appended = 0
  protected override becomeLeader(): void {
    this.appended = 0
    super.becomeLeader()
    if (this.heard.length > 0 || this.round > 1) throw new Error('a new leader has had answers')
  }
  protected override appendCommand(command: Command | null): void {
    this.appended++
    super.appendCommand(command)
  }
  protected override leaveOffice(led: boolean): void {
    const { appended, heard, reads, batch, lease, transfer } = this
    const [open, waiting, unwritten] = [reads.length, batch.length, this.log.lastIndex - this.durableIndex]
    super.leaveOffice(led)
    if (led)
      this.env.note('books', { appended, heard, open, waiting, lease, unwritten, to: transfer?.to ?? null })
    if (this.reads.length + this.batch.length > 0 || this.lease !== null || this.transfer !== null)
      throw new Error('a follower has the work of a leader')
    if (this.durableIndex < this.log.lastIndex) throw new Error('a follower has unwritten entries')
  }
}
export default variant(raftTransfers, {
  name: 'raft-leader-keeps-books',
  server: raft({ stateMachine: kv, ...streaming }, Bookkeeper),
})
