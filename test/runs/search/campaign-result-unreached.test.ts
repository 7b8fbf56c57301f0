import { describe, expect, it } from 'vitest'
import { type Env, scenario, sometimes, variant } from 'seedbed'
import { campaign, neverReached, unreached } from 'seedbed/search'

const noted = sometimes('noted', () => ({ kinds: ['rare'], noted: () => true }))
const sent = sometimes('sent', () => ({ sent: () => true }))
const silent = (_env: Env) => ({})
const ours = scenario({
  name: 'ours',
  parameters: {},
  build: () => ({
    servers: { count: 1, process: silent },
    duration: 1,
    checks: [],
    sometimes: [noted, sent],
  }),
})

describe('a sometimes() coverage goal that depends on env.note() calls of the original server', () => {
  it('is reported but not required in a derived scenario with a different server', async () => {
    const result = await campaign(variant(ours, { server: silent }), { seeds: 100 })
    expect(neverReached(result)).toEqual(['noted', 'sent'])
    expect(unreached(result)).toEqual(['sent'])
  })

  it.each([
    ['keeps the servers', { name: 'same' }],
    ['names the state', { server: silent, sometimes: [noted, sent] }],
  ])('is required if a derived scenario %s', async (_what, replacement) => {
    expect(unreached(await campaign(variant(ours, replacement), { seeds: 100 }))).toEqual(['noted', 'sent'])
  })
})
