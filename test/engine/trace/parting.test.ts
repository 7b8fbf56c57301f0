import { describe, expect, it } from 'vitest'
import { run, type Fault, type Plan } from 'seedbed'
import { partingOfRuns } from 'seedbed/trace'
import { small } from '../../runs/run/small.js'

describe('partingOfRuns, which finds where two runs diverge', async () => {
  const traced = (plan?: Plan) =>
    run(small, { seed: 2, trace: true, outsideModel: true, ...(plan && { plan }) })
  const before = await traced()
  const { plan } = before
  const events = [...before.trace!]
  const sent = events.filter(({ kind, at, n }) => kind === 'send' && at > 500 && n !== undefined)[0]
  const losses = [{ link: `${sent.node}>${sent.peer}`, n: sent.n! }]
  /** It begins and ends before any message is sent. */
  const harmless: Fault = {
    at: 0,
    until: 0.001,
    fault: 'partition',
    shape: 'custom',
    groups: [['n1'], ['n2']],
  }
  const countTo = (id: number) => events.slice(0, id).filter(({ kind }) => kind !== 'fault').length

  it('finds no divergence in identical runs', async () => {
    expect(partingOfRuns(before, await traced(plan))).toEqual({ equal: countTo(events.length) })
  })

  it('returns the first event that differs after a change of the plan', async () => {
    const after = await traced({ ...plan, losses })
    const parting = partingOfRuns(before, after)
    expect(parting).toEqual({
      equal: countTo(sent.id + 1),
      one: events.slice(sent.id + 1).find(({ kind }) => kind !== 'fault'),
      other: after.trace!.get(sent.id + 1),
    })
    expect(parting.other).toMatchObject({ kind: 'drop', n: sent.n })
  })

  it('ignores faults that had no effect', async () => {
    const faults = [harmless, ...plan.faults]
    expect(partingOfRuns(before, await traced({ ...plan, faults }))).toEqual({
      equal: countTo(events.length),
    })
    const { equal, other } = partingOfRuns(before, await traced({ ...plan, faults, losses }))
    expect([equal, other?.kind]).toEqual([countTo(sent.id + 1), 'drop'])
  })

  it('throws for a missing or partial trace', async () => {
    const options = { seed: 2, plan, outsideModel: true }
    const message = 'a run must be traced as a whole'
    expect(() => partingOfRuns(before, { trace: null })).toThrow(message)
    const excerpt = await run(small, { ...options, trace: true, traceAround: [0] })
    expect(() => partingOfRuns(excerpt, before)).toThrow(message)
  })
})
