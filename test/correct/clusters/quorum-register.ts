// Multi-writer ABD registers on three databases. Each operation reads a majority, then writes a majority.
// Time limit: each phase takes at most 300 ms, and a client waits 700 ms. 2 s cover a lost request and
// a successful one.
// Bug: a replica whose call has failed is never called again.
import { callers, linearizable, nemesis, recovers, scenario } from 'seedbed'
import { kv } from 'seedbed/check'
import { cluster, memberClient, type ClusterMember } from 'seedbed/node'

type Row = { counter: number; writer: string; value: unknown }
type Request = { key: string; row?: Row }

const empty = (): Row => ({ counter: 0, writer: '', value: null })
const newer = (a: Row, b: Row) =>
  a.counter > b.counter || (a.counter === b.counter && a.writer > b.writer) ? a : b

class Table {
  rows: Record<string, Row> = {}
  async read(key: string) {
    return this.rows[key] ?? empty()
  }
  async merge(key: string, row: Row) {
    return (this.rows[key] = newer(row, this.rows[key] ?? empty()))
  }
}

async function start({ members, call, onCall, persist }: ClusterMember, buggy: boolean) {
  const table = await persist(new Table(), ['merge'])
  const replicas = new Set(members)
  onCall(({ key, row }: Request) => (row ? table.merge(key, row) : table.read(key)))

  function majority(request: Request) {
    return new Promise<Row>((resolve, reject) => {
      const rows: Row[] = []
      const calls = [...replicas].map(async (replica) => {
        try {
          rows.push(await call<Row>(replica, request, { timeout: 300 }))
          if (rows.length > members.length / 2) resolve(rows.reduce(newer))
        } catch {
          if (buggy) replicas.delete(replica)
        }
      })
      void Promise.all(calls).then(() => reject(new Error('no majority')))
    })
  }

  return {
    table,
    async get({ key }: { key: string }) {
      const row = await majority({ key })
      await majority({ key, row })
      return row.value
    },
    async put({ key, value }: { key: string; value: unknown }) {
      const { counter } = await majority({ key })
      await majority({ key, row: { counter: counter + 1, writer: crypto.randomUUID(), value } })
    },
  }
}

export default scenario({
  name: 'quorum-register',
  parameters: { buggy: false },
  build: ({ buggy }) => ({
    servers: cluster((member) => start(member, buggy), {
      view: ({ table }) => ({ rows: { ...table.rows } }),
    }),
    clients: callers(memberClient({ at: 'any', timeout: 700 }), {
      count: 2,
      requests: 6,
      request: ({ client, n, random }) =>
        random.pick([
          { f: 'get', key: 'k' },
          { f: 'put', key: 'k', value: `${client}-${n}` },
        ]),
    }),
    faults: nemesis(),
    duration: 3000,
    checks: [linearizable(kv()), recovers({ within: 2000 })],
  }),
})
