import type { Env, NodeId, Process } from 'seedbed'
import { asRaft } from 'seedbed/protocols/raft'

interface Entry {
  t: number
  op: { client: NodeId; serial: number; input: any }
}

/** The mistakes that `studentsRaft` can make. */
export type Mistake = 'votes-twice' | 'commits-old-terms' | 'leader-rewrites-its-log' | 'applies-too-much'

/**
 * A Raft of Figure 2 as a student would write it, without any class of this package: other names for its fields, states in
 * capitals, a log that begins with a placeholder and is copied whenever it changes. It keeps nothing on disk.
 */
export class StudentsRaft implements Process {
  state: 'FOLLOWER' | 'CANDIDATE' | 'LEADER' = 'FOLLOWER'
  term = 0
  vote: NodeId | null = null
  entries: (Entry | null)[] = [null]
  committed = 0
  applied = 0
  /** The type of its requests for votes. */
  protected readonly request: string = 'requestVote'
  private next = new Map<NodeId, number>()
  private match = new Map<NodeId, number>()
  private votes = new Set<NodeId>()
  private store = new Map<string, any>()
  private answers = new Map<NodeId, { serial: number; result: any }>()

  constructor(
    private readonly env: Env,
    private readonly mistake?: Mistake,
  ) {}

  start() {
    this.waitForLeader()
  }

  timeout(name: string) {
    if (name === 'heartbeat') return this.replicate()
    if (this.state === 'LEADER') return
    this.state = 'CANDIDATE'
    this.term++
    this.vote = this.env.id
    this.votes = new Set([this.env.id])
    this.waitForLeader()
    this.tellAll(() => ({ type: this.request, last: this.last, lastTerm: this.termAt(this.last) }))
  }

  receive(message: any, from: NodeId) {
    if (message.term > this.term) {
      // A leader has no election timer running.
      if (this.state === 'LEADER') this.waitForLeader()
      this.term = message.term
      this.state = 'FOLLOWER'
      this.vote = null
    }
    if (message.type === 'clientRequest') return this.append(message, from)
    if (message.term < this.term) return
    if (message.type === this.request) this.answerCandidate(message, from)
    else if (message.type === 'vote') this.count(from)
    else if (message.type === 'appendEntries') this.follow(message, from)
    else if (message.type === 'appended') this.followerAnswered(message, from)
  }

  private get last() {
    return this.entries.length - 1
  }

  private termAt(index: number) {
    return this.entries[index]?.t ?? 0
  }

  private tellAll(message: (peer: NodeId) => object) {
    for (const peer of this.env.peers) this.env.send(peer, { term: this.term, ...message(peer) })
  }

  private waitForLeader() {
    this.env.setTimer('election', this.env.random('election').between(150, 300))
  }

  private answerCandidate({ last, lastTerm }: any, from: NodeId) {
    const own = this.termAt(this.last)
    const upToDate = lastTerm > own || (lastTerm === own && last >= this.last)
    const free = this.vote === null || this.vote === from || this.mistake === 'votes-twice'
    if (!upToDate || !free || this.state === 'LEADER') return
    this.vote = from
    this.waitForLeader()
    this.env.send(from, { type: 'vote', term: this.term })
  }

  private count(from: NodeId) {
    if (this.state !== 'CANDIDATE') return
    this.votes.add(from)
    if (!this.isMajority(this.votes.size)) return
    this.state = 'LEADER'
    for (const peer of this.env.peers) {
      this.next.set(peer, this.last + 1)
      this.match.set(peer, 0)
    }
    if (this.mistake === 'leader-rewrites-its-log' && this.last > 1) this.entries[1] = this.entries[2]!
    this.replicate()
  }

  private isMajority(servers: number) {
    return 2 * servers > this.env.peers.length + 1
  }

  private replicate() {
    if (this.state !== 'LEADER') return
    this.env.setTimer('heartbeat', 50)
    this.tellAll((peer) => {
      const previous = this.next.get(peer)! - 1
      const entries = this.entries.slice(previous + 1)
      return {
        type: 'appendEntries',
        previous,
        previousTerm: this.termAt(previous),
        entries,
        committed: this.committed,
      }
    })
  }

  private follow({ previous, previousTerm, entries, committed }: any, from: NodeId) {
    this.state = 'FOLLOWER'
    this.waitForLeader()
    const fits = previous <= this.last && this.termAt(previous) === previousTerm
    const upTo = previous + entries.length
    if (fits) {
      const conflict = entries.findIndex(
        (entry: Entry, i: number) => this.termAt(previous + 1 + i) !== entry.t,
      )
      if (conflict >= 0)
        this.entries = [...this.entries.slice(0, previous + 1 + conflict), ...entries.slice(conflict)]
      this.commit(Math.min(committed, upTo))
    }
    this.env.send(from, { type: 'appended', term: this.term, fits, previous, upTo })
  }

  private followerAnswered({ fits, previous, upTo }: any, from: NodeId) {
    if (this.state !== 'LEADER') return
    if (!fits) return void this.next.set(from, Math.max(1, Math.min(this.next.get(from)!, previous)))
    this.match.set(from, Math.max(this.match.get(from)!, upTo))
    this.next.set(from, this.match.get(from)! + 1)
    for (let index = this.last; index > this.committed; index--) {
      if (this.termAt(index) !== this.term && this.mistake !== 'commits-old-terms') break
      const holders = [...this.match.values()].filter((match) => match >= index).length
      if (this.isMajority(holders + 1)) return this.commit(index)
    }
  }

  private append({ client, serial, command }: any, from: NodeId) {
    if (this.state !== 'LEADER') return this.env.send(from, { type: 'notLeader', serial, leader: null })
    this.entries = [...this.entries, { t: this.term, op: { client, serial, input: command } }]
  }

  private commit(index: number) {
    this.committed = Math.max(this.committed, index)
    const end = this.mistake === 'applies-too-much' ? this.last : this.committed
    while (this.applied < end) {
      const { client, serial, input } = this.entries[++this.applied]!.op
      let answer = this.answers.get(client)
      if (answer === undefined || answer.serial < serial)
        this.answers.set(client, (answer = { serial, result: this.execute(input) }))
      if (this.state === 'LEADER' && answer.serial === serial)
        this.env.send(client, { type: 'clientReply', serial, result: answer.result })
    }
  }

  private execute({ f, key, value, from, to }: any) {
    const now = this.store.get(key) ?? null
    if (f === 'get') return now
    if (f === 'cas' && now !== from) return false
    if (f === 'delete') this.store.delete(key)
    else this.store.set(key, f === 'cas' ? to : value)
    return f === 'cas' ? true : null
  }
}

/** The accessors for the fields that the checks read. */
export const studentsFields = {
  role: (server: StudentsRaft) => server.state,
  currentTerm: (server: StudentsRaft) => server.term,
  log: (server: StudentsRaft) => server.entries,
  entry: ({ t, op }: Entry) => ({ term: t, command: op }),
  commitIndex: (server: StudentsRaft) => server.committed,
  lastApplied: (server: StudentsRaft) => server.applied,
}

/** Servers of this Raft, with a mistake or without. */
export const studentsRaft = (mistake?: Mistake) =>
  asRaft((env: Env) => new StudentsRaft(env, mistake), studentsFields)
