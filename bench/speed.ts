import { raftKv } from 'seedbed/scenarios'
import { seedRunner } from 'seedbed/search'
import { cpuSeconds } from './cpu-seconds.js'
import Table from 'cli-table3'
import { barePingPong, kernelPingPong } from './ping-pong.js'

/** Runs raft-kv with all its checks, like a campaign. Returns virtual seconds and events per second of one core. */
async function raftKvSpeed(seeds: number): Promise<{ virtual: number; events: number }> {
  const runSeed = seedRunner(raftKv)
  for (let seed = 0; seed < 10; seed++) await runSeed(seed)
  let virtualMs = 0
  let events = 0
  const begun = cpuSeconds()
  for (let seed = 1000; seed < 1000 + seeds; seed++) {
    const result = await runSeed(seed)
    virtualMs += result.virtualMs
    events += result.events
  }
  const took = cpuSeconds() - begun
  return { virtual: virtualMs / 1000 / took, events: events / took }
}

/** Returns the resident memory after `first` seeds and after `last` seeds, in MB. */
async function raftKvMemoryGrowth(first: number, last: number): Promise<{ early: number; late: number }> {
  const runSeed = seedRunner(raftKv)
  for (let seed = 0; seed < first; seed++) await runSeed(seed)
  const early = residentMegabytes()
  for (let seed = first; seed < last; seed++) await runSeed(seed)
  return { early, late: residentMegabytes() }
}

function residentMegabytes(): number {
  globalThis.gc?.()
  return process.memoryUsage.rss() / 1e6
}

/**
 * Runs all benchmarks. The results are ratios to a baseline from the same run, in CPU time. The speed of a machine changes from
 * second to second, so each round measures baseline and subject one after the other, and the median of the ratios counts.
 */
const ROUNDS = 21

const millions = (perSecond: number): string => `${(perSecond / 1e6).toFixed(2)} M/s`
const median = (values: readonly number[]): number =>
  [...values].sort((one, other) => one - other)[values.length >> 1]

const bare: number[] = []
const kernel: number[] = []
const traced: number[] = []
for (let round = 0; round <= ROUNDS; round++) {
  const baseline = barePingPong(1_000_000)
  const plain = await kernelPingPong(500_000, false)
  const kept = await kernelPingPong(200_000, true)
  // The first round warms up.
  if (round === 0) continue
  bare.push(baseline)
  kernel.push(plain / baseline)
  traced.push(kept / baseline)
}
let raft = { virtual: 0, events: 0 }
for (let round = 0; round < 3; round++) {
  const measured = await raftKvSpeed(100)
  if (measured.virtual > raft.virtual) raft = measured
}
const memory = process.argv.includes('--quick') ? null : await raftKvMemoryGrowth(500, 5_000)

const table = new Table({
  head: ['what', 'measured', 'ratio or figure', 'bar'],
  style: { head: [], border: [] },
})
table.push(
  ['bare hand-written loop, five nodes, twenty in flight', millions(median(bare)), '1', ''],
  [
    'kernel ping-pong, digest and frozen messages',
    millions(median(kernel) * median(bare)),
    median(kernel).toFixed(2),
    '0.40',
  ],
  ['the same, full trace kept', millions(median(traced) * median(bare)), median(traced).toFixed(2), '0.25'],
  ['raft-kv, all checks, one core', millions(raft.events), `${raft.virtual.toFixed(0)} virtual s/s`, '1000'],
)
if (memory !== null) {
  const growth = (memory.late - memory.early).toFixed(0)
  table.push([
    'memory after 500 and 5000 seeds',
    `${memory.early.toFixed(0)}, ${memory.late.toFixed(0)} MB`,
    `+${growth} MB`,
    '60',
  ])
}
console.log(table.toString())
