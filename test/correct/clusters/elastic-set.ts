// A durable grow-only set whose members join and leave. A member hands over its set before it leaves.
// Time limit: each member sends its whole set to all others every 400 ms, so 1.5 s cover three rounds.
// Bug: a member sends each item to each peer only once, so lost messages leave a gap.
import { callers, nemesis, Refusal, scenario } from 'seedbed'
import { reachesAll } from 'seedbed/check'
import { cluster, memberClient, scaling, type ClusterMember } from 'seedbed/node'

function start(member: ClusterMember, buggy: boolean) {
  const { id, store, send, call, currentMembers } = member
  let items = store.get<string[]>('items') ?? []
  const sent = new Map<string, number>()
  const others = () => currentMembers().filter((name) => name !== id)

  function merge(incoming: string[]) {
    const union = [...new Set([...items, ...incoming])]
    if (union.length === items.length) return
    store.set('items', union)
    items = union
  }

  member.onCall((request: { items: string[] }) => merge(request.items))
  member.onMessage((message: { items: string[] }) => {
    try {
      merge(message.items)
    } catch {
      // The disk is full. The next round brings these items again.
    }
  })
  setInterval(() => {
    for (const peer of others()) {
      send(peer, { items: buggy ? items.slice(sent.get(peer)) : items })
      sent.set(peer, items.length)
    }
  }, 400)

  member.onMembershipChange(async (change) => {
    sent.delete(change.id)
    if (change.type === 'join') return true
    // Only the member that leaves knows when its items are safe.
    if (change.id !== id) return false
    await Promise.any(others().map((peer) => call(peer, { items }, { timeout: 300 })))
    return true
  })

  return {
    state: () => ({ items }),
    has: ({ item }: { item: string }) => items.includes(item),
    add({ item }: { item: string }) {
      if (!currentMembers().includes(id)) throw new Refusal('leaving')
      merge([item])
    },
  }
}

export default scenario({
  name: 'elastic-set',
  parameters: { buggy: false },
  build: ({ buggy }) => ({
    servers: cluster((member) => start(member, buggy), {
      count: 4,
      initial: 3,
      view: ({ state }) => state(),
    }),
    clients: callers(memberClient({ at: 'any', timeout: 500 }), {
      count: 1,
      requests: 12,
      request: ({ client, n, random }) => ({ f: random.pick(['add', 'has']), item: `${client}-${n}` }),
    }),
    faults: [nemesis(), scaling('members', { between: [2, 4] })],
    duration: 4000,
    checks: [
      reachesAll(
        ({ items }: { items: string[] }, { item }: { f: string; item: string }) => items.includes(item),
        {
          only: ({ f }) => f === 'add',
          isDurable: true,
          within: 1500,
        },
      ),
    ],
  }),
})
