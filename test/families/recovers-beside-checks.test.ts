import {
  at,
  type Check,
  eventually,
  nemesis,
  type ProcessFactory,
  recovers,
  run,
  type Scenario,
  scenario,
  variant,
  workloadOf,
} from 'seedbed'
import { createProcess } from 'seedbed/kernel'
import * as commit from 'seedbed/protocols/atomic-commit'
import * as gossip from 'seedbed/protocols/gossip'
import * as quorum from 'seedbed/protocols/quorum-store'
import * as saga from 'seedbed/protocols/saga'
import * as tcc from 'seedbed/protocols/tcc'
import { TwoPhaseCoordinator, twoPhaseCommit } from 'seedbed/protocols/two-phase-commit'
import { scenarios } from 'seedbed/scenarios'
import { campaign, recordFailure, shrink } from 'seedbed/search'
import { describe, expect, it } from 'vitest'
import { sagaInvariants } from '../../protocols/saga/invariants/index.js'
import { steadyInvariants } from '../../protocols/quorum-store/invariants/index.js'

/** `RECOVERS_SEEDS=300` runs that many fresh seeds of each correct system. */
const SEEDS = process.env.RECOVERS_SEEDS
  ? { from: 900_000, seeds: +process.env.RECOVERS_SEEDS }
  : { seeds: 2 }

const LISTS: [name: string, checks: readonly Check[], scenario: string][] = [
  ['commitInvariants', commit.commitInvariants, 'two-phase-commit'],
  ['accountInvariants', gossip.accountInvariants, 'crdt-counters'],
  ['broadcastInvariants', gossip.broadcastInvariants, 'broadcast'],
  ['gossipInvariants', gossip.gossipInvariants, 'broadcast'],
  ['shoppingListInvariants', gossip.shoppingListInvariants, 'crdt-map'],
  ['eventualInvariants', quorum.eventualInvariants, 'quorum-store-sloppy'],
  ['quorumInvariants', quorum.quorumInvariants, 'quorum-store'],
  ['steadyInvariants', steadyInvariants, 'quorum-store'],
  ['choreographedInvariants', saga.choreographedInvariants, 'saga-choreographed'],
  ['orchestratedInvariants', saga.orchestratedInvariants, 'saga-orders'],
  ['sagaInvariants', sagaInvariants, 'saga-orders'],
  ['tccInvariants', tcc.tccInvariants, 'tcc-bookings'],
]

/** Returns servers that ignore all clients after a restart. */
const deafAfterRestart =
  (factory: ProcessFactory): ProcessFactory =>
  (env) => {
    const process = createProcess(factory, env) as any
    const isRestarted = env.now() > 100
    for (const handler of isRestarted ? ['receive', 'serve'] : []) {
      const handle = process[handler]?.bind(process)
      const ignored = handler === 'serve' ? new Promise(() => {}) : undefined
      if (handle)
        Object.defineProperty(process, handler, {
          value: (message: unknown, from: string, ...rest: unknown[]) =>
            env.nodes('client').includes(from) ? ignored : handle(message, from, ...rest),
        })
    }
    return process
  }

describe.each(LISTS)('%s, beside the default recovers', (_, checks, name) => {
  const ready = scenarios.find((one) => one.name === name)!
  const correct = variant(ready, { checks })

  it('fails if the servers ignore clients after a restart', async () => {
    const parts = correct.options(correct.parameters)
    const deaf = variant(correct, { server: deafAfterRestart(parts.servers.process) })
    const faults = Array.from({ length: parts.servers.count }, (_, i) => ({
      fault: 'crash' as const,
      node: `n${i + 1}`,
      at: 200 + 20 * i,
      until: 210 + 20 * i,
    }))
    const result = await run(deaf, { seed: 1, plan: { faults, operations: [] } })
    expect(result.violations[0]?.check).toBe('recovers')
  })

  it('passes the correct servers', async () => {
    const result = await campaign(correct, SEEDS)
    expect(result.failures).toEqual([])
  })
})

describe('a transactionClient', () => {
  const ofCommit = [...commit.commitInvariants, ...commit.recordsInvariants]
  const selling = (stock: number, coordinator = TwoPhaseCoordinator, checks = ofCommit): Scenario =>
    scenario({
      name: 'selling',
      servers: {
        count: 2,
        process: twoPhaseCommit({ resource: () => new commit.Records({ stock }) }, { coordinator }),
      },
      clients: {
        count: 1,
        process: commit.transactionClient(),
        workload: workloadOf(() => [{ participant: 'n2', work: { add: { stock: -1 } } }], { requests: 3 }),
      },
      faults: [at(500).crash('n1').lasting(50)],
      duration: 1000,
      checks,
    })
  const ignoring = (types: string[], until = Infinity) =>
    class extends TwoPhaseCoordinator {
      override receive(message: any, from: string) {
        const now = this.env.now()
        if (!(now > 500 && now < until && types.includes(message.type))) super.receive(message, from)
      }
    }

  it.each(['open', 'requestCommit'])('violates recovers if the coordinator ignores "%s"', async (type) => {
    const { violations } = await run(selling(100, ignoring([type])), { seed: 1 })
    expect(violations).toMatchObject([
      {
        check: 'recovers',
        message: expect.stringMatching(/^c1 (got nothing but errors|had no successful operation)/),
      },
    ])
  })

  it('keeps that violation while it is shrunk', async () => {
    const deaf = selling(100, ignoring(['open']))
    const { failure } = (await shrink(await recordFailure(deaf, { seed: 1 }), deaf))!
    expect([failure.violation.check, failure.plan.operations]).toEqual(['recovers', []])
  })

  it('violates recovers if every transaction aborts', async () => {
    expect((await run(selling(0), { seed: 1 })).violations[0].check).toBe('recovers')
  })

  it('still needs a commit if the scenario lists recovers', async () => {
    const listed = selling(0, undefined, [...ofCommit, recovers({ within: 1000 })])
    expect((await run(listed, { seed: 1 })).violations[0].check).toBe('recovers')
  })

  it('gets 30 s, although the other checks have shorter limits', async () => {
    const result = await run(selling(100, ignoring(['open'], 20_000)), { seed: 1 })
    expect(result.verdict).toBe('pass')
  })
})

describe('another client without a success', () => {
  const silent = (more: object = {}) =>
    scenario({
      name: 'silent',
      servers: { count: 1, process: () => ({ receive() {} }) },
      clients: {
        count: 1,
        process: (env) => ({ invoke: () => env.send('n1', 'ping') }),
        workload: workloadOf(() => 'ping'),
      },
      faults: nemesis({ only: ['loss'] }),
      duration: 100,
      checks: [eventually('at-once', () => true, { within: 500 })],
      ...more,
    })

  it('violates recovers beside another liveness check', async () => {
    expect((await run(silent(), { seed: 1 })).violations[0].check).toBe('recovers')
  })

  it('gives the other check no more time', async () => {
    const late: Check = {
      name: 'late',
      fairPhase: 200,
      monitor: (view) => ({ end: () => ({ verdict: 'fail', message: `${view.now()}` }) }),
    }
    expect((await run(silent({ checks: [late] }), { seed: 1 })).violations).toMatchObject([
      { message: '300' },
    ])
  })

  it('passes without default checks', async () => {
    expect((await run(silent({ defaultChecks: false }), { seed: 1 })).verdict).toBe('pass')
  })
})
