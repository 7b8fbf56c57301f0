import { describe, expect, it } from 'vitest'
import { invariant, run, scenario, sometimes, variant, type ClientEnv, type Workload } from 'seedbed'

const seen = (name: string) =>
  invariant(
    name,
    () =>
      ({ id }) =>
        `${id} was seen`,
  )
const idle = scenario({
  name: 'idle',
  parameters: { servers: 2 },
  build: ({ servers }) => ({ servers: { count: servers, process: class {} }, duration: 10, checks: [] }),
})

describe('variant(), which derives one scenario from another', () => {
  it('overrides checks and parameters without changing the original scenario', async () => {
    const larger = variant(idle, { name: 'larger', parameters: { servers: 4 }, checks: [seen('seen')] })
    expect(larger.parameters).toEqual({ servers: 4 })
    const { violations, scenario: name } = await run(larger, { seed: 1 })
    expect([name, violations[0].message]).toEqual(['larger', 'n1 was seen'])
    expect(larger.options({}).servers.count).toBe(4)
    expect(larger.options({ servers: 3 }).servers.count).toBe(3)
    expect((await run(idle, { seed: 1 })).verdict).toBe('pass')
  })

  it('overrides the workload and the sometimes() states, and rejects a workload without clients', async () => {
    const process = class {
      constructor(readonly env: ClientEnv) {}
      invoke(input: string) {
        this.env.ok(input)
      }
    }
    const ask = (input: string): Workload => ({ draw: () => [{ at: 1, input }], probe: () => input })
    const asking = scenario({
      name: 'asking',
      servers: { count: 1, process: class {} },
      clients: { count: 1, process, workload: ask('old') },
      duration: 10,
      checks: [],
    })
    const reached = sometimes('something new', () => ({ noted: () => true }))
    const changed = variant(asking, { workload: ask('new'), sometimes: [reached] })
    const inputs = [...(await run(changed, { seed: 1 })).history].map(({ input }) => input as string)
    expect(inputs).toContain('new')
    expect(inputs).not.toContain('old')
    expect(changed.options({}).sometimes).toMatchObject([reached, { name: 'a client that was answered' }])
    expect(() => variant(idle, { workload: ask('new') }).options({})).toThrow(
      'workload: the scenario has no clients',
    )
    expect(() => variant(idle, { client: process }).options({})).toThrow(
      'client: the scenario has no clients',
    )
  })

  it('rejects unknown options and parameters', () => {
    expect(() => variant(idle, { fault: [] } as never)).toThrow('did you mean "faults"?')
    // @ts-expect-error -- JavaScript gets this error when it runs
    expect(() => variant(idle, { parameters: { server: 3 } })).toThrow('did you mean "servers"?')
  })
})
