// Bully election with heartbeats: the reachable server with the lowest name leads.
// Time limit: the best server claims the lead after at most 500 ms of silence, and its first heartbeat
// deposes all others. 1.5 s is three times that timeout.
// Bug: a leader ignores heartbeats, so two leaders remain after a partition.
import { nemesis, scenario, seconds, settles, type Env } from 'seedbed'

const HEARTBEAT = 100

class Member {
  leader: string | null = null
  constructor(
    private readonly env: Env,
    private readonly buggy: boolean,
  ) {}
  start() {
    this.watch()
  }
  receive(_heartbeat: unknown, from: string) {
    if (from > this.env.id) return
    if (this.buggy && this.leader === this.env.id) return
    this.leader = from
    this.env.cancelTimer('heartbeat')
    this.watch()
  }
  timeout() {
    this.leader = this.env.id
    for (const peer of this.env.peers) this.env.send(peer, { type: 'heartbeat' })
    this.env.setTimer('heartbeat', HEARTBEAT)
  }
  private watch() {
    const rank = this.env.peers.filter((peer) => peer < this.env.id).length
    this.env.setTimer('silence', 300 + 50 * rank)
  }
}

const bestLeads = settles(
  'best-leads',
  (servers: Record<string, Member>) => {
    const [best] = Object.keys(servers).sort()
    return Object.values(servers).every(({ leader }) => leader === best) || `not all follow ${best}`
  },
  { within: 1500 },
)

export default scenario({
  name: 'bully-election',
  parameters: { buggy: false },
  build: ({ buggy }) => ({
    servers: { count: 5, process: (env: Env) => new Member(env, buggy) },
    faults: nemesis(),
    duration: seconds(4),
    checks: [bestLeads],
  }),
})
