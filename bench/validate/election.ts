import { at, invariant, run, scenario } from 'seedbed'
import type { Fault, Written } from 'seedbed/faults'
import { constant, type Latency, uniform } from 'seedbed/network'
import { kv, Raft, raft, type RaftOptions } from 'seedbed/protocols/raft'
import type { RaftClass } from '../../protocols/raft/raft.js'
import { RandomStreams } from 'seedbed/kernel'
import { max, quantile } from 'simple-statistics'
import { type Estimate, meanOf, quantileOf, type Row, type Section, shareOf, table } from './section.js'
import { cdfPlot } from './cdf-plot.js'

/** Compares Raft's elections with the figures of the paper and the dissertation. */
export async function electionSection(): Promise<Section> {
  const wide = [
    await timesOf(() => wideArea(1), WAN_TRIALS),
    await timesOf(() => wideArea(2), WAN_TRIALS),
  ] as const
  const short = await localTimes([150, 155], 'answers')
  const usual = await localTimes([150, 200], 'answers')
  const tiny = await localTimes([12, 24], 'answers')
  const equal = await timesOf((seed) => localArea([150, 150], broadcasts.answers, seed), 20)
  return {
    title: 'Raft: elections',
    body: [
      wideText,
      table(wideRows(wide), ' ms'),
      splitText,
      table(await splitRows(), ' %', 2),
      localText,
      table(localRows(short, usual, tiny), ' ms'),
      `With timeouts of exactly 150 ms the paper has elections of over 10 s; here ${equal.filter((ms) => ms > 10_000).length} of ${equal.length} took longer than that.`,
      broadcastText,
      await broadcastTable(),
      '![Election times as cumulative distributions](../../docs/pictures/election-times.svg)',
    ].join('\n\n'),
    pictures: {
      'election-times.svg': cdfPlot(
        [
          { name: 'WAN, one failed', sample: wide[0] },
          { name: 'WAN, two failed', sample: wide[1] },
          { name: 'LAN 150–155 ms', sample: short },
          { name: 'LAN 150–200 ms', sample: usual },
          { name: 'LAN 12–24 ms', sample: tiny },
        ],
        10,
        5_000,
      ),
    },
  }
}

/** The settings of an election. Times in ms. */
interface Trial {
  readonly electionTimeout: readonly [min: number, max: number]
  readonly heartbeat: number
  readonly latency: Latency
  /** The time to write a term and a vote to disk. Default: none. */
  readonly flush?: Latency
  /** Default: the unchanged protocol. */
  readonly server?: RaftClass
  /** The failures. */
  readonly failures: readonly (Fault | Written)[]
  /** The start of the measurement. An earlier leader is ignored. */
  readonly from: number
  /** The time after which the trial is given up. */
  readonly patience: number
}

/** The result of an election. */
interface Elected {
  /** Its duration, ms; Infinity if the trial was given up. */
  readonly after: number
  readonly term: number
}

/** Runs one election among five servers with the basic algorithm of the paper, without pre-vote. */
async function elect(trial: Trial, seed: number): Promise<Elected> {
  const { electionTimeout, heartbeat, latency, flush, server = Raft, failures, from, patience } = trial
  const options: RaftOptions = {
    stateMachine: kv,
    electionTimeout,
    heartbeat,
    preVote: false,
    checkQuorum: false,
  }
  let term = 0
  // The new leader ends the run in the same way as a violation.
  const vacancy = invariant<{ role: string; currentTerm: number }>(
    'nobody-leads',
    (view) =>
      ({ process }) => {
        if (process?.role !== 'leader' || view.now() <= from) return
        term = process.currentTerm
        return 'a leader is there'
      },
  )
  const held = scenario({
    name: 'one-election',
    summary: 'five servers elect a leader',
    parameters: {},
    build: () => ({
      servers: { count: 5, process: raft(options, server) },
      network: { latency },
      ...(flush && { disk: { flush } }),
      duration: from + patience,
      checks: [vacancy],
    }),
  })
  const { violations } = await run(held, {
    seed,
    plan: { faults: failures as readonly Fault[], operations: [] },
  })
  return { after: (violations[0]?.at ?? Infinity) - from, term }
}

/**
 * Returns a wide area network as in the dissertation's AvailSim: all timers start at once, and some servers are down from the
 * beginning.
 */
function wideArea(failed: number): Trial {
  return {
    electionTimeout: [300, 600],
    heartbeat: 150,
    latency: uniform(30, 40),
    failures: ['n1', 'n2'].slice(0, failed).map((node) => at(0).kill(node)),
    from: 0,
    patience: 60_000,
  }
}

/** Returns a trial in which all timers start at once. The latency is a fraction of the timeout range. */
function freshTimers(alive: number, share: number): Trial {
  const range = 1_000
  return {
    electionTimeout: [range, 2 * range],
    heartbeat: range / 2,
    latency: constant(share * range),
    failures: ['n1', 'n2'].slice(0, 5 - alive).map((node) => at(0).kill(node)),
    from: 0,
    patience: 1_000_000,
  }
}

const rank = (id: string): number => -Number(id.slice(1))

/**
 * Servers with logs of different lengths. n1 has the longest log and leads; of the others, only n2 and n3 can win an election
 * without it.
 */
class Ranked extends Raft {
  override start(): void {
    super.start()
    if (this.env.id === 'n1') this.env.setTimer('election', 0)
  }

  protected override voteRequest(): ReturnType<Raft['voteRequest']> {
    return { ...super.voteRequest(), lastLogIndex: rank(this.env.id) }
  }

  protected override upToDate(lastLogIndex: number): boolean {
    return lastLogIndex >= rank(this.env.id)
  }
}

/** Possible distributions of the 15 ms of a broadcast. The paper does not state them. */
const broadcasts = {
  /** Both directions take the same time. */
  network: { latency: uniform(5, 10) },
  /** The candidate writes to disk before its request, and the voter before its answer. */
  disks: { latency: uniform(0.5, 1.5), flush: constant(6.5) },
  /** Nearly all of the time passes before the answer: a voter accepts the request at once and answers after the disk write. */
  answers: {
    latency: uniform(1.5, 2.5),
    failures: [at(0).rule({ type: 'requestVoteReply', action: 'delay', ms: 11 })],
  },
} satisfies Record<string, Partial<Trial>>

/**
 * Returns a local area network as in the paper's figure on election times. The leader crashes at a random time after a heartbeat.
 */
function localArea(
  [min, max]: Trial['electionTimeout'],
  { failures = [], ...broadcast }: Pick<Trial, 'latency'> & Partial<Trial>,
  seed: number,
): Trial {
  const heartbeat = min / 2
  const crash = 500 + new RandomStreams(seed).get('crash').between(0, heartbeat)
  return {
    electionTimeout: [min, max],
    heartbeat,
    server: Ranked,
    ...broadcast,
    failures: [at(crash).kill('n1'), ...failures],
    from: crash,
    patience: 60_000,
  }
}

/** Returns the durations of elections, ms, one for each seed. */
async function timesOf(trialOf: (seed: number) => Trial, trials: number): Promise<number[]> {
  const times: number[] = []
  for (let seed = 0; seed < trials; seed++) times.push((await elect(trialOf(seed), seed)).after)
  return times
}

/** Returns the number of trials without a winner in the first term. */
async function splits(trial: Trial, trials: number): Promise<number> {
  let split = 0
  for (let seed = 0; seed < trials; seed++) if ((await elect(trial, seed)).term !== 1) split++
  return split
}

const WAN_TRIALS = 10_000

const SPLIT_TRIALS = 20_000

const LAN_TRIALS = 1_000

const LAN_REPEATS = 15

const wideText = `**Wide area.** The dissertation's availability simulation (ch. 9): five servers, one-way latency 30–40 ms, timeouts
300–600 ms, all timers fresh, no disk. Bound: means within 5 %.`

function wideRows([one, two]: readonly [readonly number[], readonly number[]]): Row[] {
  const sample = `${WAN_TRIALS.toLocaleString('en')} elections`
  return [
    { what: 'one failed server, mean', published: 475, measured: meanOf(one), sample, within: 0.05 },
    { what: 'one failed server, 99.9 %', published: 1_500, measured: quantileOf(one, 0.999), sample },
    { what: 'two failed servers, mean', published: 650, measured: meanOf(two), sample, within: 0.05 },
    { what: 'two failed servers, 99.9 %', published: 3_000, measured: quantileOf(two, 0.999), sample },
  ]
}

const splitText = `**Split votes.** With s fresh timers drawn from a range, and a latency that is the share l of it, the first
election is split when so many servers time out within one latency of the first that it cannot get a majority:
Σ C(s,k) lᵏ (1−l)ˢ⁻ᵏ over k from c−1 to s, with c = s−⌊n/2⌋+1 (dissertation §9.2). Five servers, four of them alive.`

async function splitRows(): Promise<Row[]> {
  const rows: Row[] = []
  for (const share of [0.01, 0.1, 0.2]) {
    const { value, low, high } = shareOf(await splits(freshTimers(4, share), SPLIT_TRIALS), SPLIT_TRIALS)
    rows.push({
      what: `l = ${share}`,
      published: 100 * splitRate(4, 3, share),
      measured: { value: 100 * value, low: 100 * low, high: 100 * high },
      sample: `${SPLIT_TRIALS.toLocaleString('en')} elections`,
    })
  }
  return rows
}

function splitRate(alive: number, contenders: number, share: number): number {
  let rate = 0
  let choose = 1
  for (let k = 0; k <= alive; k++) {
    if (k >= contenders - 1) rate += choose * share ** k * (1 - share) ** (alive - k)
    choose = (choose * (alive - k)) / (k + 1)
  }
  return rate
}

const localText = `**Local area.** The paper's figure on election time (§9.3): five servers, a broadcast of about 15 ms, heartbeats at
half the shortest timeout, the leader crashes at a random moment between two of them, and the logs of two of the four survivors
are too short to win. Bound: within 15 % where the range of timeouts is 25 ms or more.`

async function localTimes(
  timeout: readonly [number, number],
  broadcast: keyof typeof broadcasts,
): Promise<number[]> {
  return timesOf((seed) => localArea(timeout, broadcasts[broadcast], seed), LAN_TRIALS * LAN_REPEATS)
}

function localRows(short: readonly number[], usual: readonly number[], tiny: readonly number[]): Row[] {
  const all = `${(LAN_TRIALS * LAN_REPEATS).toLocaleString('en')} elections`
  const worst = `median of ${LAN_REPEATS} times ${LAN_TRIALS.toLocaleString('en')}`
  return [
    { what: '150–155 ms, median', published: 287, measured: quantileOf(short, 0.5), sample: all },
    {
      what: '150–200 ms, worst of 1,000',
      published: 513,
      measured: worstOf(usual),
      sample: worst,
      within: 0.15,
    },
    { what: '12–24 ms, mean', published: 35, measured: meanOf(tiny), sample: all },
    { what: '12–24 ms, worst of 1,000', published: 152, measured: worstOf(tiny), sample: worst },
  ]
}

/** Returns the median of the longest elections of many groups of a thousand, with the interval that contains most of them. */
function worstOf(sample: readonly number[]): Estimate {
  const worst = Array.from({ length: LAN_REPEATS }, (_, i) =>
    max(sample.slice(i * LAN_TRIALS, (i + 1) * LAN_TRIALS)),
  )
  return { value: quantile(worst, 0.5), low: quantile(worst, 0.025), high: quantile(worst, 0.975) }
}

const broadcastText = `These figures depend less on the 15 ms than on the part of it that passes before the other servers learn of an election, because a timer that runs out in that time creates another candidate. The paper does not state this part. In its cluster nearly all of a broadcast is the disk write of the vote. A voter accepts the request at once and answers when the vote is on disk. Therefore the table above uses 1.5–2.5 ms for the request, and the rest for the answer. Two other distributions of the 15 ms give other figures: with a timeout range of 5 ms, and 7 ms until the other servers learn of the election, nearly every election is split.`

async function broadcastTable(): Promise<string> {
  const told = {
    answers: 'as above: 1.5–2.5 ms there, the rest before the answer',
    network: '5–10 ms each way, no disk',
    disks: '6.5 ms of disk at the candidate and at the voter, 0.5–1.5 ms each way',
  }
  const lines: string[] = []
  for (const name of ['answers', 'network', 'disks'] as const) {
    const times = async (timeout: readonly [number, number]): Promise<number[]> =>
      timesOf((seed) => localArea(timeout, broadcasts[name], seed), 3 * LAN_TRIALS)
    const short = quantile(await times([150, 155]), 0.5)
    const usual = quantile(await times([150, 200]), 0.5)
    const tiny = meanOf(await times([12, 24])).value
    lines.push(`| ${told[name]} | ${short.toFixed(0)} ms | ${usual.toFixed(0)} ms | ${tiny.toFixed(0)} ms |`)
  }
  return [
    '| where 15 ms go | 150–155 ms, median | 150–200 ms, median | 12–24 ms, mean |',
    '| --- | --: | --: | --: |',
    ...lines,
  ].join('\n')
}
