import { describe, expect, it } from 'vitest'
import { digestOf } from 'seedbed/trace'
import { run, sometimes, scenario } from 'seedbed'
import {
  campaign,
  neverReached,
  summarize,
  unreached,
  type CampaignOptions,
  type RunSummary,
  type SeedsRunner,
} from 'seedbed/search'
import { smallOptions } from '../run/small.js'
import { adding, forgetful } from './broken.js'

const of = (options: Partial<CampaignOptions> = {}) => campaign(adding, { seeds: 20, from: 3, ...options })

describe('a campaign', () => {
  it('sums the statistics of its runs', async () => {
    const total = await of({ mutant: forgetful })
    const runs: RunSummary[] = []
    for (let seed = 3; seed < 23; seed++) runs.push(summarize(await run(adding, { seed, mutant: forgetful })))
    const sum = (pick: (summary: RunSummary) => number) =>
      runs.reduce((all, summary) => all + pick(summary), 0)
    expect(total).toMatchObject({
      scenario: 'adding',
      from: 3,
      runs: 20,
      passed: runs.filter(({ verdict }) => verdict === 'pass').length,
      failed: runs.filter(({ verdict }) => verdict === 'fail').length,
      undecided: 0,
      events: sum(({ events }) => events),
      digests: digestOf(runs.map(({ digest }) => digest)),
      interrupted: false,
    })
    expect(total.virtualMs).toBeCloseTo(
      sum(({ virtualMs }) => virtualMs),
      6,
    )
    expect(total.failed).toBeGreaterThan(0)
    expect(total.passed).toBeGreaterThan(0)
    expect(total.failures).toEqual(runs.filter(({ verdict }) => verdict !== 'pass'))
    expect(total.operations.ok).toBe(sum(({ operations }) => operations.ok))
    for (const [name, { injected, effective }] of Object.entries(total.faults)) {
      expect(injected).toBe(sum(({ faults }) => faults[name]?.injected ?? 0))
      expect(effective).toBe(sum(({ faults }) => faults[name]?.effective ?? 0))
      expect(effective).toBeLessThanOrEqual(injected)
    }
  })

  it('stops at the lowest failing seed with the option `bail`, at any concurrency', async () => {
    const { failures } = await of({ mutant: forgetful })
    const alone = await of({ mutant: forgetful, bail: true })
    expect(alone.failures).toEqual(failures.slice(0, 1))
    expect(alone).toMatchObject({ runs: failures[0].seed - 2, interrupted: true })
    // Each is asked for one seed, and the first seeds end last.
    const runner: SeedsRunner = async (seeds, onRun, signal) => {
      for (const seed of seeds) {
        if (signal.aborted) return
        const summary = summarize(await run(adding, { seed, mutant: forgetful }))
        await new Promise((resolve) => setTimeout(resolve, seed < 10 ? 5 : 0))
        onRun(summary)
      }
    }
    expect(await of({ mutant: forgetful, bail: true, runner, concurrency: 3 })).toEqual(alone)
    expect((await of({ bail: true })).runs).toBe(20)
  })

  it('has the same result whatever the order in which its runs end', async () => {
    const alone = await of({ mutant: forgetful })
    // When all runs are ready, they end in the order of falling seeds.
    const ready: [seed: number, end: () => void][] = []
    const waits = (seed: number) =>
      new Promise<void>((resolve) => {
        if (ready.push([seed, resolve]) < alone.runs) return
        for (const [, end] of ready.sort(([a], [b]) => b - a)) end()
      })
    const runner: SeedsRunner = (seeds, onRun) =>
      Promise.all(
        seeds.map(async (seed) => {
          const summary = summarize(await run(adding, { seed, mutant: forgetful }))
          await waits(seed)
          onRun(summary)
        }),
      ).then(() => undefined)
    const ended: number[] = []
    const apart = await of({ runner, concurrency: 20, onRun: ({ seed }) => void ended.push(seed) })
    expect(ended).not.toEqual([...ended].sort((a, b) => a - b))
    expect(JSON.stringify(apart)).toBe(JSON.stringify(alone))
  })

  it('has a combined digest that depends on every seed and on their order', async () => {
    const [a, b, c] = [await of(), await of({ from: 4 }), await of({ seeds: 19 })]
    expect(new Set([a, b, c].map(({ digests }) => digests)).size).toBe(3)
    expect(digestOf(['00000000000000ff', '0000000000000001'])).not.toBe(
      digestOf(['0000000000000001', '00000000000000ff']),
    )
  })

  it('ends when it is aborted, and keeps what it has found', async () => {
    const signal = { aborted: false }
    const total = await of({ signal, onRun: (_summary, { runs }) => void (signal.aborted = runs === 5) })
    expect(total).toMatchObject({ runs: 5, interrupted: true })
  })

  it('reports unreached sometimes() states as a problem only from 100 seeds on', async () => {
    const states = [sometimes('never', () => ({})), sometimes('always', () => ({ changed: () => true }))]
    const hopeful = scenario({
      ...smallOptions,
      name: 'hopeful',
      duration: 50,
      checks: [],
      sometimes: states,
      defaultChecks: false,
    })
    const few = await campaign(hopeful, { seeds: 99 })
    expect(few.reached).toEqual({ never: 0, always: 99 })
    expect([unreached(few), neverReached(few)]).toEqual([[], ['never']])
    expect(unreached(await campaign(hopeful, { seeds: 100 }))).toEqual(['never'])
  })
})
