/** Flaws that only a long run finds. Each scenario has the parameter `fixed`. */
import { callers, type Env, ensure, minutes, nemesis, recovers, scenario, seconds, services } from 'seedbed'

const common = { faults: nemesis(), duration: seconds(1) }
const back = () => ({ serve: () => true })
const clients = callers('front', { count: 2, request: ({ n }) => ({ id: n }) })

/** The breaker opens for 20 s when calls have failed for 3 s. Flaw: after a failed probe, it admits no other. */
class Breaker {
  state = 'closed'
  private failingSince: number | undefined

  constructor(
    private readonly env: Env,
    private readonly fixed: boolean,
  ) {}

  async start() {
    for (;;) {
      const isUp = await this.env.call('back', {}, { timeout: 200 }).then(Boolean, () => false)
      this.failingSince = isUp ? undefined : (this.failingSince ?? this.env.uptime())
      if (!isUp && this.state === 'open' && !this.fixed) return
      if (isUp) this.state = 'closed'
      else if (this.env.uptime() - this.failingSince! > seconds(3)) this.state = 'open'
      await this.env.sleep(this.state === 'open' ? seconds(20) : 400)
    }
  }

  serve() {
    if (this.state === 'open') throw new Error('the circuit is open')
    return 'ok'
  }
}

/** The delay between attempts to connect grows by half. Flaw: it gives up above one minute. */
class Reconnecting {
  isConnected = true

  constructor(
    private readonly env: Env,
    private readonly fixed: boolean,
  ) {}

  async start() {
    for (let delay = 200; this.fixed || delay < minutes(1);) {
      this.isConnected = await this.env.call('back', {}, { timeout: 100 }).then(Boolean, () => false)
      await this.env.sleep(delay)
      delay = this.isConnected ? 200 : Math.min(1.5 * delay, minutes(2))
    }
  }

  serve() {
    if (!this.isConnected) throw new Error('not connected')
    return 'ok'
  }
}

/** It repeats each order until that is confirmed. Flaw: it drops one after two minutes. */
class Outbox {
  lost = 0
  private readonly pending = new Map<number, number>()

  constructor(
    private readonly env: Env,
    private readonly fixed: boolean,
  ) {}

  serve({ id }: { id: number }) {
    this.pending.set(id, this.env.uptime())
    this.env.setTimer('retry', 0)
    return 'queued'
  }

  timeout() {
    for (const [id, since] of this.pending)
      if (this.fixed || this.env.uptime() - since < minutes(2)) this.env.send('back', { id })
      else this.lost += Number(this.pending.delete(id))
    if (this.pending.size > 0) this.env.setTimer('retry', 500)
  }

  receive({ id }: { id: number }) {
    this.pending.delete(id)
  }
}

const withRecovery = (name: string, Front: new (env: Env, fixed: boolean) => object) =>
  scenario({
    name,
    parameters: { fixed: false },
    build: ({ fixed }) => ({
      ...common,
      clients,
      servers: services({ front: (env: Env) => new Front(env, fixed), back }),
      checks: [recovers({ within: seconds(5) })],
    }),
  })

const outbox = scenario({
  name: 'outbox-gives-up',
  parameters: { fixed: false },
  build: ({ fixed }) => ({
    ...common,
    clients,
    servers: services({
      front: (env: Env) => new Outbox(env, fixed),
      back: (env: Env) => ({ receive: (message: unknown, from: string) => env.send(from, message) }),
    }),
    checks: [
      ensure('keeps-orders', ({ front }: { front: Outbox }) => front.lost === 0 || 'an order is lost'),
    ],
  }),
})

export const longFlaws = [
  withRecovery('breaker-sticks', Breaker),
  withRecovery('backoff-gives-up', Reconnecting),
  outbox,
]
