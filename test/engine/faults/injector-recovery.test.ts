import { describe, expect, it } from 'vitest'
import { constant, recovers, run, scenario, seconds, type ClientEnv, type Env, type NodeId } from 'seedbed'
import type { Fault } from 'seedbed/faults'
import { flow } from '../network/flows.js'

const MINUTE = 60_000

/** Answers whatever it hears, once that is on disk. */
class Server {
  constructor(private readonly env: Env) {}

  receive(message: unknown, from: NodeId): void {
    this.env.disk.append('heard', message)
    this.env.disk.flush()
    this.env.send(from, message)
  }
}

/** Asks once, and waits for as long as it takes: only in a network that loses nothing is that enough. */
class Patient {
  constructor(protected readonly env: ClientEnv) {}

  invoke(): void {
    this.env.send('n1', 'ask')
  }

  receive(): void {
    this.env.ok()
  }
}

/** Asks again, and again. */
class Persistent extends Patient {
  private asking = false

  override invoke(): void {
    this.asking = true
    super.invoke()
    this.env.setTimer('again', 100)
  }

  timeout(): void {
    this.invoke()
  }

  override receive(): void {
    if (!this.asking) return
    this.asking = false
    this.env.cancelTimer('again')
    this.env.ok()
  }
}

const outlived = (client: typeof Patient, fifo: boolean, faults: readonly Fault[]) =>
  scenario({
    name: 'outlived',
    servers: { count: 1, process: Server },
    network: { fifo },
    clients: {
      count: 1,
      process: client,
      workload: { draw: () => [{ at: 10, input: null }], probe: () => null },
    },
    faults,
    duration: seconds(1),
    checks: [recovers({ within: 500 })],
  })

const judged = async (...of: Parameters<typeof outlived>) => {
  const { verdict, faults } = await run(outlived(...of), { seed: 1 })
  return [verdict, Object.values(faults).every(({ effective }) => effective > 0)]
}

const links: [string, ...Fault[]][] = [
  ['latency', { at: 5, fault: 'latency', extra: constant(MINUTE) }],
  ['very low bandwidth', { at: 5, fault: 'bandwidth', bytesPerSecond: 0.1 }],
  ['a rule that delays', { at: 5, fault: 'rule', rule: { action: 'delay', ms: MINUTE } }],
  [
    'latency on a clogged link',
    { at: 5, fault: 'latency', extra: constant(MINUTE) },
    { at: 5, fault: 'clog' },
  ],
]

const nodes: [string, ...Fault[]][] = [
  ['a slow node', { at: 5, fault: 'slow', node: 'n1', by: MINUTE }],
  ['a slow disk', { at: 5, fault: 'disk-slow', node: 'n1', by: MINUTE }],
  ['a pause', { at: 5, fault: 'pause', node: 'n1' }],
  ['a full disk', { at: 5, fault: 'disk-full', node: 'n1' }],
]

describe.each([
  ['ended long ago', { until: 50 }],
  ['lasted until all faults ended', {}],
])('a fault that %s does not delay recovery', (_when, end) => {
  const ending = (faults: readonly Fault[]): Fault[] => faults.map((fault) => ({ ...fault, ...end }))

  it.each([...links, ...nodes])('for %s, with a client that retries', async (_what, ...faults) => {
    for (const fifo of [true, false])
      expect(await judged(Persistent, fifo, ending(faults))).toEqual(['pass', true])
  })

  it.each(links)('for %s, with a client that never retries', async (_what, ...faults) => {
    for (const fifo of [true, false])
      expect(await judged(Patient, fifo, ending(faults))).toEqual(['pass', true])
  })
})

describe('a message delayed by a fault on a non-FIFO link', () => {
  it('is not delivered during recovery to a client that has already succeeded by retrying', async () => {
    class Once extends Persistent {
      override receive(): void {
        this.env.cancelTimer('again')
        this.env.ok() // throws when nothing is in progress
      }
    }
    const faults: Fault[] = [{ at: 5, until: 50, fault: 'latency', extra: constant(MINUTE) }]
    expect(await judged(Once, false, faults)).toEqual(['pass', true])
  })
})

describe('a message that a plan delays beyond the fault phase', () => {
  it('arrives once the fault phase has ended', async () => {
    const plan = {
      faults: [],
      operations: [{ id: 1, client: 'c1', at: 10, input: null }],
      delays: [{ link: 'c1>n1', n: 0, ms: MINUTE }],
    }
    for (const fifo of [true, false]) {
      const { verdict, history } = await run(outlived(Patient, fifo, []), { seed: 1, plan })
      expect([verdict, history[0].completed! > 1000]).toEqual(['pass', true])
    }
  })
})

describe('the end of a latency fault on a FIFO link', () => {
  const arrivals = async (...faults: Fault[]) => {
    const { arrivals } = await flow({
      network: { latency: constant(5), fifo: true },
      nodes: ['n1', 'n2'],
      faults,
    })
    return arrivals.filter(({ from }) => from === 'n1').map(({ n, at }) => [n, at])
  }
  const latency = (at: number, until: number, ms: number): Fault => {
    return { at, until, fault: 'latency', extra: constant(ms) }
  }

  it('delivers the delayed and queued messages in order, after the normal latency', async () => {
    const found = await arrivals(latency(100, 120, MINUTE))
    expect(found.map(([n]) => n)).toEqual(Array.from({ length: 50 }, (_, n) => n))
    // Messages 10 and 11 were sent at 101 and 111, under the fault; 12 at 121.
    expect(found.slice(9, 13)).toEqual([
      [9, 96],
      [10, 125],
      [11, 125],
      [12, 126],
    ])
  })

  it('keeps the delay of another fault that is still active', async () => {
    const found = await arrivals(latency(100, 120, MINUTE), latency(100, 200, 50))
    expect(found.slice(10, 14)).toEqual([
      [10, 175],
      [11, 175],
      [12, 176],
      [13, 186],
    ])
  })
})
