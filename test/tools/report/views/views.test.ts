import fc from 'fast-check'
import { ensure, type Env, run, scenario, story } from 'seedbed'
import { checkLinearizability, register } from 'seedbed/check'
import type { Operation } from 'seedbed/history'
import { runReport } from 'seedbed/report'
import { expect, it } from 'vitest'
import { layOutHistory, getCheckerEvidence } from '../../../../src/tools/report/views/history.js'
import { findPartitionGroups } from '../../../../src/tools/report/views/scene.js'

const operations = fc
  .array(
    fc.record({
      invoked: fc.nat(8),
      length: fc.nat(6),
      isWrite: fc.boolean(),
      value: fc.nat(1),
      isOpen: fc.boolean(),
    }),
    { maxLength: 6 },
  )
  .map((all) =>
    all
      .toSorted((a, b) => a.invoked - b.invoked)
      .map(({ invoked, length, isWrite, value, isOpen }, id): Operation => ({
        ...{ id, process: id, invoked, input: isWrite ? { f: 'write', value } : { f: 'read' } },
        ...(!isOpen && { outcome: 'ok', completed: invoked + length, output: value }),
      })),
  )

it('the history view puts each linearization point within its operation, in an order that explains the responses', () => {
  const property = fc.property(operations, (history) => {
    const result = checkLinearizability(history, register({ initial: 0 }))
    const { bars } = layOutHistory(history, getCheckerEvidence(result), ({ id }) => String(id))
    expect(bars.some(({ isInConflict }) => isInConflict)).toBe(result.verdict === 'violation')
    if (result.verdict !== 'ok') return
    expect(bars.filter(({ to, point }) => to && !point)).toEqual([])
    let value = 0
    for (const { text, from, to = Infinity, point } of bars
      .filter((bar) => bar.point)
      .sort((a, b) => a.point!.column - b.point!.column)) {
      const { input, output = value } = history[Number(text)]
      expect(from < point!.column && point!.column < to).toBe(true)
      if (input.f === 'write') value = input.value
      else expect(output).toBe(value)
    }
  })
  fc.assert(property, { seed: 1, numRuns: 500 })
})

it('findPartitionGroups() returns partition groups only if all servers within each group can reach each other', () => {
  const both = (a: string, b: string) =>
    [
      [a, b],
      [b, a],
    ] as const
  expect(findPartitionGroups(['a', 'b', 'c'], [...both('a', 'b'), ...both('a', 'c')])).toEqual([
    ['a'],
    ['b', 'c'],
  ])
  expect(findPartitionGroups(['a', 'b', 'c'], both('a', 'b'))).toBeUndefined()
  expect(findPartitionGroups(['a', 'b'], [['a', 'b']])).toBeUndefined()
})

it("the HTML report shows each server's toView() state at the violation, with HTML escaped", async () => {
  class Server {
    isLate = false
    constructor(private readonly env: Env) {}
    start() {
      this.env.setTimer('late', 50)
    }
    timeout() {
      this.isLate = true
    }
    toView() {
      const votes = { has: ['<i>'], of: ['<i>', 'n2'], needs: 2 }
      return { cache: `of ${this.env.id}`, term: 7, votes, lease: { until: 80 }, onDisk: ['term'] }
    }
  }
  const checks = [ensure<{ n1: Server }>('early', ({ n1 }) => !n1.isLate)]
  const late = story(
    scenario({ name: 'late', servers: { count: 3, process: Server }, duration: 100, checks }),
    async (sim) => {
      await sim.advance(10)
      sim.crash('n3')
      sim.isolate('n1')
      await sim.advance(80)
    },
  )
  const report = runReport(await run(late, { seed: 0, trace: true, states: { from: 0, to: 100 } }))
  const views = /At the violation(.*)/
    .exec(report)![1]
    .replaceAll(/<[^>]*>/g, ' ')
    .replaceAll(/ +/g, ' ')
  expect(views).toContain('cache of n2 term 7 n3 ✕ lost in the crash term 7')
  expect(views).toContain('n1 votes &lt;i&gt; n2 needs 2')
  expect(views).toContain('n1 50 ms lease: until 80')
  expect(views).toContain('n1 (1 of 3) ✕ n2 n3 (2 of 3)')
})
