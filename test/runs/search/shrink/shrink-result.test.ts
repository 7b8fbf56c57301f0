import {
  always,
  at,
  callers,
  type ClientEnv,
  ensure,
  type Env,
  kv,
  kvWorkload,
  linearizable,
  nemesis,
  never,
  run,
  type Scenario,
  scenario,
  services,
} from 'seedbed'
import { type Shrunk, shrink } from 'seedbed/search'
import { describe, expect, it } from 'vitest'

async function shrunk(of: Scenario): Promise<Shrunk> {
  for (let seed = 0; ; seed++) {
    const found = await run(of, { seed })
    if (found.verdict === 'fail') return (await shrink({ ...found, violation: found.violations[0] }, of))!
  }
}

describe('the minimal flag of a shrink result', () => {
  class Gate {
    isOpen = true
    operate(command: string) {
      if (command === 'close') this.isOpen = false
    }
    serve() {
      if (!this.isOpen) throw new Error('closed')
    }
  }
  const gate = (...commands: string[]) =>
    scenario({
      name: 'gate',
      servers: services({ gate: Gate }),
      clients: callers('gate', { count: 1, requests: 2, pauseAfterError: 1000, request: () => ({}) }),
      faults: commands.map((command, i) => at(100 * (i + 1)).operate('gate', command)),
      duration: 500,
      checks: [],
    })

  it('is false if an operator command is kept only because it belongs with another', async () => {
    const { failure, minimal, keptOnPurpose } = await shrunk(gate('close', 'count'))
    expect(failure.plan.faults).toMatchObject([{ command: 'close' }, { command: 'count' }])
    expect({ minimal, keptOnPurpose }).toEqual({ minimal: false, keptOnPurpose: 1 })
  })

  it('is true if every entry of the plan is needed', async () => {
    const small = await shrunk(gate('close'))
    expect(small.minimal).toBe(true)
    expect(small).not.toHaveProperty('keptOnPurpose')
  })
})

describe('shrinking a failure of a check that two bugs can violate', () => {
  class Till {
    problem = ''
    constructor(private readonly env: Env) {}
    start() {
      const [boots, sales] = ['boots', 'sales'].map((file) => this.env.disk.recover(file).length)
      if (boots > 0) this.problem = sales > 0 ? 'forgot its sales' : 'cannot read an empty log'
      this.write('boots')
    }
    serve() {
      this.write('sales')
    }
    write(file: string) {
      this.env.disk.append(file, 1)
      this.env.disk.flush()
    }
  }
  const till = (check: ReturnType<typeof ensure>) =>
    scenario({
      name: 'till',
      servers: services({ till: Till }),
      clients: callers('till', { request: () => 1 }),
      faults: nemesis({ only: ['crash'] }),
      duration: 1000,
      checks: [check],
    })

  it.each([
    ['ensure', ensure('fine', ({ till }) => till.problem === '')],
    ['always', always('fine', ({ nodes }) => !nodes[0].process?.problem)],
    ['never', never('fine', ({ nodes }) => Boolean(nodes[0].process?.problem))],
  ])('sets mayBeAnotherBug if the predicate of %s() returns only a boolean', async (_name, check) => {
    expect((await shrunk(till(check))).mayBeAnotherBug).toBe(true)
  })

  it('keeps the original bug if the check returns a message', async () => {
    const small = await shrunk(till(ensure('fine', ({ till }) => till.problem || true)))
    expect(small.failure.violation.message).toBe('forgot its sales')
    expect(small).not.toHaveProperty('mayBeAnotherBug')
  })

  it('also returns the other bug that it meets', async () => {
    const subject = till(ensure('fine', ({ till }) => till.problem || true))
    const { violation, seed, plan } = (await shrunk(subject)).other!
    expect(violation.message).toBe('cannot read an empty log')
    expect((await run(subject, { seed, plan })).violations).toMatchObject([{ message: violation.message }])
  })

  it('does not turn the read of a failed write into a stale read', async () => {
    /** It keeps only its second write, and reports that one as failed. */
    const store = (env: ClientEnv) => ({
      writes: [] as unknown[],
      invoke({ f, value }: { f: string; value?: string }) {
        if (f === 'get') env.ok(this.writes[1] ?? null)
        else if (this.writes.push(value) === 2) env.fail('refused')
        else env.ok()
      },
    })
    const subject = scenario({
      name: 'store',
      servers: { count: 1, process: class {} },
      clients: { count: 1, process: store, workload: kvWorkload() },
      duration: 1000,
      checks: [linearizable(kv())],
      defaultChecks: false,
    })
    const inputs = [{ f: 'put', value: 'a' }, { f: 'put', value: 'b' }, { f: 'get' }]
    const operations = inputs.map((one, i) => ({
      id: i + 1,
      client: 'c1',
      at: 10 * i,
      input: { ...one, key: 'k' },
    }))
    const found = await run(subject, { seed: 0, plan: { faults: [], operations } })
    const { failure, other } = (await shrink({ ...found, violation: found.violations[0] }, subject))!
    expect(failure.violation.message).toContain('was reported as failed')
    expect(other?.violation.message).toMatch(/read null from k after .* had completed/)
  })
})

describe('shrinking, which skips freezing data in candidate runs', () => {
  /** It fails at the third request. If a record could be changed after its write, it would fail at the first one. */
  class Counter {
    count = 0
    constructor(private readonly env: Env) {}
    serve() {
      const record = { weight: 1 }
      this.env.disk.append('log', record)
      if (this.env.now() < 1000) Reflect.set(record, 'weight', 3)
      this.count += record.weight
    }
  }

  it('returns a plan that also fails with frozen data', async () => {
    const counter = scenario({
      name: 'counter',
      servers: services({ counter: Counter }),
      clients: callers('counter', { count: 1, request: () => 1 }),
      duration: 2000,
      checks: [ensure('below-three', ({ counter }) => counter.count < 3 || 'it has reached three')],
    })
    const operations = [1, 2, 3, 4].map((id) => ({ id, client: 'c1', at: 1000 + 100 * id, input: 1 }))
    const found = await run(counter, { seed: 1, plan: { faults: [], operations, probes: false } })
    const { failure, minimal } = (await shrink({ ...found, violation: found.violations[0] }, counter))!
    expect([failure.plan.operations.length, minimal]).toEqual([3, true])
    const again = await run(counter, { seed: failure.seed, plan: failure.plan })
    expect([again.verdict, again.digest]).toEqual(['fail', failure.digest])
  })
})

it('shrink() removes all causally unrelated operations and faults within its first runs', async () => {
  class Shop {
    isBroken = false
    serve({ isBad }: { isBad: boolean }) {
      this.isBroken ||= isBad
    }
  }
  const shops = scenario({
    name: 'shops',
    servers: services({ a: Shop, b: Shop }),
    clients: callers('a', { count: 4, request: () => ({ isBad: false }) }),
    duration: 2000,
    checks: [ensure('whole', ({ a }) => !a.isBroken || 'it is broken')],
  })
  const operations = Array.from({ length: 40 }, (_, i) => ({
    ...{ id: i + 1, client: `c${1 + (i % 4)}`, at: 25 * (i + 1) },
    input: { isBad: i === 39 },
  }))
  const faults = [100, 300, 500].map((ms) => ({ fault: 'pause' as const, node: 'b', at: ms, until: ms + 50 }))
  const found = await run(shops, { seed: 1, plan: { faults, operations } })
  const sizes: number[] = []
  await shrink({ ...found, violation: found.violations[0] }, shops, {
    onRun: ({ size }) => void sizes.push(size.faults + size.operations),
  })
  expect([...new Set(sizes)]).toEqual([43, 1])
  expect(sizes.indexOf(1)).toBeLessThan(6)
})
