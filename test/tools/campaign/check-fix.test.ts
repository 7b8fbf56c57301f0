import { expect, it } from 'vitest'
import { scenario } from 'seedbed'
import { recordFailure } from 'seedbed/search'
import { isSameConfiguration } from '../../../src/tools/campaign/check-fix.js'

const falling = scenario({
  name: 'falling',
  parameters: { servers: 3, most: 1 },
  shrinks: { servers: 1 },
  build: ({ servers, most }) => ({
    servers: { count: servers, process: class {} },
    duration: 100,
    checks: [
      { name: 'few', monitor: () => ({ end: () => ({ verdict: 'fail', message: `more than ${most}` }) }) },
    ],
  }),
})

it('a stored failure applies only to a test with the same parameters, apart from those that were shrunk', async () => {
  const failure = await recordFailure(falling, { seed: 1, parameters: { servers: 2, most: 1 } })
  expect(isSameConfiguration(failure, falling, {})).toBe(true)
  expect(isSameConfiguration(failure, falling, { parameters: { most: 3 } })).toBe(false)
  expect(isSameConfiguration(failure, falling, { parameters: { servers: 1 } })).toBe(false)
})
