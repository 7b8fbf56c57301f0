import { describe, expect, it } from 'vitest'
import { type Env, invariant, nemesis, rarely, run, scenario, setting } from 'seedbed'
import { describePlan, recordFailure, shrink } from 'seedbed/search'

/** Takes a rare path now and then, and loses its work if its batches have one entry. */
class Batcher {
  readonly batch: number
  readonly label: string
  skipped: number[] = []

  constructor(
    readonly env: Env,
    sizes = [64, 1, 2],
  ) {
    this.batch = setting(env, 'batch', sizes)
    this.label = setting(env, 'label', ['usual', 'other'])
  }

  start() {
    this.timeout()
  }

  timeout() {
    if (rarely(this.env, 'skip')) this.skipped.push(this.env.now())
    this.env.note('state', [this.batch, this.label, this.skipped.length])
    this.env.setTimer('tick', 10)
  }
}

const keepsWork = invariant<Batcher>(
  'keeps-work',
  () =>
    ({ process }) =>
      process?.batch === 1 ? 'lost' : undefined,
)

const batchers = (options: object = {}) =>
  scenario({
    name: 'batchers',
    servers: { count: 2, process: Batcher },
    duration: 1_000,
    checks: [],
    ...options,
  })

async function notesOf(of: ReturnType<typeof batchers>, options: Parameters<typeof run>[1]) {
  const result = await run(of, { ...options, trace: true })
  const notes = [...result.trace!].filter(({ kind }) => kind === 'note')
  return {
    ...result,
    notes: notes.map(({ at, payload }) => ({ at, state: (payload as { data: unknown[] }).data })),
  }
}

describe('a randomised setting()', () => {
  it('has each of its values in some seeds, and one value for all nodes and restarts of a run', async () => {
    const seen = new Set<unknown>()
    for (let seed = 0; seed < 20; seed++) {
      const { notes } = await notesOf(batchers({ faults: nemesis({ only: ['crash'] }) }), { seed })
      const values = new Set(notes.map(({ state }) => state[0]))
      expect(values.size).toBe(1)
      seen.add([...values][0])
    }
    expect(seen).toEqual(new Set([64, 1, 2]))
  })

  it('is stored in the plan unless it has its default value, and the plan reproduces the run', async () => {
    const of = batchers({ faults: nemesis() })
    for (let seed = 0; seed < 20; seed++) {
      const { plan, digest, notes } = await notesOf(of, { seed })
      const [batch] = notes[0].state
      const stored = plan.faults.flatMap((fault) =>
        fault.fault === 'setting' && fault.name === 'batch' ? fault.value : [],
      )
      expect([...new Set(stored)]).toEqual(batch === 64 ? [] : [batch])
      expect((await run(of, { seed, plan: JSON.parse(JSON.stringify(plan)) as typeof plan })).digest).toBe(
        digest,
      )
    }
  })

  it('has its default value if the given plan omits it or has a value that is no longer allowed', async () => {
    for (const faults of [[], [{ fault: 'setting', at: 0, name: 'batch', value: 7 } as const]])
      for (let seed = 0; seed < 5; seed++) {
        const { notes } = await notesOf(batchers(), { seed, plan: { faults, operations: [] } })
        expect(notes.at(-1)!.state).toEqual([64, 'usual', 0])
      }
  })

  it('remains in a shrunk plan only if the failure needs it', async () => {
    const of = batchers({ faults: nemesis(), checks: [keepsWork] })
    let seed = 0
    for (; ; seed++) {
      const { verdict, plan } = await run(of, { seed })
      if (verdict === 'fail' && plan.faults.filter(({ fault }) => fault === 'setting').length > 1) break
    }
    const shrunk = await shrink(await recordFailure(of, { seed }), of)
    expect(describePlan(shrunk!.failure.plan).join()).toContain('set "batch" to 1')
    expect(shrunk!.failure.plan.faults).toHaveLength(1)
  })

  it('has its default value outside a simulation', () => {
    expect([setting({} as Env, 'batch', [64, 1]), rarely({} as Env, 'skip')]).toEqual([64, false])
  })

  it.each([[[]], [[{}]], [[1, NaN]], [64]])('with the values %j is rejected', (values) => {
    expect(() => setting({} as Env, 'batch', values as never)).toThrow(
      /setting "batch": .* is not a list of values/,
    )
  })
})

it('rarely() is true for some calls in some seeds, and never after the fault phase', async () => {
  const waits = { name: 'waits', fairPhase: 1_000, monitor: () => ({ waits: () => true }) }
  const shares: number[] = []
  for (let seed = 0; seed < 12; seed++) {
    const { notes } = await notesOf(batchers({ checks: [waits] }), { seed })
    const skippedUntil = (end: number) => notes.findLast(({ at }) => at <= end)!.state[2] as number
    expect(notes.at(-1)!.at).toBeGreaterThan(1_500)
    expect(skippedUntil(Infinity)).toBe(skippedUntil(1_000))
    shares.push(skippedUntil(1_000) / 100)
  }
  expect(shares).toContain(0)
  expect(Math.max(...shares)).toBeGreaterThan(0.05)
  expect(Math.max(...shares)).toBeLessThan(0.8)
})
