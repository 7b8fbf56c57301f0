import {
  at,
  callers,
  type ClientEnv,
  type ClientProcess,
  exponential,
  type Nemesis,
  nemesis,
  recovers,
  seconds,
  services,
  uniform,
  type Workload,
  type ClientFactory,
} from 'seedbed'
import { toMillis } from '../../src/engine/kernel/internal.js'
import { samplerOf } from 'seedbed/network'
import { ask } from '../service/remote.js'
import {
  attemptsBeginAnew,
  checkpointsAreOfOneAttempt,
  commitsFollowCheckpoints,
  confirmedIsStored,
} from './checkpoint-invariants.js'
import { checkpointCoordinator } from './coordinator.js'
import { streamCounter } from './counter.js'
import {
  countsAreCorrect,
  type EventTime,
  punctualRecordsCount,
  recordsGetResults,
  resultsAppearOnce,
  resultsKeepOrder,
  watermarksFollowRecords,
  windowsEnd,
} from './invariants.js'
import { streamResults } from './results.js'
import { streamSink } from './sink.js'
import { recordDropped, streamSometimes } from './sometimes.js'
import { type AppendRecord, streamSource } from './source.js'
import type { StreamRecord } from './task.js'
import { windowsFollowWatermarks } from './window-invariants.js'
import { streamWindows, timedSource } from './windows.js'
import { ownScenarioOf } from '../common/own-scenario.js'
import { byOptionsOfServers } from '../common/options-of-servers.js'
import { serversReturn } from '../common/fault-models.js'

const ownScenario = ownScenarioOf('stream')

const SOURCES = ['source-1', 'source-2']

/** Sends each record to the source of its client. */
class Producer implements ClientProcess {
  constructor(protected readonly env: ClientEnv) {}

  async invoke(record: StreamRecord): Promise<void> {
    const { env } = this
    const source = SOURCES[env.nodes('client').indexOf(env.id) % SOURCES.length]
    const request: AppendRecord = { type: 'append', record }
    const answer = await ask(env, source, request, 500)
    if (answer === undefined) env.info('no answer')
    else env.ok(answer)
  }
}

/** In half of the runs, some messages to the coordinator are overtaken for a second, so they may arrive in the next attempt. */
const lateSnapshots: Nemesis = Object.assign(
  ({ random, duration }: Parameters<Nemesis>[0]) =>
    random.chance(0.5)
      ? []
      : [
          at(random.int(0, duration / 2))
            .fault('reorder', { rate: 0.2, by: 500, to: ['coordinator'] })
            .lasting(1_000),
        ],
  { mixes: true },
)

/** Each run may have one of these: notifications come after the next barrier, commits and notifications are lost, the sink is down between the two phases, or requests come late and twice. */
const troubledCommits: Nemesis = ({ random, duration }) => {
  const from = at(random.int(0, duration / 2))
  const toTasks = { from: ['coordinator'] }
  return random.pick([
    [],
    [
      from.rule({ to: 'sink', type: 'complete', action: 'delay', ms: 230 }).lasting(1_500),
      from.duplicate(0.5, { ...toTasks, to: ['sink'] }).lasting(1_500),
    ],
    [
      from.rule({ to: 'sink', type: 'complete', action: 'drop' }).lasting(500),
      from.loss(0.2, { from: ['sink'], to: ['results'] }).lasting(2_000),
    ],
    [from.crash('sink', { afterEffects: random.int(1, 6) }).lasting(2_000)],
    [
      from.duplicate(0.5, toTasks).lasting(1_500),
      from.fault('reorder', { rate: 0.2, by: 300, ...toTasks }).lasting(1_500),
    ],
  ])
}

/** The checks of each job. */
const jobChecks = [
  resultsAppearOnce,
  checkpointsAreOfOneAttempt,
  attemptsBeginAnew,
  commitsFollowCheckpoints,
  confirmedIsStored,
  recovers({ within: seconds(5) }),
]

/**
 * A job counts the records of two sources, and writes the results in transactions. It may fail between the two phases of a commit.
 * @public
 */
export const streamExactlyOnce = ownScenario({
  name: 'stream-exactly-once',
  summary: 'Flink: a job fails between the two phases of a commit, and each record still has one result',
  parameters: { clients: 4, records: 30, seconds: 5 },
  shrinks: { clients: 2 },
  build: ({ clients, records, seconds: length }) => ({
    servers: services({
      coordinator: checkpointCoordinator({ sources: SOURCES, others: ['sink', 'counter'] }),
      'source-1': streamSource({ output: 'counter' }),
      'source-2': streamSource({ output: 'counter' }),
      counter: streamCounter({ inputs: SOURCES, output: 'sink' }),
      sink: streamSink(),
      results: streamResults(),
    }),
    clients: {
      ...callers('source-1', {
        count: clients,
        requests: records,
        request: ({ client, n, random }): StreamRecord => ({
          id: `${client}-${n}`,
          key: random.pick(['a', 'b']),
        }),
      }),
      process: Producer as ClientFactory,
    },
    network: { latency: uniform(1, 10), fifo: true },
    faults: [nemesis({ most: 10 }), lateSnapshots, troubledCommits],
    faultModel: serversReturn,
    duration: seconds(length),
    checks: [...jobChecks, countsAreCorrect, resultsKeepOrder, recordsGetResults(seconds(5))],
    sometimes: streamSometimes,
  }),
})

/** Sends events that happened a while ago. Their times are rounded to 9, 19, 29 ms and so on, so many are equal, and some are the last ones of a window. Every fourth is 1 ms later, and may be the first one of a window. */
class Device extends Producer {
  override async invoke({ delay, ...record }: DelayedRecord): Promise<void> {
    const time = Math.floor(this.env.now() / 10) * 10 + (this.env.random('times').chance(0.25) ? 10 : 9)
    await this.env.sleep(delay)
    return super.invoke({ ...record, time })
  }
}

interface DelayedRecord extends StreamRecord {
  readonly delay: number
}

/** The time between an event and its record, µs. */
const delay = samplerOf(exponential(50))

const eventTime: EventTime = { size: 500, outOfOrderness: 100 }

/** The time after which a source without records is idle, ms. */
const IDLE = 500

/** Leaves out the events of each source for a while, so that first one source is idle, and then both sources. */
const withPauses = (workload: Workload): Workload => ({
  ...workload,
  draw(site) {
    const [from, to] = Number(site.client.slice(1)) % 2 === 0 ? [0.4, 0.7] : [0.5, 0.66]
    return workload.draw(site).filter((one) => one.at < from * site.duration || one.at > to * site.duration)
  },
})

/**
 * A job counts events by the time at which they happened. Events may arrive late, two sources have none for a while, and one source has none at all.
 * @public
 */
export const streamLateData = ownScenario({
  name: 'stream-late-data',
  summary: 'Flink: windows of event time, with records that arrive late and a source that has none',
  parameters: { clients: 8, records: 40, seconds: 5 },
  shrinks: { clients: 2 },
  build: ({ clients, records, seconds: length }) => {
    const inputs = [...SOURCES, 'source-3']
    const source = timedSource({
      output: 'windows',
      outOfOrderness: eventTime.outOfOrderness,
      idleTimeout: IDLE,
    })
    const devices = callers('source-1', {
      count: clients,
      requests: records,
      request: ({ client, n, random }): DelayedRecord => ({
        id: `${client}-${n}`,
        key: 'event',
        delay: toMillis(delay(random.next())),
      }),
    })
    return {
      servers: services({
        coordinator: checkpointCoordinator({ sources: inputs, others: ['sink', 'windows'] }),
        ...Object.fromEntries(inputs.map((input) => [input, source])),
        windows: streamWindows({ inputs, output: 'sink', size: eventTime.size }),
        sink: streamSink(),
        results: streamResults(),
      }),
      clients: { ...devices, workload: withPauses(devices.workload), process: Device as ClientFactory },
      network: { latency: uniform(1, 10), fifo: true },
      faults: [nemesis({ most: 5 }), nemesis({ only: ['crash'], most: 3, restartAfter: 0 })],
      faultModel: serversReturn,
      duration: seconds(length),
      checks: [
        ...jobChecks,
        // The sources start first and show their limits. Then the task with the windows shows their size.
        ...byOptionsOfServers({ outOfOrderness: eventTime.outOfOrderness, idleTimeout: IDLE }, (source) =>
          byOptionsOfServers({ size: eventTime.size }, ({ size }) => {
            const given = { size, ...source }
            return [
              punctualRecordsCount(given),
              watermarksFollowRecords(given, source.idleTimeout),
              windowsFollowWatermarks(inputs, size),
              windowsEnd(given, seconds(5)),
            ]
          }),
        ),
      ],
      sometimes: [recordDropped(eventTime.size)],
    }
  },
})

/** All scenarios of stream processing. */
export const streamScenarios = [streamExactlyOnce, streamLateData] as const
