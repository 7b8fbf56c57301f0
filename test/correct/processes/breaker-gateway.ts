// A gateway with a circuit breaker. Three failures in a row open it for 400 ms. The next request is then a
// trial, which closes or reopens it.
// Time limit: a failing call (100 ms), the open period and a client's timeout (300 ms) take 800 ms. The
// limit is 2 s. The breaker needs a request to close, so its check has `load: true`.
// Bug: a failed trial does not reopen the breaker, which then waits for that trial forever.
import { callers, nemesis, recovers, scenario, seconds, services, settles, type Env } from 'seedbed'

type Request = { amount: number }

class Gateway {
  state: 'closed' | 'open' | 'half-open' | 'trial' = 'closed'
  private failures = 0
  constructor(
    private readonly env: Env,
    private readonly buggy: boolean,
  ) {}
  async serve(request: Request) {
    if (this.state === 'open' || this.state === 'trial') throw new Error('the circuit is open')
    const isTrial = this.state === 'half-open'
    if (isTrial) this.state = 'trial'
    try {
      const response: unknown = await this.env.call('backend', request, { timeout: 100 })
      this.failures = 0
      if (isTrial) this.state = 'closed'
      return response
    } catch (error) {
      const opens = isTrial ? !this.buggy : this.state === 'closed' && ++this.failures >= 3
      if (opens) {
        this.state = 'open'
        this.env.setTimer('half-open', 400)
      }
      throw error
    }
  }
  timeout() {
    this.state = 'half-open'
  }
}

class Backend {
  serve({ amount }: Request) {
    return amount * 2
  }
}

export default scenario({
  name: 'breaker-gateway',
  parameters: { buggy: false },
  build: ({ buggy }) => ({
    servers: services({ gateway: (env: Env) => new Gateway(env, buggy), backend: Backend }),
    clients: callers('gateway', { timeout: 300, request: ({ random }) => ({ amount: random.int(1, 5) }) }),
    faults: nemesis(),
    duration: seconds(5),
    checks: [
      recovers({ within: 2000 }),
      settles('breaker-closes', ({ gateway }: { gateway: Gateway }) => gateway.state === 'closed', {
        within: 2000,
        load: true,
      }),
    ],
  }),
})
