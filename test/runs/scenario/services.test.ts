import { describe, expect, it } from 'vitest'
import { adaptable, run, scenario, services, variant, type Env, type Servers } from 'seedbed'

class Shop {
  constructor(readonly env: Env) {}
  async start() {
    this.env.note('answer', await this.env.call('payment', 'o-1', { timeout: 100 }))
  }
}
class Payment {
  serve(order: string) {
    return `${order} is paid`
  }
}
class Refuses {
  serve() {
    return 'declined'
  }
}

const parts = { duration: 100, checks: [] }
const orders = scenario({ name: 'orders', servers: services({ shop: Shop, payment: Payment }), ...parts })

const answer = async (of: typeof orders) => {
  const { trace } = await run(of, { seed: 1, trace: true })
  const note = [...trace!].find(({ kind }) => kind === 'note')!
  return [note.node, (note.payload as { data: unknown }).data]
}

describe('servers defined with services()', () => {
  it('run on nodes named after them, and call each other by these names', async () => {
    expect(await answer(orders)).toEqual(['shop', 'o-1 is paid'])
  })

  it('can be replaced individually with services.with(), which rejects unknown names', async () => {
    const declined = variant(orders, { server: services.with({ payment: Refuses }) })
    expect(await answer(declined)).toEqual(['shop', 'declined'])
    await expect(
      run(variant(orders, { server: services.with({ paymnt: Refuses }) }), { seed: 1 }),
    ).rejects.toThrow(
      'services.with: "paymnt" is not a service of the scenario; did you mean "payment"? (allowed: shop, payment)',
    )
    const others = scenario({ name: 'others', servers: { count: 1, process: Payment }, ...parts })
    await expect(
      run(variant(others, { server: services.with({ payment: Refuses }) }), { seed: 1 }),
    ).rejects.toThrow('services.with() changes servers made by services()')
  })

  it('keep the options of their adaptable() factory when their class is replaced', async () => {
    class Till {
      constructor(
        readonly env: Env,
        readonly currency: string,
      ) {}
      serve() {
        return `paid in ${this.currency}`
      }
    }
    class PoliteTill extends Till {
      override serve() {
        return `${super.serve()}, thank you`
      }
    }
    const till = adaptable('till', ({ currency = 'EUR' }: { currency?: string } = {}, Class = Till) => {
      return (env: Env) => new Class(env, currency)
    })
    const abroad = scenario({
      name: 'abroad',
      servers: services({ shop: Shop, payment: till({ currency: 'NOK' }) }),
      ...parts,
    })
    const polite = variant(abroad, { server: services.with({ payment: till.with(PoliteTill) }) })
    expect(await answer(polite)).toEqual(['shop', 'paid in NOK, thank you'])
  })

  it('are rejected if an entry is not a class or factory', () => {
    expect(() => services({ shop: Shop, payment: undefined as never })).toThrow(
      'services.payment is required, and must be a class',
    )
  })
})

describe('servers.names', () => {
  it.each<[unknown, string]>([
    [['a'], 'names must be an array of 2 names, one for each server, but got ["a"]'],
    [['a', 'a>b'], 'names[1] must be a letter followed by'],
    [['a', 'c1'], 'names[1]: "c1" is the name of a client'],
    [['a', 'a'], 'names[1]: "a" is listed twice'],
  ])('rejects %j', (names, sentence) => {
    const servers = { count: 2, process: Payment, names } as Servers
    expect(() => scenario({ name: 'named', servers, ...parts })).toThrow(
      `scenario "named": servers.${sentence}`,
    )
  })
})
