// Each member registers with all others, and entries expire. In a rolling upgrade, v2 adds its own TTL to
// registrations, and deregisters when it stops. v1 ignores both.
// Time limit: members register every 250 ms, and a TTL is at most 750 ms. 1 s covers four rounds.
// Bug: a member stops registering with a peer whose entry has expired, so a partition never heals.
import { nemesis, scenario } from 'seedbed'
import { agreeOnMembers } from 'seedbed/check'
import { cluster, deployment, type ClusterMember } from 'seedbed/node'

const DEFAULT_TTL = 750
type Message = { type: 'register'; ttl?: number } | { type: 'deregister' }

function start({ id, peers, version, send, onMessage }: ClusterMember, buggy: boolean) {
  const isV2 = version === 'v2'
  const entries = new Map<string, ReturnType<typeof setTimeout>>()
  const targets = new Set(peers)

  function remove(peer: string) {
    clearTimeout(entries.get(peer))
    entries.delete(peer)
  }

  function expire(peer: string) {
    remove(peer)
    if (buggy) targets.delete(peer)
  }

  onMessage((message: Message, from) => {
    if (message.type === 'register') {
      const ttl = isV2 ? (message.ttl ?? DEFAULT_TTL) : DEFAULT_TTL
      clearTimeout(entries.get(from))
      entries.set(from, setTimeout(expire, ttl, from))
      targets.add(from)
    } else if (isV2) remove(from)
  })

  function register() {
    for (const peer of targets) send(peer, isV2 ? { type: 'register', ttl: 600 } : { type: 'register' })
  }
  register()
  setInterval(register, 250)

  if (isV2) {
    process.on('SIGTERM', () => {
      for (const peer of peers) send(peer, { type: 'deregister' })
      process.exit(0)
    })
  }
  return { alive: () => [id, ...entries.keys()].sort() }
}

export default scenario({
  name: 'ttl-registry',
  parameters: { buggy: false },
  build: ({ buggy }) => ({
    servers: cluster((member) => start(member, buggy), {
      versions: ['v1', 'v2'],
      view: ({ alive }) => ({ alive: alive() }),
    }),
    faults: [nemesis(), deployment('members')],
    duration: 5000,
    checks: [agreeOnMembers(({ alive }: { alive: string[] }) => alive, { within: 1000 })],
  }),
})
