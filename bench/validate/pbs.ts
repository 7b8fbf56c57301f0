import { type ClientEnv, type ClientProcess, type RandomStream, run, scenario } from 'seedbed'
import { constant, exponential, type Latency, pareto, samplerOf } from 'seedbed/network'
import { quorumStore, type QuorumStoreOptions } from 'seedbed/protocols/quorum-store'
import type { Leg } from '../../protocols/quorum-store/options.js'
import { quantileOf, type Row, type Section, shareOf, table } from './section.js'

/** Measures stale reads with partial quorums, and their advantage. */
export async function pbsSection(): Promise<Section> {
  const fresh: Row[] = []
  const slowest: Row[] = []
  let strict = 0
  let stale = 0
  for (const fit of fits) {
    const waits = fit.fresh.map(([wait]) => wait)
    const ones = await partialQuorums({ keys: KEYS, r: 1, w: 1, waits, delay: fit.delay })
    fresh.push(...freshRows(fit, ones))
    slowest.push(...slowestRows(fit, ones, 1))
    for (const needed of [2, 3]) {
      const seen = await partialQuorums({ keys: KEYS, r: needed, w: needed, delay: fit.delay })
      slowest.push(...slowestRows(fit, seen, needed))
      strict += seen.length
      stale += seen.filter(({ found }) => !found[0]).length
    }
  }
  return {
    title: 'Quorum store: what partial quorums cost and buy',
    body: [
      settingText,
      table(await missedRows(), '', 3, 'expected'),
      freshText,
      table(fresh, '', 4),
      `With two or three replicas for each, so that R + W > N, ${stale} of ${strict.toLocaleString('en')} reads were stale: none may be.`,
      slowestText,
      table(slowest, ' ms', 2, 'expected'),
    ].join('\n\n'),
  }
}

/** Writes and reads of keys on three replicas without any repair. Times in ms. */
interface PbsTrial extends Pick<QuorumStoreOptions, 'r' | 'w' | 'contact' | 'delay'> {
  readonly keys: number
  /** The number of consecutive writes of each key. Default: 1. */
  readonly writes?: number
  /** The time between the last confirmed write and each read. Default: 0. */
  readonly waits?: readonly number[]
}

/** The observations of a client for one key. */
interface Seen {
  /** The time from the last write to its answer. */
  readonly write: number
  /** The time from each read to its answer. */
  readonly reads: readonly number[]
  /** Whether each read found one of the writes. */
  readonly found: readonly boolean[]
}

const CLIENTS = 100

const REPLICAS = 3

/** A timeout that messages rarely exceed. */
const PATIENCE = 20_000

interface Input {
  readonly key: string
  readonly writes: number
  readonly waits: readonly number[]
}

/** Writes a key and then reads it. Each request goes to a random server. */
class KeyClient implements ClientProcess {
  private input!: Input
  private seen!: { write: number; reads: number[]; found: boolean[] }
  private written = 0
  private serial = 0
  /** Open requests by their numbers: the time of the request and the index of the read. */
  private readonly pending = new Map<number, { readonly at: number; readonly read?: number }>()
  private unread = 0

  constructor(private readonly env: ClientEnv) {}

  invoke(input: unknown): void {
    this.input = input as Input
    this.seen = { write: 0, reads: [], found: [] }
    this.written = 0
    this.unread = this.input.waits.length
    this.timeout('write')
  }

  timeout(name: string): void {
    const { key } = this.input
    if (name === 'write') this.ask({ f: 'put', key, value: ++this.written })
    else this.ask({ f: 'get', key }, Number(name))
  }

  private ask(command: unknown, read?: number): void {
    const { env } = this
    const serial = ++this.serial
    this.pending.set(serial, { at: env.uptime(), read })
    const server = env.random('server').pick(env.nodes('server'))
    env.send(server, { type: 'clientRequest', client: env.id, serial, command })
  }

  receive({ serial, result }: { readonly serial: number; readonly result: unknown }): void {
    const { at, read } = this.pending.get(serial)!
    this.pending.delete(serial)
    const took = this.env.uptime() - at
    if (read === undefined) this.wrote(took)
    else {
      this.seen.reads[read] = took
      this.seen.found[read] = result !== null
      this.unread--
    }
    if (this.written === this.input.writes && this.unread === 0) this.env.ok(this.seen)
  }

  /** Starts the next write after one millisecond, because it needs a different timestamp. */
  private wrote(took: number): void {
    const { writes, waits } = this.input
    this.seen.write = took
    if (this.written < writes) this.env.setTimer('write', 1)
    else waits.forEach((wait, read) => this.env.setTimer(String(read), wait))
  }
}

async function partialQuorums(trial: PbsTrial, seed = 1): Promise<readonly Seen[]> {
  const { keys, writes = 1, waits = [0], ...options } = trial
  const without = { readRepair: 'none', handoff: 0, antiEntropy: 0 } as const
  const { history } = await run(
    scenario({
      name: 'partial-quorums',
      servers: {
        count: REPLICAS,
        process: quorumStore({ ...options, ...without, n: REPLICAS, timeout: PATIENCE, virtualNodes: 1 }),
      },
      clients: {
        count: CLIENTS,
        process: KeyClient,
        workload: {
          draw: ({ client }) =>
            Array.from({ length: keys / CLIENTS }, (_, n) => ({
              at: 0,
              input: { key: `${client}.${n}`, writes, waits },
            })),
          probe: () => ({ key: 'probe', writes, waits }),
        },
      },
      network: { latency: constant(0) },
      duration: 1e9,
      limits: { events: 1e9, virtualMs: 2e9 },
      checks: [],
      defaultChecks: false,
    }),
    { seed, guard: false },
  )
  return history.map(({ output }) => output as Seen)
}

type Delay = NonNullable<PbsTrial['delay']>

type OneWay = (random: RandomStream) => number

/** Returns a random one-way time from one of two distributions. */
function either(share: number, most: Latency, others: Latency): OneWay {
  const [one, other] = [samplerOf(most), samplerOf(others)]
  return (random) => (random.chance(share) ? one : other)(random.next()) / 1_000
}

const fast = either(0.9122, pareto(0.235, 10), exponential(1 / 1.66))

const disk = either(0.38, pareto(1.05, 1.51), exponential(1 / 0.183))

const yammer = {
  write: either(0.939, pareto(3, 3.35), exponential(1 / 0.0028)),
  others: either(0.982, pareto(1.5, 3.8), exponential(1 / 0.0217)),
}

/** One of the paper's fits to measured latencies, with the published figures. Times in ms. */
interface Fit {
  readonly name: string
  readonly delay: Delay
  /** The published share of reads that find a write which was confirmed a certain time before. */
  readonly fresh: readonly (readonly [wait: number, share: number])[]
  /**
   * The time within which 99.9 % of writes are answered, by the number of replicas they wait for. `reads` has the same for reads.
   */
  readonly writes: readonly number[]
  readonly reads: readonly number[]
  /** Figures that depend on only a few dozen requests. */
  readonly rare: readonly string[]
}

const fits: readonly Fit[] = [
  {
    name: 'LNKD-SSD',
    delay: (_leg, random) => fast(random),
    fresh: [
      [0, 0.974],
      [1.85, 0.999],
    ],
    writes: [0.655, 1.63, 4.11],
    reads: [0.655, 1.63, 4.11],
    rare: [],
  },
  {
    name: 'LNKD-DISK',
    delay: (leg: Leg, random) => (leg === 'write' ? disk : fast)(random),
    fresh: [
      [0, 0.439],
      [10, 0.925],
      [45.5, 0.999],
    ],
    writes: [10.9, 21, 112],
    reads: [],
    rare: ['W = 3'],
  },
  {
    name: 'YMMR',
    delay: (leg: Leg, random) => (leg === 'write' ? yammer.write : yammer.others)(random),
    fresh: [
      [0, 0.893],
      [1_364, 0.999],
    ],
    writes: [11.1, 432, 1_862],
    reads: [5.6, 32.8, 219],
    rare: ['W = 1', 'W = 2', 'R = 2'],
  },
]

const KEYS = 60_000

const FEW = 20_000

const settingText = `P. Bailis et al. ask how likely it is that a read misses the last write where R + W ≤ N (_Probabilistically Bounded Staleness for Practical
Partial Quorums_, 2012). N = 3 replicas, and neither read repair, hints nor anti-entropy.

**Writes that go to W replicas only, reads that ask R** (\`contact: 'quorum'\`), both chosen at random: a read finds none of the last k writes with
probability (C(N−W, R) / C(N, R))ᵏ. Bound: 0.01; the last column has it as a share of the figure.`

async function missedRows(): Promise<Row[]> {
  const rows: Row[] = []
  for (const [r, w, writes, published] of [
    [1, 1, 1, 2 / 3],
    [1, 1, 2, 4 / 9],
    [1, 1, 3, 8 / 27],
    [1, 2, 1, 1 / 3],
    [2, 1, 1, 1 / 3],
  ]) {
    const seen = await partialQuorums({ keys: FEW, r, w, writes, contact: 'quorum' })
    const missed = seen.filter(({ found }) => !found[0]).length
    rows.push({
      what: `R = ${r}, W = ${w}, k = ${writes}`,
      published,
      measured: shareOf(missed, seen.length),
      sample: `${seen.length.toLocaleString('en')} reads`,
      within: shareWithin(0.01, published),
    })
  }
  return rows
}

/** Returns an absolute bound as a fraction of the published figure. */
const shareWithin = (bound: number, published: number): number => Number((bound / published).toFixed(4))

const freshText = `**Writes that go to all replicas, and wait for one.** The others receive them slightly later. The time of each message is drawn from the paper's fits to measurements of LinkedIn and Yammer; a read goes to all replicas and takes the first answer. The table shows the share of reads that find a write which was answered a certain time before. Bounds: 0.01 at once and after 10 ms, and 0.001 after the time in which the paper has 99.9 %.`

function freshRows({ name, fresh }: Fit, seen: readonly Seen[]): Row[] {
  return fresh.map(([wait, published], read) => ({
    what: `${name}, ${wait === 0 ? 'at once' : `after ${wait.toLocaleString('en')} ms`}`,
    published,
    measured: shareOf(seen.filter(({ found }) => found[read]).length, seen.length),
    sample: `${seen.length.toLocaleString('en')} reads`,
    within: shareWithin(published === 0.999 ? 0.001 : 0.01, published),
  }))
}

const slowestText = `**The advantage**: the time within which 99.9 % of writes and reads are answered. The expected figures were computed from the same fits, without a store, from 20 million requests. Bounds: 5 %, and 20 % if the figure depends on a few dozen requests that meet two or three slow replicas at once.`

function slowestRows({ name, writes, reads, rare }: Fit, seen: readonly Seen[], needed: number): Row[] {
  const row = (which: 'W' | 'R', published: number, times: readonly number[]): Row => ({
    what: `${name}, ${which} = ${needed}`,
    published,
    measured: quantileOf(times, 0.999),
    sample: `${seen.length.toLocaleString('en')} requests`,
    within: rare.includes(`${which} = ${needed}`) ? 0.2 : 0.05,
  })
  const write = row(
    'W',
    writes[needed - 1],
    seen.map((one) => one.write),
  )
  if (reads.length === 0) return [write]
  const answered = seen.map((one) => one.reads[0])
  return [write, row('R', reads[needed - 1], answered)]
}
