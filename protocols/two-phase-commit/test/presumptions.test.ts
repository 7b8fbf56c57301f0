import { at, run, scenario, workloadOf } from 'seedbed'
import {
  commitCost,
  commitInvariants,
  Records,
  transactionClient,
  type BranchWork,
} from 'seedbed/protocols/atomic-commit'
import { TwoPhaseCoordinator, twoPhaseCommit } from 'seedbed/protocols/two-phase-commit'
import { describe, expect, it } from 'vitest'

const resource = () => new Records()

/** Returns the work of `n` participants. A negative `last` makes the last one vote no. */
function branches(n: number, last: number): BranchWork[] {
  return Array.from({ length: n }, (_, i) => ({
    participant: `n${i + 2}`,
    work: { add: { a: i === n - 1 ? last : 1 } },
  }))
}

/** Mohan, Lindsay & Obermarck (1986), §4: messages and forced writes of coordinator and subordinates, added up. */
describe.each([2, 3, 4, 5, 6, 7, 8])('two-phase commit with %i participants', (n) => {
  it.each([
    ['nothing', 3 * n, n, 1 + 2 * n],
    ['abort', 3 * n, n, 1 + 2 * n],
    ['commit', 3 * n, 0, 2 + n],
  ] as const)(
    'commits under "presumed %s" with %i messages, %i acknowledgements and %i forced writes',
    async (presumes, messages, afterwards, forcedWrites) => {
      const server = twoPhaseCommit({ resource, presumes })
      const cost = await commitCost({ server, servers: n + 1, branches: branches(n, 1) })
      expect(cost).toEqual({ messages, delays: 3, afterwards, forcedWrites })
    },
  )

  it.each([
    ['nothing', n - 1, 1 + 2 * (n - 1)],
    ['abort', 0, n - 1],
    ['commit', n - 1, 1 + 2 * (n - 1)],
  ] as const)(
    'aborts after one no vote under "presumed %s" with %i acknowledgements and %i forced writes',
    async (presumes, afterwards, forcedWrites) => {
      const server = twoPhaseCommit({ resource, presumes })
      const cost = await commitCost({ server, servers: n + 1, branches: branches(n, -1) })
      expect(cost).toEqual({ messages: 3 * n - 1, delays: 3, afterwards, forcedWrites })
    },
  )
})

describe('read-only votes in two-phase commit', () => {
  const read = (n: number): BranchWork[] =>
    Array.from({ length: n }, (_, i) => ({ participant: `n${i + 2}`, work: { read: ['a'] } }))

  it("save the participant's forced writes and second phase, and under presumed abort also the coordinator's write", async () => {
    const cost = (presumes: 'nothing' | 'abort' | 'commit', work: BranchWork[]) =>
      commitCost({ server: twoPhaseCommit({ resource, presumes }), servers: 4, branches: work })
    const [change] = branches(3, 1)
    const mixed = await cost('abort', [change, ...read(3).slice(1)])
    // All three participants vote. Only one gets the decision, and acknowledges it.
    expect(mixed).toEqual({ messages: 7, delays: 3, afterwards: 1, forcedWrites: 3 })
    expect((await cost('abort', read(3))).forcedWrites).toBe(0)
    expect((await cost('nothing', read(3))).forcedWrites).toBe(1)
    expect((await cost('commit', read(3))).forcedWrites).toBe(2)
  })
})

it.each([
  [900, ['abort-only-for-cause']],
  [0, []],
])('a needless abort counts only before the first fault, here at %i ms', async (ms, checks) => {
  class Wasteful extends TwoPhaseCoordinator {
    protected override commit(transaction: Parameters<TwoPhaseCoordinator['abort']>[0]) {
      this.abort(transaction)
    }
  }
  const wasteful = scenario({
    name: 'wasteful',
    servers: { count: 3, process: twoPhaseCommit({ resource }, { coordinator: Wasteful }) },
    clients: { count: 1, process: transactionClient(), workload: workloadOf(() => branches(2, 1)) },
    faults: [at(ms).crash('n3').lasting(10)],
    duration: 1000,
    checks: commitInvariants,
    defaultChecks: false,
  })
  expect((await run(wasteful, { seed: 1 })).violations.map(({ check }) => check)).toEqual(checks)
})
