import { scenario, type Check } from 'seedbed'
import { programs, visitors } from 'seedbed/node'
import { postgres, rowsOf } from 'seedbed/postgres'

const START = 100
const AMOUNT = 10

/** Compares the answers of the service with the balance in the database. */
const everyWithdrawalCounts: Check = {
  name: 'every-withdrawal-counts',
  needsClients: true,
  monitor: (run) => ({
    end({ history }) {
      const { balance } = rowsOf(run, 'SELECT balance FROM accounts')!.at(0)!
      const paid = history.filter(({ output }) => (output as { status?: number } | undefined)?.status === 201)
      if (Number(balance) <= START - AMOUNT * paid.length) return { verdict: 'pass' }
      const message = `ann had ${START}, withdrew ${AMOUNT * paid.length}, and still has ${balance}`
      return { verdict: 'fail', message, details: { operations: paid } }
    },
  }),
}

/** `--set safe=true` fixes the service. */
export default scenario({
  name: 'wallet',
  parameters: { safe: false },
  build: ({ safe }) => ({
    servers: programs(
      {
        wallet: './wallet.js',
        db: postgres({
          schema: 'CREATE TABLE accounts (owner text PRIMARY KEY, balance integer NOT NULL)',
          seedData: `INSERT INTO accounts VALUES ('ann', ${START})`,
        }),
      },
      { env: { DATABASE_URL: 'postgres://postgres@db/postgres', SAFE: safe ? '1' : '' } },
    ),
    clients: visitors([{ url: 'http://wallet:3000/accounts/ann/withdrawals', body: { amount: AMOUNT } }], {
      requests: 2,
    }),
    duration: 200,
    checks: [everyWithdrawalCounts],
  }),
})
