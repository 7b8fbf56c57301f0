// A server obeys a TimeoutNow of an earlier term, and deposes a leader that holds a lease
import { variant } from 'seedbed'
import { kv, Raft, raft, type TimeoutNow } from 'seedbed/protocols/raft'
import { streaming } from '../../../protocols/raft/options.js'
import { raftTransfers } from 'seedbed/scenarios'
export class M extends Raft {
  protected override handleTimeoutNow(message: TimeoutNow): void {
    super.handleTimeoutNow({ ...message, term: this.currentTerm })
  }
}
export default variant(raftTransfers, {
  name: 'late-timeout-now',
  server: raft({ stateMachine: kv, ...streaming }, M),
})
