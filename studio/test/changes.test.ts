// @module-tag long
import { describe, expect, it } from 'vitest'
import { run } from 'seedbed'
import { partingOfRuns } from 'seedbed/trace'
import { scenarioNamed } from '../../scenarios/by-name.js'
import { type Change, changed, describeChange } from '../engine/changes.js'

const scenarios = ['two-phase-commit-blocked', 'saga-orders', 'cached-store-replica']
/** The messages to change in each run, as parts of all messages. */
const places = [0, 0.2, 0.5, 0.8]

describe('a change', () => {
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
        expect(other?.at ?? Infinity, describeChange(change)).toBeGreaterThanOrEqual(at)
        if (change.kind === 'lose') expect(other).toMatchObject({ kind: 'drop', node: peer, peer: node, n })
      }
    }
  })
})
