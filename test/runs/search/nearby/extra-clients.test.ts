import { describe, expect, it } from 'vitest'
import { callers, type Plan, scenario } from 'seedbed'
import { RandomStreams } from '../../../../src/engine/kernel/index.js'
import { drawPlan } from '../../../../src/runs/run/plan.js'
import { ExtraClients } from '../../../../src/runs/search/nearby/extra-clients.js'
import { createPlanAdapter } from '../../../../src/runs/search/nearby/adapt-plan.js'
import { prependActivity, type VariationContext } from '../../../../src/runs/search/nearby/variations.js'

const parts = scenario({
  name: 'crowded',
  servers: { count: 1, process: () => ({}) },
  clients: callers(() => ({ start: () => undefined }), {
    count: 2,
    request: ({ client, n }) => `get ${client}-${n}`,
  }),
  duration: 1000,
  checks: [],
}).options({})

const samples = [0, 1].map((seed) => drawPlan(parts, seed))
const random = new RandomStreams(0).get('test')
const clients = ['c1', 'c2', 'c3', 'c4']
const stored = (verb: string) => ({
  ...{ faults: [], crowd: 2, duration: 500 },
  operations: clients.map((client, i) => ({ id: i + 1, client, at: 100, input: `${verb} ${client}-1000` })),
})

function expectCrowdIn({ operations }: Plan): void {
  expect(operations.map(({ client }) => client)).toEqual(expect.arrayContaining(clients))
  for (const field of ['id', 'input'] as const)
    expect(new Set(operations.map((one) => one[field])).size).toBe(operations.length)
}

describe('a search of similar plans keeps the extra clients of a plan, with unique operation ids and inputs', () => {
  it('when it prepends earlier activity', () => {
    const site = {
      random,
      samples,
      crowd: new ExtraClients(parts, 2),
      claims: {},
      run: { latency: 1 },
    } as unknown as VariationContext
    expectCrowdIn(prependActivity(stored('get'), site)[0])
  })

  it('when the workload has changed since the plan was stored', () => {
    const follow = createPlanAdapter(stored('fetch'), parts, samples)
    const plans = Array.from({ length: 20 }, () => follow(random))
    plans.forEach(expectCrowdIn)
    expect(plans.some(({ operations }) => !JSON.stringify(operations).includes('fetch'))).toBe(true)
    expect(new Set(plans.map(({ crowd }) => crowd))).toEqual(new Set([2, 6]))
  })
})
