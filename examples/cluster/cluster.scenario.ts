import { callers, kvWorkload, linearizable, nemesis, scenario, seconds } from 'seedbed'
import { kv } from 'seedbed/check'
import { cluster, memberClient } from 'seedbed/node'
import { electionSafety } from 'seedbed/protocols/raft'

interface Exports {
  db: { cluster: { raft: { state: string; term: number } } }
}

export default scenario({
  name: 'cluster',
  parameters: { stale: true },
  build: ({ stale }) => ({
    servers: cluster('./member.cjs', {
      env: { STALE: String(stale) },
      view: ({ db }: Exports) => ({ role: db.cluster.raft.state, term: db.cluster.raft.term }),
    }),
    clients: callers(memberClient({ at: 'any' }), {
      workload: kvWorkload({ keys: 1, operations: 15, mix: { cas: 0, delete: 0 } }),
    }),
    faults: nemesis({ only: ['partition'] }),
    duration: seconds(30),
    checks: [electionSafety, linearizable(kv())],
  }),
})
