import { describe, expect, it } from 'vitest'
import { at, run, scenario, type Env, type Process } from 'seedbed'
import { runReport, traceLines } from 'seedbed/report'

/** Takes turns in leading, by a field of its own. */
class Turns implements Process {
  state = 'waiting'
  count = 0
  readonly seen = new Map<string, number>()
  readonly limits = { most: 5 }

  constructor(private readonly env: Env<{ type: string; from: string }>) {}

  start() {
    this.env.setTimer('turn', this.env.id === 'n1' ? 10 : 20)
  }

  timeout() {
    this.state = this.state === 'leader' ? 'waiting' : 'leader'
    this.count++
    this.env.log('my turn', { count: this.count })
    for (const peer of this.env.peers) this.env.send(peer, { type: 'hello', from: this.env.id })
    this.env.setTimer('turn', 20)
  }

  receive({ from }: { from: string }) {
    this.seen.set(from, (this.seen.get(from) ?? 0) + 1)
  }
}

const turns = scenario({
  name: 'turns',
  servers: { count: 2, process: Turns },
  faults: [at(55).crash('n2').until(80)],
  duration: 100,
  checks: [],
})
const storyIn = (html: string) => JSON.parse(/<script type="application\/json"[^>]*>([^<]*)</.exec(html)![1])

describe('recording process states', () => {
  it('keeps fields only within the requested time window, and roles for the whole run', async () => {
    const { states } = await run(turns, { seed: 1, states: { from: 25, to: 45 } })
    expect(states!.changes.every(({ at: when }) => when >= 25 && when <= 45)).toBe(true)
    // The first change of each node has all fields.
    expect(states!.changes[0].fields).toMatchObject({ state: expect.any(String), limits: '{most: 5}' })
    expect(states!.roles.filter(({ node }) => node === 'n2').map(({ role }) => role)).toEqual([
      'waiting',
      'leader',
      'waiting',
      undefined,
      'waiting',
      'leader',
    ])
  })

  it('does not change the run digest', async () => {
    const plain = await run(turns, { seed: 1 })
    const kept = await run(turns, { seed: 1, states: { from: 0, to: Infinity } })
    expect(kept.digest).toBe(plain.digest)
    expect(plain.states).toBeUndefined()
  })

  it("lets the report draw leadership periods from a process's own state field", async () => {
    const result = await run(turns, { seed: 1, trace: true, states: { from: 0, to: Infinity } })
    const story = storyIn(runReport(result))
    const leads = story.spans.filter(({ kind, node }: any) => kind === 'leads' && node === 0)
    expect(leads.map(({ from, to }: any) => [from, to])).toEqual([
      [10, 30],
      [50, 70],
      [90, 100],
    ])
    const fields = story.states.changes.flatMap(([, , changed]: any) => Object.keys(changed))
    expect(new Set(fields)).toEqual(new Set(['state', 'count', 'seen']))
  })
})

describe('traceLines', () => {
  it('lists messages, timers, faults and log lines under their user-defined names', async () => {
    const { trace } = await run(turns, { seed: 1, trace: true })
    const lines = traceLines(trace, { last: 1_000 })
    expect(lines).toContainEqual(expect.stringMatching(/^ +10\.000 ms {2}n1 +log my turn \{"count":1\}$/))
    expect(lines).toContainEqual(expect.stringMatching(/n2 +← n1 {2}hello \{"from":"n1"\}$/))
    expect(lines).toContainEqual(expect.stringMatching(/n1 +timer turn$/))
    expect(lines).toContainEqual(expect.stringMatching(/fault: crash n2/))
    expect(traceLines(trace, { last: 3 })).toEqual(lines.slice(-3))
    expect(() => traceLines(null)).toThrow('need its trace')
  })
})

it('words an election that a note reports like a change of role', async () => {
  const process = (env: Env) => ({ start: () => env.note('leader-elected', { term: 1 }) })
  const elected = scenario({ name: 'elected', servers: { count: 1, process }, duration: 10, checks: [] })
  const { steps } = storyIn(runReport(await run(elected, { seed: 0, trace: true })))
  expect(steps).toMatchObject([{ trigger: 'becomes leader, term 1' }])
})
