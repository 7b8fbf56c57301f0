import { describe, expect, it } from 'vitest'
import { at, type Fault, run, type Scenario, services, variant } from 'seedbed'
import { type AddAnswer, Bookie, bookie } from 'seedbed/protocols/outbox'
import type { BrokerEntry } from '../broker.js'
import type { LogValue } from '../ledger-client.js'
import { halfMessage, ledgerFencing } from '../scenarios.js'

interface Given {
  readonly operations: readonly (readonly [at: number, client: string, input: unknown])[]
  readonly faults?: readonly Fault[]
}

/** Runs these operations and faults with constant latencies. */
function runPlan(scenario: Scenario, { operations, faults = [] }: Given) {
  const plan = {
    operations: operations.map(([ms, client, input], id) => ({ id, client, at: ms, input })),
    faults,
    calm: true,
    probes: false,
  }
  return run(scenario, { seed: 3, trace: true, plan })
}

describe('a producer that dies', () => {
  /** Returns the outcome of the half message at the broker, with its time, s. */
  const outcome = async (afterEffects: number) => {
    const { trace, violations } = await runPlan(halfMessage, {
      operations: [[100, 'c1', { type: 'place', order: 'o-1' }]],
      faults: [at(50).crash('orders', { afterEffects, restartAfter: 0 }).lasting(1_000)],
    })
    expect(violations).toEqual([])
    const ends = [...trace!].filter(
      ({ payload }) => (payload as { payload?: BrokerEntry } | null)?.payload?.type === 'ended',
    )
    return ends.map((event) => [Math.round(event.at / 1000), (event.payload as { payload: object }).payload])
  }

  it('between the half message and the commit has aborted the transaction', async () => {
    expect(await outcome(1)).toEqual([[30, { type: 'ended', transaction: '1.1', state: 'rollback' }]])
  })

  it('between the commit and the report has committed the transaction', async () => {
    expect(await outcome(3)).toEqual([[30, { type: 'ended', transaction: '1.1', state: 'commit' }]])
  })
})

describe('a ledger', () => {
  const append = (value: string, moves = false): LogValue => ({ value, moves })

  it('is closed by the second writer, and the first one confirms nothing more', async () => {
    const { history, violations } = await runPlan(ledgerFencing, {
      operations: [
        [100, 'c1', append('a')],
        [200, 'c1', append('b')],
        [300, 'c2', append('c', true)],
        [400, 'c1', append('d')],
      ],
    })
    expect(violations).toEqual([])
    expect(history.map(({ output }) => output)).toEqual([
      { ledger: 0, entry: 0 },
      { ledger: 0, entry: 1 },
      { ledger: 1, entry: 0 },
      { ledger: 1, entry: 1 },
    ])
  })

  it('must be stored', async () => {
    class Forgetful extends Bookie {
      protected override add(): AddAnswer {
        return 'stored'
      }
    }
    const changed = bookie.with(Forgetful)
    const server = services.with({ 'bookie-1': changed, 'bookie-2': changed, 'bookie-3': changed })
    const { violations } = await runPlan(variant(ledgerFencing, { server }), {
      operations: [[100, 'c1', append('a')]],
    })
    expect(violations.map(({ message }) => message)).toEqual([
      'writer-1 has confirmed "a" as entry 0 of ledger 0, but no bookie has it',
    ])
  })
})
