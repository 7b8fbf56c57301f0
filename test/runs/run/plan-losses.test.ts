import { describe, expect, it } from 'vitest'
import { constant, onlyFaults, run, scenario, type Env, type Scenario } from 'seedbed'
import { raftKv, sagaOrders } from 'seedbed/scenarios'
import { describePlan } from 'seedbed/search'
import type { Trace, TraceEvent } from 'seedbed/trace'
import { small } from './small.js'

/** n1 sends three numbers to n2: one at the start, and the others later. */
class Counting {
  private readonly got: number[] = []
  constructor(private readonly env: Env) {}
  start() {
    if (this.env.id !== 'n1') return
    this.env.send('n2', 0)
    this.env.setTimer('more', 5)
  }
  timeout() {
    for (const n of [1, 2]) this.env.send('n2', n)
  }
  receive(n: number) {
    this.got.push(n)
    this.env.note('got', n)
  }
}

const counting = scenario({
  name: 'counting',
  servers: { count: 2, process: Counting },
  network: { latency: constant(1) },
  duration: 20,
  checks: [],
})

it('plan.losses drops individual messages, including those sent at start-up', async () => {
  const plan = { faults: [], operations: [], losses: [0, 2].map((n) => ({ link: 'n1>n2', n })) }
  const { trace } = await run(counting, { seed: 1, plan, trace: true })
  const notes = [...trace!].flatMap(({ kind, payload }) =>
    kind === 'note' ? [(payload as { data: number }).data] : [],
  )
  expect(notes).toEqual([1])
  expect([...trace!].filter(({ kind }) => kind === 'drop')).toHaveLength(2)
  expect(describePlan(plan)).toContain('the 1st message from n1 to n2 is lost')
})

it('plan.losses is rejected if the fault model excludes loss, or a link is unknown', async () => {
  const reliable = scenario({ ...counting.options({}), name: 'reliable', faultModel: onlyFaults('crash') })
  const losing = (link: string) => ({
    plan: { faults: [], operations: [], losses: [{ link, n: 0 }] },
    seed: 1,
  })
  await expect(run(reliable, losing('n1>n2'))).rejects.toThrow(/"loss" is outside the fault model/)
  await expect(run(counting, losing('n1>n9'))).rejects.toThrow(/losses\[0\]\.link: "n9" is not a node/)
})

/** The events of the message that an event names. */
const ofMessage = (trace: Trace, { kind, node, peer, n }: TraceEvent): TraceEvent[] => {
  const [from, to] = kind === 'send' ? [node, peer] : [peer, node]
  return [...trace].filter((event) =>
    event.kind === 'send'
      ? event.n === n && event.node === from && event.peer === to
      : event.n === n && event.node === to && event.peer === from,
  )
}

const lossOf = ({ kind, node, peer, n }: TraceEvent) => ({
  link: kind === 'send' ? `${node}>${peer}` : `${peer}>${node}`,
  n: n!,
})

describe('a message event in a trace has the index that plan.losses uses', () => {
  const traced = async (of: Scenario, options: Parameters<typeof run>[1]) =>
    run(of, { ...options, trace: true, outsideModel: true })

  it.each([raftKv, sagaOrders, small])('in the scenario $name', async (of) => {
    for (const seed of [1, 2]) {
      const { plan, trace } = await traced(of, { seed })
      const messages = [...trace!].filter(({ n, at }) => n !== undefined && at < 1_000)
      for (const share of [0, 0.7]) {
        const event = messages[Math.floor(messages.length * share)]
        const losses = [lossOf(event)]
        const lost = (await traced(of, { seed, plan: { ...plan, losses } })).trace!
        const [sent, ...others] = ofMessage(lost, event)
        expect(others.map(({ kind, payload }) => [kind, payload])).toEqual([['drop', 'lost']])
        const before = (events: Trace) => [...events].slice(0, sent.id + 1)
        expect(before(lost)).toEqual(before(trace!))
        expect(ofMessage(trace!, event)[0].id).toBe(sent.id)
      }
    }
  })

  it('even if the message is sent at the start', async () => {
    const plan = { faults: [], operations: [] }
    const { trace } = await traced(counting, { seed: 1, plan })
    const first = [...trace!].find(({ kind }) => kind === 'deliver')!
    expect(lossOf(first)).toEqual({ link: 'n1>n2', n: 0 })
    const lost = await traced(counting, { seed: 1, plan: { ...plan, losses: [lossOf(first)] } })
    expect(ofMessage(lost.trace!, first).map(({ kind, at }) => [kind, at])).toEqual([
      ['send', 0],
      ['drop', 0],
    ])
  })

  it('even in a trace excerpt that lacks the send event', async () => {
    class Chatter {
      constructor(private readonly env: Env) {}
      start() {
        this.env.setTimer('talk', 1)
      }
      receive() {}
      timeout() {
        this.env.send(this.env.peers[0], 'hello')
        this.start()
      }
    }
    const options = { servers: { count: 2, process: Chatter }, duration: 10_000, checks: [] }
    const chatter = scenario({ name: 'chatter', ...options })
    const messages = (events: Trace | null) =>
      [...events!].filter(({ n }) => n !== undefined).map(({ id: _id, ...event }) => event)
    const kept = messages((await traced(chatter, { seed: 1, traceAround: [Infinity] })).trace)
    expect(kept.some(({ kind, cause }) => kind === 'deliver' && cause === undefined)).toBe(true)
    const whole = messages((await traced(chatter, { seed: 1 })).trace).slice(-kept.length)
    expect(kept.map(({ n }) => n)).toEqual(whole.map(({ n }) => n))
  })
})
