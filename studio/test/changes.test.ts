import { describe, expect, it } from 'vitest'
import { type Plan, run } from 'seedbed'
import { partingOfRuns } from 'seedbed/trace'
import { scenarioNamed } from '../../scenarios/by-name.js'
import { type Change, changed, describeChange } from '../engine/changes.js'
import { listParts } from '../engine/plan-parts.js'

const scenarios = ['two-phase-commit-blocked', 'saga-orders', 'cached-store-replica']
/** The messages to change in each run, as parts of all messages. */
const places = [0, 0.2, 0.5, 0.8]

describe('a change', () => {
  const faults = [
    { fault: 'crash', node: 'n1', at: 10 },
    { fault: 'pause', node: 'n2', at: 20, until: 30 },
  ] as const
  const delays = [{ link: 'n1>n2', n: 0, ms: 7 }]
  const plan = { faults, delays, operations: [], duration: 100 }
  const apply = (...changes: Change[]) =>
    changed(plan, changes, { nodes: [], faultsEnd: 100, delayed: delays })
  const [crash, pause, delay] = listParts(plan)

  it('names a part by its place in the original plan', () => {
    expect([crash.text, delay.text]).toEqual([
      'at 10 ms crash n1',
      'the 1st message from n1 to n2 takes 7 ms more',
    ])
    const edit = { ...pause, kind: 'edit', values: { node: 'n3', until: null } } as const
    expect(apply({ ...crash, kind: 'remove' }, edit, { ...delay, kind: 'remove' })).toEqual({
      ...plan,
      faults: [{ fault: 'pause', node: 'n3', at: 20 }],
      delays: [],
    })
    expect(() => apply({ ...crash, index: 2, kind: 'remove' })).toThrow('does not have "at 10 ms crash n1"')
  })

  it('moves the end of the faults only for itself, and not in a released link', () => {
    const added = { kind: 'pause', node: 'n3', at: 98 } as const
    const ends = ({ faults: all, duration }: Plan) => [...all.map(({ until }) => until), duration]
    expect(ends(apply({ ...added, lasts: 500 }))).toEqual([100, 30, 598, 598])
    expect(ends(apply(added))).toEqual([undefined, 30, 100, 100])
    expect(describeChange(added, 100)).toBe('n3: pause at 98 ms, for 2 ms')
  })

  it.each(scenarios)('of %s leaves everything before it as it was', async (name) => {
    const scenario = (await scenarioNamed(name))!
    const options = { seed: 3, trace: true, decisions: true, outsideModel: true, quiet: true }
    const before = await run(scenario, options)
    const { duration: faultsEnd } = scenario.options(before.parameters)
    const nodes = before.trace!.nodeIds()
    const sent = [...before.trace!].filter(
      ({ kind, node, peer, at }) => kind === 'send' && node !== peer && at < faultsEnd,
    )
    for (const [i, place] of places.entries()) {
      const { at, node, peer, n } = sent[Math.floor(place * sent.length)]
      const message = { link: `${node}>${peer}`, n: n!, type: 'message', sent: at }
      const changes: readonly Change[] = [
        { kind: 'lose', ...message },
        { kind: 'delay', by: 100, ...message },
        { kind: i % 2 === 0 ? 'crash' : 'cut off', node: nodes[0], at },
      ]
      for (const change of changes) {
        const parts = { nodes, faultsEnd, delayed: before.decisions!.delays }
        const after = await run(scenario, { ...options, plan: changed(before.plan, [change], parts) })
        const { other } = partingOfRuns(before, after)
        expect(other?.at ?? Infinity, describeChange(change, faultsEnd)).toBeGreaterThanOrEqual(at)
        if (change.kind === 'lose') expect(other).toMatchObject({ kind: 'drop', node: peer, peer: node, n })
      }
    }
  })
})
