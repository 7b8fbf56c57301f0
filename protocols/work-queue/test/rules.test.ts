import { describe, expect, it } from 'vitest'
import { at, run, scenario, services, type Env, type Fault } from 'seedbed'
import { constant } from 'seedbed/network'
import {
  jobPublisher,
  queueBroker,
  queueWorker,
  resultStore,
  type QueueBrokerOptions,
  type QueueWorkerOptions,
  type SettlementOutcome,
} from 'seedbed/protocols/work-queue'

const append = (value: string) => ({ f: 'append', key: 'k', value })
const get = { f: 'get', key: 'k' }

interface Setting {
  readonly jobs?: readonly { readonly at: number; readonly input: unknown }[]
  readonly broker?: QueueBrokerOptions
  readonly worker?: QueueWorkerOptions
  readonly idempotent?: boolean
  readonly faults?: readonly Fault[]
  /** Replaces the first worker. */
  readonly other?: (env: Env) => object
}

interface Delivered {
  readonly message: string
  readonly to: string
  readonly redelivered: boolean
}

/** Runs two workers and one client with fixed times. */
async function work({ jobs, broker, worker, idempotent = true, faults = [], other }: Setting) {
  const usual = queueWorker({ work: [50, 50], ...worker })
  const one = scenario({
    name: 'a-queue',
    servers: services({
      broker: queueBroker(broker),
      store: resultStore({ idempotent }),
      'worker-1': other ?? usual,
      'worker-2': usual,
    }),
    clients: {
      count: 1,
      process: jobPublisher({ patience: 1_000 }),
      workload: { draw: () => jobs ?? [{ at: 100, input: append('a') }], probe: () => get },
    },
    network: { latency: constant(2) },
    faults,
    duration: 3_000,
    checks: [],
    defaultChecks: false,
  })
  const { history, trace, violations } = await run(one, { seed: 1, trace: true })
  expect(violations).toEqual([])
  const notes = [...trace!].filter(({ kind }) => kind === 'note')
  const noted = <D>(kind: string): D[] =>
    notes
      .map(({ payload }) => payload as { kind: string; data: D })
      .filter((note) => note.kind === kind)
      .map(({ data }) => data)
  const results = history.map(({ outcome, output }) => (outcome === 'ok' ? output : outcome))
  return { history, results, delivered: noted<Delivered>('delivered'), effects: noted('effect') }
}

const then = [
  { at: 100, input: append('a') },
  { at: 2_500, input: get },
]

describe('a job', () => {
  it('takes five one-way delays and the time of the work', async () => {
    const { history, delivered, effects } = await work({})
    expect(history[0].completed! - history[0].invoked).toBe(5 * 2 + 50)
    expect([delivered.length, effects.length]).toEqual([1, 1])
  })

  it('goes to another worker with the flag when the first one crashes', async () => {
    const faults = [at(120).crash('worker-1').lasting(2_000)]
    const { results, delivered } = await work({ jobs: then, faults })
    expect(results).toEqual([null, 'a'])
    expect(delivered.map(({ to, redelivered }) => [to, redelivered])).toEqual([
      ['worker-1', false],
      ['worker-2', true],
    ])
  })

  it('survives a crash of the broker, and then has the flag', async () => {
    const faults = [at(105).crash('broker').lasting(100)]
    const { results, delivered } = await work({ jobs: then, faults })
    expect(results).toEqual([null, 'a'])
    expect(delivered.map(({ redelivered }) => redelivered)).toEqual([false, true])
  })
})

describe('a worker that is paused and continues', () => {
  const faults = [at(120).pause('worker-1').lasting(500)]

  it('repeats a job that another worker has done', async () => {
    const { results } = await work({ jobs: then, faults, idempotent: false })
    expect(results).toEqual([null, 'aa'])
  })

  it('changes nothing if the store recognizes the job', async () => {
    const { results } = await work({ jobs: then, faults })
    expect(results).toEqual([null, 'a'])
  })

  it('does a job at most once if messages are acknowledged automatically', async () => {
    const worker = { acknowledge: 'automatic' } as const
    const dying = [at(120).crash('worker-1').lasting(500)]
    expect((await work({ jobs: then, faults, worker, idempotent: false })).results).toEqual([null, 'a'])
    expect((await work({ jobs: then, faults: dying, worker })).results).toEqual(['info', null])
  })
})

describe('a message that always fails', () => {
  it.each([0, 3])('is delivered once more than the limit of %i', async (deliveryLimit) => {
    const { results, delivered } = await work({ broker: { deliveryLimit }, worker: { failsAt: () => true } })
    expect(results[0]).toBe('info')
    expect(delivered).toHaveLength(deliveryLimit + 1)
  })
})

describe('a worker that settles nothing, or rejects', () => {
  /** Returns a worker that accepts one message. */
  const settling = (outcome?: SettlementOutcome) => (env: Env) => ({
    start: () => env.send('broker', { type: 'subscribe', life: 1, prefetch: 1, acknowledge: 'after-work' }),
    receive: ({ tag }: { tag: string }) => {
      if (outcome !== undefined) env.send('broker', { type: 'settle', tag, outcome })
    },
  })
  const broker = { silence: 10_000 }

  it('receives no more than its prefetch, and loses the message after the timeout', async () => {
    const jobs = [100, 200, 300].map((ms) => ({ at: ms, input: append('a') }))
    const { delivered } = await work({ jobs, broker, other: settling() })
    expect(delivered.map(({ to }) => to).slice(0, 2)).toEqual(['worker-1', 'worker-2'])
    const [kept] = delivered
    expect(delivered.filter(({ to }) => to === 'worker-1')).toEqual([kept])
    expect(delivered.filter(({ message }) => message === kept.message).map(({ to }) => to)).toEqual([
      'worker-1',
      'worker-2',
    ])
  })

  it('makes a rejected message a dead letter', async () => {
    const { results, delivered, effects } = await work({ broker, other: settling('reject') })
    expect([results[0], delivered.length, effects.length]).toEqual(['info', 1, 0])
  })
})

describe('options', () => {
  it.each([
    [() => queueBroker({ deliveryLimit: -1 }), /deliveryLimit/],
    [() => queueBroker({ silence: 0 }), /silence must be .*, but got 0/],
    [() => queueWorker({ prefetch: 0 }), /prefetch/],
    [() => queueWorker({ acknowledge: 'never' as never }), /acknowledge must be .*, but got "never"/],
  ])('%s is refused', (make, message) => {
    expect(make).toThrow(message)
  })
})
