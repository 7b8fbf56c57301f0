import fc from 'fast-check'
import { RandomStreams } from 'seedbed/kernel'
import { Network } from 'seedbed/network'
import { expect, it } from 'vitest'
import { createDelayFunctions } from '../../../src/engine/network/schedule.js'

const nodesOf = (count: number) => Array.from({ length: count }, (_, i) => `n${i + 1}`)

/** Lets every link draw its lots. */
function fallsOfAll(seed: number, links: string[], depth: number, until: number) {
  const streams = new RandomStreams(seed)
  const falls = new Map<string, number>()
  for (let change = 1; change < depth; change++) {
    const time = Math.floor(until * streams.get('schedule/pct/times').next())
    const lots = links.map((link) => streams.get(`schedule/pct/${link}/lots`).next())
    const winner = links[lots.indexOf(Math.max(...lots))]
    falls.set(winner, Math.min(time, falls.get(winner) ?? Infinity))
  }
  return falls
}

it('a PCT schedule lowers the priority of the same links, regardless of which links are used and in which order', () => {
  const whole = (min: number, max: number) => fc.integer({ min, max })
  const property = fc.property(
    fc.nat(),
    whole(2, 7),
    whole(1, 8),
    whole(1, 42),
    (seed, count, depth, used) => {
      const nodes = nodesOf(count)
      const links = nodes.flatMap((a) => nodes.filter((b) => b !== a).map((b) => `${a}>${b}`))
      const expected = fallsOfAll(seed, links, depth, 1e6)
      const waitingOf = createDelayFunctions(
        { kind: 'pct', window: 1000, depth },
        new RandomStreams(seed),
        nodes,
        1e6,
      )
      for (const link of new RandomStreams(seed).get('order').shuffle(links).slice(0, used)) {
        const [waiting, time] = [waitingOf(link), expected.get(link) ?? 2e6]
        expect([waiting(0, time - 1) === 1e6, waiting(0, time) === 1e6]).toEqual([false, expected.has(link)])
      }
    },
  )
  fc.assert(property, { seed: 1, numRuns: 200 })
})

it.each([
  { kind: 'pct', window: 5, depth: 4 },
  { kind: 'pos', window: 5 },
] as const)('a $kind schedule creates few random streams for 100 messages among 1,000 nodes', (schedule) => {
  let opened = 0
  const streams = new RandomStreams(1, [], (_name, source) => (opened++, source))
  const network = new Network(streams, {}, { schedule, until: 1000 })
  network.attach({ nodeIds: nodesOf(1000), now: 0, deliver() {}, schedule() {} })
  for (let i = 0; i < 100; i++) expect(network.route(i, 999 - i, {}, 0, i)).toBeGreaterThan(0)
  // There are 999,000 links.
  expect(opened).toBeLessThan(20_000)
})
