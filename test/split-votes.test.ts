import { expect, it } from 'vitest'
import { constant, run, scenario, story } from 'seedbed'
import { kv, raft, raftInvariants } from 'seedbed/protocols/raft'
import { root } from '../scripts/entries.mjs'

const SEEDS = 1000
const LATENCIES = [5, 10, 20, 30, 40]

/** Returns the share of first elections that end in a split vote, as docs/guides/measure-a-protocol.md measures it. */
async function measure(down: number, latency: number): Promise<number> {
  const process = raft({ stateMachine: kv, electionTimeout: [100, 200], heartbeat: 50, preVote: false })
  const [servers, network] = [{ count: 5, process }, { latency: constant(latency) }]
  const five = scenario({ name: 'five', servers, network, duration: 1000, checks: raftInvariants })
  const election = story(five, async (sim) => {
    for (const node of sim.servers.slice(0, down)) sim.crash(node)
    const findLeader = () => sim.servers.slice(down).find((node) => node.process?.role === 'leader')
    return (await sim.until(findLeader)).process!.currentTerm
  })
  let splits = 0
  for (let seed = 0; seed < SEEDS; seed++) {
    const { verdict, returned } = await run(election, { seed, strategy: 'swarm' })
    expect(verdict).toBe('pass')
    if (returned > 1) splits++
  }
  return splits / SEEDS
}

const choose = (n: number, k: number): number => (k === 0 ? 1 : (choose(n - 1, k - 1) * n) / k)

/** Returns the probability of a split vote among five servers, by chapter 9 of Ongaro's dissertation, for a timeout range of 100 ms. */
function predict(down: number, latency: number): number {
  const [up, l] = [5 - down, latency / 100]
  let sum = 0
  for (let k = up - 2; k <= up; k++) sum += choose(up, k) * l ** k * (1 - l) ** (up - k)
  return sum
}

const x = (latency: number): string => (56 + 12 * latency).toFixed(1)
const y = (share: number): string => (290 - 280 * share).toFixed(1)

function drawSeries(down: number, shares: readonly number[]): string[] {
  const colour = down === 1 ? '#0969da' : '#bc4c00'
  const curve = Array.from({ length: 41 }, (_, ms) => `${x(ms)},${y(predict(down, ms))}`)
  return [
    `<polyline points="${curve.join(' ')}" fill="none" stroke="${colour}" stroke-width="1.5"/>`,
    ...shares.map((share, i) => `<circle cx="${x(LATENCIES[i])}" cy="${y(share)}" r="4" fill="${colour}"/>`),
    `<text x="${x(41)}" y="${y(predict(down, 40))}" dy="4" fill="${colour}">${down} of 5 down</text>`,
  ]
}

const drawChart = (series: readonly string[]): string =>
  [
    '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 640 340" width="640" font-family="sans-serif" font-size="13" fill="#24292f">',
    '<rect width="100%" height="100%" fill="#ffffff"/>',
    '<text x="12" y="22" font-size="15" font-weight="600">Raft elections that end in a split vote</text>',
    `<text x="12" y="42">Lines: Ongaro's formula. Points: ${SEEDS} seeds each. Election timeout: 100 to 200 ms.</text>`,
    ...[0, 20, 40, 60, 80].flatMap((percent) => [
      `<path d="M${x(0)} ${y(percent / 100)}H${x(40)}" stroke="#d0d7de"/>`,
      `<text x="${x(-0.7)}" y="${y(percent / 100)}" dy="4" text-anchor="end">${percent} %</text>`,
    ]),
    ...[0, 10, 20, 30, 40].map((ms) => `<text x="${x(ms)}" y="308" text-anchor="middle">${ms}</text>`),
    `<text x="${x(20)}" y="330" text-anchor="middle">one-way latency, ms</text>`,
    ...series,
    '</svg>\n',
  ].join('\n')

it("Raft has as many split votes as Ongaro's dissertation derives, and the guide shows them", async () => {
  // The dissertation states these two values of its formula.
  expect([10, 20].map((latency) => (100 * predict(1, latency)).toFixed(1))).toEqual(['5.2', '18.1'])
  const series: string[] = []
  for (const down of [1, 2]) {
    const shares: number[] = []
    for (const latency of LATENCIES) {
      const [share, expected] = [await measure(down, latency), predict(down, latency)]
      const standardError = Math.sqrt((expected * (1 - expected)) / SEEDS)
      expect(Math.abs(share - expected), `${down} down, ${latency} ms`).toBeLessThan(3 * standardError)
      shares.push(share)
    }
    series.push(...drawSeries(down, shares))
  }
  await expect(drawChart(series)).toMatchFileSnapshot(`${root}docs/pictures/split-votes.svg`)
})
