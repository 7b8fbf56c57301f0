import { run } from 'seedbed'
import type { MultiPaxosMessage, MultiPaxosOptions, PromiseMessage } from 'seedbed/protocols/multi-paxos'
import { describe, expect, it } from 'vitest'
import { ballot, Bench, put } from './bench.js'
import { lostDisks } from './lost-disks.js'

it.each([false, true])(
  'Multi-Paxos stays linearizable when servers lose their disks (membership changes: %s)',
  { tags: 'long' },
  async (changes) => {
    let lost = 0
    for (let seed = 0; seed < 12; seed++) {
      const { server, scenario } = lostDisks(seed, changes)
      expect((await run(scenario, { seed })).violations, `seed ${seed}`).toEqual([])
      lost += server.lost.length
    }
    expect(lost).toBeGreaterThan(24)
  },
)

describe('a Multi-Paxos server that recovers from a lost disk', () => {
  const old = ballot(5, 'n2')
  const prepare = { type: 'prepare', ballot: ballot(9, 'n2'), from: 1 } as const
  const voteFor = (change: object) => ({
    slot: 1,
    ballot: old,
    value: { client: 'c1', serial: 1, input: { f: 'changeMembership', ...change } },
  })

  class Admitted extends Bench {
    private nonce = 0

    constructor(options: Partial<MultiPaxosOptions> = { members: 3 }) {
      super(options)
      this.server.admitted()
    }

    /** Lets these servers answer the current round. */
    answer(servers: readonly string[], state: Partial<PromiseMessage> = {}): this {
      for (const [, sent] of this.timers.has('recovery') ? this.elapse('recovery') : [])
        if (sent.type === 'recovery') this.nonce = sent.nonce
      for (const from of servers)
        this.hear(from, { ballot: old, votes: [], ...state, type: 'recoveryReply', nonce: this.nonce })
      return this
    }

    answerTwice(servers: readonly string[], state: Partial<PromiseMessage> = {}): this {
      return this.answer(servers, state).answer(servers, state)
    }

    get takesPart(): boolean {
      return this.hear('n2', prepare).length > 0
    }
  }

  it('neither promises, votes, proposes nor reports its state, also after a restart', () => {
    const bench = new Admitted()
    bench.restart()
    const requests: MultiPaxosMessage[] = [
      prepare,
      { type: 'accept', ballot: old, slot: 1, value: null },
      { type: 'recovery', nonce: 1, from: 1 },
    ]
    expect(requests.flatMap((message) => bench.hear('n2', message))).toEqual([])
    bench.elapse('election')
    expect(bench.server.role).toBe('follower')
  })

  it('rejoins only after every other acceptor has responded in two separate rounds', () => {
    const bench = new Admitted().answerTwice(['n2', 'n4', 'n5']).answer(['n3', 'n3']).answer(['n2'])
    expect(bench.takesPart).toBe(false)
    expect(bench.answer(['n3']).takesPart).toBe(true)
  })

  it('adopts and persists the highest promise and votes of its peers', () => {
    const [high, low] = [old, ballot(4, 'n3')].map((ballot) => ({
      slot: 1,
      ballot,
      value: put(ballot.round).value,
    }))
    const bench = new Admitted().answer(['n2', 'n3'])
    bench
      .answer(['n2'], { votes: [high], ballot: ballot(7, 'n2') })
      .answer(['n3'], { votes: [low] })
      .restart()
    expect(bench.server.promised).toEqual(ballot(7, 'n2'))
    expect(bench.hear('n2', prepare)).toMatchObject([['n2', { votes: [high] }]])
  })

  it("adopts a peer's snapshot, and keeps the values that it has learned meanwhile", () => {
    const other = new Bench({ members: 3, snapshotThreshold: 1 })
    other.hear('n2', { type: 'chosen', promised: old, slot: 1, values: [put(1).value] })
    other.elapse('snapshot')
    const bench = new Admitted()
    bench.hear('n2', { type: 'chosen', promised: old, slot: 2, values: [put(2).value] })
    bench.answerTwice(['n2', 'n3'], { snapshot: other.server.snapshot! }).restart()
    expect(bench.hear('n2', prepare)).toMatchObject([['n2', { snapshot: { slot: 2 } }]])
  })

  it('also waits for an acceptor that a pending membership change adds', () => {
    const state = { votes: [voteFor({ add: ['n4'] })] }
    const bench = new Admitted().answerTwice(['n2', 'n3'], state)
    expect(bench.takesPart).toBe(false)
    expect(bench.answerTwice(['n2', 'n3', 'n4'], state).takesPart).toBe(true)
  })

  it('waits for all servers if it was the only acceptor', () => {
    const bench = new Admitted({ members: 1 }).answerTwice(['n2', 'n3', 'n4'])
    expect(bench.takesPart).toBe(false)
    expect(bench.answerTwice(['n2', 'n3', 'n4', 'n5']).takesPart).toBe(true)
  })

  it('waits for a removed server that can still propose', () => {
    const bench = new Admitted({ members: 4, window: 2 })
    bench.hear('n2', {
      type: 'chosen',
      promised: old,
      slot: 1,
      values: [voteFor({ remove: ['n4'] }).value, null],
    })
    expect(bench.answerTwice(['n2', 'n3']).takesPart).toBe(false)
    bench.hear('n2', { type: 'chosen', promised: old, slot: 3, values: [null, null] })
    expect(bench.answerTwice(['n2', 'n3']).takesPart).toBe(true)
  })

  it('has its earlier votes for pending proposals discarded by the leader', () => {
    const leader = new Bench()
    leader.lead()
    leader.hear('c1', put(1))
    leader.accepted('n2', 1)
    leader.hear('n2', { type: 'recovery', nonce: 1, from: 1 })
    leader.accepted('n3', 1)
    expect(leader.server.lastApplied).toBe(0)
  })
})
