import { asyncStore, cluster, type ClusterMember, memberClient } from 'seedbed/node'
import { at, callers, type Check, nemesis, Refusal, scenario } from 'seedbed'
import { duration, recovery } from '../../search/flaws/common.js'
import { askElector, createElector, type Leadership } from './elector.js'
import type { FaultFlaw } from './flaw.js'

const TTL = 1000

type Revocation = { client: string; term: number }

/**
 * A server of leases. One loop handles elections, writes and revocations, and waits for the store. Beside it, a timer finds expired leases.
 * Clients renew their leases at the leader.
 *
 * The flaw `revoked`: while the leader's loop is stuck, clients renew at its successor, and its timer finds their leases expired. The loop
 * later forwards the revocations to the successor. The repair ignores a revocation of another term.
 */
function startLessor(member: ClusterMember, fixed: boolean) {
  const { id, send, note, onMessage } = member
  const disk = asyncStore(member)
  const deadlines = new Map<string, number>()
  let known: Leadership = { term: 0, leader: null }
  let isPolling = false
  let tail = Promise.resolve()
  const enqueue = (task: () => void | Promise<void>): Promise<void> =>
    (tail = tail.then(task).catch(() => process.exit(1)))

  async function poll(): Promise<void> {
    const latest = (await askElector(member, known)) ?? known
    isPolling = false
    if (latest.term === known.term) return
    known = latest
    deadlines.clear()
    await disk.set('term', known.term)
  }

  async function revoke({ client, term }: Revocation): Promise<void> {
    if (known.leader !== id) return void (known.leader && send(known.leader, { client, term }))
    // A lease of this term is revoked only if it is still expired.
    if (term === known.term ? deadlines.has(client) : fixed) return
    deadlines.delete(client)
    note('revoked', [client, known.term, performance.now()])
    await disk.delete(`key/${client}`)
  }

  setInterval(() => {
    if (!isPolling) void enqueue(poll)
    isPolling = true
    for (const [client, deadline] of deadlines) {
      if (performance.now() < deadline) continue
      const revocation = { client, term: known.term }
      deadlines.delete(client)
      void enqueue(() => revoke(revocation))
    }
  }, 100)
  onMessage((revocation: Revocation) => void enqueue(() => revoke(revocation)))

  /** Writes the client's key, and renews its lease. */
  async function put({ client }: { client: string }): Promise<void> {
    const { leader, term } = known
    if (leader !== id) throw new Refusal('not the leader')
    await enqueue(() => disk.set(`key/${client}`, true))
    if (known.term !== term) throw new Error('the outcome is unknown')
    const now = performance.now()
    deadlines.set(client, now + TTL)
    note('renewed', [client, term, now])
  }
  return { put, getView: () => ({ role: known.leader === id ? 'leader' : 'follower', term: known.term }) }
}

/** A leader does not revoke a lease within the TTL that it has granted, by its own clock. */
const leasesLast: Check = {
  name: 'leases-last',
  monitor() {
    const renewals = new Map<string, number>()
    return {
      kinds: ['renewed', 'revoked'],
      noted({ id }, kind, [client, term, now]: [string, number, number]) {
        if (kind === 'renewed') renewals.set(`${client} ${term}`, now)
        const renewed = renewals.get(`${client} ${term}`) ?? -Infinity
        const isEarly = kind === 'revoked' && now < renewed + TTL
        return isEarly
          ? `${id} revoked the lease of ${client} ${Math.round(now - renewed)} ms after its renewal`
          : undefined
      },
    }
  },
}

export const revoked: FaultFlaw = {
  source: 'etcd-io/etcd#15247',
  scenario: scenario({
    name: 'revoked',
    parameters: { fixed: false },
    build: ({ fixed }) => ({
      servers: cluster((member) => startLessor(member, fixed), {
        mayExit: true,
        beside: createElector(),
        view: ({ getView }) => getView(),
      }),
      clients: callers(memberClient({ at: 'leader', timeout: 500 }), {
        request: ({ client }) => ({ f: 'put', client }),
        requests: 20,
      }),
      faults: nemesis(),
      duration,
      checks: [leasesLast, recovery],
    }),
  }),
  proof: {
    faults: [
      at(0).pause('n2').until(300),
      at(0).pause('n3').until(300),
      at(1000).fault('disk-slow', { node: 'n1', by: 2500 }).until(3600),
    ],
    violates: 'leases-last',
  },
}
