import { describe, expect, it } from 'vitest'
import { constant, exponential, uniform } from 'seedbed'
import type { Fault } from 'seedbed/faults'
import { Lab } from '../../lab.js'
import { flow, numbers, type Arrival } from './flows.js'

const range = (from: number, to: number) => Array.from({ length: to - from }, (_, i) => from + i)
const latencies = (arrivals: readonly Arrival[], from = 'n1', to = 'n2') =>
  new Map(
    arrivals
      .filter((a) => a.from === from && a.to === to)
      .map(({ n, sent, at }) => [n, Math.round((at - sent) * 1000)]),
  )

describe('the random latency or loss of a message', () => {
  it('depends only on the seed, the link and the sequence number', async () => {
    const network = { latency: uniform(1, 100) }
    const two = await flow({ network, nodes: ['n1', 'n2'] })
    const five = await flow({ network, nodes: ['n1', 'n2', 'n3', 'n4', 'n5'] })
    const slower = await flow({ network, every: 333 })
    const other = await flow({ network, seed: 2 })
    expect(latencies(five.arrivals)).toEqual(latencies(two.arrivals))
    expect(latencies(slower.arrivals)).toEqual(latencies(two.arrivals))
    expect(latencies(five.arrivals, 'n2', 'n1')).not.toEqual(latencies(two.arrivals))
    expect(latencies(other.arrivals)).not.toEqual(latencies(two.arrivals))
  })

  it('is independent: a loss fault does not change the latencies of delivered messages', async () => {
    const network = { latency: uniform(1, 100) }
    const all = latencies((await flow({ network })).arrivals)
    const fault: Fault = { at: 100, until: 300, fault: 'loss', rate: 0.5 }
    const left = latencies((await flow({ network, faults: [fault] })).arrivals)
    expect(left.size).toBeLessThan(all.size)
    for (const [n, latency] of left) expect(latency).toBe(all.get(n))
  })

  it('does not depend on other active faults, or on when the loss fault began', async () => {
    const lossy: Fault = { at: 0, fault: 'loss', rate: 0.4, from: ['n1'] }
    const alone = numbers((await flow({ faults: [lossy] })).arrivals)
    const late = numbers((await flow({ faults: [{ ...lossy, at: 200 }] })).arrivals)
    const among = await flow({
      faults: [
        { at: 0, fault: 'reorder', rate: 0.5, by: 3 },
        { at: 0, fault: 'latency', extra: exponential(3) },
        lossy,
        { at: 0, fault: 'bandwidth', bytesPerSecond: 1e9 },
      ],
    })
    expect(numbers(among.arrivals).sort((a, b) => a - b)).toEqual(alone)
    expect(late.filter((n) => n >= 20)).toEqual(alone.filter((n) => n >= 20))
  })
})

describe('network links', () => {
  it('may have latencies of their own', async () => {
    const { arrivals } = await flow({
      network: { latency: constant(5), links: { 'n2>n1': constant(7) } },
      count: 1,
    })
    expect(arrivals.map(({ from, at }) => [from, at])).toEqual([
      ['n1', 6],
      ['n2', 8],
    ])
  })

  it('have a latency of 1 to 10 ms by default, and may reorder messages', async () => {
    const { arrivals } = await flow({ network: {}, every: 1, count: 300 })
    const all = [...latencies(arrivals).values()]
    expect(Math.min(...all)).toBeGreaterThanOrEqual(1000)
    expect(Math.max(...all)).toBeLessThanOrEqual(10_000)
    expect(numbers(arrivals)).not.toEqual(range(0, 300))
  })

  it('deliver in sending order with fifo: true, and never faster than the sampled latency', async () => {
    const network = { latency: uniform(1, 50) }
    const free = latencies((await flow({ network, every: 1, count: 300 })).arrivals)
    const { arrivals } = await flow({ network: { ...network, fifo: true }, every: 1, count: 300 })
    expect(numbers(arrivals)).toEqual(range(0, 300))
    for (const [n, latency] of latencies(arrivals)) expect(latency).toBeGreaterThanOrEqual(free.get(n)!)
  })

  it.each<[string, Fault]>([
    ['a clog and its release', { at: 50, until: 150, fault: 'clog' }],
    ['duplication', { at: 50, until: 150, fault: 'duplicate', rate: 0.5 }],
    ['limited bandwidth', { at: 50, until: 150, fault: 'bandwidth', bytesPerSecond: 2000 }],
    ['more latency', { at: 50, until: 150, fault: 'latency', extra: exponential(30) }],
  ])('keep FIFO order under %s', async (_what, fault) => {
    const { arrivals } = await flow({
      network: { latency: uniform(1, 50), fifo: true },
      every: 1,
      count: 300,
      faults: [fault],
    })
    // A copy repeats what was sent before; what is new comes in order.
    const fresh = numbers(arrivals).filter((n, i, all) => all.indexOf(n) === i)
    expect(fresh).toEqual(range(0, 300))
  })

  it('lose FIFO order under a reorder fault', async () => {
    const fault: Fault = { at: 0, fault: 'reorder', rate: 0.3, by: 50 }
    const { arrivals } = await flow({
      network: { latency: constant(5), fifo: true },
      every: 1,
      count: 100,
      faults: [fault],
    })
    expect(numbers(arrivals)).not.toEqual(range(0, 100))
    expect([...numbers(arrivals)].sort((a, b) => a - b)).toEqual(range(0, 100))
  })
})

describe('a network partition', () => {
  const network = { latency: constant(30) }
  const cut = (at: number, until: number, rest: object = {}): Fault => ({
    at,
    until,
    fault: 'partition',
    shape: 'custom',
    groups: [['n1'], ['n2']],
    ...rest,
  })

  it('drops messages sent during it, even if it heals before they would arrive', async () => {
    // Message 10 is sent at 101 and would arrive at 136.
    const { arrivals, lab } = await flow({ network: { latency: constant(35) }, faults: [cut(100.5, 101.5)] })
    expect(numbers(arrivals)).toEqual(range(0, 50).filter((n) => n !== 10))
    expect(lab.events('drop').map(({ at, payload }) => [at, payload])).toEqual([
      [101, 'cut off'],
      [101, 'cut off'],
    ])
  })

  it('drops messages in flight if it is active when they would arrive', async () => {
    // Under way at 100: message 7 (sent 71, due 101), 8 (81, 111), 9 (91, 121).
    const { arrivals, lab } = await flow({ network, faults: [cut(100, 115)] })
    expect(numbers(arrivals)).toEqual(range(0, 50).filter((n) => ![7, 8, 10, 11].includes(n)))
    const reasons = lab.events('drop').map(({ payload }) => payload)
    expect(new Set(reasons)).toEqual(new Set(['cut off', 'cut off while under way']))
  })

  it('that is one-way drops only the messages from the first group', async () => {
    const { arrivals } = await flow({
      network,
      faults: [cut(0, 100_000, { oneWay: true, shape: 'one-way' })],
    })
    expect(numbers(arrivals, 'n1', 'n2')).toEqual([])
    expect(numbers(arrivals, 'n2', 'n1')).toEqual(range(0, 50))
  })

  it('lasts until all overlapping partitions have ended', async () => {
    const { arrivals } = await flow({
      network: { latency: constant(1) },
      faults: [cut(50, 150), cut(100, 250)],
    })
    expect(numbers(arrivals)).toEqual(range(0, 50).filter((n) => n < 5 || n >= 25))
  })

  it('that flaps alternates between dropping and delivering', async () => {
    const { arrivals } = await flow({
      network: { latency: constant(1) },
      faults: [cut(100, 300, { flap: 50, shape: 'flapping' })],
    })
    expect(numbers(arrivals)).toEqual(
      range(0, 50).filter((n) => !(n >= 10 && n < 15) && !(n >= 20 && n < 25)),
    )
  })

  it.each(['duplicate', 'replay'] as const)('also drops the copies made by a %s fault', async (kind) => {
    const doubles: Fault =
      kind === 'duplicate' ? { at: 0, fault: kind, rate: 1 } : { at: 0, fault: kind, node: 'n1', rate: 1 }
    const { arrivals } = await flow({
      network: { latency: constant(35) },
      faults: [doubles, cut(100.5, 101.5)],
    })
    expect(arrivals.filter(({ from, at }) => from === 'n1' && at === 136)).toEqual([])
    expect(arrivals.filter(({ from, at }) => from === 'n1' && at === 146)).toHaveLength(2)
  })
})

describe('a clogged link', () => {
  const network = { latency: constant(5) }

  it('holds messages, and delivers each with its own latency after the release', async () => {
    const fault: Fault = { at: 100, until: 200, fault: 'clog', from: ['n1'] }
    const { arrivals } = await flow({ network: { latency: uniform(1, 9) }, faults: [fault] })
    const free = latencies((await flow({ network: { latency: uniform(1, 9) } })).arrivals)
    expect([...numbers(arrivals)].sort((a, b) => a - b)).toEqual(range(0, 50))
    for (const { n, at } of arrivals.filter(({ from }) => from === 'n1')) {
      const begins = n >= 10 && n < 20 ? 200 : 1 + 10 * n
      expect(Math.round((at - begins) * 1000)).toBe(free.get(n))
    }
  })

  it('is released only when the last overlapping clog ends', async () => {
    const faults: Fault[] = [
      { at: 100, until: 200, fault: 'clog' },
      { at: 150, until: 300, fault: 'clog' },
    ]
    const { arrivals } = await flow({ network, faults })
    const held = arrivals.filter(({ n, from }) => from === 'n1' && n >= 10 && n < 30)
    expect(held).toHaveLength(20)
    expect(new Set(held.map(({ at }) => at))).toEqual(new Set([305]))
  })

  it('also holds the copies of duplicated messages', async () => {
    const faults: Fault[] = [
      { at: 0, fault: 'duplicate', rate: 1 },
      { at: 100, until: 200, fault: 'clog' },
    ]
    const { arrivals } = await flow({ network, faults })
    const held = arrivals.filter(({ n, from }) => from === 'n1' && n >= 10 && n < 20)
    expect(held).toHaveLength(20)
    for (const { at } of held) expect(at).toBe(205)
  })

  it('loses its held messages if it is released during a partition', async () => {
    const faults: Fault[] = [
      { at: 100, until: 200, fault: 'clog' },
      { at: 199, until: 300, fault: 'partition', shape: 'custom', groups: [['n1'], ['n2']] },
    ]
    const { arrivals } = await flow({ network, faults })
    expect(numbers(arrivals)).toEqual(range(0, 50).filter((n) => n < 10 || n >= 30))
  })
})

describe('link faults', () => {
  it('"loss" drops the given fraction of messages, only on the selected links', async () => {
    const { arrivals } = await flow({
      count: 4000,
      every: 1,
      nodes: ['n1', 'n2', 'n3'],
      faults: [{ at: 0, fault: 'loss', rate: 0.3, from: ['n1'], to: ['n2', 'n3'] }],
    })
    // Deviation of the share: 0.0072.
    expect(Math.abs(numbers(arrivals).length / 4000 - 0.7)).toBeLessThan(0.035)
    expect(Math.abs(numbers(arrivals, 'n1', 'n3').length / 4000 - 0.7)).toBeLessThan(0.035)
    for (const [from, to] of [
      ['n2', 'n1'],
      ['n3', 'n1'],
      ['n2', 'n3'],
    ])
      expect(numbers(arrivals, from, to)).toHaveLength(4000)
  })

  it('"duplicate" copies the given fraction of messages, each copy with its own latency', async () => {
    const network = { latency: uniform(1, 100) }
    const { arrivals } = await flow({
      network,
      count: 2000,
      faults: [{ at: 0, fault: 'duplicate', rate: 0.25 }],
    })
    const times = new Map<number, number[]>()
    for (const { from, n, at } of arrivals) if (from === 'n1') times.set(n, [...(times.get(n) ?? []), at])
    const doubled = [...times.values()].filter(({ length }) => length === 2)
    expect(times.size).toBe(2000)
    expect(Math.abs(doubled.length / 2000 - 0.25)).toBeLessThan(0.05)
    expect(doubled.filter(([one, other]) => one === other).length).toBeLessThan(5)
    // The original has the latency it would have had alone.
    const alone = latencies((await flow({ network, count: 2000 })).arrivals)
    for (const [n, ats] of times)
      expect(ats.map((at) => Math.round((at - 1 - 10 * n) * 1000))).toContain(alone.get(n))
  })

  it('"reorder" delays the given fraction of messages by up to the given time', async () => {
    const { arrivals } = await flow({
      network: { latency: constant(5) },
      count: 2000,
      faults: [{ at: 0, fault: 'reorder', rate: 0.4, by: 80 }],
    })
    const late = [...latencies(arrivals).values()].filter((latency) => latency > 5000)
    expect(Math.abs(late.length / 2000 - 0.4)).toBeLessThan(0.06)
    expect(Math.max(...late)).toBeLessThanOrEqual(85_000)
    // Evenly up to 80 ms: 40 in the middle, deviation 0.8.
    expect(Math.abs(late.reduce((sum, x) => sum + x, 0) / late.length - 45_000)).toBeLessThan(5000)
  })

  it('"latency" adds to the normal latency while it is active', async () => {
    const { arrivals } = await flow({
      network: { latency: constant(5) },
      faults: [{ at: 100, until: 200, fault: 'latency', extra: constant(20) }],
    })
    for (const [n, latency] of latencies(arrivals)) expect(latency).toBe(n >= 10 && n < 20 ? 25_000 : 5000)
  })

  it('"bandwidth" queues messages according to their size', async () => {
    // About a thousand bytes each, 100 ms on a line of 10,000 bytes a second, one every 50 ms.
    const fault: Fault = { at: 0, fault: 'bandwidth', bytesPerSecond: 10_000 }
    const { arrivals } = await flow({
      network: { latency: constant(5) },
      every: 50,
      count: 20,
      faults: [fault],
      text: 'x'.repeat(940),
    })
    const at = arrivals.filter(({ from }) => from === 'n1').map((arrival) => arrival.at)
    const gaps = at.slice(1).map((time, i) => time - at[i])
    for (const gap of gaps) expect(Math.abs(gap - 100)).toBeLessThan(5)
    const light = await flow({ network: { latency: constant(5) }, every: 50, count: 20, faults: [fault] })
    for (const latency of latencies(light.arrivals).values()) expect(latency).toBeLessThan(15_000)
  })

  it.each([true, false])(
    '"corrupt" alters messages, which are dropped only if checksums are on (checksums: %s)',
    async (checksums) => {
      const lab: Lab = new Lab(
        {
          n1: (env) => ({
            start: () => env.setTimer('t', 1),
            timeout: () =>
              Array.from({ length: 400 }, (_, n) => env.send('n2', { type: 'x', n, ok: true })) as never,
          }),
          n2: () => ({
            receive: (message: { n: number; ok: boolean }) => void lab.said.push(JSON.stringify(message)),
          }),
        },
        { network: { latency: constant(1), checksums } },
      )
      await lab.faults({ at: 0, fault: 'corrupt', rate: 0.5 }).run(10)
      const intact = lab.said.filter((text) => text.includes('"ok":true'))
      if (checksums) {
        expect(intact).toHaveLength(lab.said.length)
        expect(Math.abs(lab.said.length - 200)).toBeLessThan(50)
        expect(lab.events('drop')[0].payload).toBe('damaged, and discarded by its checksum')
      } else {
        expect(lab.said).toHaveLength(400)
        // Half are damaged, in one of two fields.
        expect(Math.abs(intact.length - 300)).toBeLessThan(50)
      }
      expect(lab.injector.counts().corrupt).toEqual({ injected: 1, effective: 1 })
    },
  )
})

describe('byzantine senders', () => {
  const network = { latency: constant(1) }

  it('resend old messages under a replay fault', async () => {
    const { arrivals } = await flow({
      network,
      count: 500,
      faults: [{ at: 0, fault: 'replay', node: 'n1', rate: 0.3 }],
    })
    const from = numbers(arrivals, 'n1', 'n2')
    expect(numbers(arrivals, 'n2', 'n1')).toEqual(range(0, 500))
    expect(new Set(from).size).toBe(500)
    expect(Math.abs(from.length - 650)).toBeLessThan(60)
  })

  it('send different contents to different peers under an equivocate fault, undetected by checksums', async () => {
    const { lab } = await flow({
      network,
      nodes: ['n1', 'n2', 'n3'],
      count: 200,
      faults: [{ at: 0, fault: 'equivocate', node: 'n1', rate: 0.5 }],
    })
    const heard = (to: string) =>
      lab
        .events('deliver')
        .filter(({ node, peer }) => node === to && peer === 'n1')
        .map(({ payload }) => JSON.stringify(payload))
    expect(heard('n2')).toHaveLength(200)
    expect(heard('n3')).toHaveLength(200)
    expect(heard('n2')).not.toEqual(heard('n3'))
    expect(lab.events('drop')).toEqual([])
  })
})

describe('message delivery', () => {
  it('drops a message only if its receiver is down at the time of arrival', async () => {
    const { arrivals, lab } = await flow({
      network: { latency: constant(30) },
      nodes: ['n1', 'n2'],
      count: 20,
      faults: [{ at: 52, until: 95, fault: 'crash', node: 'n2' }],
    })
    // Sent from 21 to 61, due from 51 to 91; n2 is down from 52 to 95.
    expect(numbers(arrivals)).toEqual(range(0, 20).filter((n) => n < 3 || n > 6))
    expect(
      lab
        .events('drop')
        .filter(({ node }) => node === 'n2')
        .map(({ payload }) => payload),
    ).toEqual(Array(4).fill('the receiver is down'))
  })

  it('is immediate and unaffected by faults if a node sends to itself', async () => {
    const lab: Lab = new Lab(
      {
        n1: (env) => ({
          start: () => env.setTimer('t', 5),
          timeout: () => env.send('n1', { type: 'x' }),
          receive: () => lab.say('n1', 'heard'),
        }),
      },
      { network: { latency: constant(50) } },
    )
    await lab
      .faults({ at: 0, fault: 'loss', rate: 1 }, { at: 0, fault: 'latency', extra: constant(9) })
      .run(100)
    expect(lab.said).toEqual(['5 n1: heard'])
  })
})
