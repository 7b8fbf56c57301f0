import { beforeAll, describe, expect, it } from 'vitest'
import { at, run, scenario, type Env, type RunResult, type TraceEvent } from 'seedbed'
import { momentsOf, runReport } from 'seedbed/report'
import { storyOf } from '../story-of.js'

/** Says something to its neighbour every millisecond. */
class Chatter {
  private count = 0
  constructor(private readonly env: Env<{ type: string; text: string }>) {}

  start() {
    this.env.setTimer('talk', 1)
  }

  receive() {}

  timeout() {
    this.env.send(this.env.peers[0], {
      type: 'talk',
      text: `${this.env.id} ${this.count++} ${'x'.repeat(300)}`,
    })
    this.env.setTimer('talk', 1)
  }
}

const chatter = scenario({
  name: 'chatter',
  parameters: { ms: 1_000, crash: 200 },
  build: ({ ms, crash }) => ({
    servers: { count: 2, process: Chatter },
    faults: [
      at(crash)
        .crash('n2')
        .until(crash + 100),
    ],
    duration: ms,
    checks: [],
  }),
})

const runFor = async (ms: number, around?: number) => {
  const options = { seed: 1, parameters: { ms } }
  const first = await run(chatter, options)
  return run(chatter, { ...options, trace: true, traceAround: momentsOf(first, around) })
}

describe('the HTML report of a long run', () => {
  let long: RunResult
  beforeAll(async () => void (long = await runFor(20_000)))

  it('is less than 10 percent larger than that of a run half as long', async () => {
    const half = runReport(await runFor(10_000))
    expect(long.events).toBeGreaterThan(60_000)
    expect(runReport(long).length).toBeLessThan(half.length * 1.1)
  })

  it.each([undefined, 700, -50])(
    'has each step of the figure in the inspector, with around: %s',
    async (around) => {
      const html = runReport(
        await run(chatter, { seed: 1, trace: true }),
        around === undefined ? {} : { around },
      )
      const { steps } = JSON.parse(/id="inspected">([^<]*)/.exec(html)![1]) as {
        steps: { id: number; at: number }[]
      }
      const faults = JSON.parse(/data-faults="(.*?)"/.exec(html)![1]) as [number, number][]
      const timeOf = new Map([...steps.map(({ id, at: time }) => [id, time] as const), ...faults])
      const marks = /<svg[^]*?<\/svg>/.exec(html)![0].matchAll(/data-step="(\d+)"/g)
      const times = Array.from(marks, ([, id]) => timeOf.get(Number(id)))
      expect(times).not.toContain(undefined)
      expect(Math.min(...(times as number[]))).toBeCloseTo(Math.max(0, around ?? 0), -2)
    },
  )

  it('begins its figure with the run, although the faults come much later', async () => {
    const options = { seed: 1, parameters: { ms: 20_000, crash: 15_000 } }
    const traceAround = momentsOf(await run(chatter, options))
    expect(runReport(await run(chatter, { ...options, trace: true, traceAround }))).toMatch(
      />1 to [\d,]+ of 20,000 ms/,
    )
  })

  it('counts the omitted messages, and includes the command that shows them', () => {
    const { missing, messages, command, faults } = storyOf(runReport(long, { command: 'npx seedbed run x' }))
    const counts = missing.map(({ what }: { what: string }) =>
      Number(/^([\d,]+) messages$/.exec(what)![1].replace(',', '')),
    )
    const sent = counts.reduce((sum: number, count: number) => sum + count, messages.length)
    // Messages under way at the edge of a gap are in neither.
    expect(sent).toBeGreaterThan(39_000)
    expect(sent).toBeLessThanOrEqual(40_000)
    expect(command).toBe('npx seedbed run x')
    expect(faults).toHaveLength(1)
  })

  it('includes the messages near the time given in the option "around"', async () => {
    const near = (html: string, moment: number) =>
      storyOf(html).messages.filter(([sent]: [number]) => Math.abs(sent - moment) < 10).length
    expect(near(runReport(long), 15_000)).toBe(0)
    const there = runReport(await runFor(20_000, 15_000), { around: 15_000 })
    expect(near(there, 15_000)).toBeGreaterThan(30)
    expect(storyOf(there).moment).toBe(15_000)
  })

  it('keeps some long messages in full, and records the original length of truncated ones', async () => {
    const { texts } = storyOf(runReport(long))
    expect(texts.some((text: string) => typeof text === 'string' && text.length > 300)).toBe(true)
    expect(
      texts.some((text: unknown) => Array.isArray(text) && text[0].length === 140 && text[1] > 300),
    ).toBe(true)
  })

  it('preserves the causal links between the events that it keeps', async () => {
    const { digest, trace } = await run(chatter, { seed: 1, parameters: { ms: 20_000 }, trace: true })
    const tuple = ({ kind, at, node, peer }: TraceEvent) => `${kind} ${at} ${node} ${peer}`
    const whole = [...trace!]
    const kept = [...long.trace!]
    let place = -1
    const places = kept.map((event) => {
      do place++
      while (tuple(whole[place]) !== tuple(event))
      return place
    })
    expect(long.digest).toBe(digest)
    const caused = kept.filter(({ cause }) => cause !== undefined)
    expect(caused.length).toBeGreaterThan(10_000)
    expect(caused.map(({ cause }) => places[cause!])).toEqual(caused.map(({ id }) => whole[places[id]].cause))
  })
})
