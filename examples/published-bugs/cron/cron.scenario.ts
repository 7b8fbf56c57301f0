import { invariant, nemesis, scenario, seconds } from 'seedbed'
import { programs } from 'seedbed/node'

interface Invoices {
  readonly exports?: { readonly sent: readonly string[] }
}

const sentOnce = invariant<Invoices>('sent-once', () => ({ process }) => {
  const sent = process?.exports?.sent ?? []
  return sent.length > 1 ? `the invoices were sent at ${sent.join(' and at ')}` : undefined
})

/** A daily job must run once, even if the clock is corrected at that time. */
export default scenario({
  name: 'cron',
  servers: programs({ invoices: './invoices.js' }),
  startDate: '2030-01-01T01:59:55Z',
  faults: nemesis({ only: ['clock-jump'] }),
  duration: seconds(10),
  checks: [sentOnce],
})
