import { complaintsIn } from '../complaints.js'
import { Data } from '../data/data.js'
import { grantsFor } from '../data/rights.js'
import type { Enrolment } from '../enrol.js'
import { isDenied, isReading, isSuccess } from '../operation.js'
import { adoptAccount } from '../other-accounts.js'
import { isShared } from '../roles.js'
import { collected, when } from '../rules.js'
import type { Exchange, Progress, Sender } from '../sender.js'
import type { User } from '../user.js'
import {
  type Change,
  columnsFor,
  insertionsFor,
  namesThing,
  setting,
  statesFor,
  type Stuck,
  suppliesFor,
} from './changes.js'
import { HINTS } from './hints.js'
import { fieldsFor, keysFor, workFor } from './observed.js'
import { EFFORT, Reached, refusalOf, stageOf } from './progress.js'
import { variationsFor } from './variations.js'

/**
 * The largest numbers of changes: for a writing route, for a reading one, of each kind for one that succeeds without writing, and for all. Then those of passes over the routes, of routes with one
 * refusal for which nothing has helped, and of promoted users.
 */
const MOST = { writing: 48, reading: 8, idle: 4, all: 1200, passes: 60, alike: 3, promoted: 5 }
/** The number of refusals for which all grants may be tried in vain: of those with status 403, and of those with each other status. */
const IN_VAIN = { forbidden: 4, other: 2 }

/** The search for one route. */
interface Search {
  readonly reached: Reached
  /** The changes that were tried, each with the refusal that it has followed. */
  readonly tried: Set<string>
  left: number
}

/** Changes a refused request, its user or the data, one thing at a time. A change that leads further is kept, and the others are undone. */
export class Feedback {
  private readonly searches = new Map<Progress, Search>()
  private left = MOST.all
  /** The routes for which nothing has helped, by their refusal. */
  private readonly stuck = new Map<string, Set<string>>()
  /** The refusals for which no grant has helped, with their status. */
  private readonly ungranted = new Map<string, number>()
  /** The user whose rows are changed next, and the number of users who have got a role. */
  private spare: User | undefined
  private promoted = 0

  constructor(
    private readonly sender: Sender,
    private readonly enrolment: Enrolment,
  ) {}

  /** Forgets the guards that nothing has passed, because there are new users. */
  forget(): void {
    this.stuck.clear()
  }

  /** Goes over routes as long as some succeed. The effort rises only when none does, so a row is inserted only if no route is left that could create it. */
  async reachAll(routes: readonly Progress[]): Promise<void> {
    // A change that has come too early may help now.
    for (const { tried } of this.searches.values()) tried.clear()
    for (let [pass, effort] = [0, EFFORT.values]; pass < MOST.passes && effort <= EFFORT.full; pass++) {
      let hasWritten = false
      for (const route of routes.filter(({ isDone }) => !isDone)) {
        const writes = !isReading(route.operation)
        if (effort > EFFORT.values && (hasWritten || !writes)) continue
        if ((await this.reach(route, effort)) && writes) hasWritten = true
      }
      effort = hasWritten ? EFFORT.values : effort + 1
    }
  }

  /** Returns whether the route has succeeded. */
  async reach(route: Progress, effort = EFFORT.full): Promise<boolean> {
    const { sender } = this
    const search = this.searchFor(route)
    const isNew = route.latest === undefined
    if (!isNew && (search.left <= 0 || isFinal(route.latest))) return false
    if (isNew || route.writes !== sender.writes) await sender.exchange(route)
    for (
      let current = route.latest;
      current !== undefined;
      current = await this.improve(route, search, current, effort)
    ) {
      if (isSuccess(current.answer)) {
        await this.accept(route, current)
        await sender.showNewRow(route)
        return true
      }
      search.reached.add(current)
    }
    return false
  }

  /** Takes note of a success. If the first one of a route has not changed the data, as with an update to the stored value, its request is varied until it does. */
  private async accept(route: Progress, first: Exchange): Promise<void> {
    const { sender } = this
    const mayWrite = !route.isDone && !route.isEnrolling && isShared(route.role)
    const idle = mayWrite && first.statements.length > 0 ? await this.withMoreWork(route, first) : first
    sender.accept(route, idle)
    if (mayWrite && route.role === 'create') await adoptAccount(sender, route, idle)
    if (!mayWrite || idle.changes.length > 0 || idle.statements.length === 0) return
    const data = await Data.of(sender.session)
    const stuck = { sender, route, refusal: idle, data }
    const writes = ({ answer, changes }: Exchange): boolean => isSuccess(answer) && changes.length > 0
    const kinds = [fieldsFor, columnsFor, variationsFor, suppliesFor]
    for (const change of kinds.flatMap((changesOf) => changesOf(stuck).slice(0, MOST.idle))) {
      const { next, isKept } = await this.tried(route, change, writes)
      if (isKept) return sender.accept(route, next!)
    }
  }

  /** Replaces `first` by a request that does more work, if there is one. Returns the request that stays. */
  private async withMoreWork(route: Progress, first: Exchange): Promise<Exchange> {
    const { sender } = this
    for (const change of workFor({ sender, route, refusal: first, data: await Data.of(sender.session) })) {
      const { next, isKept } = await this.tried(route, change, change.isFurther!, true)
      if (isKept) return next!
    }
    return first
  }

  /** A route without a refusal begins anew, as each sign-up and login does. */
  private searchFor(route: Progress): Search {
    const left = isReading(route.operation) ? MOST.reading : MOST.writing
    if (route.latest === undefined || !this.searches.has(route))
      this.searches.set(route, { reached: new Reached(), tried: new Set(), left })
    return this.searches.get(route)!
  }

  /** Returns the first changed request that gets further than a refusal. */
  private async improve(
    route: Progress,
    search: Search,
    refusal: Exchange,
    given: number,
  ): Promise<Exchange | undefined> {
    const { sender } = this
    const stage = stageOf(refusal)
    if (isFinal(refusal) || given === EFFORT.none) return undefined
    const stuck = { sender, route, refusal, data: await Data.of(sender.session) }
    const effort = this.effortFor(stuck, given)
    for await (const change of this.changesFor(stuck, effort)) {
      const key = `${stage} ${change.key}`
      if (search.tried.has(key) || (!change.isFree && search.left <= 0)) continue
      if (effort > EFFORT.hints) this.left--
      if (!change.isFree) search.left--
      search.tried.add(key)
      const { next, isKept } = await this.tried(
        route,
        change,
        (one) => change.isFurther?.(one) ?? search.reached.isFurther(one, refusal, change.aim),
      )
      if (isKept) return next
      if (next?.answer.status === 429) return undefined
    }
    if (effort > EFFORT.hints)
      this.stuck.set(stage, new Set(this.stuck.get(stage)).add(route.operation.route))
    return undefined
  }

  private effortFor(stuck: Stuck, given: number): number {
    const { route, refusal } = stuck
    if (this.left <= 0) return EFFORT.hints
    if (!isDenied(refusal.answer)) return given
    // A guard before all routes gives each of them the same answer.
    const alike = this.stuck.get(stageOf(refusal))?.size ?? 0
    if (refusal.statements.length === 0 && alike >= MOST.alike) return EFFORT.hints
    // Later routes need what a route creates, so its rights cannot wait.
    const mayWait =
      !route.user.isLoggedIn || route.isEnrolling || isReading(route.operation) || namesThing(stuck)
    return mayWait ? given : Math.max(given, EFFORT.values)
  }

  /** Sends a route after a change. Unless it gets further, the route, the users and the data are restored. */
  private async tried(
    route: Progress,
    change: Change,
    isFurther: (next: Exchange) => boolean,
    replacesLast = false,
  ): Promise<{ next: Exchange | undefined; isKept: boolean }> {
    const { sender, spare = route.user } = this
    const before = { ...route, corrections: new Map(route.corrections) }
    const restorers = [...sender.users, route.user, spare].map((user) => user.save())
    let next: Exchange | undefined
    const kept = await sender.session.attempt(async () => {
      next = (await change.apply()) ? await sender.exchange(route) : undefined
      return next && when(isFurther(next), next)
    }, replacesLast)
    if (kept === undefined) {
      Object.assign(route, before, { writes: sender.writes })
      for (const restore of restorers) restore()
    } else change.keep?.()
    return { next, isKept: kept !== undefined }
  }

  private async *changesFor(stuck: Stuck, effort: number): AsyncGenerator<Change> {
    const { route, refusal } = stuck
    const { answer, statements } = refusal
    const { status } = answer
    const isInvalid = complaintsIn(answer).length > 0 && !isDenied(answer) && statements.length === 0
    yield* collected(HINTS, { ...stuck, status })
    if (!route.isEnrolling && (status !== 404 || statements.length > 0)) yield* this.otherUsers(route)
    if (effort === EFFORT.hints) return yield* route.isEnrolling ? [] : suppliesFor(stuck)
    yield* this.credentials(stuck)
    if (route.role === 'login' && route.isEnrolling && !isInvalid)
      return yield* this.grants(stuck, route.user)
    yield* this.deeperChanges(stuck, effort, !route.isEnrolling && !isInvalid)
  }

  private *credentials(stuck: Stuck): Generator<Change> {
    const { route, refusal } = stuck
    if (isDenied(refusal.answer) && refusal.statements.length === 0 && !this.stuck.has(stageOf(refusal)))
      yield* keysFor(stuck)
    if (refusal.answer.status === 401 && route.user.isLoggedIn && route.role !== 'login')
      yield { key: 'new login', aim: false, apply: () => this.enrolment.logIn(route.user) }
  }

  private async *deeperChanges(stuck: Stuck, effort: number, mayNeedRights: boolean): AsyncGenerator<Change> {
    const { answer } = stuck.refusal
    if (!isDenied(answer)) yield* fieldsFor(stuck)
    yield* suppliesFor(stuck)
    yield* columnsFor(stuck)
    if (mayNeedRights && isDenied(answer)) yield* this.promotions(stuck)
    yield* insertionsFor(stuck, effort - EFFORT.rows)
    if (effort >= EFFORT.full) yield* statesFor(stuck)
    yield* variationsFor(stuck)
    // GraphQL and many services refuse a missing right with status 400 or 500.
    if (mayNeedRights && effort >= EFFORT.rights && answer.status !== 404 && !namesThing(stuck))
      yield* this.promotions(stuck)
  }

  private otherUsers(route: Progress): Change[] {
    return this.sender.users
      .filter((user) => user !== route.user && user.isLoggedIn)
      .reverse()
      .map((user) => ({ ...setting(route, `as ${user.label}`, { user }), isFree: true }))
  }

  /** Returns the changes that send a route as a seeded user, and then as one whose rows have other values. */
  private async *promotions(stuck: Stuck): AsyncGenerator<Change> {
    const { sender, enrolment, ungranted } = this
    const { route, refusal } = stuck
    const { status } = refusal.answer
    if (!route.user.isLoggedIn || isReading(route.operation)) return
    await enrolment.addSeeded()
    yield* this.otherUsers(route)
    const inVain = [...ungranted.values()].filter((one) => one === status).length
    const isHopeless =
      ungranted.has(refusalOf(refusal)) || inVain >= (status === 403 ? IN_VAIN.forbidden : IN_VAIN.other)
    if (isHopeless || this.promoted >= MOST.promoted) return
    const user = (this.spare ??=
      (await enrolment.join(`promoted user ${this.promoted + 1}`)) ??
      sender.users.findLast(({ isLoggedIn }) => isLoggedIn) ??
      route.user)
    yield* this.grants({ ...stuck, data: await Data.of(sender.session) }, user)
    ungranted.set(refusalOf(refusal), status)
  }

  private grants({ route, refusal, data }: Stuck, user: User): Change[] {
    const { sender, enrolment } = this
    const statements = [...refusal.statements, ...(enrolment.lastLogin?.statements ?? [])]
    return grantsFor({ data, values: sender.values, user }, statements, refusal.answer.text).map(
      (grant, position) => ({
        key: `grant ${position} to ${user.label}`,
        aim: false,
        isFree: true,
        async apply() {
          if (!(await grant.apply())) return false
          // A token may contain the role.
          if (!route.isEnrolling) await enrolment.logIn(user)
          route.user = user
          return true
        },
        keep: () => {
          if (route.isEnrolling) return
          if (!sender.users.includes(user)) sender.users.push(user)
          // Another role would take this one away.
          if (!grant.isFlag) [this.spare, this.promoted] = [undefined, this.promoted + 1]
        },
      }),
    )
  }
}

/** Returns whether no other request can help: against a rate limit, a wrong method, or a service that is down. */
const isFinal = (exchange: Exchange | undefined): boolean =>
  exchange !== undefined && ([0, 405, 429].includes(exchange.answer.status) || exchange.answer.status > 500)
