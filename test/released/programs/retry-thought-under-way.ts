// A re-elected leader keeps its list of proposed requests, and never answers a client that repeats one of them
import { variant } from 'seedbed'
import { kv, Raft, raft } from 'seedbed/protocols/raft'
import { hasty } from '../../../protocols/raft/options.js'
import { raftElections } from 'seedbed/scenarios'
export class M extends Raft {
  protected override becomeLeader(): void {
    const { proposed } = this
    super.becomeLeader()
    this.proposed = proposed
  }
}
export default variant(raftElections, {
  name: 'retry-thought-under-way',
  server: raft({ stateMachine: kv, ...hasty }, M),
})
