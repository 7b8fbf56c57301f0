import { at, constant, run, scenario, type Env, type ProcessFactory } from 'seedbed'
import { asPaxos, Paxos, paxosInvariants } from 'seedbed/protocols/paxos'
import { registerClient } from 'seedbed/protocols/register'
import { agreement } from '../../replicated-log/invariants.js'
import { expect, it } from 'vitest'

/** A server that decides alone: with its own number, or with one that all servers share. */
class Hermit {
  highest = 0
  vote: { n: number; v: unknown } | null = null
  decided: unknown

  constructor(protected readonly env: Env) {}

  start() {
    this.env.setTimer('decide', 10)
  }

  timeout() {
    this.highest = 1
    this.vote = { n: 1, v: { of: this.env.id } }
    this.decided = { of: this.env.id }
  }
}

const fields = {
  promised: ({ highest }: Hermit) => highest,
  accepted: ({ vote }: Hermit) => vote && { ballot: vote.n, value: vote.v },
  chosen: ({ decided }: Hermit) => decided,
}

const judged = async (process: ProcessFactory, checks = paxosInvariants) => {
  const alone = scenario({ name: 'alone', servers: { count: 3, process }, duration: 100, checks })
  return (await run(alone, { seed: 1 })).violations.map(({ check, message }) => `${check}: ${message}`)
}

const only = (name: string) => paxosInvariants.filter((check) => check.name === name)

it('with asPaxos(), the Paxos invariants read custom fields and compare values structurally', async () => {
  expect(await judged(asPaxos(Hermit, fields), only('agreement'))).toEqual([
    expect.stringMatching(/^agreement: n\d has learned \{"of":"n\d"\} and n\d \{"of":"n\d"\}$/),
  ])
  expect(await judged(asPaxos(Hermit, fields), only('one-value-per-ballot'))).toHaveLength(1)
  class Same extends Hermit {
    override timeout() {
      this.decided = { of: 'all' }
    }
  }
  expect(await judged(asPaxos(Same, fields), only('agreement'))).toEqual([])
})

/** Accepts the planned proposals at their times, and learns nothing. Its votes are only in memory. */
const voting = (plan: Record<string, [at: number, ballot: number][]>, reports: boolean) => (env: Env) => ({
  promised: 0,
  accepted: null as object | null,
  chosen: null,
  start() {
    for (const [time, ballot] of plan[env.id])
      if (time > env.now()) env.setTimer(String(ballot), time - env.now())
  },
  timeout(name: string) {
    const ballot = Number(name)
    this.accepted = { ballot, value: ballot === 1 ? 'A' : 'B' }
    if (reports) env.send(env.peers[0], { type: 'accepted', ballot })
  },
  receive: () => undefined,
})

const TWO =
  'two values are chosen: n1 and n2 have accepted "A" in ballot 1, and n2 and n3 have accepted "B" in ballot 2'

it.each([
  { crashes: false, reports: false, found: [{ message: TWO, at: 60 }] },
  { crashes: true, reports: true, found: [{ message: TWO }] },
  { crashes: true, reports: false, found: [] },
])(
  'the Paxos agreement check counts every vote except an unsent one that a crash loses (crash: $crashes, sent: $reports)',
  async ({ crashes, reports, found }) => {
    const process = voting(
      {
        n1: [[10, 1]],
        n2: [
          [10, 1],
          [50, 2],
        ],
        n3: [[60, 2]],
      },
      reports,
    )
    const faults = crashes ? [at(20).crash('n2', { restartAfter: 5 })] : []
    const votes = scenario({
      name: 'votes',
      servers: { count: 3, process },
      faults,
      duration: 100,
      schedules: false,
      checks: only('agreement'),
    })
    expect((await run(votes, { seed: 1, strategy: 'random' })).violations).toMatchObject(found)
  },
)

it('the Paxos agreement check reports two values that majorities have accepted, even if no server learns them', async () => {
  class IgnoresAccepted extends Paxos {
    protected override chooseValue() {
      return this.firstWish()
    }

    protected override majorityAccepted() {}
  }
  const workload = {
    probe: () => ({ f: 'read' }),
    draw: ({ client }: { client: string }) => [
      { at: client === 'c1' ? 0 : 100, input: { f: 'write', value: client === 'c1' ? 'A' : 'B' } },
    ],
  }
  const twoWrites = scenario({
    name: 'two-writes',
    servers: {
      count: 3,
      process: (env: Env) => new IgnoresAccepted(env, { retry: [1000, 2000], longestRetry: 1 }),
    },
    clients: { count: 2, process: registerClient({ retry: null, timeout: 500 }), workload },
    network: { latency: constant(10) },
    duration: 300,
    checks: only('agreement'),
    defaultChecks: false,
  })
  const { violations } = await run(twoWrites, { seed: 1, strategy: 'random' })
  expect(violations[0].message).toMatch(
    /^two values are chosen: n1, n2 and n3 have accepted "A" \(request 1 of c1\) in ballot 1\.n1, and n\d and n\d have accepted "B" /,
  )
})

it('the Paxos invariants fail the run and name the field if a server lacks one', async () => {
  expect(await judged(Hermit)).toEqual([
    expect.stringMatching(
      /n1 \(Hermit\) has no field "promised"; .* asPaxos\(Hermit, \{ promised: \(server\) => server\.highest \}\)$/,
    ),
  ])
  expect(await judged(Hermit, [agreement])).toEqual([
    expect.stringMatching(/"chosenIndex" of n1 \(Hermit\) is undefined; .* implement ReplicatedLog$/),
  ])
})
