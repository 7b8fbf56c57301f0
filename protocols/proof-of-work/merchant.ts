import type { ClientEnv, ClientProcess, Workload } from 'seedbed'
import type { ChainMessage, Confirmed, Payment } from './blocks.js'

/** The time after which a merchant announces a payment again, ms. */
const RETRY = 1_800_000

/** A merchant, which sends the payment of a customer to all miners and delivers when a miner reports enough confirmations. @public */
export class Merchant implements ClientProcess<Confirmed, string> {
  protected payment: Payment | null = null

  constructor(private readonly env: ClientEnv<ChainMessage>) {}

  invoke(coin: string): void {
    this.payment = { coin, to: this.env.id }
    this.timeout()
  }

  timeout(): void {
    for (const miner of this.env.nodes('server'))
      this.env.send(miner, { type: 'pay', payment: this.payment! })
    this.env.setTimer('retry', RETRY)
  }

  receive({ coin, to }: Confirmed): void {
    if (coin !== this.payment?.coin) return
    this.payment = null
    this.env.cancelTimer('retry')
    this.env.ok(to)
  }
}

/** Returns a workload in which each merchant receives this number of payments. Every second coin is promised to all merchants, and only one gets it. */
export const paymentsOf = (count: number): Workload => ({
  draw: ({ client, random, duration }) =>
    Array.from({ length: count }, () => Math.round(duration * random.next()))
      .sort((a, b) => a - b)
      .map((at, n) => ({ at, input: `${n % 2 === 0 ? client : 'shared'}-${n + 1}` })),
  probe: ({ client, asked = 0 }) => `${client}-last-${asked}`,
})
