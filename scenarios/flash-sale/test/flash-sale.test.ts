import { describe, expect, it } from 'vitest'
import { run, scenario, services, type Env } from 'seedbed'
import { Context, remote, Service } from 'seedbed/protocols/service'
import { flashSale } from 'seedbed/scenarios'
import { paymentServer } from '../payment-provider.js'
import { type SaleOrder } from '../stock.js'
import { stockServer, type SaleStock } from '../stock.js'

const HOLD = 200

/** Runs the steps of customers and of the payment provider one after the other, and returns the final state of each order. */
async function afterwards(pieces: number, steps: readonly string[]): Promise<unknown> {
  class Steps extends Service {
    private readonly stock = remote<SaleStock>(this.env, 'stock', { timeout: 100 })

    async start(): Promise<void> {
      const context = Context.background(this.env)
      const states: Record<string, unknown> = {}
      for (const [step, customer, order] of steps.map((words) => words.split(' '))) {
        if (step === 'wait') await this.env.sleep(2 * HOLD)
        else if (step === 'paid') await this.stock.settle({ f: 'paid', order }, context)
        else await this.stock.reserve(orderOf(customer, order), context)
      }
      for (const [, customer, order] of steps.map((words) => words.split(' '))) {
        if (order === undefined) continue
        const state = await this.stock.reserve(orderOf(customer, order), context)
        states[order] = state.ok && state.value
      }
      this.env.note('states', states)
    }
  }
  const servers = services({
    stock: stockServer({ pieces, hold: HOLD }),
    payments: paymentServer(),
    steps: (env: Env) => new Steps(env),
  })
  const { trace } = await run(scenario({ name: 'steps', servers, duration: 2_000, checks: [] }), {
    seed: 1,
    trace: true,
  })
  const notes = [...trace!]
    .filter(({ kind }) => kind === 'note')
    .map(({ payload }) => payload as { data: unknown })
  return notes[0].data
}

const orderOf = (customer: string, order: string): SaleOrder => ({ order, cart: order, customer })

describe('the stock of a flash sale', () => {
  it('reserves each piece once, and no more for a customer than allowed', async () => {
    expect(await afterwards(1, ['buy ann a', 'buy bob b'])).toEqual({ a: 'reserved', b: 'sold-out' })
    expect(await afterwards(9, ['buy ann a', 'buy ann b', 'buy ann c', 'buy ann a'])).toEqual({
      a: 'reserved',
      b: 'reserved',
      c: 'limit-reached',
    })
  })

  it('sells another piece for a late payment, or refunds it if none is left', async () => {
    expect(await afterwards(1, ['buy ann a', 'wait', 'paid ann a'])).toEqual({ a: 'sold-late' })
    expect(await afterwards(1, ['buy ann a', 'wait', 'buy bob b', 'paid ann a', 'paid bob b'])).toEqual({
      a: 'refunding',
      b: 'sold',
    })
  })

  it('counts a payment once when its notice is repeated', async () => {
    expect(await afterwards(2, ['buy ann a', 'paid ann a', 'wait', 'paid ann a', 'buy bob b'])).toEqual({
      a: 'sold',
      b: 'reserved',
    })
  })
})

it('releases no reservation early while its disk is slow', async () => {
  expect((await run(flashSale, { seed: 1_000_140 })).violations).toEqual([])
})
