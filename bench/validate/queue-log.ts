import { at, run, scenario, services } from 'seedbed'
import { constant } from 'seedbed/network'
import { partitionClient, partitionedLog } from 'seedbed/protocols/partitioned-log'
import type { Acks } from '../../protocols/partitioned-log/messages.js'
import { ShardController } from '../../protocols/shards/controller-server.js'
import {
  jobPublisher,
  queueBroker,
  type QueueBrokerOptions,
  queueWorker,
  type QueueWorkerOptions,
  resultStore,
} from 'seedbed/protocols/work-queue'
import { patient, steadyState } from './command-trial.js'
import { type Estimate, meanOf, type Row, type Section, table } from './section.js'

/** Checks consequences of the rules of a partitioned log, a work queue and a sharded store. */
export async function queueLogSection(): Promise<Section> {
  return {
    title: 'Partitioned log, work queue and shards',
    body: [
      logText,
      table(await waitRows(), ' ms', 0, 'expected'),
      watermarkText,
      table(await watermarkRows(), '', 0, 'expected'),
      queueText,
      table(await queueRows(), '', 0, 'expected'),
      shardsText,
      table(shardRows(), '', 0, 'expected'),
    ].join('\n\n'),
  }
}

/** The time of one message, ms. */
const DELAY = 5

/** An interval so long that no ping occurs during a measurement, ms. */
const FAR = 1e6

/** The measurements of consecutive messages to a partition. */
interface SendCosts {
  /** The time from the producer's request to its answer, ms. */
  readonly waits: readonly number[]
  /** The number of further fetches after which a follower knows that the message is committed. */
  readonly fetches: readonly number[]
}

/** Sends messages to a partition with several replicas. */
async function sendCosts(acks: Acks, replicas: number, commands: number): Promise<SendCosts> {
  const { trace, counted } = await steadyState(
    {
      process: partitionedLog({ partitions: 1, ping: FAR, silence: 8 * FAR, lag: 8 * FAR, session: 8 * FAR }),
      servers: 1 + replicas,
      client: partitionClient({ acks, retry: FAR, timeout: patient.timeout }),
      latency: constant(DELAY),
      commands,
      // This is between two pings.
      begin: 4.5 * FAR,
      input: (value) => ({ f: 'send', key: 'p0', value }),
    },
    1,
  )
  const answers = trace.flatMap(({ kind, node, payload }) => {
    const fetched = payload as Fetched
    return kind === 'deliver' && node === 'n3' && fetched.type === 'fetched' ? fetched : []
  })
  return {
    waits: counted.map(({ invoked, completed }) => completed! - invoked),
    fetches: counted.flatMap(({ output }) => {
      const offset = output as number
      const brought = answers.findIndex((one) => one.offset + one.entries.length > offset)
      const told = answers.findIndex(({ highWatermark }) => highWatermark > offset)
      return told < 0 ? [] : told - brought
    }),
  }
}

interface Fetched {
  readonly type: string
  readonly offset: number
  readonly entries: readonly unknown[]
  readonly highWatermark: number
}

/** The settings of a queue whose workers always have as many messages as they may hold. */
interface BusyQueue {
  readonly broker?: QueueBrokerOptions
  readonly worker: QueueWorkerOptions
  readonly clients: number
  /** The time at which a worker dies, ms. Default: never. */
  readonly death?: number
}

/** Returns the deliveries to all workers, in their order. */
async function deliveries({ broker, worker, clients, death }: BusyQueue, seed: number) {
  const sent: { readonly message: string; readonly redelivered: boolean }[] = []
  const process = queueWorker(worker)
  const put = { f: 'put', key: 'k', value: 0 }
  await run(
    scenario({
      name: 'busy-queue',
      servers: services({
        broker: queueBroker({ ackTimeout: FAR, ...broker }),
        store: resultStore(),
        'worker-1': process,
        'worker-2': process,
      }),
      clients: {
        count: clients,
        process: jobPublisher({ patience: FAR }),
        workload: {
          draw: () => Array.from({ length: 20 }, () => ({ at: 100, input: put })),
          probe: () => put,
        },
      },
      network: { latency: constant(1) },
      faults: death === undefined ? [] : [at(death).kill('worker-1')],
      duration: 2_000,
      limits: { events: 1e9, virtualMs: 1e9 },
      checks: [
        {
          name: 'looks-on',
          monitor: () => ({
            kinds: ['delivered'],
            noted(_node, _kind, delivery: (typeof sent)[number]) {
              sent.push(delivery)
              return undefined
            },
          }),
        },
      ],
      defaultChecks: false,
    }),
    // Other strategies may run a seed several times before they have a plan.
    { seed, guard: false, strategy: 'swarm' },
  )
  return sent
}

/** Returns the number of redeliveries after the death of a worker, which happens at a different time for each seed. */
async function redeliveriesOfDead(prefetch: number, seed: number): Promise<number> {
  const death = 500 + 7 * seed
  const sent = await deliveries({ worker: { prefetch }, clients: 4 * prefetch, death }, seed)
  return sent.filter(({ redelivered }) => redelivered).length
}

/** Returns the number of deliveries of a message that always fails. */
async function deliveriesOfPoison(deliveryLimit: number, seed: number): Promise<number> {
  const worker = { work: [1, 10], failsAt: () => true } as const
  const sent = await deliveries({ broker: { deliveryLimit }, worker, clients: 3 }, seed)
  const times = new Map<string, number>()
  for (const { message } of sent) times.set(message, (times.get(message) ?? 0) + 1)
  return Math.max(...times.values())
}

/** Returns the number of shards that move when a group joins the others. */
function shardsMoved(shards: number, groups: number): number {
  const nobodys = Array.from({ length: shards }, () => '')
  const controller = new ShardController({ number: 1, groups: [], owners: nobodys })
  for (let i = 1; i <= groups; i++) controller.apply({ f: 'join', group: `g${i}` })
  const before = controller.newest.owners
  controller.apply({ f: 'join', group: `g${groups + 1}` })
  return controller.newest.owners.filter((owner, shard) => owner !== before[shard]).length
}

const COMMANDS = 200

const RUNS = 20

const SHARDS = 10

const logText = `**Acknowledgements.** Every message takes ${DELAY} ms, and one producer sends again as soon as it is answered. With \`acks: 'leader'\` it waits for one round trip.
With \`acks: 'all'\` it waits for one more, between the leader and its followers: the answer to a waiting fetch contains the message, and the next fetch confirms it. No figure in this section is random. Bound: 0.1 %.`

const watermarkText = `**The high watermark.** A follower learns that a message is committed from the answer to the fetch after the one that brought the message.`

const queueText = `**Redeliveries.** Two workers always have as many messages as they may hold, and one of them dies. Its messages are delivered again, at most _prefetch_ of them. A message that always fails is delivered once, and then again up to the limit. The table shows the maximum of ${RUNS} runs.`

const shardsText = `**Shards that move.** ${SHARDS} shards are spread evenly over g groups, and one more joins: ⌊${SHARDS} / (g + 1)⌋ shards move.`

const exactly = (what: string, published: number, measured: Estimate, sample: string): Row => ({
  what,
  published,
  measured,
  sample,
  within: 0.001,
})

const one = (value: number): Estimate => ({ value, low: value, high: value })

async function waitRows(): Promise<Row[]> {
  const rows: Row[] = []
  for (const replicas of [2, 3, 5])
    for (const acks of ['leader', 'all'] as const) {
      const { waits } = await sendCosts(acks, replicas, COMMANDS)
      const expected = (acks === 'all' ? 4 : 2) * DELAY
      rows.push(exactly(`${replicas} replicas, ${acks}`, expected, meanOf(waits), `${waits.length} messages`))
    }
  return rows
}

async function watermarkRows(): Promise<Row[]> {
  const { fetches } = await sendCosts('all', 3, COMMANDS)
  return [exactly('fetches later', 1, meanOf(fetches), `${fetches.length} messages`)]
}

async function mostOf(trial: (seed: number) => Promise<number>): Promise<Estimate> {
  let most = 0
  for (let seed = 0; seed < RUNS; seed++) most = Math.max(most, await trial(seed))
  return one(most)
}

async function queueRows(): Promise<Row[]> {
  const rows: Row[] = []
  for (const prefetch of [1, 2, 10]) {
    const most = await mostOf((seed) => redeliveriesOfDead(prefetch, seed))
    rows.push(exactly(`a worker dies, prefetch ${prefetch}: redeliveries`, prefetch, most, `${RUNS} runs`))
  }
  for (const limit of [0, 5, 20]) {
    const most = await mostOf((seed) => deliveriesOfPoison(limit, seed))
    rows.push(exactly(`delivery limit ${limit}: deliveries`, limit + 1, most, `${RUNS} runs`))
  }
  return rows
}

const shardRows = (): Row[] =>
  [1, 2, 3, 4].map((groups) => {
    const expected = Math.floor(SHARDS / (groups + 1))
    return exactly(
      `from ${groups} to ${groups + 1} groups`,
      expected,
      one(shardsMoved(SHARDS, groups)),
      '1 change',
    )
  })
