// Six shards move between members that join and leave. Only its owner may assign a shard, in a new epoch.
// Time limit: members rebalance and send their tables every 400 ms. A shard needs one round to reach its
// last assignee, and one to move on, so 2 s suffice.
// Bug: a member sends its table only when it gives up a shard, so a lost message leaves that shard unserved.
import { nemesis, scenario, typed } from 'seedbed'
import { cluster, scaling, type ClusterMember } from 'seedbed/node'

const SHARDS = [0, 1, 2, 3, 4, 5]
type Table = { epoch: number; owner: string }[]

function start(member: ClusterMember, buggy: boolean) {
  const { id, store, send, call, currentMembers } = member
  let table = store.get<Table>('table') ?? SHARDS.map(() => ({ epoch: 0, owner: 'n1' }))
  const others = () => currentMembers().filter((name) => name !== id)

  function merge(incoming: Table) {
    const next = table.map((row, shard) => (incoming[shard].epoch > row.epoch ? incoming[shard] : row))
    if (next.every((row, shard) => row === table[shard])) return false
    store.set('table', next)
    table = next
    return true
  }

  function rebalance() {
    const names = [...currentMembers()].sort()
    return merge(
      table.map((row, shard) => {
        const owner = names[shard % names.length]
        return row.owner === id && owner !== id ? { epoch: row.epoch + 1, owner } : row
      }),
    )
  }

  const exchange = () => Promise.all(others().map((peer) => call<Table>(peer, { table }, { timeout: 300 })))
  member.onCall((request: { table: Table }) => {
    merge(request.table)
    return table
  })
  // A full disk stops the member here, and it restarts from its stored table.
  member.onMessage((message: { table: Table }) => void merge(message.table))
  setInterval(() => {
    if (rebalance() || !buggy) for (const peer of others()) send(peer, { table })
  }, 400)

  member.onMembershipChange(async (change) => {
    if (change.type === 'join') return true
    if (change.id !== id) return false
    // Collect the shards that are still on their way here, then give all of them away.
    for (const theirs of await exchange()) merge(theirs)
    rebalance()
    await exchange()
    return true
  })
  return { owned: () => SHARDS.filter((shard) => table[shard].owner === id) }
}

export default scenario({
  name: 'shard-handover',
  parameters: { buggy: false },
  build: ({ buggy }) => {
    const servers = cluster((member) => start(member, buggy), {
      count: 4,
      initial: 3,
      view: ({ owned }) => ({ owned: owned() }),
    })
    const { ensure, settles } = typed(servers)
    return {
      servers,
      faults: [nemesis(), scaling('members', { between: [2, 4] })],
      duration: 4000,
      checks: [
        ensure('one-owner', (all) => {
          const owned = Object.values(all).flatMap(({ view }) => view.owned)
          return new Set(owned).size === owned.length
        }),
        settles(
          'all-shards-served',
          (all) => SHARDS.every((shard) => Object.values(all).some(({ view }) => view.owned.includes(shard))),
          { within: 2000 },
        ),
      ],
    }
  },
})
