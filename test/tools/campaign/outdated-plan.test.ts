import { callers, type Env, nemesis, run, scenario, services } from 'seedbed'
import { recordedOnce } from 'seedbed/check'
import { failureOf, validateFailure } from 'seedbed/search'
import { expect, it } from 'vitest'
import { detectOutdatedRegression, listCommonPlanTraits } from '../../../src/tools/campaign/outdated-plan.js'

/** A till that forgets its bills in a crash. */
const billing = ({
  node = 'till',
  faults = {},
  request = (n: number): unknown => ({ f: 'pay', bill: `b${n}` }),
  read = (input: any) => input.bill,
} = {}) =>
  scenario({
    name: 'billing',
    servers: services({
      [node]: (env: Env) => {
        const seen = new Set()
        return {
          serve(input: unknown) {
            if (!seen.has(read(input))) env.disk.append('bills', read(input))
            env.disk.flush()
            seen.add(read(input))
          },
        }
      },
    }),
    clients: callers(node, {
      count: 1,
      requests: 3,
      retries: 2,
      timeout: 100,
      request: ({ n }) => request(n),
    }),
    faults: nemesis({ only: ['loss', 'crash'], ...faults }),
    duration: 1000,
    checks: [recordedOnce('bills', (bill: string) => bill)],
  })

const plan = {
  faults: [{ fault: 'crash' as const, node: 'till', at: 50, until: 60 }],
  operations: [{ id: 1, client: 'c1', at: 10, input: { f: 'pay', bill: 'b77' } }],
  losses: [{ link: 'till>c1', n: 0 }],
}
const failure = failureOf(await run(billing(), { seed: 0, plan, trace: true }), 'billing')
const uses = listCommonPlanTraits(failure, billing())
const invoices = { request: (n: number) => ({ invoice: { id: n } }), read: (input: any) => input.invoice.id }

it.each([
  ['a different request shape', invoices, 'requests {bill, f}'],
  ['a different operation name', { request: (n: number) => ({ f: 'book', bill: `b${n}` }) }, 'f: "pay"'],
  [
    'a different field type in its requests',
    { request: (n: number) => ({ f: 'pay', bill: n }) },
    'bill: string',
  ],
  ['no crashes', { faults: { only: ['loss'] } }, 'the fault crash'],
  ['no message loss', { faults: { only: ['crash'] } }, 'lost messages'],
  ['crashes only of clients', { faults: { nodes: ['client'] } }, 'faults of till'],
  ['a renamed node', { node: 'shop' }, '"till"'],
])(
  'a stored plan is detected as outdated, and is renewed, if the scenario now has %s',
  async (_, change, reason) => {
    const now = { scenario: billing(change) }
    const outdated = await detectOutdatedRegression({ failure, uses }, now)
    expect(outdated?.reason).toContain(reason)
    validateFailure(outdated!.renewed, now.scenario)
    expect(await detectOutdatedRegression({ failure: outdated!.renewed, uses }, now)).toBeUndefined()
  },
)

it.each([
  ['no change', {}],
  ['more faults', { faults: { only: ['loss', 'crash', 'pause', 'duplicate'] } }],
  ['further requests', { request: (n: number) => (n === 2 ? { f: 'pay', bill: 'x1' } : { f: 'list' }) }],
])('a stored plan stays valid in a scenario with %s', async (_, change) => {
  expect(await detectOutdatedRegression({ failure, uses }, { scenario: billing(change) })).toBeUndefined()
})

it('a regression stored by 1.1.0 is outdated only if its request format is gone and it fails in a new way', async () => {
  expect((await detectOutdatedRegression({ failure }, { scenario: billing(invoices) }))?.reason).toContain(
    '{bill, f}',
  )
  const withTip = billing({ request: (n) => ({ f: 'pay', bill: `b${n}`, tip: 1 }) })
  expect(await detectOutdatedRegression({ failure }, { scenario: withTip })).toBeUndefined()
})

it('the length of a byte array is no part of the shape of a request', () => {
  const withBytes = (length: number) =>
    billing({ request: (n) => ({ f: 'pay', bill: `b${n}`, scan: Buffer.alloc(length) }) })
  const operations = [{ ...plan.operations[0], input: { f: 'pay', bill: 'b77', scan: Buffer.alloc(2) } }]
  expect(listCommonPlanTraits({ ...failure, plan: { ...plan, operations } }, withBytes(3))).toContain(
    'requests {bill, f, scan}',
  )
})
