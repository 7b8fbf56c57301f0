// A lock server with a FIFO queue, leases of 300 ms and fencing tokens. Three workers compete forever.
// Time limit: a worker asks every 150 ms, and then waits for at most three leases: 1,050 ms.
// The limit is 2 s.
// Bug: after a restart, the server restores the holder but not the timer of its lease.
import { Durable, leadsTo, nemesis, scenario, seconds, services, type Env } from 'seedbed'
import { atMostOnce } from 'seedbed/check'

type Request = { type: 'acquire' } | { type: 'release'; token: number }
const LEASE = 300

class Lock {
  private readonly lease: Durable<{ token: number; isHeld: boolean }>
  private readonly queue: string[] = []
  constructor(
    private readonly env: Env,
    private readonly buggy: boolean,
  ) {
    this.lease = new Durable<{ token: number; isHeld: boolean }>(env, 'lease', { token: 0, isHeld: false })
  }
  start() {
    if (this.lease.value.isHeld && !this.buggy) this.env.setTimer('expire', LEASE)
  }
  receive(request: Request, from: string) {
    if (request.type === 'acquire') {
      if (!this.queue.includes(from)) this.queue.push(from)
      if (!this.lease.value.isHeld) this.grantNext()
    } else if (request.token === this.lease.value.token) this.grantNext()
  }
  timeout() {
    this.grantNext()
  }
  private grantNext() {
    this.env.cancelTimer('expire')
    const next = this.queue.shift()
    const token = this.lease.value.token + 1
    this.lease.set({ token, isHeld: next !== undefined })
    if (next === undefined) return
    this.env.note('granted', token)
    this.env.send(next, { type: 'grant', token })
    this.env.setTimer('expire', LEASE)
  }
}

class Worker {
  state: 'resting' | 'waiting' | 'holding' = 'resting'
  private token = 0
  constructor(private readonly env: Env) {}
  start() {
    this.env.setTimer('step', 50)
  }
  receive({ token }: { token: number }) {
    if (token <= this.token) return
    this.token = token
    this.state = 'holding'
    this.env.setTimer('step', 80)
  }
  timeout() {
    if (this.state === 'holding') {
      this.state = 'resting'
      this.env.send('lock', { type: 'release', token: this.token })
      this.start()
    } else {
      this.state = 'waiting'
      this.env.send('lock', { type: 'acquire' })
      this.env.setTimer('step', 150)
    }
  }
}

const neverStarves = (worker: string) =>
  leadsTo<Worker>(
    `${worker}-never-starves`,
    ({ nodes }) => nodes.some(({ id, process }) => id === worker && process.state === 'waiting'),
    ({ nodes }) => nodes.some(({ id, process }) => id === worker && process.state === 'holding'),
    { within: 2000 },
  )

export default scenario({
  name: 'lease-lock',
  parameters: { buggy: false },
  build: ({ buggy }) => ({
    servers: services({ lock: (env: Env) => new Lock(env, buggy), w1: Worker, w2: Worker, w3: Worker }),
    faults: nemesis(),
    duration: seconds(15),
    checks: [...['w1', 'w2', 'w3'].map(neverStarves), atMostOnce('granted', (token: number) => token)],
  }),
})
