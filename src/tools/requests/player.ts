import type { Addresses } from './addresses.js'
import { adjust, NEXT_USERS } from './attempts.js'
import type { Built } from './builder.js'
import { Enrolment } from './enrol.js'
import { Feedback } from './feedback/feedback.js'
import { loginsOf } from './logins.js'
import { kindsOf, type Memory } from './memory.js'
import { isDenied, isReading, isSuccess, jsonIn, type Operation, plain } from './operation.js'
import { fieldNames, isEntry, type Role } from './roles.js'
import { decided } from './rules.js'
import { type Progress, Sender } from './sender.js'
import type { HttpAnswer, HttpRequest, RequestOptions, Session } from './source.js'
import type { User } from './user.js'
import type { Values } from './values.js'
import { SOLD_OUT } from './words/answers.js'
import { DESTINATION_KIND, SCARCE } from './words/fields.js'
import { CART, ENDS_LOGIN, LOGOUT } from './words/routes.js'

/** The largest numbers of requests for one route before feedback takes over: in a row, and in all. */
const [MOST_IN_A_ROW, MOST_TRIES] = [5, 8]
/** The largest numbers of passes over the routes that wait for others, and of new supplies. */
const [MOST_PASSES, MOST_RESTOCKS] = [50, 4]

const isCart = ({ operation }: Progress): boolean => CART.isIn(operation.path)

/** Sends each route until it succeeds. Names and links give the order and the first values; `Feedback` goes on with the routes that these do not reach. */
export class Player {
  readonly memory: Memory
  readonly values: Values
  readonly addresses: Addresses
  private readonly sender: Sender
  private readonly enrolment: Enrolment
  private readonly feedback: Feedback
  private restocks = 0

  constructor(
    session: Session,
    private readonly operations: readonly Operation[],
    options: RequestOptions,
  ) {
    const sender = (this.sender = new Sender(session, operations, options))
    this.memory = sender.memory
    this.values = sender.values
    this.addresses = sender.addresses
    this.enrolment = new Enrolment(sender, {
      send: (route, most) => this.send(route, most),
      insist: (route, effort) => this.feedback.reach(route, effort),
    })
    this.feedback = new Feedback(sender, this.enrolment)
  }

  get users(): User[] {
    return this.sender.users
  }

  locate(): Promise<void> {
    return this.addresses.locate(this.operations)
  }

  /** Leaves out a route that has succeeded in another way. */
  skip(operation: Operation): void {
    this.sender.routeOf(operation).isDone = true
  }

  /** Remembers a successful request that was not built here. */
  learn(...exchange: Parameters<Sender['learn']>): void {
    this.sender.learn(...exchange)
  }

  /** Gets two users, and those that the options and the examples name. */
  enrol(): Promise<void> {
    return this.enrolment.enrol()
  }

  /** Returns a variant of a written request that creates something with other unique values. */
  freshFor(operation: Operation, request: HttpRequest, user: User): HttpRequest[] {
    const route = this.sender.progressOf(operation, user)
    if (!['sign-up', 'create'].includes(route.role) || !operation.body?.type.includes('json')) return []
    const { body } = this.sender.builder.build({ ...route, isFresh: true }).request
    const isSame = JSON.stringify(jsonIn(request.body ?? '')) === body
    return isSame ? [] : [{ ...request, body, ...(user.isLoggedIn && { user: user.label }) }]
  }

  /** Sends all routes that have not succeeded yet. */
  async play(): Promise<void> {
    const { routes } = this.sender
    if (routes.every(({ isDone }) => isDone)) return
    await this.enrol()
    await this.write()
    if (await this.enrolment.discover()) {
      for (const route of routes) route.tries = 0
      await this.write()
    }
    for (const route of this.open('read')) await this.send(route)
    for (let round = 0; round < 2; round++)
      for (const route of this.open('create', 'update', 'finish', 'read'))
        if (this.isWorthRetrying(route, round)) await this.send(Object.assign(route, { isMinimal: false }), 2)
    await this.feedback.reachAll(this.open('create', 'update', 'finish', 'read'))
    // A service may keep logins in its memory, which is not restored.
    const rank = ({ operation: { path } }: Progress): number =>
      LOGOUT.isIn(path) || ENDS_LOGIN.test(path) ? 1 : -path.split('/').length
    for (const route of this.open('login', 'confirm', 'refresh', 'reset')) await this.send(route)
    for (const route of this.open('spoil').sort((a, b) => rank(a) - rank(b)))
      if (!(await this.send(route))) await this.feedback.reach(route)
    if (routes.some(({ latest }) => latest && isDenied(latest.answer) && !latest.built.request.user))
      loginsOf(this.sender.session).wasMissed = true
  }

  private open(...roles: Role[]): Progress[] {
    return roles.flatMap((role) => this.sender.routes.filter((one) => one.role === role && !one.isDone))
  }

  private preview(route: Progress): Built {
    return this.sender.builder.build({
      ...route,
      pick: undefined,
      user: route.tries === 0 ? this.sender.actor : route.user,
    })
  }

  private isWorthRetrying(route: Progress, round: number): boolean {
    const { operation, writes, firstUrl, latest } = route
    if (writes === this.sender.writes || [0, 401, 403, 405, 429].includes(latest?.answer.status ?? 0))
      return false
    const { request, missing } = this.preview(route)
    return missing.length === 0 && (request.url !== firstUrl || (round === 0 && !isReading(operation)))
  }

  /** Sends each writing route when the things that it refers to are known. Orders and payments come last. */
  private async write(): Promise<void> {
    const waiting = (...roles: Role[]): Progress[] => this.open(...roles).filter(({ tries }) => tries === 0)
    const destinations = new Set(
      this.sender.routes.flatMap(({ operation }) =>
        fieldNames(operation).flatMap((name) => DESTINATION_KIND.exec(plain(name))?.[1] ?? []),
      ),
    )
    const sendAll = async (routes: Progress[], isReady: (built: Built) => boolean): Promise<boolean> => {
      for (const route of routes) {
        if (!isReady(this.preview(route)) || !(await this.send(route))) continue
        // A transfer needs two accounts.
        const isPaired = route.role === 'create' && destinations.has(kindsOf(route.operation.path)[0])
        const user = this.users[1] ?? this.sender.actor
        if (isPaired) await this.send({ ...route, user, tries: 1, isFresh: true }, 2)
      }
      return routes.some(({ tries }) => tries > 0)
    }
    const isComplete = ({ missing, isIncomplete }: Built): boolean => missing.length === 0 && !isIncomplete
    const isPossible = ({ missing }: Built): boolean => missing.length === 0
    const isList = ({ operation }: Progress): boolean => !operation.path.includes('{')

    const isEarly = ({ operation }: Progress): boolean =>
      operation.method === 'POST' || !operation.path.includes('{')
    for (let pass = 0; pass < MOST_PASSES; pass++) {
      if (await sendAll(waiting('create', 'sign-up'), isComplete)) continue
      if (await sendAll(waiting('update'), isComplete)) continue
      const needy = waiting('create', 'finish', 'update').filter(
        (one) => isEarly(one) && !isComplete(this.preview(one)),
      )
      if (needy.length > 0 && (await sendAll(waiting('read').filter(isList), isPossible))) continue
      if (needy.length > 0 && (await this.sender.readTables())) continue
      if (await sendAll(waiting('create', 'sign-up', 'update'), isPossible)) continue
      if (waiting('finish').length > 0) await sendAll(waiting('spoil').filter(isCart), isPossible)
      if (await sendAll(waiting('finish'), isPossible)) continue
      // Without known values, a creation may still succeed with those of its example.
      if (!(await sendAll(waiting('create').filter(isList), () => true))) break
    }
    await sendAll(waiting('create', 'sign-up', 'update', 'finish'), () => true)
  }

  /** Creates the things again that an earlier request has used up, because supplies are only 1. Returns false if it does not. */
  private async restock(needy: Progress): Promise<boolean> {
    const done = this.sender.routes.filter(({ isDone, role }) => isDone && role === 'create')
    const supplies = done.filter(({ operation }) =>
      fieldNames(operation).some((name) => SCARCE.test(plain(name))),
    )
    if (needy.isRestocked || supplies.length === 0 || this.restocks++ >= MOST_RESTOCKS) return false
    needy.isRestocked = true
    const carts = done.filter((one) => !supplies.includes(one) && isCart(one))
    for (const route of [...supplies.sort((a, b) => Number(isCart(a)) - Number(isCart(b))), ...carts].slice(
      0,
      6,
    ))
      await this.send({ ...route, tries: 0, isFresh: true, isRestocked: true }, 2)
    return true
  }

  /**
   * Sends a route with only its required fields, and then with all. Returns whether it has succeeded. An account keeps the first form, because an
   * optional field may make its login fail.
   */
  private async send(route: Progress, most = MOST_IN_A_ROW): Promise<boolean> {
    const { sender } = this
    if (!route.isEnrolling && route.tries === 0) route.user = sender.actor
    await sender.readMails(route)
    const isStaged = route.tries === 0 && !route.isDone && sender.builder.hasOptionalFields(route)
    const worksBare = isStaged && (await this.succeedsBare(route))
    const keepsBare = worksBare && isEntry(route.role)
    if (!keepsBare && (await this.sendInARow(route, most))) return true
    if (worksBare && (await this.sendInARow(Object.assign(route, { isBare: true, tries: 1 }), 2))) return true
    return route.isEnrolling !== true && (await this.feedback.gainRights(route))
  }

  /** Returns whether a route succeeds without its optional fields. The data is restored afterwards. */
  private async succeedsBare(route: Progress): Promise<boolean> {
    let isAccepted = false
    await this.sender.session.attempt(async () => {
      isAccepted = isSuccess((await this.sender.exchange({ ...route, isBare: true, isFresh: true })).answer)
      return undefined
    })
    return isAccepted
  }

  /** Changes the request after each refusal. */
  private async sendInARow(route: Progress, most: number): Promise<boolean> {
    const { sender } = this
    const refused = new Set<User>()
    route.pick = undefined
    route.tried.clear()
    for (let n = 0; n < most && route.tries < MOST_TRIES; n++) {
      const exchange = await sender.exchange(route)
      const { built, answer } = exchange
      if (n === 0) route.firstUrl = built.request.url
      if (isSuccess(answer)) {
        await this.feedback.accept(route, exchange)
        return true
      }
      if (!(await this.remedy(route, refused, built, answer))) break
    }
    return false
  }

  /** Changes the user, the supplies or the request after a refusal. Returns false if there is nothing left to change. */
  private async remedy(
    route: Progress,
    refused: Set<User>,
    built: Built,
    answer: HttpAnswer,
  ): Promise<boolean> {
    if (route.isEnrolling) return adjust(route, built, answer)
    refused.add(route.user)
    const others = this.users.filter((one) => !refused.has(one))
    const next = decided(NEXT_USERS, { others, built, answer })
    if (next !== undefined) {
      route.user = next
      return true
    }
    if (SOLD_OUT.test(answer.text.slice(0, 300)) && (await this.restock(route))) return true
    if (adjust(route, built, answer)) return true
    // The tables may have the id that no answer has named.
    const mayHelp = built.isLinked && !isDenied(answer) && (await this.sender.readTables())
    if (!mayHelp || this.preview(route).request.url === route.firstUrl) return false
    route.pick = undefined
    return true
  }
}
