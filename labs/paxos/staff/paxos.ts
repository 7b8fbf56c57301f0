import type { Env } from 'seedbed'

export interface Proposal {
  ballot: number
  value: unknown
}

export type Message =
  | { type: 'prepare'; ballot: number }
  | { type: 'promise'; ballot: number; accepted: Proposal | null }
  | { type: 'accept'; ballot: number; value: unknown }
  | { type: 'accepted'; ballot: number; value: unknown }

type MessageOf<T> = Extract<Message, { type: T }>

export class Paxos {
  // As an acceptor.
  promised = 0
  accepted: Proposal | null = null
  // As a proposer.
  ballot = 0
  proposal: unknown
  promises = new Map<string, Proposal | null>()
  // As a learner.
  votes = new Map<number, Set<string>>()
  chosen: unknown = null
  waiting: ((answer: unknown) => void)[] = []

  constructor(protected readonly env: Env<Message>) {}

  start() {
    const [saved] = this.env.disk.recover<object>('paxos')
    Object.assign(this, saved)
  }

  persist() {
    const { promised, accepted, ballot } = this
    this.env.disk.replace('paxos', [{ promised, accepted, ballot }])
    this.env.disk.flush()
  }

  isMajority(servers: number) {
    return servers > (this.env.peers.length + 1) / 2
  }

  serve({ value }: { value: unknown }): unknown {
    if (this.chosen !== null) return { chosen: this.chosen }
    this.proposal = value
    this.prepare()
    return new Promise((answer) => this.waiting.push(answer))
  }

  /** Ballots of different servers are different: the remainder is the number of the server. */
  nextBallot() {
    const ids = [this.env.id, ...this.env.peers].sort()
    const round = Math.floor(Math.max(this.ballot, this.promised) / ids.length) + 1
    return round * ids.length + ids.indexOf(this.env.id)
  }

  prepare() {
    this.ballot = this.nextBallot()
    this.promised = this.ballot
    this.persist()
    this.promises = new Map([[this.env.id, this.accepted]])
    for (const peer of this.env.peers) this.env.send(peer, { type: 'prepare', ballot: this.ballot })
    this.env.setTimer('retry', this.env.random('retry').int(100, 400))
  }

  timeout(_name: string) {
    if (this.chosen === null) this.prepare()
  }

  receive(message: Message, from: string) {
    if (message.type === 'prepare') this.onPrepare(message, from)
    if (message.type === 'promise') this.onPromise(message, from)
    if (message.type === 'accept') this.onAccept(message)
    if (message.type === 'accepted') this.onAccepted(message, from)
  }

  onPrepare({ ballot }: MessageOf<'prepare'>, from: string) {
    if (ballot < this.promised) return
    this.promised = ballot
    this.persist()
    this.env.send(from, { type: 'promise', ballot, accepted: this.accepted })
  }

  onPromise({ ballot, accepted }: MessageOf<'promise'>, from: string) {
    // A restarted proposer has lost its promises and the value of its last ballot.
    if (this.promises.size === 0) return
    if (ballot !== this.ballot || this.isMajority(this.promises.size)) return
    this.promises.set(from, accepted)
    if (this.isMajority(this.promises.size)) this.propose()
  }

  propose() {
    const value = this.valueToPropose()
    for (const peer of this.env.peers) this.env.send(peer, { type: 'accept', ballot: this.ballot, value })
    this.onAccept({ type: 'accept', ballot: this.ballot, value })
  }

  /** The value with the highest ballot that somebody in the majority has accepted, or else the own one. */
  valueToPropose() {
    let latest: Proposal | null = null
    for (const accepted of this.promises.values())
      if (accepted !== null && (latest === null || accepted.ballot > latest.ballot)) latest = accepted
    return latest === null ? this.proposal : latest.value
  }

  onAccept({ ballot, value }: MessageOf<'accept'>) {
    if (ballot < this.promised) return
    this.promised = ballot
    this.accepted = { ballot, value }
    this.persist()
    for (const peer of this.env.peers) this.env.send(peer, { type: 'accepted', ballot, value })
    this.onAccepted({ type: 'accepted', ballot, value }, this.env.id)
  }

  onAccepted({ ballot, value }: MessageOf<'accepted'>, from: string) {
    const voters = this.votes.get(ballot) ?? new Set()
    this.votes.set(ballot, voters.add(from))
    if (this.isMajority(voters.size)) this.choose(value)
  }

  choose(value: unknown) {
    if (this.chosen !== null) return
    this.chosen = value
    for (const answer of this.waiting) answer({ chosen: value })
  }
}
