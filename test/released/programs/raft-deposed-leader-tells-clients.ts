// A leader that is deposed tells the clients that wait for it at once, before Raft forgets what it had under way
import { variant } from 'seedbed'
import { kv, Raft, raft, type LogEntry } from 'seedbed/protocols/raft'
import { hasty } from '../../../protocols/raft/options.js'
import type { ClientRequest } from 'seedbed/protocols/replicated-log'
import { raftElections } from 'seedbed/scenarios'
export class TellsClients extends Raft {
  private waiting: ClientRequest[] = []
  protected override handleClientRequest(request: ClientRequest): void {
    if (this.role === 'leader') this.waiting.push(request)
    super.handleClientRequest(request)
  }
  protected override applyEntry(entry: LogEntry): void {
    super.applyEntry(entry)
    this.waiting = this.waiting.filter(({ client }) => client !== entry.command?.client)
  }
  protected override becomeLeader(): void {
    this.waiting = []
    super.becomeLeader()
  }
  protected override leaveOffice(led: boolean): void {
    for (const request of led ? this.waiting : []) this.redirect(request)
    this.waiting = []
    super.leaveOffice(led)
  }
}
export default variant(raftElections, {
  name: 'raft-deposed-leader-tells-clients',
  server: raft({ stateMachine: kv, ...hasty }, TellsClients),
})
