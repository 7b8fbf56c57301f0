// @module-tag long
import { afterEach, describe, expect, it, vi } from 'vitest'
import {
  checkLinearizability,
  checkSequentialConsistency,
  type Model,
} from '../../../../src/checks/check/index.js'
import { guessOrder } from '../../../../src/checks/check/linearizability/guess-order.js'
import { MemoryPolicy } from '../../../../src/checks/check/linearizability/memory-policy.js'
import { VisitedConfigurations } from '../../../../src/checks/check/linearizability/visited.js'
import type { Operation } from '../../../../src/checks/history/index.js'
import { bruteForce, toSearchVerdict } from '../brute-force.js'
import { randomHistory, workloads } from '../random-history.js'
import { Random } from '../random.js'
import { partitionHistory } from '../../../../src/checks/check/linearizability/check-linearizability.js'

afterEach(() => vi.restoreAllMocks())

/** Returns the model as a user would write it, without hints. */
const toOwnModel = (model: Model): Model => ({
  name: 'own',
  init: () => model.init() as unknown,
  step: (state, input, output) => model.step(state, input, output) as unknown,
  ...(model.partition && { partition: model.partition.bind(model) }),
})

describe.each(workloads)('$name', (workload) => {
  const own = toOwnModel(workload.model)

  it('has the verdict of brute force if the search forgets all the time', () => {
    vi.spyOn(MemoryPolicy.prototype, 'decide').mockReturnValue('forget')
    const forget = vi.spyOn(VisitedConfigurations.prototype, 'forget')
    for (let seed = 1; seed <= 60; seed++) {
      const history = randomHistory(new Random(seed), workload, 7)
      const expected = bruteForce(history, workload.model)
      const memory = [0.0001, 0.004, 0.005][seed % 3]
      for (const model of [workload.model, own])
        expect({ seed, verdict: toSearchVerdict(checkLinearizability(history, model, { memory })) }).toEqual({
          seed,
          verdict: expected,
        })
    }
    expect(forget.mock.calls.length).toBeGreaterThan(20)
  })

  it('has the same verdict or none with a small budget', () => {
    let decided = 0
    for (let seed = 1; seed <= 40; seed++) {
      const history = randomHistory(new Random(seed), workload, 14)
      const { verdict } = checkLinearizability(history, own, { memory: 0.01, steps: 30_000 })
      if (verdict === 'unknown') continue
      decided++
      expect({ seed, verdict }).toEqual({
        seed,
        verdict: toSearchVerdict(checkLinearizability(history, workload.model)),
      })
    }
    expect(decided).toBeGreaterThan(10)
  })

  it('gets a guessed order only if brute force finds one', () => {
    for (let seed = 1; seed <= 100; seed++) {
      const history = randomHistory(new Random(seed), workload, 7)
      if (
        partitionHistory(history, own).every(
          ({ operations }) => guessOrder(operations, own, 10_000, 2 ** 20).order,
        )
      )
        expect(bruteForce(history, workload.model)).toBe('ok')
    }
  })
})

/** A correct store behind five clients. One of ten operations has an unknown outcome, and half of those take effect. */
function record(
  model: Model,
  count: number,
  request: (random: Random, n: number) => unknown,
  respond: (state: any, input: any) => unknown,
): Operation[] {
  const random = new Random(1)
  let state: unknown = model.init()
  return Array.from({ length: count }, (_, id): Operation => {
    const input = request(random, id)
    const output = respond(state, input)
    const isLost = random.chance(0.1)
    if (!isLost || random.chance(0.5)) state = model.step(state, input, output)
    const invoked = id - random.below(3)
    const common = { id, process: id, input, invoked, completed: id + random.below(3) }
    return isLost ? { ...common, outcome: 'info' } : { ...common, outcome: 'ok', output }
  })
}

const jobs: Model<readonly { id: string }[]> = {
  name: 'jobs',
  init: () => [],
  step(waiting, { op, job }, output) {
    if (op === 'submit') return [...waiting, job]
    return output === undefined || output.job?.id === waiting[0]?.id ? waiting.slice(1) : undefined
  },
}
const recordJobs = (count: number): Operation[] =>
  record(
    jobs,
    count,
    (random, n) => (random.chance(0.55) ? { op: 'submit', job: { id: `job-${n}` } } : { op: 'claim' }),
    (waiting, { op }) => (op === 'submit' ? 'ok' : { job: waiting[0] ?? null }),
  )

const table: Model<Record<string, number>> = {
  name: 'table',
  init: () => ({}),
  step: (rows, [f, key, value], output) =>
    f === 'set'
      ? { ...rows, [key]: value }
      : output === undefined || output === (rows[key] ?? null)
        ? rows
        : undefined,
}

/** A set that can only be counted, so that no guess helps. */
const tally: Model<readonly number[]> = {
  name: 'tally',
  init: () => [],
  step: (items, { f, value }, output) =>
    f === 'add'
      ? [...items, value]
      : output === undefined || output === `${items.length} items`
        ? items
        : undefined,
}
const createSerialHistory = (count: number, last: string): Operation[] =>
  Array.from({ length: count + 1 }, (_, id) => ({
    id,
    process: 'c',
    input: id < count ? { f: 'add', value: id } : { f: 'count' },
    output: id < count ? null : last,
    outcome: 'ok',
    invoked: 2 * id,
    completed: 2 * id + 1,
  }))

describe('an own model', () => {
  it('of a queue is decided, whatever its operations look like', () => {
    expect(checkLinearizability(recordJobs(2000), jobs, { steps: 50_000 }).verdict).toBe('ok')
  })

  it('of a map is decided without a partition function', () => {
    const history = record(
      table,
      2000,
      (random, n) =>
        random.chance(0.5) ? ['set', `k${random.below(40)}`, n] : ['get', `k${random.below(40)}`],
      (rows, [f, key]) => (f === 'get' ? (rows[key] ?? null) : null),
    )
    expect(checkLinearizability(history, table, { steps: 50_000 }).verdict).toBe('ok')
  })

  it('that only begins like a queue does not get the verdict of one', () => {
    const bounded: Model<readonly { id: string }[]> = {
      ...jobs,
      step: (waiting, input, output) => (waiting.length > 3 ? undefined : jobs.step(waiting, input, output)),
    }
    expect(checkLinearizability(recordJobs(600), bounded, { steps: 20_000 }).verdict).not.toBe('ok')
  })

  it('is undecided at the memory limit, with the option and the faster model', () => {
    const history = recordJobs(300)
    const last = history.findLastIndex(({ input, outcome }) => input.op === 'claim' && outcome === 'ok')
    history[last] = { ...history[last], output: { job: { id: 'nobody' } } }
    expect(checkLinearizability(history, jobs, { memory: 1 }).undecided).toMatch(
      /^no verdict within 1 MB of memory\. Allow more with the option memory.* has \d+ of 300 operations\. The model behaves like queue\(\)/,
    )
  })

  it.each([
    ['600 items', 'ok'],
    ['1 items', 'violation'],
  ])('needs no memory for each state of a long history that ends with %s', (last, verdict) => {
    // All states together have 3.5 MB.
    expect(checkLinearizability(createSerialHistory(600, last), tally, { memory: 0.5 }).verdict).toBe(verdict)
  })

  it('has a memory limit for sequential consistency', () => {
    const history = createSerialHistory(600, '600 items')
    expect(checkSequentialConsistency(history, tally).verdict).toBe('ok')
    expect(checkSequentialConsistency(history, tally, { memory: 0.5 })).toMatchObject({
      verdict: 'unknown',
      undecided: expect.stringMatching(/^no verdict within 0.5 MB of memory/),
    })
  })
})

it.each([0, -1, '64'])('rejects the memory budget %o', (memory) => {
  expect(() => checkLinearizability([], tally, { memory } as never)).toThrow(
    /memory must be a positive number of MB/,
  )
})
