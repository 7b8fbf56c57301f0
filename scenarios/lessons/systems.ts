/** The smallest systems that show each protocol. Every message takes 10 ms, and timers are long, so that one thing happens at a time. */
import {
  callers,
  constant,
  ensure,
  type Env,
  kvWorkload,
  linearizable,
  type Mutant,
  type Process,
  scenario,
  services,
  type View,
  workloadOf,
} from 'seedbed'
import { kv as kvModel } from 'seedbed/check'
import { Records, transactionClient } from 'seedbed/protocols/atomic-commit'
import { commitOnlyIfAllVotedYes } from '../../protocols/atomic-commit/invariants/causes.js'
import { decidersAgree } from '../../protocols/atomic-commit/invariants/decisions.js'
import { CircuitBreaker, standard, transitions, type Transitions } from 'seedbed/protocols/circuit-breaker'
import { paxos } from 'seedbed/protocols/paxos'
import { agreement } from '../../protocols/paxos/invariants.js'
import { electionSafety, leaderCompleteness, logMatching, type Raft, raft } from 'seedbed/protocols/raft'
import { registerClient } from 'seedbed/protocols/register'
import { LogClient } from 'seedbed/protocols/replicated-log'
import { Context, failure, success } from 'seedbed/protocols/service'
import { kv } from 'seedbed/protocols/state-machines'
import { twoPhaseCommit } from 'seedbed/protocols/two-phase-commit'
import { showing } from './check-words.js'

/** The time that a message takes, ms. */
export const HOP = 10

export const common = { network: { latency: constant(HOP) }, duration: 5000, defaultChecks: false }

export const named = (mutants: readonly Mutant[], name: string): Mutant =>
  mutants.find((mutant) => mutant.name === name)!

export const put = (value: number) => ({ f: 'put', key: 'x', value })
export const get = { f: 'get', key: 'x' }

/** Returns the model of a store that describes operations as the lessons do: `write x=1` and `read x → 1`. */
export function storeModel(initial: number | null): ReturnType<typeof kvModel> {
  const model = kvModel({ initial })
  return {
    ...model,
    describe(input, output) {
      if (input.f === 'put') return `write ${input.key}=${JSON.stringify(input.value)}`
      if (input.f !== 'get') return model.describe!(input, output)
      return `read ${input.key}${output === undefined ? '' : ` → ${JSON.stringify(output)}`}`
    },
  }
}

/** c1 asks n1 first, and c2 asks n2. */
const nearClient = (env: ConstructorParameters<typeof LogClient>[0]): LogClient =>
  Object.assign(new LogClient(env, { retry: [3000, 3000], timeout: 9000 }), {
    target: env.id.replace('c', 'n'),
  })

export const ONE_LEADER = showing('election-safety')
export const LINEARIZABLE = { linearizable: 'linearizable' }
export const ENTRIES_STAY = showing('leader-completeness')

export const RAFT = {
  stateMachine: kv,
  electionTimeout: [1000, 2000],
  heartbeat: 300,
  preVote: false,
  checkQuorum: false,
} as const

export const raftWith = (servers: number, clients: number) => ({
  views: ['logs', 'state'] as const,
  checks: { ...ONE_LEADER, ...ENTRIES_STAY },
  requests: { 'write x=1': put(1), 'write x=2': put(2), 'write x=3': put(3), 'read x': get },
  scenario: scenario({
    ...common,
    name: 'raft-lesson',
    servers: {
      count: servers,
      process: raft(RAFT),
    },
    clients: { count: clients, process: nearClient, workload: kvWorkload() },
    checks: [electionSafety, logMatching, leaderCompleteness, linearizable(storeModel(null))],
  }),
})

/** Returns the terms of the entries in the log of a server, such as `1 1 2`. */
export const termsOf = ({ process }: { readonly process: Raft | null }): string | undefined =>
  process?.log.entries.map(({ term }) => term).join(' ')

export const write = (value: string) => ({ f: 'write', value })

export const paxosOfThree = {
  views: ['state', 'quorums'] as const,
  checks: showing('agreement'),
  requests: { 'propose A': write('A'), 'propose B': write('B') },
  scenario: scenario({
    ...common,
    name: 'paxos-lesson',
    servers: { count: 3, process: paxos({ retry: [1000, 2000] }) },
    clients: {
      count: 2,
      process: registerClient({ retry: null, timeout: 9000 }),
      workload: workloadOf(({ client }) => write(client)),
    },
    checks: [agreement],
  }),
}

export const transfer = (amount: number) =>
  [
    { participant: 'n2', work: { add: { savings: -amount } } },
    { participant: 'n3', work: { add: { cash: amount } } },
  ] as const

/** Returns the states of the two participants, such as `prepared prepared`. */
export const rolesOf = ({
  servers,
}: {
  readonly servers: readonly { readonly process: unknown }[]
}): string =>
  servers
    .slice(1)
    .map(({ process }) => (process as Process | null)?.toView!().role)
    .join(' ')

const account = (node: string): Records => new Records(node === 'n2' ? { savings: 10 } : { cash: 0 })

export const twoBanks = {
  views: ['state', 'quorums'] as const,
  checks: showing('deciders-agree'),
  requests: { 'move 3': transfer(3), 'move 50': transfer(50) },
  scenario: scenario({
    ...common,
    name: 'commit-lesson',
    servers: {
      count: 3,
      process: twoPhaseCommit({ resource: account, inquiry: 500, patience: 2000, workTimeout: 3000 }),
    },
    clients: {
      count: 1,
      process: transactionClient({ retry: 5000, timeout: 9000 }),
      workload: workloadOf(() => transfer(1)),
    },
    checks: [decidersAgree, commitOnlyIfAllVotedYes],
  }),
}

/** Calls the bank through a breaker. Two failures in a row open it for a second. */
export class Shop {
  readonly breaker: CircuitBreaker
  /** The number of calls without an answer that began while the breaker was half-open. */
  probes = 0
  private readonly results: string[] = []

  constructor(
    private readonly env: Env,
    table: Transitions = transitions,
  ) {
    const options = {
      ...standard,
      window: { kind: 'count', size: 2 },
      minimumCalls: 2,
      failureRate: 1,
      openFor: 1000,
      probes: 1,
    } as const
    this.breaker = new CircuitBreaker(env, options, 'breaker', table)
  }

  async serve(): Promise<string> {
    const result = await this.breaker.policy(() => this.charge())(Context.background(this.env))
    return result.ok ? 'paid' : result.code === 'rejected' ? 'rejected at once' : 'timed out'
  }

  toView(): View {
    return {
      ...this.breaker.toView(),
      role: undefined,
      'last calls': this.results.slice(-2),
      'test calls': this.probes,
    }
  }

  private async charge() {
    const probe = Number(this.breaker.state.name === 'half-open')
    this.probes += probe
    const result = await this.env
      .call('bank', { type: 'charge' }, { timeout: 200 })
      .then(success, () => failure('deadline-exceeded', 'no answer'))
    this.probes -= probe
    this.results.push(result.ok ? 'ok' : 'failed')
    return result
  }
}

class Bank {
  private charges = 0

  serve(): string {
    this.charges++
    return 'ok'
  }

  toView(): View {
    return { 'calls since start': this.charges }
  }
}

export const buy = { type: 'buy' }

export const shopAndBank = {
  views: ['states', 'state'] as const,
  checks: showing('one-probe-at-a-time'),
  requests: { buy },
  scenario: scenario({
    ...common,
    name: 'breaker-lesson',
    servers: services({ shop: Shop, bank: Bank }),
    clients: callers('shop', { count: 2, request: () => buy }),
    checks: [
      ensure<{ shop: Shop }>(
        'one-probe-at-a-time',
        ({ shop }) => shop.probes <= 1 || `${shop.probes} calls probe the bank at once`,
      ),
    ],
  }),
}
