import { describe, expect, it } from 'vitest'
import { run, type Fault, type Plan } from 'seedbed'
import { partingOfRuns } from 'seedbed/trace'
import { isSameData } from '../../../src/engine/trace/same-data.js'
import { small } from '../../runs/run/small.js'

describe('where two runs part', async () => {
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

  it('is nowhere if they are equal', async () => {
    expect(partingOfRuns(before, await traced(plan))).toEqual({ equal: countTo(events.length) })
  })

  it('is the first event that a change of the plan has changed', async () => {
    const after = await traced({ ...plan, losses })
    const parting = partingOfRuns(before, after)
    expect(parting).toEqual({
      equal: countTo(sent.id + 1),
      one: events.slice(sent.id + 1).find(({ kind }) => kind !== 'fault'),
      other: after.trace!.get(sent.id + 1),
    })
    expect(parting.other).toMatchObject({ kind: 'drop', n: sent.n })
  })

  it('does not depend on faults without effect', async () => {
    const faults = [harmless, ...plan.faults]
    expect(partingOfRuns(before, await traced({ ...plan, faults }))).toEqual({
      equal: countTo(events.length),
    })
    const { equal, other } = partingOfRuns(before, await traced({ ...plan, faults, losses }))
    expect([equal, other?.kind]).toEqual([countTo(sent.id + 1), 'drop'])
  })

  it('needs whole traces', async () => {
    const options = { seed: 2, plan, outsideModel: true }
    const message = 'a run must be traced as a whole'
    expect(() => partingOfRuns(before, { trace: null })).toThrow(message)
    const excerpt = await run(small, { ...options, trace: true, traceAround: [0] })
    expect(() => partingOfRuns(excerpt, before)).toThrow(message)
  })
})

it('data is compared by value', () => {
  const data = () => ({ a: [1, NaN, { b: null }], c: 'd', e: undefined })
  expect(isSameData(data(), data())).toBe(true)
  const others = [
    { ...data(), c: 'e' },
    { ...data(), f: undefined },
    { ...data(), a: [1, NaN] },
    { a: data().a, c: 'd', f: undefined },
    [],
    null,
  ]
  for (const other of others)
    expect([isSameData(data(), other), isSameData(other, data())]).toEqual([false, false])
  expect(isSameData({}, [])).toBe(false)
})
