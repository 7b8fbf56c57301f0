import { describe, expect, it } from 'vitest'
import { type ClientEnv, ensure, type Env, type Plan, run, scenario, type Scenario } from 'seedbed'
import { replay, shrink } from 'seedbed/search'

/** A client that sends each operation to n1, or to a random server. */
const client = (servers: number) =>
  class {
    constructor(readonly env: ClientEnv) {}
    async invoke(input: unknown) {
      const server = servers === 1 ? 'n1' : `n${this.env.random('server').int(1, servers)}`
      try {
        this.env.ok(await this.env.call(server, input, { timeout: 100 }))
      } catch {
        this.env.info('no answer')
      }
    }
  }

const workload = (count: number, gap: number) => ({
  draw: () => Array.from({ length: count }, (_, i) => ({ at: gap * i, input: 'visit' })),
  probe: () => 'visit',
})

class Visited {
  visited = false
  serve() {
    return (this.visited = true)
  }
}

const visits = (gap: number) =>
  scenario({
    name: 'visits',
    servers: { count: 9, process: Visited },
    clients: { count: 1, process: client(9), workload: workload(40, gap) },
    duration: 2500,
    defaultChecks: false,
    checks: [ensure('not-all-three', ({ n7, n8, n9 }) => !(n7.visited && n8.visited && n9.visited))],
  })

/** A server that throws a die for each request. */
class Dice {
  thrown = new Set<number>()
  constructor(readonly env: Env) {}
  serve() {
    this.thrown.add(this.env.random('die').int(1, 12))
    return true
  }
}

const dice = (clients: number, each: number) =>
  scenario({
    name: 'dice',
    servers: { count: 1, process: Dice },
    clients: { count: clients, process: client(1), workload: workload(each, 50) },
    duration: 2500,
    defaultChecks: false,
    checks: [ensure('not-all-three', ({ n1 }) => ![2, 5, 11].every((side) => n1.thrown.has(side)))],
  })

async function shrunkPlan(of: Scenario, plan?: Plan): Promise<Plan> {
  const failed = await run(of, { seed: 0, ...(plan && { plan }) })
  const { failure, minimal } = (await shrink({ ...failed, violation: failed.violations[0] }, of))!
  expect(minimal).toBe(true)
  expect((await replay(failure, of)).result.violations[0].check).toBe(failed.violations[0].check)
  return failure.plan
}

describe('shrinking removes', () => {
  it.each([
    ['a client', visits(50)],
    ['a client whose operations wait for each other', visits(0)],
    ['a server', dice(1, 48)],
    ['a server that several clients reach at one time', dice(8, 8)],
  ])('operations that only advance the random stream of %s', async (_, of) => {
    const { operations, overrides = [] } = await shrunkPlan(of)
    expect(operations).toHaveLength(3)
    expect(overrides.length).toBeLessThanOrEqual(3)
  })

  it('operations that only shift the index of a lost message', async () => {
    class Counter {
      last = 0
      hasGap = false
      serve(input: unknown) {
        if (input === 'open') this.last = 1
        if (input === 'write' && this.last === 1) this.last = 2
        if (input === 'close') this.hasGap = this.last === 1
        return true
      }
    }
    class Writer extends client(1) {
      override async invoke(input: unknown) {
        if (input === 'save')
          for (const step of ['open', 'write'])
            await this.env.call('n1', step, { timeout: 100 }).catch(() => {})
        await super.invoke(input === 'save' ? 'close' : input)
      }
    }
    const saves = scenario({
      name: 'saves',
      servers: { count: 1, process: Counter },
      clients: { count: 1, process: Writer, workload: workload(1, 0) },
      duration: 2500,
      defaultChecks: false,
      checks: [ensure('no-gap', ({ n1 }) => !n1.hasGap)],
    })
    const operations = ['visit', 'visit', 'visit', 'save'].map((input, i) => ({
      id: i + 1,
      client: 'c1',
      at: 50 * i,
      input,
    }))
    const plan = await shrunkPlan(saves, { faults: [], operations, losses: [{ link: 'c1>n1', n: 4 }] })
    expect(plan.operations.map(({ input }) => input)).toEqual(['save'])
    expect(plan.losses).toEqual([{ link: 'c1>n1', n: 1 }])
  })

  it('a crash that only switches a node to a new random stream', async () => {
    class Rare {
      drawn = 0
      constructor(readonly env: Env) {}
      serve() {
        return (this.drawn = this.env.random('id').int(1, 1_000_000))
      }
    }
    const rare = scenario({
      name: 'rare',
      servers: { count: 1, process: Rare },
      clients: { count: 1, process: client(1), workload: workload(1, 0) },
      duration: 500,
      defaultChecks: false,
      checks: [ensure('not-the-last', ({ n1 }) => n1?.drawn !== 1_000_000)],
    })
    const plan = await shrunkPlan(rare, {
      faults: [{ fault: 'crash', node: 'n1', at: 10, until: 20 }],
      operations: [{ id: 1, client: 'c1', at: 100, input: 'visit' }],
      overrides: [{ stream: 'node/n1/2/id', n: 0, value: 0.9999999 }],
    })
    expect(plan.faults).toEqual([])
    expect(plan.overrides).toEqual([{ stream: 'node/n1/1/id', n: 0, value: 0.9999999 }])
  })
})
