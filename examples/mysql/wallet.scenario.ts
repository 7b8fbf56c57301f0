import { scenario, type Check } from 'seedbed'
import { mysql, rowsOf } from 'seedbed/mysql'
import { programs, visitors } from 'seedbed/node'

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
  name: 'mysql-wallet',
  parameters: { safe: false },
  build: ({ safe }) => ({
    servers: programs(
      {
        wallet: './wallet.js',
        db: mysql({
          schema: 'CREATE TABLE accounts (owner varchar(40) PRIMARY KEY, balance integer NOT NULL)',
          seedData: `INSERT INTO accounts VALUES ('ann', ${START})`,
        }),
      },
      { env: { DATABASE_URL: 'mysql://root@db/app', SAFE: safe ? '1' : '' } },
    ),
    clients: visitors([{ url: 'http://wallet:3000/accounts/ann/withdrawals', body: { amount: AMOUNT } }], {
      requests: 2,
    }),
    duration: 200,
    checks: [everyWithdrawalCounts],
  }),
})
