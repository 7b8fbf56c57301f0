// @module-tag long
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { at, type Check, type Env, run, scenario, variant } from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import { sameState } from 'seedbed/check'
import { raft } from 'seedbed/protocols/raft'
import { kv } from 'seedbed/protocols/state-machines'
import { raftKv } from 'seedbed/scenarios'

type Observation = readonly [member: string, index: number | bigint, data: unknown]

/** Passes observations to a monitor, one each ms. Returns the first line of its message, its reason, or `pass`. */
function observe(observations: Iterable<Observation>): string {
  const nodes = ['n1', 'n2', 'n3'].map((id) => ({ id, role: 'server', process: {} }))
  let now = 0
  const monitor = sameState((state) => state).monitor({ nodes, now: () => now } as never)
  for (const [member, index, data] of observations) {
    const node = nodes.find(({ id }) => id === member)!
    node.process = { index, data }
    const message = monitor.changed!(node as never)
    if (typeof message === 'string') return message.split('\n')[0]
    now++
  }
  const result = monitor.end!({ history: [], faults: {} })
  return result.verdict === 'undecided' ? result.reason : result.verdict
}

const comparePair = (first: unknown, second: unknown) =>
  observe([
    ['n1', 0, null],
    ['n1', 1, first],
    ['n2', 1n, second],
  ])

/** Applies an entry every 100 ms, and restores a snapshot at each start. Only n2 has the flaw. */
const replicas = (check: Check, flaw = '') =>
  scenario({
    name: 'replicas',
    servers: {
      count: 3,
      process: (env: Env) => ({
        index: 0,
        data: { sum: 0, last: new Map<string, number>(), bytes: Buffer.from('a'), since: new Date(0) },
        flaw: env.id === 'n2' ? flaw : '',
        start() {
          const snapshot = env.disk.read<{ index: number; sum: number }>('snapshots').at(-1)
          env.setTimer('apply', 100)
          if (snapshot === undefined) return
          this.index = snapshot.index
          this.data.last.set('x', snapshot.index)
          if (this.flaw !== 'a snapshot that omits a field') this.data.sum = snapshot.sum
        },
        timeout() {
          if (this.index === 6)
            return void (this.flaw === 'a change without an entry' && this.data.last.clear())
          this.data.sum += ++this.index
          this.data.last.set('x', this.flaw === 'an apply that reads the clock' ? env.now() : this.index)
          env.disk.append('snapshots', { index: this.index, sum: this.data.sum })
          env.disk.flush()
          env.setTimer('apply', 100)
        },
      }),
    },
    faults: [at(350).crash('n2').lasting(150)],
    duration: 2000,
    checks: [check],
  })
const applied = ({ index, data }: any) => ({ index, data })

describe('sameState in a run', () => {
  it.each([
    ['an apply that reads the clock', 'at index 1, data.last.get("x") is '],
    ['a snapshot that omits a field', 'at index 3, data.sum is 0 on n2, but was 6 on '],
    ['a change without an entry', 'at index 6, data.last.get("x") is missing on n2, but was 6 on '],
  ])('reports the field that differs after %s', async (flaw, text) => {
    const { violations } = await run(replicas(sameState(applied), flaw), { seed: 1 })
    expect(violations[0].message).toContain(text)
    expect(violations[0].message).toMatch(
      /\nThis is a bug in the replicas, unless .* an apply or a log replay/,
    )
    for (const check of [
      sameState(applied, { among: ['n1', 'n3'] }),
      sameState((state, { id }) => id !== 'n2' && applied(state)),
    ])
      expect((await run(replicas(check, flaw), { seed: 1 })).verdict).toBe('pass')
  })

  it('accepts correct replicas without a warning or a recovery phase', async () => {
    const check = sameState(applied)
    expect(await judgeCampaign(replicas(check), { seeds: 2 })).toMatchObject({
      verdict: 'pass',
      warnings: [],
    })
    expect(check.fairPhase).toBeUndefined()
  })

  it('accepts Raft with frequent snapshots', async () => {
    const check = sameState(({ lastApplied, stateMachine }) => ({ index: lastApplied, data: stateMachine }))
    const given = variant(raftKv, {
      server: raft({ stateMachine: kv, snapshotThreshold: 5, noOpOnElection: true }),
      checks: [check],
    })
    for (let seed = 0; seed < Number(process.env.MEMBER_SEEDS ?? 4); seed++)
      expect(await run(given, { seed })).toMatchObject({ verdict: 'pass', violations: [] })
  })

  it.each([
    ['no data', sameState(() => undefined)],
    ['constant data', sameState(({ index }) => ({ index, data: {} }))],
    ['one member', sameState(applied, { among: ['n2'] })],
  ])('is undecided with %s', async (_, check) => {
    expect((await judgeCampaign(replicas(check), { seeds: 2 })).verdict).toBe('undecided')
  })

  class Hidden {
    #count = 0
    next() {
      return this.#count++
    }
  }
  const circular: unknown[] = []
  circular.push(circular)

  it.each([
    ['expected { index, data }', { index: 1 }],
    ['an integer index', { index: '1', data: 1 }],
    ['a function has no structure', { index: 1, data: { applied } }],
    ['it is circular', { index: 1, data: circular }],
    ['Hidden hides its contents', { index: 1, data: [new Hidden()] }],
    ['hides its contents', { index: 1, data: new Map().entries() }],
  ])('rejects an invalid return value: %s', async (text, result) => {
    await expect(run(replicas(sameState(() => result as never)), { seed: 1 })).rejects.toMatchObject({
      name: 'InputError',
      message: expect.stringContaining(text),
    })
  })
})

it('sameState rejects invalid arguments', () => {
  expect(() => sameState('data' as never)).toThrow('must be a function')
  expect(() => sameState(applied, { among: [] })).toThrow('among')
  expect(() => sameState(applied, { within: 1 } as never)).toThrow('within')
})

class Account {
  constructor(readonly balance: bigint | number) {}
}

it.each<[string, unknown, unknown]>([
  ['data.balance is 1 on n2, but was 1n', new Account(1n), new Account(1)],
  ['data[1] is 3 on n2, but was 2', Buffer.of(1, 2), Buffer.of(1, 3)],
  ['data[0] is 3 on n2, but was 2', Uint8Array.of(2).buffer, Uint8Array.of(3).buffer],
  ['data["a b"][1] is missing on n2, but was 2', { 'a b': [1, 2] }, { 'a b': [1] }],
  ['data.has("b") is false on n2, but was true', new Set('ab'), new Set('a')],
  ['data is {} on n2, but was Map [[1,2]]', new Map([[1, 2]]), {}],
  ['but was "Date(0)"', new Date(0), new Date(0).toJSON()],
  ['data is "a:c" on n2, but was "a:b"', new URL('a:b'), new URL('a:c')],
  ['data.slice(80) is "xxxxxxxxxxxxxxxxxxxxb"', `${'x'.repeat(100)}a`, `${'x'.repeat(100)}b`],
  ['Compare the types', /a/, '/a/'],
  ['pass', new Account(1n), { balance: 1n }],
  ['pass', Buffer.of(1), Uint8Array.of(1)],
])('sameState() compares replica data structurally, and reports "%s"', (text, first, second) => {
  expect(comparePair(first, second)).toContain(text)
})

it('sameState agrees with a naive pairwise comparison, regardless of key insertion order', () => {
  const step = fc.record({
    member: fc.constantFrom('n1', 'n2', 'n3'),
    index: fc.nat(3),
    isWrong: fc.nat(7).map((n) => n === 3),
    keys: fc.shuffledSubarray(['a', 'b', 'c'], { minLength: 3 }),
  })
  const outcomes = new Set<string>()
  const property = fc.property(fc.array(step), (steps) => {
    const values = steps.map(({ index, isWrong }) => (isWrong ? -1 : index))
    const pairs = steps
      .flatMap((_, j) => steps.slice(0, j).map((__, i) => [i, j]))
      .filter(([i, j]) => steps[i].index === steps[j].index)
    const conflict = pairs.find(([i, j]) => values[i] !== values[j])
    const isTested = pairs.some(([i, j]) => steps[i].member !== steps[j].member && values[i] !== values[0])
    const describeConflict = ([i, j]: number[]) =>
      `data.map.get("b") is ${values[j]} on ${steps[j].member}, but was ${values[i]} on ${steps[i].member} at ${i} ms`
    const expected = conflict ? describeConflict(conflict) : isTested ? 'pass' : 'judged nothing'
    outcomes.add(conflict ? 'fail' : expected)
    const observations = steps.map(({ member, index, keys }, i): Observation => {
      const map = new Map(keys.map((key) => [key, key === 'b' ? values[i] : 0]))
      return [member, index, { set: new Set(keys), map, object: Object.fromEntries(map) }]
    })
    expect(observe(observations)).toContain(expected)
  })
  fc.assert(property, { seed: 1, numRuns: 1000 })
  expect(outcomes.size).toBe(3)
})

describe('the memory limit of sameState', () => {
  const after = (length: number, padding: string, index: number, value: number) =>
    observe([
      ...Array.from({ length }, (_, i): Observation => ['n1', i, [i, padding]]),
      ['n2', index, [value, padding]],
    ])

  it('replaces old copies of the data with hashes, which still detect differences', () => {
    const padding = 'x'.repeat(500_000)
    expect(after(6, padding, 1, 1)).toBe('pass')
    expect(after(6, padding, 2, -1)).toContain('Only a hash')
    expect(after(6, padding, 3, -1)).toContain('data[0] is -1')
    expect(after(2, padding.repeat(5), 1, -1)).toContain('data[0] is -1')
  })

  it('makes the check undecided only if a comparison needs an evicted hash', () => {
    expect(after(100_002, '', 2, 2)).toBe('pass')
    expect(after(100_002, '', 1, 1)).toContain('could not compare n2 at index 1')
  })
})
