// A durable grow-only set. Every 200 ms, each replica pushes the items that a peer has not acknowledged.
// Time limit: an item reaches every connected peer in one round. 1 s is five rounds.
// Bug: an item counts as acknowledged as soon as it is sent, so a lost push is never repeated.
import { callers, Durable, ensure, nemesis, scenario, seconds, type Env } from 'seedbed'
import { reachesAll } from 'seedbed/check'

type Message = { type: 'push' | 'ack'; items: string[] }
type Add = { f: 'add'; id: string }

class Replica {
  readonly items: Durable<string[]>
  private readonly acknowledged = new Set<string>()
  constructor(
    private readonly env: Env,
    private readonly buggy: boolean,
  ) {
    this.items = new Durable<string[]>(env, 'items', [])
  }
  start() {
    this.env.setTimer('push', 200)
  }
  serve({ id }: Add) {
    this.merge([id])
    return 'added'
  }
  timeout() {
    for (const peer of this.env.peers) {
      const items = this.items.value.filter((item) => !this.acknowledged.has(`${peer}/${item}`))
      if (items.length > 0) this.env.send(peer, { type: 'push', items })
      if (this.buggy) this.acknowledge(peer, items)
    }
    this.start()
  }
  receive({ type, items }: Message, from: string) {
    this.acknowledge(from, items)
    if (type === 'ack') return
    this.merge(items)
    this.env.send(from, { type: 'ack', items })
  }
  private acknowledge(peer: string, items: string[]) {
    for (const item of items) this.acknowledged.add(`${peer}/${item}`)
  }
  private merge(items: string[]) {
    const added = items.filter((item) => !this.items.value.includes(item))
    if (added.length > 0) this.items.set([...this.items.value, ...added])
  }
}

export default scenario({
  name: 'anti-entropy-set',
  parameters: { buggy: false },
  build: ({ buggy }) => ({
    servers: { count: 3, process: (env: Env) => new Replica(env, buggy) },
    clients: callers(['n1', 'n2', 'n3'], {
      requests: 10,
      timeout: 200,
      request: ({ client, n }): Add => ({ f: 'add', id: `${client}-${n}` }),
    }),
    faults: nemesis(),
    duration: seconds(3),
    checks: [
      reachesAll(({ items }: Replica, { id }: Add) => items.value.includes(id), {
        within: 1000,
        isDurable: true,
      }),
      ensure('no-duplicates', (servers: Record<string, Replica>) =>
        Object.values(servers).every(({ items }) => new Set(items.value).size === items.value.length),
      ),
    ],
  }),
})
