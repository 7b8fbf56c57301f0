import { describe, expect, it } from 'vitest'
import { at, recovers, run, scenario, type ClientEnv, type Env, type Plan } from 'seedbed'
import type { Fault, FaultSource } from 'seedbed/faults'
import { shrink } from 'seedbed/search'
import { dropIncompleteTasks } from '../../../../src/runs/search/shrink/operator-tasks.js'

/** Returns what is left of a plan when these of its faults, by their numbers, are to be kept. */
function left(written: readonly FaultSource[], kept: readonly number[], seen: number | undefined): number[] {
  const faults = written as readonly Fault[]
  const found = dropIncompleteTasks(
    faults,
    kept.map((i) => faults[i]),
    seen,
  )
  return found.map((fault) => faults.indexOf(fault))
}

const timed = 9_000
const atEnd = undefined

describe('the shrinker keeps or removes operator commands as a group', () => {
  it('if they name the same node', () => {
    const failovers = [
      at(100).operate('db-2', 'promote'),
      at(110).operate('db-1', 'follow', 'db-2'),
      at(120).operate('db-3', 'follow', 'db-2'),
      at(500).operate('db-1', 'promote'),
      at(510).operate('db-2', 'follow', 'db-1'),
    ]
    expect(left(failovers, [1, 2, 3, 4], timed)).toEqual([3, 4])
    expect(left(failovers, [0, 1, 2, 3], timed)).toEqual([0, 1, 2])
    expect(left(failovers, [0, 1, 3, 4], timed)).toEqual([3, 4])
  })

  it('if they undo each other for the same server', () => {
    const drains = ['a', 'b'].flatMap((server, i) => [
      at(100 + i).operate('balancer', 'drain', { server }),
      at(200 + i).operate('balancer', 'undrain', { server }),
    ])
    const [drainA, undrainA, drainB, undrainB] = drains
    const faults = [drainA, drainB, undrainA, undrainB]
    expect(left(faults, [0, 1, 2], timed)).toEqual([0, 2])
    expect(left(faults, [1, 2, 3], timed)).toEqual([1, 3])
  })

  it('if they switch a flag on and off', () => {
    const faults = [true, false, true].map((on, i) => at(100 * i + 50).operate('api', 'readOnly', on))
    expect(left(faults, [0, 2], timed)).toEqual([2])
  })

  it('if they are given at the same time', () => {
    const faults = ['n1', 'n2'].map((node) => at(100).operate(node, 'upgrade'))
    expect(left(faults, [0], timed)).toEqual([])
  })

  it('unless they repeat one command or target unrelated nodes', () => {
    const faults = [
      at(100).operate('n1', 'repair'),
      at(200).operate('n1', 'repair'),
      at(300).operate('n2', 'compact'),
      at(400).crash('n1'),
    ]
    for (const i of faults.keys()) expect(left(faults, [i], timed)).toEqual([i])
  })

  it('unless they are given after the violation', () => {
    const faults = [at(100).operate('n1', 'drain'), at(9_500).operate('n1', 'undrain')]
    expect(left(faults, [0], timed)).toEqual([0])
    expect(left(faults, [0], atEnd)).toEqual([])
  })
})

describe('for a violation at the end of a run, the shrinker', () => {
  it('keeps an earlier command to a node only together with the last one', () => {
    const faults = [0, 5, 0, 5].map((weight, i) => at(100 * i + 50).operate('balancer', 'weigh', weight))
    expect(left(faults, [0, 1, 2], atEnd)).toEqual([])
    expect(left(faults, [0, 3], atEnd)).toEqual([0, 3])
    expect(left(faults, [0], timed)).toEqual([0])
  })

  it('keeps set-up commands, and keeps a kill only with the command that follows it', () => {
    const faults = [
      at(0).operate('n1', 'lead'),
      at(100).kill('n1'),
      at(200).operate('n2', 'lead'),
      at(300).crash('n3'),
    ]
    expect(left(faults, [1, 3], atEnd)).toEqual([0, 3])
    expect(left(faults, [], atEnd)).toEqual([0])
    expect(left(faults, [1, 3], timed)).toEqual([1, 3])
  })
})

/** A database that takes writes unless it follows another one. */
class Database {
  private follows: string | undefined

  constructor(env: Env) {
    this.follows = env.id === 'n1' ? undefined : 'n1'
  }

  serve(): string {
    if (this.follows !== undefined) throw new Error('read-only')
    return 'written'
  }

  operate(command: string, given: unknown): void {
    this.follows = command === 'promote' ? undefined : String(given)
  }
}

/** Writes to the same database for ever, unless it is fixed: then it looks for another one. */
const writer = (fixed: boolean) =>
  class Writer {
    private database = 'n1'

    constructor(private readonly env: ClientEnv) {}

    async invoke(): Promise<void> {
      try {
        this.env.ok(await this.env.call(this.database, 'write', { timeout: 50 }))
      } catch {
        if (fixed) this.database = this.database === 'n1' ? 'n2' : 'n1'
        this.env.fail('read-only')
      }
    }
  }

it('shrinking keeps all commands of a failover, so that a fixed client passes the shrunk plan', async () => {
  const store = scenario({
    name: 'store',
    parameters: { fixed: false },
    build: ({ fixed }) => ({
      servers: { count: 2, process: Database, quorum: 2 },
      clients: { count: 1, process: writer(fixed), workload: { draw: () => [], probe: () => 'write' } },
      duration: 1_300,
      checks: [recovers({ within: 500 })],
    }),
  })
  const plan: Plan = {
    faults: [
      at(303).crash('n2').lasting(100),
      at(607).operate('n2', 'promote'),
      at(611).operate('n1', 'follow', 'n2'),
      at(1_000).pause('n1').lasting(100),
    ] as readonly Fault[],
    operations: [],
  }
  const { violations } = await run(store, { seed: 1, plan })
  const shrunk = (await shrink({ seed: 1, parameters: {}, plan, violation: violations[0] }, store))!
  const { faults } = shrunk.failure.plan
  expect(faults).toMatchObject([{ command: 'promote' }, { command: 'follow' }])
  expect(faults[0].at).toBeLessThan(faults[1].at)
  const fixed = await run(store, { seed: 1, plan: shrunk.failure.plan, parameters: { fixed: true } })
  expect(fixed.verdict).toBe('pass')
})
