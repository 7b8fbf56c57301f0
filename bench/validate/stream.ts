import { at, type Check, type Env, run, scenario, services } from 'seedbed'
import { toMillis } from '../../src/engine/kernel/time.js'
import { constant, exponential, samplerOf } from 'seedbed/network'
import { openLoop } from 'seedbed/protocols/service'
import { every } from '../../protocols/service/arrivals.js'
import {
  checkpointCoordinator,
  type Counts,
  StreamCounter,
  streamCounter,
  type StreamElement,
  streamResults,
  streamSink,
  StreamSource,
  streamSource,
  StreamWindows,
} from 'seedbed/protocols/stream'
import type { ResultsTransaction } from '../../protocols/stream/results.js'
import { meanOf, type Row, type Section, shareOf, table } from './section.js'

/** Measures what checkpoints cost, and how many records arrive too late for their windows. */
export async function streamSection(): Promise<Section> {
  const rows: Row[] = []
  for (const upload of [0, 2, 5]) {
    const { replayed, delays } = await checkpoints(upload * 1_000)
    const row = (what: string, published: number, sample: readonly number[]): Row => ({
      what: `${what}, checkpoints take ${upload} s`,
      published,
      measured: meanOf(sample),
      sample: `${sample.length.toLocaleString('en')} ${sample === replayed ? 'crashes' : 'records'}`,
      within: 0.05,
    })
    rows.push(
      row('input that a crash replays', 5 + upload, replayed),
      row('time until a result is visible', 5 + upload, delays),
    )
  }
  return {
    title: 'Streams',
    body: [
      checkpointText,
      table(rows, ' s', 2, 'computed'),
      lateText,
      table(
        await Promise.all(
          [
            [10, 2],
            [10, 0],
            [2, 1],
          ].map(([size, bound]) => lateRow(size, bound)),
        ),
        ' %',
        2,
        'computed',
      ),
    ].join('\n\n'),
  }
}

const checkpointText = `A checkpoint begins every 10 s. A crash at a random time restarts the job from the last complete one, so the source reads half an interval again, and what it read while that checkpoint was taken. Results are committed when their checkpoint is complete, so they are visible after the same time on average. Bound: 5 %.`

const CRASHES = 100

/** Returns the input that each crash replays, and the times from each record to its committed result, s. */
async function checkpoints(
  upload: number,
): Promise<{ replayed: readonly number[]; delays: readonly number[] }> {
  const replayed: number[] = []
  const delays: number[] = []
  /** Gets a record every 100 ms, whose ID is the time. */
  class Clocked extends StreamSource {
    override async start(): Promise<void> {
      await super.start()
      await openLoop(this.env, { arrivals: every(constant(100)), until: 200_000 }, async () => {
        this.serve({ type: 'append', record: { id: `${this.env.now()}`, key: 'a' } })
      })
    }

    protected override restore(position: number | null): 'restored' {
      if (position !== null) replayed.push((this.records.length - position) / 10)
      return super.restore(position)
    }
  }
  /** Needs a while to store its state. */
  class Slow extends StreamCounter {
    private upload: () => void = () => {}

    protected override snapshot(checkpoint: number, counts: Counts): void {
      this.upload = () => super.snapshot(checkpoint, counts)
      this.env.setTimer('upload', upload)
    }

    timeout(): void {
      this.upload()
    }
  }
  const looks: Check = {
    name: 'looks-on',
    monitor(view) {
      let seen = 0
      return {
        wrote(node) {
          const transactions = node.readDisk<ResultsTransaction>('results')
          for (const { id } of transactions.slice(seen).flatMap(({ results }) => results))
            if (Number(id) < 40_000) delays.push((view.now() - Number(id)) / 1_000)
          seen = Math.max(seen, transactions.length)
          return undefined
        },
      }
    },
  }
  const trial = scenario({
    name: 'checkpoints',
    servers: services({
      coordinator: checkpointCoordinator({
        sources: ['source'],
        others: ['sink', 'counter'],
        interval: 10_000,
      }),
      source: streamSource({ output: 'counter' }, Clocked),
      counter: streamCounter({ inputs: ['source'], output: 'sink' }, Slow),
      sink: streamSink(),
      results: streamResults(),
    }),
    network: { latency: constant(1), fifo: true },
    duration: 60_000,
    checks: [looks],
  })
  for (let n = 0; n < CRASHES; n++) {
    const crash = 45_000 + ((n + 0.5) * 10_000) / CRASHES
    await run(trial, {
      seed: n,
      plan: { operations: [], faults: [at(crash).crash('counter', { restartAfter: 0 }).lasting(1)] },
    })
  }
  return { replayed, delays }
}

const lateText = `Events arrive after an exponential delay with a mean of 1 s. A window of W seconds ends when an event arrives that is B seconds younger than its end. The share of records that come later is (1/W) · e^−B · (1 − e^−W). Bound: 5 %.`

const RECORDS = 500_000

async function lateRow(size: number, bound: number): Promise<Row> {
  const delay = samplerOf(exponential(1_000))
  /** The number of records in the windows that have ended, and how many of them were in time. */
  let [sent, counted] = [0, 0]
  /** Gets 5,000 events a second from one source. */
  class Direct extends StreamWindows {
    override start(): void {
      const random = this.env.random('delays')
      const events = Array.from({ length: RECORDS }, (_, n) => ({
        time: n / 5,
        arrives: n / 5 + toMillis(delay(random.next())),
      }))
      let latest = 0
      for (const { time } of events.sort((a, b) => a.arrives - b.arrives)) {
        this.handle({ type: 'record', record: { id: '', key: '', time } }, 'source')
        latest = Math.max(latest, time)
        this.handle({ type: 'watermark', time: latest - bound * 1_000, isIdle: false }, 'source')
      }
    }

    protected override emit(element: StreamElement): void {
      if (element.type !== 'record') return
      sent += size * 5_000
      counted += element.count!
    }
  }
  const neighbours = { inputs: ['source'], output: '' }
  const trial = scenario({
    name: 'late-records',
    servers: { count: 1, process: (env: Env) => new Direct(env, { ...neighbours, size: size * 1_000 }) },
    duration: 1,
    checks: [],
  })
  await run(trial, { seed: size + bound })
  const { value, low, high } = shareOf(sent - counted, sent)
  return {
    what: `W = ${size}, B = ${bound}`,
    published: (100 / size) * Math.exp(-bound) * (1 - Math.exp(-size)),
    measured: { value: 100 * value, low: 100 * low, high: 100 * high },
    sample: `${sent.toLocaleString('en')} records`,
    within: 0.05,
  }
}
