import { scenario, type Check } from 'seedbed'
import { confirmedRows, mysql } from 'seedbed/mysql'
import { programs, visitors } from 'seedbed/node'

/** Without faults, no request has a reason to fail. */
const addsEveryItem: Check = {
  name: 'adds-every-item',
  needsClients: true,
  monitor: () => ({
    end({ history }) {
      const failed = history.find(({ output }) => (output as { status?: number } | undefined)?.status === 500)
      if (failed === undefined) return { verdict: 'pass' }
      const message = `an item was not added: ${(failed.output as { body: string }).body}`
      return { verdict: 'fail', message, details: { operations: [failed] } }
    },
  }),
}

/** `--set safe=true` fixes the service. */
export default scenario({
  name: 'mysql-carts',
  parameters: { safe: false },
  build: ({ safe }) => ({
    servers: programs(
      {
        shop: './carts.js',
        db: mysql({
          schema: 'CREATE TABLE carts (customer varchar(40) PRIMARY KEY, items integer NOT NULL)',
        }),
      },
      { env: { DATABASE_URL: 'mysql://root@db/app', SAFE: safe ? '1' : '' } },
    ),
    // Each request is for another customer.
    clients: visitors([{ url: 'http://shop:3000/carts/{id}/items', method: 'POST' }], { requests: 2 }),
    duration: 200,
    checks: [
      addsEveryItem,
      confirmedRows<{ url: string }>('carts', {
        column: 'customer',
        of: ({ input }) => input.url.split('/')[4],
      }),
    ],
  }),
})
