import type { Asker } from '../conversation.js'
import type { Machine } from '../broker.js'
import { errors } from '../wire/errors.js'
import type { Request, Response } from '../wire/messages.js'
import { Member, type MemberRecord } from './member.js'

/** The state of a consumer group, with the names of Kafka. */
export type GroupState = 'Empty' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable'

/** A group, as it is stored when its leader has assigned the partitions. */
export interface GroupRecord {
  readonly generation: number
  readonly type: string
  readonly protocol: string
  readonly leader: string
  readonly members: readonly MemberRecord[]
}

/** How a request names its member. */
interface Named {
  readonly member: string
  readonly instance: string | null
}

/** The parts of the coordinator that a group uses. */
interface Site {
  readonly machine: Machine
  /** `group.initial.rebalance.delay.ms`. */
  readonly rebalanceDelay: number
  /** Stores the group. Resolves to false if another broker has become the coordinator. */
  save(record: GroupRecord): Promise<boolean>
}

/**
 * A consumer group. When members come or go, all members join again. Then the leader, which is one of them, assigns the partitions, and the next generation
 * begins.
 */
export class Group {
  state: GroupState = 'Empty'
  generation = 0
  type = ''
  protocol = ''
  leader = ''
  readonly members = new Map<string, Member>()
  /** IDs of clients that have not joined yet. */
  private readonly promised = new Set<string>()
  /** The time until which the group waits for members. */
  private waitsUntil = 0
  /** Until the first generation begins, each new member extends the wait, up to this time. */
  private extendsUntil = 0
  private hasNewMember = false
  private timer: { readonly at: number; close(): unknown } | undefined
  private isOver = false

  constructor(
    readonly id: string,
    private readonly site: Site,
    record?: GroupRecord,
  ) {
    if (record === undefined) return
    const { members, ...rest } = record
    Object.assign(this, rest)
    this.state = members.length > 0 ? 'Stable' : 'Empty'
    for (const { assignment, ...one } of members) {
      const member = Object.assign(new Member(one), { assignment })
      this.members.set(one.id, member)
      this.alive(member)
    }
  }

  async join(request: Request<'JoinGroup'>, asker: Asker, version: number): Promise<Response<'JoinGroup'>> {
    const { member: given, instance, protocols, type, sessionTimeout } = request
    const id = given || this.newId(instance ?? asker.clientId)
    const replaced = given === '' ? this.staticMember(instance) : undefined
    const refused = (error: number) => ({ error, generation: -1, member: id })
    const others = [...this.members.values()].filter((one) => one.id !== id && one !== replaced)
    if (protocols.length === 0 || (others.length > 0 && !this.isCompatible(others, request)))
      return refused(errors.INCONSISTENT_GROUP_PROTOCOL)
    if (given === '' && instance === null && version >= 4) {
      this.promised.add(id)
      this.site.machine.after(sessionTimeout, () => {
        if (this.promised.delete(id)) this.review()
      })
      return refused(errors.MEMBER_ID_REQUIRED)
    }
    const known = this.members.get(id)
    const error = given === '' || this.promised.delete(id) ? errors.NONE : this.errorOfName(request)
    if (error !== errors.NONE) return refused(error)
    const { clientId, address } = asker
    const rebalanceTimeout = request.rebalanceTimeout < 0 ? sessionTimeout : request.rebalanceTimeout
    const record = {
      id,
      clientId,
      address,
      sessionTimeout,
      rebalanceTimeout,
      protocols,
      ...(instance !== null && { instance }),
    }
    const isUnchanged = known?.hasSameProtocols(record) === true
    const member = known ?? new Member(record)
    member.record = record
    this.members.set(id, member)
    this.type = type
    if (replaced !== undefined) {
      const { leader } = this
      this.replace(replaced, member)
      if (this.state === 'Stable' && this.chosenProtocol() === this.protocol) {
        this.alive(member)
        if (!(await this.site.save(this.record()))) return refused(errors.NOT_COORDINATOR)
        // With the old ID of the leader, a restarted leader does not assign the partitions again.
        return { ...this.joined(member), leader, members: [] }
      }
    }
    if (
      isUnchanged &&
      (this.state === 'CompletingRebalance' || (this.state === 'Stable' && id !== this.leader))
    ) {
      this.alive(member)
      return this.joined(member)
    }
    member.joining?.(refused(errors.REBALANCE_IN_PROGRESS))
    return new Promise((resolve) => {
      member.joining = resolve
      // A member that waits for others cannot send heartbeats.
      member.deadline = Infinity
      this.hasNewMember ||= known === undefined && replaced === undefined
      this.rebalance(known === undefined ? `${id} has joined` : `${id} has joined again`)
    })
  }

  async sync(request: Request<'SyncGroup'>): Promise<Response<'SyncGroup'>> {
    const { member: id, generation, assignments } = request
    const error = this.check(request)
    if (error !== errors.NONE) return { error }
    if ((request.type ?? this.type) !== this.type || (request.protocol ?? this.protocol) !== this.protocol)
      return { error: errors.INCONSISTENT_GROUP_PROTOCOL }
    const member = this.members.get(id)!
    member.syncsUntil = Infinity
    if (this.state === 'PreparingRebalance') return { error: errors.REBALANCE_IN_PROGRESS }
    if (this.state === 'Stable') return this.assigned(member)
    const answer = new Promise<Response<'SyncGroup'>>((resolve) => (member.syncing = resolve))
    // A member that waits for the leader cannot send heartbeats.
    member.deadline = Infinity
    if (id === this.leader) {
      for (const one of this.members.values())
        one.assignment = assignments.find((given) => given.member === one.id)?.assignment ?? ''
      const isSaved = await this.site.save(this.record())
      if (this.state === 'CompletingRebalance' && this.generation === generation) {
        if (isSaved) this.state = 'Stable'
        for (const one of this.members.values())
          this.endSync(one, isSaved ? this.assigned(one) : { error: errors.NOT_COORDINATOR })
      }
    }
    return answer
  }

  heartbeat(request: Request<'Heartbeat'>): number {
    const error = this.check(request)
    return error === errors.NONE && this.state === 'PreparingRebalance' ? errors.REBALANCE_IN_PROGRESS : error
  }

  /** Returns the error for a member that commits an offset. While others join, members may still commit finished work. */
  errorOfCommit(request: Named & { readonly generation: number }): number {
    if (request.generation < 0 && this.members.size === 0) return errors.NONE
    const error = this.check(request)
    return error === errors.NONE && this.state === 'CompletingRebalance'
      ? errors.REBALANCE_IN_PROGRESS
      : error
  }

  /** Removes a member. An administrator may name a static member by its instance alone. */
  leave({ member: given, instance }: Named): number {
    const id = given || (this.staticMember(instance)?.id ?? '')
    if (this.promised.delete(id)) return errors.NONE
    const error = this.errorOfName({ member: id, instance })
    if (error !== errors.NONE) return error
    this.remove(this.members.get(id)!)
    this.lost(`${id} has left`)
    return errors.NONE
  }

  /** Stops the timers, because another broker is the coordinator now. */
  close(): void {
    this.isOver = true
    this.timer?.close()
    for (const { joining, syncing } of this.members.values()) {
      joining?.({ error: errors.NOT_COORDINATOR })
      syncing?.({ error: errors.NOT_COORDINATOR })
    }
  }

  record(): GroupRecord {
    const { generation, type, protocol, leader } = this
    const members = [...this.members.values()].map(({ record, assignment }) => ({ ...record, assignment }))
    return { generation, type, protocol, leader, members }
  }

  /** Returns the error for a member that acts in a generation. The request shows that the member is alive. */
  private check(request: Named & { readonly generation: number }): number {
    const error = this.errorOfName(request)
    if (error !== errors.NONE) return error
    if (request.generation !== this.generation) return errors.ILLEGAL_GENERATION
    const member = this.members.get(request.member)!
    if (member.joining === undefined && member.syncing === undefined) this.alive(member)
    return errors.NONE
  }

  private errorOfName({ member, instance }: Named): number {
    const found = instance === null ? this.members.get(member) : this.staticMember(instance)
    if (found === undefined) return errors.UNKNOWN_MEMBER_ID
    return found.id === member ? errors.NONE : errors.FENCED_INSTANCE_ID
  }

  private staticMember(instance: string | null): Member | undefined {
    return [...this.members.values()].find(({ record }) => record.instance === instance)
  }

  /** Gives the place of a static member to the client that has joined with its instance (KIP-345). */
  private replace(old: Member, next: Member): void {
    this.remove(old, errors.FENCED_INSTANCE_ID)
    next.assignment = old.assignment
    if (this.leader === old.id) this.leader = next.id
  }

  /** Each member votes for the first of its protocols that all members support. */
  private chosenProtocol(): string {
    const all = [...this.members.values()]
    const votes = all.map(
      ({ record }) => record.protocols.find(({ name }) => all.every((one) => one.supports(name)))!.name,
    )
    const count = (name: string): number => votes.filter((one) => one === name).length
    return votes.reduce((best, name) => (count(name) > count(best) ? name : best))
  }

  /** Answers a member that waits for its partitions, and renews its session. */
  private endSync(member: Member, response: Response<'SyncGroup'>): void {
    const { syncing } = member
    if (syncing === undefined) return
    member.syncing = undefined
    this.alive(member)
    syncing(response)
  }

  /** The longest time for which a member lets the others wait, ms. */
  private get rebalanceTimeout(): number {
    return Math.max(...[...this.members.values()].map(({ record }) => record.rebalanceTimeout))
  }

  private newId(prefix: string): string {
    const random = Array.from({ length: 4 }, () =>
      Math.floor(this.site.machine.random() * 2 ** 16)
        .toString(16)
        .padStart(4, '0'),
    )
    return `${prefix}-${random.join('')}`
  }

  private isCompatible(others: readonly Member[], { type, protocols }: Request<'JoinGroup'>): boolean {
    return type === this.type && protocols.some(({ name }) => others.every((one) => one.supports(name)))
  }

  private rebalance(why: string): void {
    const now = this.site.machine.uptime()
    const longest = this.rebalanceTimeout
    if (this.state !== 'PreparingRebalance') {
      const isFirst = this.state === 'Empty'
      this.site.machine.log(`group ${this.id} prepares to rebalance: ${why}`)
      for (const member of this.members.values()) {
        this.endSync(member, { error: errors.REBALANCE_IN_PROGRESS })
        member.syncsUntil = Infinity
      }
      this.state = 'PreparingRebalance'
      this.extendsUntil = isFirst ? now + longest : 0
      this.waitsUntil = now + (isFirst ? Math.min(this.site.rebalanceDelay, longest) : longest)
      this.hasNewMember = false
    }
    this.review()
  }

  /** Begins the next generation if all members have joined or the time is over, and removes members whose session has ended. */
  private review(): void {
    if (this.isOver) return
    const now = this.site.machine.uptime()
    const all = [...this.members.values()]
    if (this.state === 'PreparingRebalance') {
      const isLate = now >= this.waitsUntil
      const isFirst = this.extendsUntil > 0
      if (isFirst && isLate && this.hasNewMember && now < this.extendsUntil) {
        this.hasNewMember = false
        this.waitsUntil = Math.min(now + this.site.rebalanceDelay, this.extendsUntil)
      } else if (
        isLate ||
        (!isFirst && this.promised.size === 0 && all.every(({ joining }) => joining !== undefined))
      )
        return this.begin()
    }
    const dead = all.filter(({ deadline, syncsUntil }) => Math.min(deadline, syncsUntil) <= now)
    for (const member of dead) this.remove(member)
    if (dead.length > 0) this.lost(`no heartbeat from ${dead.map(({ id }) => id).join(', ')}`)
    else this.schedule()
  }

  private begin(): void {
    const now = this.site.machine.uptime()
    // A static member stays until its session ends.
    for (const member of this.members.values())
      if (member.joining === undefined && (member.record.instance === undefined || member.deadline <= now))
        this.remove(member)
    this.extendsUntil = 0
    const all = [...this.members.values()]
    if (all.length === 0) return this.empty()
    const joined = all.filter(({ joining }) => joining !== undefined)
    const until = now + this.rebalanceTimeout
    if (joined.length === 0) {
      this.waitsUntil = until + 1
      return this.schedule()
    }
    this.generation++
    if (!joined.some(({ id }) => id === this.leader)) this.leader = joined[0].id
    this.protocol = this.chosenProtocol()
    this.state = 'CompletingRebalance'
    this.site.machine.log(`group ${this.id} begins generation ${this.generation} with ${all.length} members`)
    for (const member of all) {
      const { joining } = member
      member.joining = undefined
      member.syncsUntil = until
      this.alive(member)
      joining?.(this.joined(member))
    }
  }

  private joined({ id }: Member): Response<'JoinGroup'> {
    const { generation, type, protocol, leader } = this
    const all = id === leader ? [...this.members.values()] : []
    const members = all.map((one) => ({
      member: one.id,
      instance: one.record.instance ?? null,
      metadata: one.metadataOf(protocol),
    }))
    return { generation, type, protocol, leader, member: id, members }
  }

  private assigned({ assignment }: Member): Response<'SyncGroup'> {
    return { type: this.type, protocol: this.protocol, assignment }
  }

  private alive(member: Member): void {
    member.deadline = this.site.machine.uptime() + member.record.sessionTimeout
    this.schedule()
  }

  private remove(member: Member, error: number = errors.UNKNOWN_MEMBER_ID): void {
    this.members.delete(member.id)
    member.joining?.({ error })
    member.syncing?.({ error })
  }

  private lost(why: string): void {
    if (this.members.size > 0) this.rebalance(why)
    else this.empty()
  }

  private empty(): void {
    this.site.machine.log(`group ${this.id} is empty`)
    this.state = 'Empty'
    this.generation++
    void this.site.save(this.record())
  }

  /** Sets a timer for the next deadline. A heartbeat does not change it: a timer that fires early is set again. */
  private schedule(): void {
    const deadlines = [...this.members.values()].map(({ deadline, syncsUntil }) =>
      Math.min(deadline, syncsUntil),
    )
    if (this.state === 'PreparingRebalance') deadlines.push(this.waitsUntil)
    const at = Math.min(...deadlines)
    if (at === Infinity || (this.timer !== undefined && this.timer.at <= at)) return
    this.timer?.close()
    // Whole ms, because a timer may fire a rounding error before the deadline.
    const left = Math.ceil(Math.max(0, at - this.site.machine.uptime()))
    const timer = this.site.machine.after(left, () => {
      this.timer = undefined
      this.review()
    })
    this.timer = { at, close: () => timer.close() }
  }
}
