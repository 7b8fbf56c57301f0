import { invariant, nemesis, scenario, seconds, type ClientEnv, type Env } from 'seedbed'

/** Charges what it is asked to, declines one card, and says so in every way it has. */
class Till {
  readonly charged: string[] = []

  constructor(private readonly env: Env) {}

  serve(order: string): string {
    if (order.endsWith('-3')) throw new Error(`the card of ${order} was declined`)
    console.log(`charging ${order}`)
    this.env.log(`charge ${order}`)
    this.charged.push(order)
    return 'paid'
  }
}

/** Asks once more when no answer comes; a second silence is an error that nobody catches. */
class Buyer {
  constructor(private readonly env: ClientEnv) {}

  async invoke(order: string): Promise<void> {
    try {
      await this.buy(order)
    } catch {
      this.env.log('ask again', { order })
      await this.buy(order)
    }
  }

  private async buy(order: string): Promise<void> {
    const answer = this.env.call('n1', order, { timeout: 100 })
    this.env.ok(await answer.catch((error: Error) => this.declined(error)))
  }

  private declined(error: Error): string {
    if (error.name !== 'RemoteError') throw error
    return error.message
  }
}

/** A shop that charges twice where an answer is late. With `late` off, nothing is. */
export const shop = scenario({
  name: 'till',
  parameters: { late: true, once: true },
  build: ({ late, once }) => ({
    servers: { count: 1, process: Till },
    clients: {
      count: 2,
      process: Buyer,
      workload: {
        draw: ({ client }) => [1, 2, 3, 4].map((n) => ({ at: n * 200, input: `${client}-${n}` })),
        probe: ({ client }) => `${client}-last`,
      },
    },
    duration: seconds(1),
    faults: nemesis({ only: late ? ['latency', 'loss'] : [], most: 3 }),
    checks: [
      invariant<Till>('charged-once', () => ({ process }) => {
        const [twice] = process?.charged?.filter((order, i, all) => all.indexOf(order) < i) ?? []
        return once && twice !== undefined ? `${twice} was charged twice` : undefined
      }),
    ],
  }),
})
