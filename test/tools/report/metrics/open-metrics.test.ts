import { describe, expect, it } from 'vitest'
import { at, run, scenario, type Env } from 'seedbed'
import { toOpenMetrics } from 'seedbed/report'
import { raftKv, resilientCalls, shop, workQueue } from 'seedbed/scenarios'
import { queue } from '../queue.js'
import { countedTwice, lastBy, metricsOf } from './counted.js'

/** The values of a series over time. */
function valuesOf(metrics: ReturnType<typeof metricsOf>, name: string, node: string): number[] {
  return metrics
    .get(name)!
    .samples.filter(({ labels }) => labels.node === node)
    .map(({ value }) => value)
}

describe('the OpenMetrics export of a run', () => {
  it.each([
    ['raft-kv', raftKv, [1]],
    ['shop', shop, [1, 2, 3]],
    ['resilient-calls', resilientCalls, [1]],
    ['work-queue', workQueue, [1, 2]],
  ])('has counts that match the trace and history of %s', async (_name, subject, seeds) => {
    for (const seed of seeds) {
      const { events, metrics } = countedTwice(
        await run(subject, { seed, trace: true, parameters: { seconds: 4 } }),
      )
      expect(metrics).toEqual(events)
    }
  })

  it('timestamps samples in simulated time, starting on 1 January 2020', async () => {
    const text = toOpenMetrics(await run(queue({ at: [100] }), { seed: 1, trace: true }), { step: 500 })
    const sent = text.split('\n').filter((line) => /^seedbed_messages_sent_total.*"n1"/.test(line))
    expect(sent.map((line) => line.split(' ').slice(-2))).toEqual([
      ['0', '1577836800'],
      ['1', '1577836800.5'],
      ['1', '1577836801'],
    ])
  })

  it('reports the requests in progress and the queue length of a service', async () => {
    // They arrive at 105, 115 and 125 ms; each takes 20 ms of work, and 10 ms to ask n3.
    const result = await run(queue({ at: [100, 110, 120], duration: 250 }), { seed: 1, trace: true })
    const metrics = metricsOf(result, 10)
    const during = (name: string) => valuesOf(metrics, name, 'n2').slice(10, 22)
    expect(during('seedbed_service_in_progress')).toEqual([0, 1, 1, 1, 1, 1, 1, 1, 1, 1, 0, 0])
    expect(during('seedbed_service_queue_length')).toEqual([0, 0, 1, 2, 1, 1, 1, 0, 0, 0, 0, 0])
    const sum = (name: string) =>
      metrics
        .get(name)!
        .samples.filter((sample) => sample.name === `${name}_sum` && sample.labels.node === 'n2')
        .at(-1)!.value
    expect(sum('seedbed_service_time_seconds')).toBe(0.09)
    expect(sum('seedbed_service_response_time_seconds')).toBe(0.15)
  })

  it('records no service time for a request that a full queue rejected', async () => {
    const full = await run(queue({ at: [100, 100, 100, 100] }), { seed: 1, trace: true })
    const outcomes = metricsOf(full, 1000).get('seedbed_service_response_time_seconds')
    expect(lastBy(outcomes, 'outcome')).toMatchObject({ rejected: 1 })
    expect(lastBy(metricsOf(full, 1000).get('seedbed_service_time_seconds'), 'node')).toEqual({
      n2: 3,
      n3: 3,
    })
  })

  it('shows a crashed node as down, with no requests in progress', async () => {
    const faults = [at(110).crash('n2').until(150)] as const
    const result = await run(queue({ at: [100], faults, duration: 200 }), { seed: 1, trace: true })
    const metrics = metricsOf(result, 10)
    expect(valuesOf(metrics, 'seedbed_node_up', 'n2').slice(10, 17)).toEqual([1, 0, 0, 0, 0, 1, 1])
    expect(valuesOf(metrics, 'seedbed_service_in_progress', 'n2').every((value) => value === 0)).toBe(true)
    const inForce = metrics.get('seedbed_faults_in_force')!.samples.filter(({ value }) => value > 0)
    expect(inForce.map(({ labels }) => labels.fault)).toEqual(['crash', 'crash', 'crash', 'crash'])
  })

  it('escapes user text in labels, and limits message types to 50', async () => {
    const text = 'a "b"\\\r\n# EOF'
    const long = 'x'.repeat(99)
    class Talker {
      constructor(private readonly env: Env) {}
      start() {
        const names = [text, `${long}😀`, `${long}😁`, ...Array.from({ length: 60 }, (_, i) => `type ${i}`)]
        for (const type of names) this.env.send(this.env.id, { type })
      }
    }
    const talk = scenario({
      name: 'talk',
      servers: { count: 1, process: Talker },
      duration: 10,
      checks: [],
    })
    const metrics = metricsOf(await run(talk, { seed: 1, trace: true }))
    const sent = lastBy(metrics.get('seedbed_messages_sent'), 'type')
    expect(sent).toMatchObject({ [text]: 1, [`${long}\uFFFD`]: 2, other: 12 })
    expect(Object.keys(sent)).toHaveLength(51)
  })

  it('rejects a partial trace and a sampling step of 0', async () => {
    const excerpt = await run(queue({ at: [] }), { seed: 1, trace: true, traceAround: [10] })
    expect(() => toOpenMetrics(excerpt)).toThrow('a run must be traced as a whole')
    const traced = await run(queue({ at: [] }), { seed: 1, trace: true })
    expect(() => toOpenMetrics(traced, { step: 0 })).toThrow('step: 0 is not a number of ms above 0')
  })
})
