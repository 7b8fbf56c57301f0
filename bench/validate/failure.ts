import { at, type Check, type Env, type ProcessFactory, run, scenario } from 'seedbed'
import type { FaultSource } from 'seedbed/faults'
import { constant } from 'seedbed/network'
import {
  detectorServer,
  FixedTimeout,
  type FixedTimeoutOptions,
  PhiAccrual,
  Swim,
  type SwimOptions,
  swimPresets,
} from 'seedbed/protocols/failure-detection'
import { DetectorServer } from '../../protocols/failure-detection/detector-server.js'
import type { FailureDetectorClass } from '../../protocols/failure-detection/failure-detector.js'
import { phi } from '../../protocols/failure-detection/heartbeats.js'
import { meanOf, quantileOf, type Row, type Section, table } from './section.js'

/** Compares the detection times of failure detectors with their rules. */
export async function failureSection(): Promise<Section> {
  return {
    title: 'Failure detection',
    body: [
      fixedText,
      table(await fixedRows(), ' s', 3, 'expected'),
      phiText,
      table(await phiRows(), ' s', 2, 'expected'),
      `φ reaches 8 at ${deviationsAt(8).toFixed(2)} deviations above the mean; 5.23 are expected of Akka's formula, and 5.61 of an exact normal distribution.`,
      swimText,
      table(await swimRows(), ' s', 1, 'expected'),
    ].join('\n\n'),
  }
}

interface Noted {
  readonly node: string
}

/** Reports all notes of these kinds to `listener`, until it returns true. */
const listening = (
  kinds: readonly string[],
  listener: (kind: string, node: string, time: number) => boolean,
): Check => ({
  name: 'heard-enough',
  monitor: (view) => ({
    kinds,
    noted: (_node, kind, { node }: Noted) => (listener(kind, node, view.now()) ? 'that is all' : undefined),
  }),
})

interface Trial {
  readonly servers: number
  readonly process: ProcessFactory
  readonly faults: readonly FaultSource[]
  readonly duration: number
  readonly listens: Check
  readonly seed?: number
}

const watch = ({ servers, process, listens, seed = 1, ...rest }: Trial) =>
  run(
    scenario({
      name: 'failure-trial',
      servers: { count: servers, process },
      network: { latency: constant(1) },
      checks: [listens],
      defaultChecks: false,
      ...rest,
    }),
    { seed, guard: false },
  )

/** The observation of a crash, ms. */
interface SeenCrash {
  /** The time from the crash until it was noticed. */
  readonly fromCrash: number
  /** The time from the last heartbeat until then. */
  readonly fromHeartbeat: number
}

/**
 * One server observes many others, which crash one after the other.
 *
 * @param apart - the time between two crashes, ms. The crashes are spread evenly over the interval of heartbeats
 */
async function crashesSeen(
  detector: FailureDetectorClass,
  options: FixedTimeoutOptions,
  { crashes, from, apart }: { readonly crashes: number; readonly from: number; readonly apart: number },
): Promise<readonly SeenCrash[]> {
  const process = (env: Env) => {
    const role = env.id === 'n1' ? { tells: [], look: 1 } : { watches: [], tells: ['n1'], look: 1e6 }
    return new DetectorServer(env, new detector(env, { ...options, ...role }))
  }
  const crashedAt = (n: number): number => from + n * apart
  const heard = new Map<string, number>()
  const seen: SeenCrash[] = []
  await watch({
    servers: crashes + 1,
    process,
    faults: Array.from({ length: crashes }, (_, n) => at(crashedAt(n)).kill(`n${n + 2}`)),
    duration: crashedAt(crashes) + 10_000,
    listens: listening(['heard', 'suspected'], (kind, node, time) => {
      if (kind === 'heard') heard.set(node, time)
      else {
        const crashed = crashedAt(Number(node.slice(1)) - 2)
        seen.push({ fromCrash: time - crashed, fromHeartbeat: time - heard.get(node)! })
      }
      return seen.length === crashes
    }),
  })
  if (seen.length < crashes) throw new Error('not every crash was noticed')
  return seen
}

/** Returns the time until the first member of a group declares a crashed member dead, ms, for many groups. */
async function firstDeaths(options: SwimOptions, members: number, groups: number): Promise<number[]> {
  const times: number[] = []
  const period = options.probeInterval ?? 1_000
  for (let seed = 0; seed < groups; seed++) {
    const crash = Math.round(period * (5 + seed / groups))
    await watch({
      servers: members,
      process: detectorServer(options, Swim),
      faults: [at(crash).kill('n1')],
      duration: crash + 100 * period,
      seed,
      listens: listening(['declared-dead'], (_kind, _node, time) => {
        times.push(time - crash)
        return true
      }),
    })
  }
  if (times.length < groups) throw new Error('a crash was not noticed')
  return times
}

const CRASHES = 200

const seconds = (times: readonly number[]): number[] => times.map((ms) => ms / 1_000)

const fixedText = `**A fixed timeout.** With a timeout T and a heartbeat every Δ, a crash is noticed after T − Δ to T, evenly spread: the last heartbeat came up to Δ before it. Bound: the mean within 1 %.`

async function fixedRows(): Promise<Row[]> {
  const rows: Row[] = []
  for (const [timeout, interval] of [
    [4_000, 1_000],
    [2_000, 1_000],
    [1_000, 100],
  ]) {
    // Crashes are spread over an interval, and each has a different position in it.
    const apart = interval + interval / CRASHES
    const seen = await crashesSeen(
      FixedTimeout,
      { timeout, interval },
      { crashes: CRASHES, from: 5_000, apart },
    )
    rows.push({
      what: `T = ${timeout / 1_000} s, Δ = ${interval / 1_000} s`,
      published: (timeout - interval / 2) / 1_000,
      measured: meanOf(seconds(seen.map(({ fromCrash }) => fromCrash))),
      sample: `${CRASHES} crashes`,
      within: 0.01,
    })
  }
  return rows
}

const phiText = `**φ accrual** with Akka's defaults, from the last heartbeat on: the mean interval of 1 s, 3 s that are allowed, and 5.23 deviations, of at least 0.1 s, and of 0.25 s until intervals have been measured. Bound: 1 %, which is 50 ms.`

async function phiRows(): Promise<Row[]> {
  const row = async (what: string, published: number, from: number, apart: number): Promise<Row> => {
    const crashes = 50
    const seen = await crashesSeen(PhiAccrual, {}, { crashes, from, apart })
    return {
      what,
      published,
      measured: meanOf(seconds(seen.map(({ fromHeartbeat }) => fromHeartbeat))),
      sample: `${crashes} crashes`,
      within: 0.01,
    }
  }
  return [
    await row('steady heartbeats', 4.52, 60_000, 20),
    await row('after the first heartbeat', 5.31, 100, 10),
  ]
}

/** Returns the number of standard deviations above the mean at which a silence has this φ. */
function deviationsAt(level: number): number {
  let [low, high] = [0, 100]
  for (let step = 0; step < 50; step++) {
    const middle = (low + high) / 2
    if (phi(middle, 0, 1) < level) low = middle
    else high = middle
  }
  return low
}

const swimText = `**SWIM** with memberlist's defaults: from the crash of a member until another one is the first to declare it dead. The expected figures were computed from a model of memberlist's timers, without servers. Bound: the mean within 15 %.`

async function swimRows(): Promise<Row[]> {
  const rows: Row[] = []
  for (const [preset, members, groups, mean, late] of [
    ['lan', 5, 400, 5.8, 7.9],
    ['lan', 10, 300, 5.9, 8.7],
    ['lan', 30, 150, 7.9, 11.1],
    ['lan', 100, 60, 10, 13.9],
    ['wan', 5, 200, 39, undefined],
    ['wan', 10, 200, 40, undefined],
  ] as const) {
    const times = seconds(await firstDeaths(swimPresets[preset], members, groups))
    const what = `${preset}, ${members} members`
    const sample = `${groups} crashes`
    rows.push({ what: `${what}, mean`, published: mean, measured: meanOf(times), sample, within: 0.15 })
    if (late !== undefined)
      rows.push({ what: `${what}, 99 %`, published: late, measured: quantileOf(times, 0.99), sample })
  }
  return rows
}
