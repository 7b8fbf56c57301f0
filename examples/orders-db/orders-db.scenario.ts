import { callers, nemesis, scenario, seconds, type Check } from 'seedbed'
import type { Operation } from 'seedbed/history'
import { uniform } from 'seedbed/network'
import { client, programs } from 'seedbed/node'
import { postgres, rowsOf, sqlCheck } from 'seedbed/postgres'

interface Order {
  readonly order: string
}

/** If this function returns, the order was placed. If it throws, the outcome is unknown. */
const buy = client(async ({ order }: Order) => {
  const reply = await fetch(`http://orders:3000/orders/${order}`, { method: 'PUT' })
  if (!reply.ok) throw new Error(`${reply.status} ${await reply.text()}`)
  return reply.json()
})

const placedOnce = sqlCheck(
  'placed-once',
  'SELECT reference, count(*) FROM orders GROUP BY reference HAVING count(*) > 1',
  ({ reference, count }) => `order ${reference} has been placed ${count} times`,
)

/** Checks that each confirmed order is in the database. */
const nothingLost: Check = {
  name: 'nothing-lost',
  fairPhase: 5000,
  monitor: (run) => ({
    // The run may end when the clients have their answers, because the database is then up.
    waits: () => false,
    end({ history }) {
      const rows = rowsOf(run, 'SELECT reference FROM orders')
      if (rows === undefined) return { verdict: 'undecided', reason: 'the database is down' }
      const placed = new Set(rows.map(({ reference }) => reference))
      const confirmed = (history as readonly Operation<Order>[]).filter(({ outcome }) => outcome === 'ok')
      const lost = confirmed.find(({ input }) => !placed.has(input.order))
      if (lost === undefined) return { verdict: 'pass' }
      const message = `order ${lost.input.order} was confirmed but is not in the database`
      return { verdict: 'fail', message, details: { operations: [lost] } }
    },
  }),
}

/** `--set safe=true` fixes the service. With `--set durable=false`, the database confirms transactions before they are flushed. */
export default scenario({
  name: 'orders-db',
  parameters: { safe: false, durable: true },
  build: ({ safe, durable }) => ({
    servers: programs(
      {
        orders: './orders.js',
        db: postgres({
          schema: './schema.sql',
          seedData: "INSERT INTO stock VALUES ('book', 1000)",
          settings: { synchronous_commit: durable ? 'on' : 'off' },
        }),
      },
      { env: { DATABASE_URL: 'postgres://postgres@db/postgres', SAFE: safe ? '1' : '' } },
    ),
    clients: callers(buy, {
      count: 3,
      requests: 10,
      request: ({ client, n }) => ({ order: `${client}-${n}` }),
    }),
    network: { latency: uniform(5, 25) },
    faults: nemesis({ only: ['crash', 'partition', 'loss'] }),
    duration: seconds(10),
    checks: [placedOnce, nothingLost],
  }),
})
