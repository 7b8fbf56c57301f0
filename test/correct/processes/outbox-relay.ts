// A shop writes orders to an outbox, and relays them in batches to a ledger that removes duplicates.
// Time limit: every 200 ms, one batch carries all unacknowledged orders. 1 s is five rounds, and five
// timeouts of a client.
// Bug: after a restart, the relay begins at the end of the outbox.
import { callers, nemesis, recovers, scenario, seconds, services, type Env } from 'seedbed'
import { leadsToRecord, recordedOnce } from 'seedbed/check'

type Order = { id: string }

class Shop {
  private relayed = 0
  constructor(
    private readonly env: Env,
    private readonly buggy: boolean,
  ) {}
  start() {
    const { length } = this.env.disk.recover('outbox')
    this.env.disk.flush()
    if (this.buggy) this.relayed = length
    this.env.setTimer('relay', 200)
  }
  serve(order: Order) {
    this.env.disk.append('outbox', order)
    this.env.disk.flush()
    return 'accepted'
  }
  timeout() {
    const outbox = this.env.disk.read<Order>('outbox')
    const orders = outbox.slice(this.relayed)
    if (orders.length > 0) this.env.send('ledger', { type: 'batch', orders, end: outbox.length })
    this.env.setTimer('relay', 200)
  }
  receive({ end }: { end: number }) {
    this.relayed = Math.max(this.relayed, end)
  }
}

class Ledger {
  private readonly booked = new Set<string>()
  constructor(private readonly env: Env) {}
  start() {
    for (const { id } of this.env.disk.recover<Order>('booked')) this.booked.add(id)
  }
  receive({ orders, end }: { orders: Order[]; end: number }, from: string) {
    for (const order of orders) {
      if (this.booked.has(order.id)) continue
      this.env.disk.append('booked', order)
      this.booked.add(order.id)
    }
    this.env.disk.flush()
    this.env.send(from, { type: 'ack', end })
  }
}

const key = ({ id }: Order) => id

export default scenario({
  name: 'outbox-relay',
  parameters: { buggy: false },
  build: ({ buggy }) => ({
    servers: services({ shop: (env: Env) => new Shop(env, buggy), ledger: Ledger }),
    clients: callers('shop', { timeout: 200, request: ({ client, n }) => ({ id: `${client}-${n}` }) }),
    faults: nemesis(),
    duration: seconds(4),
    checks: [
      leadsToRecord('outbox', 'booked', { key, within: 1000 }),
      recovers({ within: 1000 }),
      recordedOnce('booked', key),
    ],
  }),
})
