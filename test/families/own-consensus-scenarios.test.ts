import {
  type Check,
  InputError,
  linearizable,
  nemesis,
  type ProcessFactory,
  recovers,
  run,
  scenario,
  variant,
  workloadOf,
} from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import { kv as kvModel, register } from 'seedbed/check'
import {
  commitInvariants,
  Records,
  recordsInvariants,
  type RecordsWork,
  transactionClient,
} from 'seedbed/protocols/atomic-commit'
import { multiPaxos, multiPaxosInvariants } from 'seedbed/protocols/multi-paxos'
import { Paxos, paxos, paxosRegisters, registersClient, registersWorkload } from 'seedbed/protocols/paxos'
import { kv, raft, raftClient, raftInvariants } from 'seedbed/protocols/raft'
import { registerClient, type RegisterRequest } from 'seedbed/protocols/register'
import { twoPhaseCommit, TwoPhaseParticipant } from 'seedbed/protocols/two-phase-commit'
import { XaParticipant } from '../../protocols/two-phase-commit/xa/xa-participant.js'
import { raftKv } from 'seedbed/scenarios'
import { verifyRun } from 'seedbed/search'
import { describe, expect, it, vi } from 'vitest'

/** Returns a scenario with three servers, and one client that repeats these operations. */
const sending = (
  server: ProcessFactory,
  client: ProcessFactory,
  inputs: unknown[],
  checks: readonly Check[] = [],
) =>
  scenario({
    name: 'own',
    servers: { count: 3, process: server },
    clients: {
      count: 1,
      process: client,
      workload: workloadOf(({ n }) => inputs[(n - 1) % inputs.length], { requests: 6 }),
    },
    duration: 1000,
    checks,
  })
const runOnce = (...given: Parameters<typeof sending>) => run(sending(...given), { seed: 1 })

const put = { f: 'put', key: 'x', value: 1 }
const resource = () => new Records({ a: 100 })
const transfer = (from = 'n2') => [
  { participant: from, work: { read: ['a'], add: { a: -1 } } },
  { participant: 'n3', work: { add: { a: 1 }, label: 7 } },
]

it.each([
  ['stateMachine must be a function', () => raft({ stateMachine: null as never })],
  ['[150, 300]', () => raft({ stateMachine: kv, electionTimeout: 150 as never })],
  ['seedbed/protocols/state-machines', () => raft({ stateMachine: kvModel as never })],
  ['got a state machine', () => linearizable(kv() as never)],
  ['() => new Records()', () => twoPhaseCommit({ resource: Records as never })],
  ['Did you mean "abort"', () => twoPhaseCommit({ resource, presumes: 'aborts' as never })],
  ['keys must be', () => registersWorkload({ keys: 0 })],
])(
  'an invalid argument of a consensus protocol\'s API throws an InputError that contains "%s"',
  (message, call) => {
    expect(call).toThrow(InputError)
    expect(call).toThrow(message)
  },
)

it('Raft suggests the correct spelling of an option and of a value', () => {
  expect(() => raft({ stateMachine: kv, prevote: false } as never)).toThrow('did you mean "preVote"')
  expect(() => raft({ stateMachine: kv, reads: 'leases' } as never)).toThrow('Did you mean "lease"')
})

it('Raft fails unknown commands and prints a warning if the workload also has valid ones', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
  const workload = workloadOf(({ n }) => (n % 2 ? { f: 'explode' } : put), { requests: 60 })
  const mixed = scenario({
    name: 'mixed',
    servers: { count: 1, process: raft({ stateMachine: kv }) },
    clients: { count: 1, process: raftClient(), workload },
    duration: 3000,
    checks: [],
  })
  const { history } = await run(mixed, { seed: 1 })
  expect(history.filter(({ outcome }) => outcome === 'fail').length).toBeGreaterThan(20)
  expect(warn.mock.calls.join()).toContain('rejected the command "explode"')
  warn.mockRestore()
})

it.each([true, false])(
  'a Raft test whose workload has only unknown commands does not pass (defaultChecks: %s)',
  async (defaultChecks) => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
    const unknown = scenario({
      name: 'unknown',
      servers: { count: 1, process: raft({ stateMachine: kv }) },
      clients: {
        count: 1,
        process: raftClient(),
        workload: workloadOf(() => ({ f: 'set' }), { requests: 3 }),
      },
      duration: 2000,
      checks: raftInvariants,
      defaultChecks,
    })
    const outcome = await judgeCampaign(unknown, { seeds: 3, workers: 1 }).then(
      ({ verdict }) => verdict,
      (error: Error) => error.message,
    )
    warn.mockRestore()
    expect(outcome).toMatch(/^undecided$|Change the workload/)
  },
)

const commit = [twoPhaseCommit({ resource }), transactionClient()] as const

it.each<[string, ProcessFactory, ProcessFactory, unknown[]]>([
  ['get, put, append, cas, delete', raft({ stateMachine: kv }), raftClient(), [{ ...put, f: 'set' }]],
  ['apply, snapshot and restore', raft({ stateMachine: () => kvModel() as never }), raftClient(), [put]],
  ['need not meet', multiPaxos({ stateMachine: kv, quorums: { phase1: 1, phase2: 1 } }), raftClient(), [put]],
  ["{ f: 'put' }", paxosRegisters(), registersClient(), [{ ...put, f: 'cas' }]],
  ["{ f: 'get', key }", paxosRegisters(), registersClient(), [{ f: 'get' }]],
  ['several keys', paxos(), registerClient(), [put, { ...put, key: 'y' }]],
  ['among n1, n2, n3', ...commit, [transfer('n9')]],
  ['different participants', ...commit, [transfer('n3')]],
  ['only coordinates', ...commit, [transfer('n1')]],
  ['add: { name: amount }', ...commit, [[{ participant: 'n2', work: { read: ['a'], set: { a: 1 } } }]]],
])(
  'a misconfigured consensus scenario rejects with an InputError that contains "%s"',
  async (message, ...given) => {
    const running = runOnce(...given)
    await expect(running).rejects.toThrow(InputError)
    await expect(running).rejects.toThrow(message)
  },
)

describe('Paxos', () => {
  it.each([
    ['put', 'get', paxos(), registerClient()],
    ['write', 'read', paxosRegisters(), registersClient()],
  ])('stores a value with %s and returns it with %s', async (write, read, server, client) => {
    const { history } = await runOnce(server, client, [
      { ...put, f: write },
      { f: read, key: 'x' },
    ])
    expect(history[1].output).toBe(1)
  })

  it.each([
    ['accepts put and get', 'x', null, /^$/],
    ['detects a wrong result of get', 'x', 7, /read.*null/],
    ['checks each key separately', 'y', null, /^$/],
  ])('with the single-register linearizability model %s', async (_, key, initial, message) => {
    const { violations } = await runOnce(
      paxosRegisters(),
      registersClient(),
      [{ f: 'get', key }, put],
      [linearizable(register({ initial }))],
    )
    expect(violations[0]?.message ?? '').toMatch(message)
  })

  it('passes the liveness check although repeated writes to its write-once register fail', async () => {
    expect((await runOnce(paxos(), registerClient(), [put])).verdict).toBe('pass')
  })

  it('fails the liveness check if writes to unused registers fail', async () => {
    class AlwaysLoses extends Paxos {
      protected override handlePut({ id }: RegisterRequest, client: string): void {
        this.tellLoser(id, client)
      }
    }
    const puts = Array.from({ length: 1000 }, (_, key) => ({ ...put, key }))
    const { violations } = await runOnce(paxosRegisters({}, AlwaysLoses), registersClient(), puts, [
      recovers({ within: 300 }),
    ])
    expect(violations[0].check).toBe('recovers')
  })
})

it.each<[string, ...Parameters<typeof sending>]>([
  ['two-phase commit', ...commit, [transfer()], [...commitInvariants, ...recordsInvariants]],
  [
    'colocated two-phase commit',
    twoPhaseCommit({ resource, colocated: true }),
    transactionClient(),
    [transfer('n1')],
    recordsInvariants,
  ],
  ['Raft with one voter', raft({ stateMachine: kv, membership: 'single', members: 1 }), raftClient(), [put]],
  [
    'Multi-Paxos with one acceptor',
    multiPaxos({ stateMachine: kv, members: 1 }),
    raftClient(),
    [put],
    multiPaxosInvariants(),
  ],
])('%s passes under faults without further settings', async (_, ...given) => {
  const faulty = variant(sending(...given), { faults: nemesis() })
  for (let seed = 0; seed < 15; seed++) expect((await run(faulty, { seed })).verdict).toBe('pass')
})

describe("a user's scenario of two-phase commit", () => {
  it('passes under faults with the same digest in verifyRun as in run', async () => {
    const faulty = variant(sending(...commit, [transfer()]), { faults: nemesis() })
    for (let seed = 0; seed < 10; seed++) {
      const { deterministic, result } = await verifyRun(faulty, { seed })
      expect([deterministic, result.verdict, result.digest]).toEqual([
        true,
        'pass',
        (await run(faulty, { seed })).digest,
      ])
    }
  })

  it("fails only if a heuristic decision differs from the coordinator's", async () => {
    const server = twoPhaseCommit({ resource, heuristicAfter: 1 })
    const seen = new Set<string>()
    for (let seed = 0; seed < 60; seed++) {
      const agreements: boolean[] = []
      const reports: Check = {
        name: 'reports',
        monitor: () => ({
          sent({ body }) {
            const { type, code, decided } = body as Record<string, string>
            if (type === 'heuristic') agreements.push((code === 'XA_HEURCOM') === (decided === 'commit'))
          },
        }),
      }
      const own = sending(server, transactionClient(), [transfer()], [...commitInvariants, reports])
      const { verdict, violations } = await run(variant(own, { faults: nemesis() }), { seed })
      expect(violations[0]?.message ?? '').toMatch(
        agreements.includes(false) ? /by a heuristic decision/ : /^$/,
      )
      if (agreements.length > 0) seen.add(verdict)
    }
    expect(seen).toEqual(new Set(['pass', 'fail']))
  })

  it('fails if a participant with XA forgets a branch before it learns the outcome', async () => {
    class Forgets extends XaParticipant {
      protected override castVote(...vote: Parameters<XaParticipant['castVote']>): void {
        super.castVote(...vote)
        this.branches.delete(vote[0].transaction)
      }
      override timeout(): void {}
    }
    const server = twoPhaseCommit({ resource, heuristicAfter: 1 }, { participant: Forgets })
    const { violations } = await runOnce(server, transactionClient(), [transfer()], commitInvariants)
    expect(violations[0].message).toContain('which had voted yes, knew nothing')
  })

  it('fails if records lose their opening balance', async () => {
    class Overwrites extends Records {
      override commit(transaction: string, changes: Record<string, number>): void {
        this.values.clear()
        super.commit(transaction, changes)
      }
    }
    const server = twoPhaseCommit({ resource: () => new Overwrites({ b: 100 }) })
    const { violations } = await runOnce(
      server,
      transactionClient(),
      [[{ participant: 'n2', work: { add: { a: 0 } } }]],
      recordsInvariants,
    )
    expect(violations[0].message).toContain('n2 has 0 in b, but the sum of the initial 100')
  })

  it('accepts a custom operation that a subclass of Records adds', async () => {
    class Deposits extends Records {
      override execute(transaction: string, work: RecordsWork & { deposit?: number }) {
        return super.execute(transaction, { ...work, add: { a: work.deposit ?? 0 } })
      }
    }
    const server = twoPhaseCommit({ resource: () => new Deposits() })
    const { verdict } = await runOnce(server, transactionClient(), [
      [{ participant: 'n2', work: { deposit: 1 } }],
    ])
    expect(verdict).toBe('pass')
  })

  it.each([
    [1000, 'fail'],
    [8000, 'fail'],
  ])(
    'with a participant that stays in doubt and inquires every %i ms has the verdict %s',
    async (inquiry, expected) => {
      class NeverDecides extends TwoPhaseParticipant {
        protected override decide(): void {}
      }
      const server = twoPhaseCommit({ resource, inquiry }, { participant: NeverDecides })
      expect((await runOnce(server, transactionClient(), [transfer()], commitInvariants)).verdict).toBe(
        expected,
      )
    },
  )
})

it.each([raft, multiPaxos])('the default state machine is kv (%#)', async (protocol) => {
  const runWith = (process: ProcessFactory) =>
    run(variant(raftKv, { server: process, checks: [linearizable(kvModel())] }), { seed: 1 })
  const { verdict, digest } = await runWith(protocol())
  expect([verdict, digest]).toEqual(['pass', (await runWith(protocol({ stateMachine: kv }))).digest])
})
