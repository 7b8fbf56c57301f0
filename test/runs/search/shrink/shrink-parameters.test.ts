import { describe, expect, it } from 'vitest'
import { ensure, scenario } from 'seedbed'
import { recordFailure, shrink } from 'seedbed/search'
import { small } from '../../run/small.js'

describe('the scenario option `shrinks`', () => {
  const sized = (shrinks: Record<string, number>) =>
    scenario({
      name: 'sized',
      parameters: { servers: 3, mode: 'x' },
      shrinks,
      build: () => small.options({}),
    })

  it('limits how far shrinking reduces a parameter', async () => {
    const failing = scenario({
      name: 'failing',
      parameters: { servers: 5 },
      shrinks: { servers: 2 },
      build: ({ servers }) => ({
        servers: { count: servers, process: () => ({}) },
        duration: 10,
        checks: [ensure('impossible', () => false)],
      }),
    })
    const shrunk = await shrink(await recordFailure(failing, { seed: 1 }), failing)
    expect(shrunk!.failure.parameters).toEqual({ servers: 2 })
  })

  it('is rejected for an unknown parameter or a value above the default', () => {
    expect(() => sized({ servers: 4 })).toThrow(
      `scenario "sized": shrinks.servers must be an integer from 1 to the parameter's default, 3, but got 4`,
    )
    expect(() => sized({ server: 1 })).toThrow(
      'scenario "sized": shrinks: "server" is not a numeric parameter',
    )
    expect(() => sized({ mode: 1 })).toThrow('"mode" is not a numeric parameter')
  })
})
