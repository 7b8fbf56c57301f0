// Two-phase commit with presumed abort: n1 coordinates, and participants poll for its decisions. In a rolling
// upgrade, v2 also pushes commits, which v1 ignores.
// Time limit: a vote takes at most 300 ms, participants poll every 400 ms, and a client waits 500 ms.
// 2 s cover all three.
// Bug: the coordinator reports a transaction without a record as pending, so its participants stay in doubt.
import { callers, nemesis, recovers, scenario, typed } from 'seedbed'
import { cluster, deployment, memberClient, type ClusterMember } from 'seedbed/node'

type Status = 'pending' | 'commit' | 'abort'
type Request = { type: 'prepare' | 'status'; tx: string }

function start({ peers, version, store, call, onCall, send, onMessage }: ClusterMember, buggy: boolean) {
  const records = new Map(store.keys().map((tx) => [tx, store.get<Status>(tx)]))
  const voting = new Set<string>()
  const having = (status: Status) => [...records.keys()].filter((tx) => records.get(tx) === status)

  function record(tx: string, status: Status) {
    store.set(tx, status)
    records.set(tx, status)
  }

  function learn(tx: string, status: Status) {
    if (status !== 'pending' && records.get(tx) === 'pending') record(tx, status)
  }

  onCall(({ type, tx }: Request) => {
    if (type === 'status') return records.get(tx) ?? (voting.has(tx) || buggy ? 'pending' : 'abort')
    if (!records.has(tx)) record(tx, 'pending')
    return records.get(tx)
  })
  onMessage(({ tx }: { tx: string }) => {
    if (version === 'v2') learn(tx, 'commit')
  })
  setInterval(() => {
    for (const tx of having('pending')) {
      call<Status>('n1', { type: 'status', tx }, { timeout: 300 })
        .then((status) => learn(tx, status))
        .catch(() => undefined) // The next round asks again.
    }
  }, 400)

  async function transact() {
    const tx = crypto.randomUUID()
    voting.add(tx)
    try {
      await Promise.all(peers.map((peer) => call(peer, { type: 'prepare', tx }, { timeout: 300 })))
      record(tx, 'commit')
    } finally {
      voting.delete(tx)
    }
    if (version === 'v2') for (const peer of peers) send(peer, { type: 'commit', tx })
    return tx
  }
  return { having, transact }
}

export default scenario({
  name: 'presumed-abort',
  parameters: { buggy: false },
  build: ({ buggy }) => {
    const servers = cluster((member) => start(member, buggy), {
      versions: ['v1', 'v2'],
      view: ({ having }) => ({
        inDoubt: having('pending').length,
        committed: having('commit'),
        aborted: having('abort'),
      }),
    })
    const { ensure, leadsTo } = typed(servers)
    return {
      servers,
      clients: callers(memberClient({ among: ['n1'], timeout: 500 }), {
        count: 2,
        requests: 5,
        request: () => ({ f: 'transact' }),
      }),
      faults: [nemesis(), deployment('members')],
      duration: 10_000,
      checks: [
        ensure('decisions-agree', (all) => {
          const views = Object.values(all).map(({ view }) => view)
          return views.every((a) => views.every((b) => a.aborted.every((tx) => !b.committed.includes(tx))))
        }),
        leadsTo(
          'doubts-end',
          ({ nodes }) => nodes.some(({ process }) => (process?.view?.inDoubt ?? 0) > 0),
          ({ nodes }) => nodes.every(({ process }) => process?.view?.inDoubt === 0),
          { within: 2000 },
        ),
        recovers({ within: 2000 }),
      ],
    }
  },
})
