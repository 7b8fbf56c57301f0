import { uniform, run, scenario, type ScenarioOptions, services, workloadOf } from 'seedbed'
import { kv as kvModel } from 'seedbed/check'
import { cacheClient, cacheInvariants, cacheServer, OriginStore, originStore } from 'seedbed/protocols/cache'
import { partitionClient, partitionedLog } from 'seedbed/protocols/partitioned-log'
import { accounts, shardClient, shards, transferClient } from 'seedbed/protocols/shards'
import { kv, type KvCommand } from 'seedbed/protocols/state-machines'
import { stock, tcc, tccClient, tccInvariants } from 'seedbed/protocols/tcc'
import {
  confirmedMessagesKept,
  jobPublisher,
  queueBroker,
  queueWorker,
  resultStore,
  workQueueInvariants,
} from 'seedbed/protocols/work-queue'
import { expect, it } from 'vitest'

type Client = NonNullable<ScenarioOptions['clients']>['process']

function runWith(
  servers: ScenarioOptions['servers'],
  process: Client,
  inputs: readonly unknown[],
  more: Partial<ScenarioOptions> = {},
) {
  const workload = {
    ...workloadOf(() => inputs[0]),
    draw: () => inputs.map((input, n) => ({ at: 500 + 1_500 * n, input })),
  }
  const clients = { count: 1, process, workload }
  return run(scenario({ name: 'own', servers, clients, duration: 3_000, checks: [], ...more }), { seed: 1 })
}

it.each([
  ['cacheClient', services({ store: originStore(), cache: cacheServer() }), cacheClient()],
  [
    'jobPublisher',
    services({ broker: queueBroker(), worker: queueWorker(), store: resultStore() }),
    jobPublisher(),
  ],
  ['partitionClient', { count: 3, process: partitionedLog() }, partitionClient()],
])('%s rejects an operation that its servers do not know', async (_name, servers, client) => {
  await expect(runWith(servers, client, [{ f: 'write', key: 'p0', value: 1 }])).rejects.toThrow(
    /Its operations: (get, put|send, poll)/,
  )
})

it('cacheClient carries out an operation that a subclass of the store adds', async () => {
  class Touchable extends OriginStore {
    override write({ key }: KvCommand) {
      return super.write({ f: 'put', key, value: 'touched' })
    }
  }
  const servers = services({ store: originStore({}, Touchable), cache: cacheServer() })
  const { history } = await runWith(servers, cacheClient(), [
    { f: 'touch', key: 'k' },
    { f: 'get', key: 'k' },
  ])
  expect(history[1].output).toBe('touched')
})

it.each([
  [{}, 'pass'],
  [{ ttl: 1_000 }, 'fail'],
])('cacheInvariants(%o) gives a cache with a longer ttl the verdict %s', async (limits, verdict) => {
  const servers = services({ store: originStore(), cache: cacheServer({ ttl: 5_000 }) })
  const get = { f: 'get', key: 'k' }
  const more = { checks: cacheInvariants(limits), conformance: true }
  expect((await runWith(servers, cacheClient(), [get, get], more)).verdict).toBe(verdict)
})

it.each([
  ['after-work', []],
  ['automatic', ['confirmed-messages-kept']],
] as const)(
  'the work queue checks apply to a broker with a custom node name (acknowledge: %s)',
  async (acknowledge, violated) => {
    const servers = services({
      rabbit: queueBroker(),
      worker: queueWorker({ broker: 'rabbit', acknowledge }),
      store: resultStore(),
    })
    const checks = [...workQueueInvariants, confirmedMessagesKept]
    const { violations } = await runWith(
      servers,
      jobPublisher({ broker: 'rabbit' }),
      [{ f: 'put', key: 'k', value: 1 }],
      { checks },
    )
    expect(violations.map(({ check }) => check)).toEqual(violated)
  },
)

it('a transfer from a sharded account to itself leaves the balance unchanged', async () => {
  const servers = { count: 3, process: shards({ stateMachine: accounts({ opening: 10 }), replicas: 1 }) }
  const { history } = await runWith(servers, transferClient({ replicas: 1 }), [
    { f: 'transfer', from: 'a', to: 'a', amount: 3 },
    { f: 'read', accounts: ['a'] },
  ])
  expect(history[1].output).toEqual({ a: 10 })
})

it.each([
  [3, 'joined is 2'],
  [4, 'cannot be divided'],
])('shards rejects %i servers, which do not fit its replica groups', async (count, message) => {
  await expect(runWith({ count, process: shards({ stateMachine: kv }) }, shardClient(), [])).rejects.toThrow(
    message,
  )
})

it('shards rejects a linearizability model in place of a state machine', () => {
  expect(() => shards({ stateMachine: kvModel as never })).toThrow('seedbed/protocols/state-machines')
})

it('shardClient completes a rejected command once', async () => {
  const servers = { count: 3, process: shards({ stateMachine: kv, replicas: 1 }) }
  const inputs = [
    { f: 'get', key: 'k' },
    { f: 'append', key: 'k', value: {} },
  ]
  const { verdict, history } = await runWith(servers, shardClient({ replicas: 1 }), inputs, {
    duration: 5_000,
  })
  expect([verdict, history[1].outcome]).toEqual(['pass', 'fail'])
})

it.each([
  [12, []],
  [1, ['cancelled-only-for-cause']],
])(
  'try-confirm-cancel with round trips of 2 to 20 ms and a tryTimeout of %i ms violates the checks %j',
  async (tryTimeout, violated) => {
    const bookings = scenario({
      name: 'bookings',
      servers: { count: 2, process: tcc({ resource: () => stock(1_000), tryTimeout }) },
      clients: {
        count: 8,
        process: tccClient(),
        workload: workloadOf(() => [{ participant: 'n2', wants: 1 }], { requests: 2 }),
      },
      network: { latency: uniform(1, 10) },
      duration: 500,
      checks: tccInvariants,
    })
    const { violations } = await run(bookings, { seed: 1 })
    expect(violations.map(({ check }) => check)).toEqual(violated)
  },
)
