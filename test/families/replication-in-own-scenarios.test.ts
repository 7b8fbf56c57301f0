import { afterEach, describe, expect, it, vi } from 'vitest'
import { at, InputError, type ProcessFactory, run, scenario, type ScenarioOptions, workloadOf } from 'seedbed'
import { BlockClient, HotStuff, hotStuff, hotStuffInvariants, tendermint } from 'seedbed/protocols/byzantine'
import { commitWait, CommitWaitClient, commitWaitTransactions } from 'seedbed/protocols/commit-wait'
import { timestampAccountsClient } from '../../protocols/commit-wait/transactions/client.js'
import { detectorServer, Swim } from 'seedbed/protocols/failure-detection'
import {
  account,
  CausalBroadcast,
  causalBroadcast,
  gossipClient,
  gossipInvariants,
  replicas,
  shoppingList,
} from 'seedbed/protocols/gossip'
import {
  cartClient,
  eventualInvariants,
  quorumClient,
  quorumStore,
  siblingsStore,
  quorumInvariants,
} from 'seedbed/protocols/quorum-store'
import { driver, replicaSet } from 'seedbed/protocols/replica-set'
import { primaryBackup } from 'seedbed/protocols/primary-backup'
import { logClient } from 'seedbed/protocols/replicated-log'
import { kv } from 'seedbed/protocols/state-machines'
import { zab } from 'seedbed/protocols/zab'
import { getStatedQuorum } from '../../src/runs/scenario/factory-traits.js'

type Client = NonNullable<ScenarioOptions['clients']>['process']

function runOperations(
  server: ProcessFactory,
  client: Client,
  inputs: readonly unknown[],
  more: Partial<ScenarioOptions> = {},
) {
  const workload = {
    draw: () => inputs.map((input) => ({ at: 10, input })),
    probe: () => ({ f: 'get', key: 'other' }),
  }
  const parts = {
    servers: { count: 3, process: server, quorum: 3 },
    clients: { count: 1, process: client, workload },
  }
  return run(
    scenario({ name: 'own', ...parts, duration: 1_500, checks: [], defaultChecks: false, ...more }),
    {
      seed: 1,
    },
  )
}

afterEach(() => void vi.restoreAllMocks())

it.each([
  ['Tendermint', 5, 7, tendermint()],
  ['HotStuff with a Byzantine server', 6, 7, hotStuff({ byzantine: { n1: HotStuff } })],
  ['commit wait', 3, 3, commitWait()],
  ['a quorum store', 6, 7, quorumStore()],
  ['a quorum store that writes to all replicas', 7, 7, quorumStore({ w: 3 })],
  ['a sloppy quorum store', 4, 7, quorumStore({ sloppy: true })],
])('%s declares a quorum of %d of %d servers', (_name, quorum, count, process) => {
  expect(getStatedQuorum({ count, process })).toBe(quorum)
})

it('detectorServer validates the options of a built-in failure detector when it is called', () => {
  expect(() => detectorServer({ probeInterval: 100 }, Swim)).toThrow(InputError)
  expect(() => detectorServer({ probeIntervall: 100 } as object, Swim)).toThrow('"probeInterval"')
})

describe('client operations of the replication protocols', () => {
  it.each<[unknown, ProcessFactory, Client]>([
    [{ f: 'deposit', value: 1 }, replicas({ type: account }), gossipClient()],
    [{ f: 'delete', key: 'milk' }, replicas({ type: shoppingList }), gossipClient()],
    [{ f: 'remove', value: 'milk' }, siblingsStore(), cartClient()],
    [{ f: 'write', key: 'k', value: 1 }, quorumStore(), quorumClient()],
    [{ f: 'write' }, primaryBackup({ stateMachine: kv }), logClient()],
    [{ f: 'read' }, zab({ stateMachine: kv }), logClient()],
    [{ f: 'increment', key: 'k' }, commitWait(), CommitWaitClient],
    [{ f: 'delete', key: 'k', w: 1 }, replicaSet(), driver()],
    [{ f: 'put', key: 'k', value: 1 }, replicaSet(), driver()],
  ])('the unsupported operation %j throws an error', async (input, server, client) => {
    await expect(runOperations(server, client, [input])).rejects.toThrow(/cannot carry out the operation/)
  })

  it('a CRDT type that extends account may define a new operation', async () => {
    const type: typeof account = {
      ...account,
      update: (copy, _request, site) => account.update(copy, { f: 'add', value: 7 }, site),
    }
    const { history } = await runOperations(replicas({ type }), gossipClient(), [{ f: 'bonus', value: 0 }])
    expect(history[0].output).toBe(7)
  })

  it('a transfer from an account to itself leaves the balance unchanged', async () => {
    const { history } = await runOperations(
      commitWaitTransactions(),
      timestampAccountsClient({ opening: 10 }),
      [
        { f: 'transfer', from: 'a', to: 'a', amount: 3 },
        { f: 'read', accounts: ['a'] },
      ],
    )
    expect(history.map(({ output }) => output)).toEqual([true, { a: 10 }])
  })
})

describe('replication checks with custom server options', () => {
  it('accept HotStuff with a custom leader order and timeout', async () => {
    const process = hotStuff({ timeout: 80, leaders: ['n1', 'n3', 'n3'], emptyBlocks: false })
    const { violations } = await runOperations(process, BlockClient, ['a', 'b'], {
      servers: { count: 4, process },
      faults: [at(20).crash('n3').lasting(300)],
      checks: hotStuffInvariants(),
      conformance: true,
    })
    expect(violations).toEqual([])
  })

  class Deaf extends CausalBroadcast {
    protected override learn(): boolean {
      return false
    }
  }

  it.each([
    ['undecided', causalBroadcast({ rumours: 60_000, antiEntropy: 60_000 })],
    ['pass', causalBroadcast({ antiEntropy: 60_000, interest: 20 })],
    ['fail', causalBroadcast({ antiEntropy: 1_000 }, Deaf)],
  ])(
    'derive the deadline for gossip convergence from the configured intervals (verdict: %s)',
    async (verdict, server) => {
      const workload = workloadOf(({ n }) => ({ f: 'broadcast', text: `${n}` }), { requests: 1 })
      const more = { checks: gossipInvariants, clients: { count: 1, process: gossipClient(), workload } }
      expect((await runOperations(server, gossipClient(), [], more)).verdict).toBe(verdict)
    },
  )

  it('accept a quorum store without hinted handoff', async () => {
    const more = {
      checks: quorumInvariants,
      conformance: true,
      faults: [
        at(0)
          .fault('loss', { from: ['server'], to: ['server'], rate: 1 })
          .lasting(400),
      ],
    }
    const { verdict } = await runOperations(
      quorumStore({ handoff: 0 }),
      quorumClient(),
      [{ f: 'put', key: 'k', value: 1 }],
      more,
    )
    expect(verdict).toBe('pass')
  })

  it('leave convergence undecided for a quorum store without anti-entropy', async () => {
    const server = quorumStore({ antiEntropy: 0, contact: 'quorum' })
    const { verdict } = await runOperations(server, quorumClient(), [{ f: 'put', key: 'k', value: 1 }], {
      checks: eventualInvariants,
    })
    expect(verdict).toBe('undecided')
  })
})
