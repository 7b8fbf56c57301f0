import { describe, expect, it } from 'vitest'
import type { ChangeMembership, LogEntry, RaftOptions } from 'seedbed/protocols/raft'
import type { ConfigurationChange } from '../extensions/configuration.js'
import { appendEntries, conflicts, matches, OneServer, requestVote } from './one-server.js'

const request = (serial: number, change: ConfigurationChange): ChangeMembership => ({
  type: 'changeMembership',
  client: 'c9',
  serial,
  ...change,
})

/** n1 of five, the first three of them voters. */
const server = (options: Partial<RaftOptions> = {}) =>
  new OneServer({ membership: 'joint', members: 3, ...options })

/** n1 as leader, its empty entry committed by n2. */
function leader(options: Partial<RaftOptions> = {}): [OneServer, number] {
  const one = server(options)
  const term = elected(one)
  one.hear('n2', matches(term, 1))
  return [one, term]
}

function elected(one: OneServer): number {
  one.elapse('election')
  one.hear('n2', { type: 'preVoteReply', term: one.raft.currentTerm, voteGranted: true })
  one.hear('n2', { type: 'requestVoteReply', term: one.raft.currentTerm, voteGranted: true })
  expect(one.raft.role).toBe('leader')
  return one.raft.currentTerm
}

const entry = (index: number, voters: string[], term = 1): LogEntry => ({
  index,
  term,
  command: null,
  configuration: { voters, learners: [] },
})

const answers = (one: OneServer) =>
  one.effects.flatMap((effect) => ('to' in effect && effect.to === 'c9' ? [effect.message] : []))

describe('Raft cluster configurations (dissertation §4.1)', () => {
  it('only voters are asked for votes and start elections', () => {
    const one = server()
    expect(one.elapse('election')).toHaveLength(2)
    const spare = server({ members: 3 })
    spare.hear('n5', appendEntries({ term: 1, entries: [entry(1, ['n2', 'n3', 'n4'])], leaderCommit: 1 }))
    expect(spare.elapse('election')).toEqual([])
    expect(spare.raft.role).toBe('follower')
  })

  it('a configuration takes effect when it is appended, and is reverted when its entry is overwritten', () => {
    const one = server()
    one.hear('n5', appendEntries({ term: 1, entries: [entry(1, ['n1', 'n4', 'n5'])] }))
    expect(one.raft.configuration?.voters).toEqual(['n1', 'n4', 'n5'])
    one.hear('n2', appendEntries({ term: 2, entries: [{ index: 1, term: 2, command: null }] }))
    expect(one.raft.configuration?.voters).toEqual(['n1', 'n2', 'n3'])
  })

  it('a configuration survives restarts and log compaction', () => {
    const one = server({ snapshotThreshold: 1 })
    one.hear('n5', appendEntries({ term: 1, entries: [entry(1, ['n1', 'n4'])], leaderCommit: 1 }))
    one.restart()
    expect(one.raft.configuration?.voters).toEqual(['n1', 'n4'])
    one.hear('n5', appendEntries({ term: 1, prevLogIndex: 1, prevLogTerm: 1, leaderCommit: 1 }))
    one.elapse('snapshot')
    one.restart()
    expect(one.raft.log).toMatchObject({ snapshotIndex: 1, entries: [] })
    expect(one.raft.configuration?.voters).toEqual(['n1', 'n4'])
  })

  it('a server that is being removed starts elections until its removal is committed (§4.2.2)', () => {
    const one = server()
    one.hear('n5', appendEntries({ term: 1, entries: [entry(1, ['n2', 'n3'])] }))
    expect(one.elapse('election').length).toBeGreaterThan(0)
    one.hear('n5', appendEntries({ term: 1, prevLogIndex: 1, prevLogTerm: 1, leaderCommit: 1 }))
    expect(one.elapse('election')).toEqual([])
  })

  it('a removed server soon forgets its last leader, and no longer redirects clients to it (§6.2)', () => {
    const one = server()
    one.hear('n5', appendEntries({ term: 1, entries: [entry(1, ['n2', 'n3'])], leaderCommit: 1 }))
    const ask = (serial: number) =>
      one.hear('c9', { type: 'clientRequest', client: 'c9', serial, command: 0 })
    expect(ask(1)).toMatchObject([{ type: 'clientRequest', forwarded: true }])
    one.elapse('election')
    expect(ask(2)).toEqual([{ type: 'notLeader', serial: 2, leader: null }])
  })

  it('every server votes for any candidate, even if its configuration does not contain the candidate', () => {
    const one = server()
    one.hear('n5', appendEntries({ term: 1, entries: [entry(1, ['n2', 'n3'])] }))
    one.elapse('leaderSilence')
    expect(one.hear('n4', requestVote(2, 1, 1))).toMatchObject([{ voteGranted: true }])
  })
})

describe('a single-server membership change in Raft (§4.1)', () => {
  it('is rejected until the leader has committed an entry of its term (the correction of 2015)', () => {
    const one = server({ membership: 'single' })
    const term = elected(one)
    one.hear('c9', request(1, { remove: ['n3'] }))
    expect(answers(one)).toEqual([{ type: 'clientReply', serial: 1, result: false }])
    one.hear('n2', matches(term, 1))
    one.hear('c9', request(2, { remove: ['n3'] }))
    expect(one.raft.configuration).toEqual({ voters: ['n1', 'n2'], learners: [] })
    one.hear('n2', matches(term, 2))
    expect(answers(one)).toEqual([{ type: 'clientReply', serial: 2, result: true }])
  })

  it('is rejected if it changes two voters, or if another change is pending', () => {
    const [one] = leader({ membership: 'single' })
    one.hear('c9', request(1, { add: ['n4'], remove: ['n3'] }))
    expect(answers(one)).toMatchObject([{ result: false }])
    one.hear('c9', request(2, { remove: ['n3'] }))
    one.hear('c8', { ...request(3, { remove: ['n2'] }), client: 'c8' })
    expect(one.effects).toMatchObject([{ to: 'c8', message: { result: false } }])
  })

  it('that removes the leader commits without counting it, and the leader then steps down (§4.2.2)', () => {
    const [one, term] = leader({ membership: 'single' })
    one.hear('c9', request(1, { remove: ['n1'] }))
    one.hear('n2', matches(term, 2))
    expect(one.raft.commitIndex).toBe(1)
    one.hear('n3', matches(term, 2))
    expect(one.raft.commitIndex).toBe(2)
    one.elapse('removed')
    expect(one.raft).toMatchObject({ role: 'follower', leaderId: null })
  })
})

describe('servers that join a Raft cluster (§4.2.1)', () => {
  it('catch up before they count toward the majority', () => {
    const [one, term] = leader({ membership: 'single' })
    expect(one.hear('c9', request(1, { add: ['n4'] }))).toMatchObject([{ type: 'appendEntries' }])
    expect(one.effects).toMatchObject([{ to: 'n4' }])
    expect(one.raft.configuration?.voters).toHaveLength(3)
    one.hear('n4', conflicts(term, 1, 1))
    one.hear('n4', matches(term, 1))
    one.elapse('reconfigure')
    expect(one.raft.configuration?.voters).toEqual(['n1', 'n2', 'n3', 'n4'])
    one.hear('n2', matches(term, 2))
    expect(one.raft.commitIndex).toBe(1)
    one.hear('n4', matches(term, 2))
    expect(one.raft.commitIndex).toBe(2)
  })

  it('get another catch-up round after a slow one, and are abandoned if they stop responding', () => {
    const [one, term] = leader({ membership: 'single' })
    one.hear('c9', request(1, { add: ['n4'] }))
    one.elapse('catchUpRound')
    one.hear('n4', matches(term, 1))
    expect(one.timers.has('reconfigure')).toBe(false)
    expect(one.elapse('catchUp')).toEqual([])
    expect(one.elapse('catchUp')).toEqual([{ type: 'clientReply', serial: 1, result: false }])
    expect(one.elapse('heartbeat')).toHaveLength(2)
  })

  it('receive the log as learners, but do not count toward the majority', () => {
    const [one, term] = leader()
    one.hear('c9', request(1, { learn: ['n4'] }))
    expect(one.raft.configuration).toEqual({ voters: ['n1', 'n2', 'n3'], learners: ['n4'] })
    expect(one.elapse('heartbeat')).toHaveLength(3)
    one.hear('n4', matches(term, 2))
    expect(one.raft.commitIndex).toBe(1)
    one.hear('n3', matches(term, 2))
    expect(one.raft.commitIndex).toBe(2)
  })
})

describe('Raft joint consensus (§4.3)', () => {
  /** Returns a leader n1 in the joint configuration that replaces n2 and n3 with n4 and n5. */
  function joint(): [OneServer, number] {
    const [one, term] = leader()
    one.hear('c9', request(1, { add: ['n4', 'n5'], remove: ['n2', 'n3'] }))
    for (const from of ['n4', 'n5']) one.hear(from, matches(term, 1))
    one.elapse('reconfigure')
    return [one, term]
  }

  it('commits only with majorities of both the old and the new voters', () => {
    const [one, term] = joint()
    expect(one.raft.configuration).toEqual({
      voters: ['n1', 'n4', 'n5'],
      outgoing: ['n1', 'n2', 'n3'],
      learners: [],
    })
    for (const from of ['n4', 'n5']) one.hear(from, matches(term, 2))
    expect(one.raft.commitIndex).toBe(1)
    one.hear('n2', matches(term, 2))
    expect(one.raft.commitIndex).toBe(2)
  })

  it('appends the new configuration after the joint one commits, and responds after both have committed', () => {
    const [one, term] = joint()
    for (const from of ['n4', 'n2']) one.hear(from, matches(term, 2))
    expect(answers(one)).toEqual([])
    one.elapse('reconfigure')
    expect(one.raft.configuration).toEqual({ voters: ['n1', 'n4', 'n5'], learners: [] })
    one.hear('n4', matches(term, 3))
    expect(answers(one)).toEqual([{ type: 'clientReply', serial: 1, result: true }])
  })

  it('is completed by the next leader after a leader change', () => {
    const one = server()
    const configuration = { voters: ['n1', 'n4', 'n5'], outgoing: ['n1', 'n2', 'n3'], learners: [] }
    one.hear('n5', appendEntries({ term: 1, entries: [{ index: 1, term: 1, command: null, configuration }] }))
    one.elapse('leaderSilence')
    one.elapse('election')
    for (const from of ['n2', 'n4']) one.hear(from, { type: 'preVoteReply', term: 1, voteGranted: true })
    for (const from of ['n2', 'n4']) one.hear(from, { type: 'requestVoteReply', term: 2, voteGranted: true })
    for (const from of ['n2', 'n4']) one.hear(from, matches(2, 2))
    one.elapse('reconfigure')
    expect(one.raft.configuration).toEqual({ voters: ['n1', 'n4', 'n5'], learners: [] })
  })
})
