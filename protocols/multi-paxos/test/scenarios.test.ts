import { readFileSync } from 'node:fs'
import { run, type Mutant, variant } from 'seedbed'
import { explore, worldModel } from 'seedbed/explore'
import { MultiPaxos, multiPaxos } from 'seedbed/protocols/multi-paxos'
import { logClient } from 'seedbed/protocols/replicated-log'
import { kv } from 'seedbed/protocols/state-machines'
import { replay, type Failure } from 'seedbed/search'
import { duellingProposers, multiPaxosMembership } from 'seedbed/scenarios'
import { describe, expect, it } from 'vitest'

describe('scenario multi-paxos-membership', () => {
  it('passes when a membership change is chosen after a later request of the same client', async () => {
    expect(await run(multiPaxosMembership, { seed: 421 })).toMatchObject({ verdict: 'pass', violations: [] })
  })

  it('makes progress under a leader that learns of new acceptors from a snapshot', async () => {
    const file = new URL('fixtures/new-acceptors-in-a-snapshot.json', import.meta.url)
    const failure = JSON.parse(readFileSync(file, 'utf8')) as Failure
    // The stored run has no snapshots at the changes of the acceptors.
    class OnlyByThreshold extends MultiPaxos {
      protected override snapshotIsDue() {
        return this.lastApplied - this.snapshotSlot >= this.settings.snapshotThreshold
      }
    }
    const { result } = await replay(
      failure,
      variant(multiPaxosMembership, { name: failure.scenario, server: multiPaxos.with(OnlyByThreshold) }),
    )
    expect(result.violations).toEqual([])
    const told = [...result.trace!].filter(({ kind, node }) => kind === 'note' && node === 'n3')
    const kinds = told.map(({ payload }) => (payload as { kind: string }).kind)
    expect(kinds.indexOf('snapshot-installed')).toBeGreaterThan(kinds.indexOf('leader-elected'))
  })
})

describe('a livelock of duelling Multi-Paxos proposers', () => {
  it(
    'is reported with its duration, the ballots of each proposer and the waiting clients',
    { tags: 'long' },
    async () => {
      class EveryoneProposes extends MultiPaxos {
        protected override redirect(): void {
          if (this.role === 'follower') this.prepare()
        }
        protected override overtaken(): void {
          super.overtaken()
          this.env.setTimer('election', 0)
        }
      }
      const mutant: Mutant = {
        name: 'everyone-proposes',
        family: 'multi-paxos',
        summary: 'no distinguished proposer',
        source: 'Lamport, "Paxos Made Simple", §2.4',
        caughtBy: 'no-endless-duel',
        difficulty: 'd0',
        scenario: 'duelling-proposers',
        server: multiPaxos({ stateMachine: kv }, EveryoneProposes),
      }
      const { violations } = await run(duellingProposers, { seed: 1, mutant })
      expect(violations.find(({ check }) => check === 'no-endless-duel')?.message).toMatch(
        /^for \d+ ms without a fault, proposers preempted each other: n\d began \d+, n\d began \d+.* ballots, and 0 values were chosen; c1, c2, c3, c4 waited all the time$/,
      )
    },
  )
})

it('the model checker explores a two-server Multi-Paxos, and reaches a state with an applied command', () => {
  const world = worldModel({
    name: 'multi-paxos',
    servers: { count: 2, process: multiPaxos({ stateMachine: kv, snapshotThreshold: 1 }) },
    clients: { process: logClient(), operations: [[{ f: 'get', key: 'x' }]] },
    random: [0],
    budgets: {
      timers: {
        election: { total: 1 },
        heartbeat: { total: 1 },
        prepare: { total: 0 },
        retry: { total: 0 },
        timeout: { total: 0 },
        snapshot: 0,
      },
    },
    properties: [
      { name: 'applies', kind: 'sometimes', holds: ({ nodes }) => nodes[0].process.lastApplied > 0 },
    ],
  })
  expect(explore(world).verdict).toBe('pass')
})
