import { describe, expect, it } from 'vitest'
import type { ClientRequest } from 'seedbed/protocols/replicated-log'
import { kv } from 'seedbed/protocols/state-machines'
import { zab } from 'seedbed/protocols/zab'
import { Bench, transaction } from './bench.js'

const put: ClientRequest = {
  type: 'clientRequest',
  client: 'c1',
  serial: 1,
  command: { f: 'put', key: 'x', value: 1 },
}

describe('phase 0, the election', () => {
  it('goes over to who knows more: by epoch, by last transaction, by name', () => {
    const bench = new Bench()
    const candidates = (...votes: Parameters<Bench['vote']>[]) =>
      votes.map((vote) => (bench.vote(...vote), bench.server.vote.leader))
    expect(
      candidates(
        ['n1', 'n1', 0],
        ['n3', 'n3', 0],
        ['n1', 'n1', 0, { epoch: 1, counter: 2 }],
        ['n3', 'n3', 1],
        ['n1', 'n1', 0, { epoch: 1, counter: 9 }],
      ),
    ).toEqual(['n2', 'n3', 'n1', 'n3', 'n3'])
  })

  it('waits for a better candidate once a quorum agrees, then follows', () => {
    const bench = new Bench()
    expect(bench.timers).not.toContain('finalize')
    bench.vote('n3', 'n3')
    expect(bench.server.state).toBe('looking')
    expect(bench.timers).toContain('finalize')
    expect(bench.elapse('finalize')).toMatchObject([['n3', { type: 'followerInfo', acceptedEpoch: 0 }]])
    expect(bench.server.state).toBe('following')
  })

  it('joins only a leader with a quorum', () => {
    const bench = new Bench()
    const vote = { leader: 'n1', currentEpoch: 4, zxid: { epoch: 4, counter: 1 } }
    const says = (from: string, state: 'leading' | 'following') =>
      bench.hear(from, { type: 'notification', vote, round: 7, state })
    says('n3', 'following')
    expect(bench.server.state).toBe('looking')
    says('n1', 'leading')
    expect(bench.server).toMatchObject({ state: 'following', leaderId: 'n1', round: 7 })
  })
})

describe('a follower', () => {
  it('promises an epoch on disk before it says so, and the same epoch but once', () => {
    const bench = new Bench()
    bench.follow()
    expect(bench.lead({ type: 'newEpoch', epoch: 5 })).toMatchObject([
      ['n3', { type: 'ackEpoch', promises: true, currentEpoch: 0 }],
    ])
    expect(bench.did.slice(0, 2)).toEqual(['acceptedEpoch', 'flush'])
    bench.restart()
    bench.follow()
    expect(bench.lead({ type: 'newEpoch', epoch: 5 })).toMatchObject([['n3', { promises: false }]])
  })

  it('leaves a leader of an earlier epoch', () => {
    const bench = new Bench()
    bench.synchronise(5)
    bench.restart()
    bench.follow()
    bench.lead({ type: 'newEpoch', epoch: 4 })
    expect(bench.server).toMatchObject({ state: 'looking', acceptedEpoch: 5 })
  })

  it("has the leader's history on disk, then its epoch, and then says so", () => {
    const bench = new Bench()
    const sent = bench.synchronise(5, [transaction(4, 1), transaction(4, 2)])
    expect(bench.did.filter((did) => typeof did === 'string')).toEqual([
      ...['history', 'history', 'flush'],
      ...['currentEpoch', 'flush'],
    ])
    expect(bench.did.at(-1)).toBeTypeOf('object')
    expect(sent).toMatchObject([['n3', { type: 'ackNewLeader', zxid: { epoch: 4, counter: 2 } }]])
  })

  it('delivers what is committed, in order', () => {
    const bench = new Bench()
    bench.synchronise(5, [transaction(4, 1), transaction(4, 2)])
    expect(bench.server.delivered).toBe(0)
    bench.lead({ type: 'upToDate', zxid: { epoch: 4, counter: 1 } })
    expect(bench.server.delivered).toBe(1)
    expect(bench.lead({ type: 'proposal', transaction: transaction(5, 1) })).toMatchObject([
      ['n3', { type: 'ack', zxid: { epoch: 5, counter: 1 } }],
    ])
    bench.lead({ type: 'commit', zxid: { epoch: 5, counter: 1 } })
    expect(bench.server.delivered).toBe(1)
    bench.lead({ type: 'commit', zxid: { epoch: 4, counter: 2 } })
    expect(bench.server.stateMachine.snapshot()).toEqual([['x', '4.2']])
  })

  it('drops what the new leader does not have, also from its disk', () => {
    const bench = new Bench()
    bench.synchronise(5, [transaction(4, 1), transaction(4, 2)])
    bench.elapse('silence')
    bench.follow()
    bench.lead({ type: 'newEpoch', epoch: 6 })
    bench.lead({ type: 'trunc', zxid: { epoch: 4, counter: 1 }, transactions: [transaction(5, 1)] })
    bench.lead({ type: 'newLeader', epoch: 6 })
    bench.restart()
    expect(bench.server.history.transactions.map(({ zxid }) => zxid)).toEqual([
      { epoch: 4, counter: 1 },
      { epoch: 5, counter: 1 },
    ])
  })

  it('gives a silent leader up', () => {
    const bench = new Bench()
    bench.synchronise(5)
    bench.lead({ type: 'upToDate', zxid: { epoch: 0, counter: 0 } })
    bench.elapse('silence')
    expect(bench.server).toMatchObject({ state: 'looking', round: 2 })
  })
})

describe('a leader', () => {
  const promise = {
    type: 'ackEpoch',
    promises: true,
    currentEpoch: 0,
    zxid: { epoch: 0, counter: 0 },
  } as const
  const nothing = { epoch: 0, counter: 0 }

  it('takes an epoch above all that a quorum has promised, and proposes once a quorum has its history', () => {
    const bench = new Bench()
    bench.elect()
    expect(bench.join('n1', 6)).toMatchObject([['n1', { type: 'newEpoch', epoch: 7 }]])
    expect(bench.tell('n1', promise)).toMatchObject([
      ['n1', { type: 'diff', transactions: [] }],
      ['n1', { type: 'newLeader', epoch: 7 }],
    ])
    expect(bench.hear('c1', put)).toMatchObject([['c1', { type: 'notLeader' }]])
    expect(bench.tell('n1', { type: 'ackNewLeader', zxid: nothing })).toMatchObject([
      ['n1', { type: 'upToDate' }],
    ])
    expect(bench.hear('c1', put)).toMatchObject([
      ['n1', { type: 'proposal', transaction: { zxid: { epoch: 7, counter: 1 } } }],
    ])
    expect(bench.tell('n1', { type: 'ack', zxid: { epoch: 7, counter: 1 } })).toMatchObject([
      ['c1', { type: 'clientReply', serial: 1 }],
      ['n1', { type: 'commit', zxid: { epoch: 7, counter: 1 } }],
    ])
  })

  it('tells a follower that comes late of what was committed meanwhile', () => {
    const bench = new Bench()
    bench.elect()
    bench.join('n1')
    bench.tell('n1', promise)
    bench.tell('n1', { type: 'ackNewLeader', zxid: nothing })
    bench.join('n3')
    bench.tell('n3', { ...promise, promises: false })
    expect(bench.hear('c1', put).map(([to]) => to)).toEqual(['n1', 'n3'])
    expect(bench.tell('n1', { type: 'ack', zxid: { epoch: 1, counter: 1 } }).map(([to]) => to)).toEqual([
      'c1',
      'n1',
    ])
    expect(bench.tell('n3', { type: 'ackNewLeader', zxid: nothing })).toMatchObject([
      ['n3', { type: 'upToDate', zxid: { epoch: 1, counter: 1 } }],
    ])
  })

  it('goes on as long as a quorum follows, without those that are silent', () => {
    const bench = new Bench()
    bench.elect()
    for (const from of ['n1', 'n3']) {
      bench.join(from)
      bench.tell(from, promise)
      bench.tell(from, { type: 'ackNewLeader', zxid: nothing })
    }
    bench.elapse('silence')
    bench.ping('n1')
    bench.elapse('silence')
    expect(bench.server.role).toBe('leader')
    expect(bench.hear('c1', put).map(([to]) => to)).toEqual(['n1'])
    bench.elapse('silence')
    expect(bench.server.state).toBe('looking')
  })

  it('steps back where a follower knows more, has promised a later epoch, or no quorum follows', () => {
    const bench = new Bench()
    bench.elect()
    bench.join('n1')
    bench.tell('n1', { ...promise, currentEpoch: 1 })
    expect(bench.server.state).toBe('looking')
    bench.elect()
    bench.join('n1')
    bench.join('n3', 8)
    expect(bench.server.state).toBe('looking')
    bench.elect()
    bench.elapse('silence')
    expect(bench.server.state).toBe('looking')
  })
})

it('options that make no sense are refused', () => {
  expect(() => zab({ stateMachine: kv, tickTime: 0 })).toThrow(
    'tickTime must be a positive, finite number of milliseconds',
  )
  expect(() => zab({ stateMachine: kv, syncLimit: 0.5 })).toThrow(
    'syncLimit must be an integer of at least 1',
  )
})
