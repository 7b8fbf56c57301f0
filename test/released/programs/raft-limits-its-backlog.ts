// A leader takes no more commands than it can commit soon, and a server counts the elections and votes it sees
import { variant } from 'seedbed'
import { kv, Raft, raft, type RaftMessage } from 'seedbed/protocols/raft'
import { reconfiguring } from '../../../protocols/raft/options.js'
import type { ClientRequest } from 'seedbed/protocols/replicated-log'
import { raftMembership } from 'seedbed/scenarios'
export class Limited extends Raft {
  private elections = 0
  override start(): void {
    super.start()
    this.env.note('started', { term: this.currentTerm, length: this.log.lastIndex })
  }
  override receive(message: RaftMessage, from: string): void {
    const { hearsLeader, leaderId } = this
    super.receive(message, from)
    if (leaderId !== this.leaderId) this.env.note('leader', { hearsLeader, now: this.hearsLeader })
  }
  protected override becomeCandidate(): void {
    this.elections++
    super.becomeCandidate()
  }
  protected override handleClientRequest(request: ClientRequest): void {
    if (this.role === 'leader' && this.log.lastIndex - this.commitIndex >= 3) this.redirect(request)
    else super.handleClientRequest(request)
  }
  protected override checkQuorum(): void {
    this.env.note('heard', { heard: this.heard, joining: this.joining, elections: this.elections })
    super.checkQuorum()
  }
  protected override leaveOffice(led: boolean): void {
    super.leaveOffice(led)
    if (led) this.env.note('gave-up', { change: this.change, joining: this.joining, peers: this.peers })
  }
}
export default variant(raftMembership, {
  name: 'raft-limits-its-backlog',
  server: raft({ stateMachine: kv, ...reconfiguring }, Limited),
})
