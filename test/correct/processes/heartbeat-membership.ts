// Membership from a failure detector. Each member sends a numbered heartbeat every 250 ms, and removes a
// peer after 750 ms without a newer one. A durable generation orders heartbeats across restarts.
// Time limit: a live peer is added within 260 ms, and a dead one is removed within 750 ms. The limit of 2 s
// leaves room for a timer that was set on a slow clock.
// Bug: members send no heartbeats to removed peers, so the two sides of a partition never rejoin.
import { Durable, nemesis, scenario, seconds, type Env } from 'seedbed'
import { agreeOnMembers } from 'seedbed/check'

type Heartbeat = { type: 'heartbeat'; generation: number; count: number }
const INTERVAL = 250
const SUSPECT_AFTER = 750

const isNewer = (a: Heartbeat, b: Heartbeat) =>
  a.generation === b.generation ? a.count > b.count : a.generation > b.generation

class Member {
  readonly alive: Set<string>
  private readonly latest = new Map<string, Heartbeat>()
  private readonly generation: Durable<number>
  private count = 0
  constructor(
    private readonly env: Env,
    private readonly buggy: boolean,
  ) {
    this.alive = new Set(env.peers)
    this.generation = new Durable(env, 'generation', 0)
  }
  start() {
    this.generation.set(this.generation.value + 1)
    for (const peer of this.env.peers) this.env.setTimer(peer, SUSPECT_AFTER)
    this.beat()
  }
  receive(heartbeat: Heartbeat, from: string) {
    const latest = this.latest.get(from)
    if (latest !== undefined && !isNewer(heartbeat, latest)) return
    this.latest.set(from, heartbeat)
    this.alive.add(from)
    this.env.setTimer(from, SUSPECT_AFTER)
  }
  timeout(name: string) {
    if (name === 'beat') this.beat()
    else this.alive.delete(name)
  }
  private beat() {
    const heartbeat: Heartbeat = { type: 'heartbeat', generation: this.generation.value, count: ++this.count }
    for (const peer of this.buggy ? this.alive : this.env.peers) this.env.send(peer, heartbeat)
    this.env.setTimer('beat', INTERVAL)
  }
}

export default scenario({
  name: 'heartbeat-membership',
  parameters: { buggy: false },
  build: ({ buggy }) => ({
    servers: { count: 4, process: (env: Env) => new Member(env, buggy) },
    faults: nemesis(),
    duration: seconds(12),
    checks: [agreeOnMembers(({ alive }: Member) => alive, { within: 2000 })],
  }),
})
