// The re-elected leader of retry-thought-under-way.ts, with clients that repeat a request until it is answered
import { variant } from 'seedbed'
import { kv, raft, raftClient } from 'seedbed/protocols/raft'
import { hasty } from '../../../protocols/raft/options.js'
import { raftElections } from 'seedbed/scenarios'
import { M } from './retry-thought-under-way.js'
const client = raftClient({ retry: [80, 160], timeout: 10_000_000 })
export const correct = variant(raftElections, {
  name: 'patient-clients',
  server: raft({ stateMachine: kv, ...hasty }),
  client,
})
export default variant(raftElections, {
  name: 'patient-clients-unanswered',
  server: raft({ stateMachine: kv, ...hasty }, M),
  client,
})
