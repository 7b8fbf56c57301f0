import type { Disk } from 'seedbed'
import { steppedDown } from './errors.js'
import type { Message, Position } from './messages.js'
import type { Entry, Oplog } from './oplog.js'
import type { Change } from './store.js'
import { shown } from './values.js'
import { first, Signal, type Steps, type Wait } from './steps.js'

/** Settings of a replica set, with MongoDB's names and units. */
export interface ReplicaSetSettings {
  readonly electionTimeoutMillis: number
  readonly heartbeatIntervalMillis: number
}

/** The functions of the node that a member uses. */
export interface Machine {
  readonly name: string
  readonly disk: Disk
  send(to: string, message: Message): void
  now(): number
  random(): number
  after(ms: number, act: () => void): { close(): unknown }
  log(text: string): void
  /** Tells checks that changes have been written. */
  committed(changes: readonly Change[]): void
}

/** The state of another member, as far as the primary knows it. */
interface Follower {
  /** The number of entries that the member has on its disk. */
  length: number
  /** The number of entries that were sent to it. */
  sent: number
  /** The time of its last answer, ms. */
  heard: number
  /** The time of the last message that it has not answered, ms. */
  asked: number | undefined
}

/** The file with the term and the vote in it. */
const FILE = 'election'
/** A message without an answer is sent again after this time, ms. */
const AGAIN = 200
/** The time after which the others learn which entries a majority has, unless another message tells them, ms. */
const NEWS = 20

/** A member of a replica set: it elects a primary with the others, and replicates the primary's oplog. */
export class Member {
  role: 'primary' | 'secondary' = 'secondary'
  term = 0
  /** The name of the primary, if it is known. */
  primary: string | undefined
  /** The number of entries that a majority has on disk. No election can lose them. */
  committed = 0
  /** The role or the primary has changed. */
  readonly changed = new Signal()
  /** How often that has happened. */
  changes = 0
  /** A member has more entries on its disk, or a majority has them. */
  readonly advanced = new Signal()
  /** Called when this member is no longer the primary. */
  lost: () => void = () => {}
  private vote: string | undefined
  private heard = 0
  private election:
    | { readonly term: number; readonly dryRun: boolean; readonly votes: Set<string> }
    | undefined
  private readonly followers = new Map<string, Follower>()
  /** Whether the others will soon learn which entries a majority has. */
  private hasNews = false

  constructor(
    private readonly machine: Machine,
    readonly members: readonly string[],
    private readonly oplog: Oplog,
    private readonly settings: ReplicaSetSettings,
  ) {}

  start(): void {
    const [saved] = this.machine.disk.recover<{ readonly term: number; readonly vote: string | null }>(FILE)
    this.term = saved?.term ?? 0
    this.vote = saved?.vote ?? undefined
    this.heard = this.machine.now()
    if (this.members.length === 1) return this.elect(false)
    // A new set has no primary: its first member becomes one.
    if (this.oplog.length === 0 && this.members[0] === this.machine.name) this.elect(true)
    this.watch()
  }

  /** Writes changes as the primary. Returns their position in the oplog. */
  write(changes: Entry['changes'], retry?: Entry['retry']): number {
    this.oplog.write({ term: this.term, at: this.machine.now(), changes, ...(retry && { retry }) })
    if (changes.length > 0) this.machine.committed(changes)
    return this.oplog.length
  }

  /** Writes changes that bring back saved data, as the primary. */
  restore(changes: Entry['changes']): void {
    this.oplog.write({ term: this.term, at: this.machine.now(), changes, isRestore: true })
  }

  /** Waits until enough members have the entry at `position` on disk. Returns false at the time limit. */
  *replicated(
    position: number,
    members: number | 'majority',
    deadline: Wait | undefined,
    isOver: () => boolean,
  ): Steps<boolean> {
    const { term } = this
    this.flush()
    const isDone = (): boolean =>
      members === 'majority'
        ? this.committed >= position
        : this.lengths().filter((length) => length >= position).length >= members
    for (;;) {
      // The role comes first: a new primary may have committed another entry at this position.
      if (this.role !== 'primary' || this.term !== term) throw steppedDown()
      if (isDone()) return true
      if (isOver()) return false
      yield first(this.advanced.wait, this.changed.wait, ...(deadline ? [deadline] : []))
    }
  }

  /** Makes everything written so far safe. */
  flush(): void {
    this.oplog.flush()
    if (this.role === 'primary') this.advance()
  }

  /** Sends new entries to the other members. Called at the end of each event. */
  replicate(): void {
    if (this.role !== 'primary') return
    for (const [name, follower] of this.followers)
      if (follower.sent < this.oplog.length && follower.asked === undefined) this.send(name, follower)
  }

  /** Hands its role to the member with the most entries. */
  stepDown(): void {
    if (this.role !== 'primary') return
    const [next] = [...this.followers].sort(([, a], [, b]) => b.length - a.length)
    this.machine.log('steps down')
    this.follow(this.term, undefined)
    if (next !== undefined) this.machine.send(next[0], { type: 'take over', term: this.term })
  }

  receive(message: Message, from: string): void {
    if (message.term > this.term && !(message.type === 'vote request' && message.dryRun))
      this.follow(message.term, undefined)
    switch (message.type) {
      case 'vote request':
        return this.voteFor(from, message)
      case 'vote':
        return this.counted(from, message)
      case 'oplog':
        return this.copied(from, message)
      case 'progress':
      case 'other history':
        return this.answered(from, message)
      case 'take over':
        return this.elect(false)
    }
  }

  private voteFor(candidate: string, { term, last, dryRun }: Message & { type: 'vote request' }): void {
    const own = this.last
    const isUpToDate = last.term > own.term || (last.term === own.term && last.length >= own.length)
    const isFree = dryRun
      ? term > this.term
      : term === this.term && [undefined, candidate].includes(this.vote)
    const granted = isUpToDate && isFree
    if (granted && !dryRun) this.save(term, candidate)
    this.machine.send(candidate, { type: 'vote', term: this.term, asked: term, granted, dryRun })
  }

  private counted(from: string, { asked, granted, dryRun }: Message & { type: 'vote' }): void {
    const { election } = this
    if (!granted || election?.term !== asked || election.dryRun !== dryRun) return
    election.votes.add(from)
    this.count()
  }

  private count(): void {
    const { term, dryRun, votes } = this.election!
    if (votes.size <= this.members.length / 2) return
    this.election = undefined
    if (dryRun) return this.elect(false)
    this.machine.log(`elected primary in term ${term}`)
    this.role = 'primary'
    this.primary = this.machine.name
    const now = this.machine.now()
    for (const name of this.others)
      this.followers.set(name, { length: 0, sent: this.oplog.length, heard: now, asked: undefined })
    // Earlier entries count as committed when a majority has an entry of this term.
    this.write([])
    this.flush()
    this.announce()
    if (this.others.length > 0) this.beat()
  }

  /** Asks the other members for their votes. A dry run first finds out whether it can win, because a new term ends the role of the primary. */
  private elect(dryRun: boolean): void {
    const term = this.term + 1
    if (!dryRun) this.save(term, this.machine.name)
    this.election = { term, dryRun, votes: new Set([this.machine.name]) }
    for (const name of this.others)
      this.machine.send(name, { type: 'vote request', term, last: this.last, dryRun })
    this.count()
  }

  /** Calls an election if there has been no message of a primary for too long. */
  private watch(): void {
    const patience = this.settings.electionTimeoutMillis * (1 + 0.15 * this.machine.random())
    const since = this.machine.now() - this.heard
    if (this.role === 'secondary' && since >= this.settings.electionTimeoutMillis) {
      this.elect(true)
      this.heard = this.machine.now()
      this.machine.after(patience, () => this.watch())
    } else this.machine.after(this.role === 'secondary' ? patience - since : patience, () => this.watch())
  }

  /** Sends heartbeats, and steps down when a majority does not answer. */
  private beat(): void {
    if (this.role !== 'primary') return
    const now = this.machine.now()
    const near = [...this.followers.values()].filter(
      ({ heard }) => now - heard < this.settings.electionTimeoutMillis,
    )
    if (near.length + 1 <= this.members.length / 2) {
      this.machine.log('steps down: it cannot reach a majority')
      return this.follow(this.term, undefined)
    }
    for (const [name, follower] of this.followers) this.send(name, follower)
    const { heartbeatIntervalMillis, electionTimeoutMillis } = this.settings
    // With a short election timeout, members report more often.
    this.machine.after(Math.min(heartbeatIntervalMillis, electionTimeoutMillis / 2), () => this.beat())
  }

  private send(name: string, follower: Follower): void {
    const now = this.machine.now()
    const length = Math.min(follower.sent, this.oplog.length)
    const previous = { term: this.oplog.termAt(length), length }
    const entries = this.oplog.after(length)
    this.machine.send(name, { type: 'oplog', term: this.term, previous, entries, committed: this.committed })
    follower.sent = this.oplog.length
    follower.asked = now
    this.machine.after(AGAIN, () => {
      if (this.role !== 'primary' || follower.asked !== now) return
      follower.asked = undefined
      follower.sent = follower.length
    })
  }

  private copied(from: string, { previous, entries, committed }: Message & { type: 'oplog' }): void {
    if (this.role === 'primary') return
    this.heard = this.machine.now()
    if (this.primary !== from) this.follow(this.term, from)
    const { oplog, term } = this
    if (previous.length > oplog.length || oplog.termAt(previous.length) !== previous.term)
      return this.machine.send(from, { type: 'other history', term, ends: oplog.ends() })
    let position = previous.length
    for (const entry of entries) {
      position++
      if (position <= oplog.length && oplog.termAt(position) === entry.term) continue
      if (position <= oplog.length) this.rollBack(position - 1)
      oplog.add(entry)
    }
    oplog.flush()
    this.committed = Math.max(this.committed, Math.min(committed, position))
    this.advanced.fire()
    this.machine.send(from, { type: 'progress', term, length: position })
  }

  private rollBack(position: number): void {
    const lost = this.oplog.truncate(position).filter(({ id }) => id !== undefined)
    const first = lost.slice(0, 3).map(({ op, ns, id }) => `${op} ${ns} ${shown(id)}`)
    const more = lost.length > 3 ? `, and ${lost.length - 3} more` : ''
    this.machine.log(`rollback of writes that the new primary does not have: ${first.join(', ')}${more}`)
  }

  private answered(from: string, message: Message & { type: 'progress' | 'other history' }): void {
    const follower = this.followers.get(from)
    if (this.role !== 'primary' || message.term !== this.term || follower === undefined) return
    follower.heard = this.machine.now()
    follower.asked = undefined
    if (message.type === 'progress') {
      follower.length = Math.max(follower.length, message.length)
      this.advance()
    } else {
      // The last entry that both have: two logs with an entry of the same term are equal up to it.
      const ends = new Map(this.oplog.ends())
      const common = message.ends.find(([term]) => ends.has(term))
      follower.sent = common === undefined ? 0 : Math.min(common[1], ends.get(common[0])!)
      this.send(from, follower)
    }
  }

  /** Finds which entries a majority has. */
  private advance(): void {
    const lengths = [...this.lengths()].sort((a, b) => b - a)
    const position = lengths[Math.floor(this.members.length / 2)]
    if (position > this.committed && this.oplog.termAt(position) === this.term) {
      this.committed = position
      if (this.others.length > 0 && !this.hasNews) {
        this.hasNews = true
        this.machine.after(NEWS, () => {
          this.hasNews = false
          if (this.role === 'primary')
            for (const [name, follower] of this.followers)
              if (follower.asked === undefined) this.send(name, follower)
        })
      }
    }
    this.advanced.fire()
  }

  private follow(term: number, primary: string | undefined): void {
    const wasPrimary = this.role === 'primary'
    if (term !== this.term) this.save(term, undefined)
    this.role = 'secondary'
    this.primary = primary
    this.election = undefined
    this.heard = this.machine.now()
    if (wasPrimary) this.lost()
    this.announce()
  }

  private announce(): void {
    this.changes++
    this.changed.fire()
  }

  private save(term: number, vote: string | undefined): void {
    this.term = term
    this.vote = vote
    this.machine.disk.replace(FILE, [{ term, vote: vote ?? null }])
    this.machine.disk.flush()
  }

  private lengths(): readonly number[] {
    return [this.oplog.safe, ...[...this.followers.values()].map(({ length }) => length)]
  }

  private get last(): Position {
    return { term: this.oplog.termAt(this.oplog.length), length: this.oplog.length }
  }

  private get others(): readonly string[] {
    return this.members.filter((name) => name !== this.machine.name)
  }
}
