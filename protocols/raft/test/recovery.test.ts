import { run } from 'seedbed'
import type { RaftMessage, RaftOptions } from 'seedbed/protocols/raft'
import { compacting, streaming, reconfiguring } from '../options.js'
import { describe, expect, it } from 'vitest'
import type { Recovery, RecoveryReply } from '../messages.js'
import { lostDisks } from './lost-disks.js'
import { appendEntries, command, conflicts, entries, matches, OneServer, requestVote } from './one-server.js'

const OTHERS = ['n2', 'n3', 'n4', 'n5']
const asked = { type: 'recovery', term: 0, nonce: 7 } as const

/** A server n1 whose disk replaces a lost one. */
function admitted(options: Partial<RaftOptions> = {}): OneServer {
  const one = new OneServer({ preVote: false, ...options })
  one.admit()
  return one
}

/** The answers of some servers. Unless said otherwise, they are followers in term 3, and their logs end with entry 2 of term 2. */
type Answers = Record<string, Partial<RecoveryReply>>
const ALL: Answers = { n2: {}, n3: {}, n4: {}, n5: {} }

const isRecovering = (one: OneServer): boolean => one.timers.has('recovery')

/** Lets servers answer the present question, and returns its nonce. */
function answerOnce(one: OneServer, answers: Answers): number {
  const { nonce } = one.elapse('recovery')[0] as Recovery
  const usual = {
    term: 3,
    nonce,
    lastLogIndex: 2,
    lastLogTerm: 2,
    voters: ['n1', ...OTHERS],
    isSettled: false,
  }
  for (const [from, fields] of Object.entries(answers))
    one.hear(from, { type: 'recoveryReply', ...usual, ...fields })
  return nonce
}

function answer(one: OneServer, answers = ALL): OneServer {
  for (let i = 0; i < 3 && isRecovering(one); i++) answerOnce(one, answers)
  return one
}

const grants = (one: OneServer, request: RaftMessage): boolean =>
  one.hear('n3', request).some((reply) => 'voteGranted' in reply && reply.voteGranted)

describe('a Raft server that recovers from a lost disk', () => {
  it('does not vote, acknowledge entries or start elections until all other voters have responded', () => {
    const one = answer(admitted(), { n2: {}, n3: {}, n4: {} })
    expect(one.hear('n2', requestVote(4, 9, 3))).toEqual([])
    expect(one.hear('n2', appendEntries({ term: 3, entries: entries(1, 2) }))).toEqual([])
    expect(one.elapse('election')).toEqual([])
    expect(grants(answer(one), requestVote(4, 9, 3))).toBe(true)
  })

  it('resumes the recovery after a restart', () => {
    const one = admitted()
    one.restart()
    expect(one.hear('n2', requestVote(4, 9, 3))).toEqual([])
    expect(isRecovering(answer(one))).toBe(false)
  })

  it('ignores responses to an earlier recovery request', () => {
    const one = admitted()
    const nonce = answerOnce(one, {})
    one.admit()
    answer(one, Object.fromEntries(OTHERS.map((id) => [id, { nonce }])))
    expect(isRecovering(one)).toBe(true)
  })

  it('does not vote in the highest term that its peers reported, even after a restart', () => {
    const one = answer(admitted())
    one.restart()
    expect(grants(one, requestVote(3, 9, 3))).toBe(false)
  })

  it('votes only for a candidate whose log is as up to date as every reported log, even after a restart', () => {
    const one = answer(admitted(), { ...ALL, n4: { lastLogIndex: 5 } })
    expect(grants(one, requestVote(4, 4, 2))).toBe(false)
    one.restart()
    expect(grants(one, requestVote(5, 4, 2))).toBe(false)
    expect(grants(one, requestVote(6, 5, 2))).toBe(true)
  })

  it('starts no election until its log is as up to date as every reported log', () => {
    const one = answer(admitted())
    expect(one.elapse('election')).toEqual([])
    one.hold([2, 2], 3)
    expect(one.elapse('election')).toHaveLength(4)
  })

  it('ignores a TimeoutNow that was sent before the disk was lost', () => {
    expect(answer(admitted()).hear('n2', { type: 'timeoutNow', term: 3 })).toEqual([])
  })

  it('queries its peers twice, to learn of entries that commit during the first round', () => {
    const one = admitted()
    // After n2 has answered, the leader n3 commits entry 3 with it. n3 then loses its unflushed copy, and answers.
    answerOnce(one, ALL)
    answer(one, { ...ALL, n2: { lastLogIndex: 3 } })
    expect(grants(one, requestVote(4, 2, 2))).toBe(false)
  })
})

describe('a Raft server that recovers from a lost disk with dynamic membership', () => {
  const joint = { membership: 'joint', members: 3 } as const
  const voters = ['n1', 'n2', 'n3']

  it('does not elect itself if it was the only initial member', () => {
    const one = admitted({ ...joint, members: 1 })
    one.elapse('election')
    expect(one.raft.role).toBe('follower')
  })

  it('keeps waiting if only followers have reported the set of voters', () => {
    expect(isRecovering(answer(admitted(joint), { n2: { voters }, n3: { voters } }))).toBe(true)
  })

  it('waits for a voter that is missing in its list of servers', () => {
    expect(isRecovering(answer(admitted(joint), { ...ALL, n5: { voters: ['n1', 'n5', 'n6'] } }))).toBe(true)
  })

  it('finishes once a leader and all of its voters have responded', () => {
    const one = answer(admitted(joint), { n2: { voters }, n3: { voters } })
    expect(one.elapse('recovery')).toHaveLength(4)
    expect(isRecovering(answer(one, { n2: { voters, isSettled: true }, n3: { voters } }))).toBe(false)
  })

  it('keeps waiting if the set of voters comes from a deposed leader', () => {
    const answers = { n2: { voters, isSettled: true }, n3: { voters, term: 4 } }
    expect(isRecovering(answer(admitted(joint), answers))).toBe(true)
  })
})

describe('a Raft server that receives a recovery request from a peer with a lost disk', () => {
  it('resends the entries that the peer had acknowledged before the loss', () => {
    const one = new OneServer()
    const term = one.elect()
    one.hear('c1', command(1, { f: 'get', key: 'x' }))
    one.hear('n2', matches(term, 1))
    one.hear('n2', asked)
    expect(one.hear('n2', conflicts(term, 1, 1))).toMatchObject([{ entries: [{ index: 1 }] }])
  })

  it('flushes its log before it reports its last index', () => {
    const one = new OneServer({ diskWriteDelay: 10 })
    one.elect()
    one.hear('c1', command(1, { f: 'get', key: 'x' }))
    expect(one.hear('n2', asked)).toMatchObject([{ lastLogIndex: 1 }])
    expect(one.effects[0]).toEqual({ flushed: true })
  })

  it('reports its configuration as settled only if it is a voter, and has committed the configuration and an entry of its term', () => {
    const one = new OneServer({ membership: 'single', members: 3 })
    const isSettled = () => (one.hear('n5', asked)[0] as RecoveryReply).isSettled
    const commit = (index: number) => ['n2', 'n3'].forEach((id) => one.hear(id, matches(1, index)))
    const remove = (serial: number, id: string) =>
      one.hear('c1', { type: 'changeMembership', client: 'c1', serial, remove: [id] })
    const steps = [one.elect, () => commit(1), () => remove(1, 'n3'), () => commit(2)]
    const found = [...steps, () => (remove(2, 'n1'), commit(3))].map((step) => (step.call(one), isSettled()))
    expect(found).toEqual([false, true, false, true, false])
  })

  it.each([
    ['only committed entries if it can no longer become a candidate', 2, 2],
    ['all entries until its removal is committed', 1, 3],
  ])('reports %s', (_, leaderCommit, lastLogIndex) => {
    const one = new OneServer({ membership: 'single', members: 3 })
    const log = entries(1, 1, 1, 1)
    log[1] = { ...log[1], configuration: { voters: ['n2', 'n3'], learners: ['n1'] } }
    one.hear('n2', appendEntries({ term: 1, entries: log, leaderCommit }))
    expect(one.hear('n2', asked)).toMatchObject([{ lastLogIndex }])
  })

  it('does not report its configuration as settled while it is a follower', () => {
    const one = new OneServer()
    one.hear('n5', appendEntries({ term: 1, entries: entries(1, 1), leaderCommit: 1 }))
    expect(one.hear('n2', asked)).toMatchObject([{ isSettled: false }])
  })
})

describe('a Raft cluster in which one server repeatedly loses its disk', () => {
  // Without `admitted`, each of these seeds violates an invariant.
  it.each([
    ['snapshots', 3, compacting, [7, 8, 18, 26]],
    ['leases and pipelines', 3, streaming, [18, 26]],
    ['changing members', 4, { ...reconfiguring, preVote: true }, [6, 22, 29]],
  ])('stays linearizable and recovers, with %s', async (_, servers, options, seeds) => {
    const scenario = lostDisks(servers, options, 4)
    for (const seed of seeds)
      expect(await run(scenario, { seed })).toMatchObject({ verdict: 'pass', violations: [] })
  })
})
