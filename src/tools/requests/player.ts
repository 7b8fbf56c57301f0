import { Addresses } from './addresses.js'
import { adjust, isDenied, NEXT_USERS } from './attempts.js'
import { type Attempt, Builder, type Built } from './builder.js'
import { unwrapped } from './calls/call.js'
import { enrol } from './enrol.js'
import { signInTwo } from './issuer.js'
import { tokensIn } from './mails.js'
import { kindOfPath, kindsOf, Memory } from './memory.js'
import {
  isReading,
  isSuccess,
  isUpdating,
  jsonIn,
  type Operation,
  plain,
  type Schema,
  schemeOf,
  textIn,
} from './operation.js'
import { RESULTS } from './results.js'
import { fieldNames, isEntry, isShared, type Role, roleOf, usesMail } from './roles.js'
import { collected, decided } from './rules.js'
import type { HttpAnswer, HttpRequest, RequestOptions, Session } from './source.js'
import { User } from './user.js'
import { USUAL_PASSWORD } from './value-rules.js'
import { Values } from './values.js'
import { SOLD_OUT } from './words/answers.js'
import { DESTINATION_KIND, PASSWORD, SCARCE } from './words/fields.js'
import { CART, ENDS_LOGIN, INVITATION, LOGOUT, WHO_AM_I } from './words/routes.js'

/** The largest numbers of requests for one route: in a row, and in all. */
const [MOST_IN_A_ROW, MOST_TRIES] = [5, 8]
/** The largest numbers of passes over the routes that wait for others, of readings of all tables, and of new supplies. */
const [MOST_PASSES, MOST_TABLE_READS, MOST_RESTOCKS] = [50, 40, 4]
/** The fields of routes whose document names none. */
const USUAL_FIELDS: Partial<Record<Role, Schema>> = {
  'sign-up': { required: ['name', 'username', 'email', 'password'] },
  login: { required: ['email', 'password'] },
}
const PREFIXES = ['Bearer ', 'Token ', '', 'JWT ']

/** A route, and how far it has come. */
interface Progress extends Attempt {
  isDone: boolean
  tries: number
  /** The number of successful writes at its last try. */
  writes: number
  status: number
  /** The first URL of its last series of requests. */
  last?: string
  isRestocked?: boolean
}

/** The requests that are sent in a row for one route. */
interface Series {
  readonly route: Progress
  readonly isUserFixed: boolean
  /** The prefix of the token at the start, and those that may still be tried. */
  readonly prefix: string | undefined
  readonly prefixes: string[]
  readonly refused: Set<User>
}

const isCart = ({ operation }: Progress): boolean => CART.isIn(operation.path)

/** Sends each route until it succeeds: it signs up and logs in, creates things before it uses them, and learns from refusals. */
export class Player {
  readonly memory = new Memory()
  readonly values = new Values(Date.now())
  readonly addresses: Addresses
  private readonly builder: Builder
  private readonly routes: readonly Progress[]
  private readonly byRoute = new Map<string, Progress>()
  private readonly anonymous = new User('user 1')
  private writes = 0
  /** The number of routes for which other prefixes of the token may still be tried. */
  private doubts = 2
  /** The number of successful writes when the tables were read last. */
  private tablesAt = -1
  private tableReads = 0
  private restocks = 0
  private isEnrolled = false

  constructor(
    private readonly session: Session,
    private readonly operations: readonly Operation[],
    private readonly options: RequestOptions,
  ) {
    for (const one of operations)
      if (!this.byRoute.has(one.route)) this.byRoute.set(one.route, this.progressOf(one, this.anonymous))
    this.routes = [...this.byRoute.values()]
    this.addresses = new Addresses(session, options)
    this.builder = new Builder(options, this.addresses, this.memory, this.values, this.isAccountGiven)
  }

  get users(): User[] {
    return this.builder.users
  }

  private get isAccountGiven(): boolean {
    const hasPassword = Object.keys(this.options.values ?? {}).some((name) => PASSWORD.test(plain(name)))
    return hasPassword && this.routes.some(({ role }) => role === 'login')
  }

  private progressOf(operation: Operation, user: User): Progress {
    const start = {
      tried: new Set<string>(),
      isMinimal: false,
      isFresh: false,
      mailed: [],
      isDone: false,
      tries: 0,
      writes: -1,
      status: 0,
    }
    const role = roleOf(operation)
    const added = fieldNames(operation).length === 0 ? USUAL_FIELDS[role] : undefined
    return { ...start, operation, role, user, added, corrections: new Map() }
  }

  locate(): Promise<void> {
    return this.addresses.locate(this.operations)
  }

  /** Leaves out a route that has succeeded in another way. */
  skip(operation: Operation): void {
    this.byRoute.get(operation.route)!.isDone = true
  }

  /** Returns a variant of a written request that creates something with other unique values. */
  freshFor(operation: Operation, request: HttpRequest, user: User): HttpRequest[] {
    const route = this.progressOf(operation, user)
    if (!['sign-up', 'create'].includes(route.role) || !operation.body?.type.includes('json')) return []
    const { body } = this.builder.build({ ...route, isFresh: true }).request
    const isSame = JSON.stringify(jsonIn(request.body ?? '')) === body
    return isSame ? [] : [{ ...request, body, ...(user.isLoggedIn && { user: user.label }) }]
  }

  /** Sends all routes that have not succeeded yet. */
  async play(): Promise<void> {
    if (this.routes.every(({ isDone }) => isDone)) return
    await this.enrol()
    await this.write()
    for (const route of this.open('read')) await this.send(route)
    for (let round = 0; round < 2; round++)
      for (const route of this.open('create', 'update', 'finish', 'read'))
        if (this.isWorthRetrying(route, round)) await this.send(Object.assign(route, { isMinimal: false }), 2)
    // A service may keep logins in its memory, which is not restored.
    const rank = ({ operation: { path } }: Progress): number =>
      LOGOUT.isIn(path) || ENDS_LOGIN.test(path) ? 1 : -path.split('/').length
    const spoiling = this.open('spoil').sort((a, b) => rank(a) - rank(b))
    for (const route of [...this.open('login', 'confirm', 'refresh', 'reset'), ...spoiling])
      await this.send(route)
  }

  private open(...roles: Role[]): Progress[] {
    return roles.flatMap((role) => this.routes.filter((one) => one.role === role && !one.isDone))
  }

  private preview(route: Progress): Built {
    return this.builder.build({
      ...route,
      pick: undefined,
      user: route.tries === 0 ? this.actor : route.user,
    })
  }

  private isWorthRetrying(route: Progress, round: number): boolean {
    const { status, operation, writes, last } = route
    if (writes === this.writes || [0, 401, 403, 405, 429].includes(status)) return false
    const { request, missing } = this.preview(route)
    return missing.length === 0 && (request.url !== last || (round === 0 && !isReading(operation)))
  }

  /** Sends each writing route when the things that it refers to are known. Orders and payments come last. */
  private async write(): Promise<void> {
    const waiting = (...roles: Role[]): Progress[] => this.open(...roles).filter(({ tries }) => tries === 0)
    const destinations = new Set(
      this.routes.flatMap(({ operation }) =>
        fieldNames(operation).flatMap((name) => DESTINATION_KIND.exec(plain(name))?.[1] ?? []),
      ),
    )
    const sendAll = async (routes: Progress[], isReady: (built: Built) => boolean): Promise<boolean> => {
      for (const route of routes) {
        if (!isReady(this.preview(route)) || !(await this.send(route))) continue
        // A transfer needs two accounts.
        const isPaired = route.role === 'create' && destinations.has(kindsOf(route.operation.path)[0])
        const user = this.users[1] ?? this.actor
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
      if (needy.length > 0 && (await this.readTables())) continue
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
    const done = this.routes.filter(({ isDone, role }) => isDone && role === 'create')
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

  /** Remembers the rows of all tables. Returns false if they were known. */
  private async readTables(): Promise<boolean> {
    if (this.tablesAt === this.writes || this.tableReads++ >= MOST_TABLE_READS) return false
    this.tablesAt = this.writes
    this.memory.learnTables(await this.session.tables())
    return true
  }

  private get actor(): User {
    return this.users[0] ?? this.anonymous
  }

  /** Gets two users, and those that the options and the examples name. */
  async enrol(): Promise<void> {
    if (this.isEnrolled) return
    this.isEnrolled = true
    await enrol<Progress>({
      routes: this.routes,
      users: this.users,
      account: this.isAccountGiven ? this.options.values : undefined,
      send: async (route, user, isLiteral) => {
        const own = { ...route, user, isLiteral, tries: 0, isFresh: route.isDone || route.isFresh }
        const isDone = await this.send(own, isLiteral ? 1 : MOST_IN_A_ROW, true)
        Object.assign(route, { added: own.added }, isDone && { isDone, isMinimal: own.isMinimal })
        return isDone
      },
      hasExamplePassword: (route) =>
        !JSON.stringify(this.builder.build({ ...route, isLiteral: true }).data ?? USUAL_PASSWORD).includes(
          USUAL_PASSWORD,
        ),
      hasMail: async (address) => tokensIn(await this.session.sent(), address, false).length > 0,
    })
    await signInTwo(this.session, this.users)
  }

  /** Sends a route, and changes the request after each refusal. Returns whether it has succeeded. */
  private async send(route: Progress, most = MOST_IN_A_ROW, isUserFixed = false): Promise<boolean> {
    if (!isUserFixed && route.tries === 0) route.user = this.actor
    await this.readMails(route)
    const prefixes = this.doubts > 0 && !isUserFixed ? [...PREFIXES] : []
    const series = { route, isUserFixed, prefixes, prefix: this.builder.prefix, refused: new Set<User>() }
    route.pick = undefined
    route.tried.clear()
    for (let n = 0; n < most && route.tries < MOST_TRIES; n++) {
      const { built, answer } = await this.sendOnce(series, n === 0)
      if (isSuccess(answer)) return true
      if (!this.tryOtherPrefix(series, built, answer) && !(await this.remedy(series, built, answer))) break
    }
    this.builder.prefix = series.prefix
    return false
  }

  private async readMails(route: Progress): Promise<void> {
    const { role, operation, user } = route
    if (usesMail(role) || INVITATION.isIn(operation.path))
      route.mailed = tokensIn(await this.session.sent(), textIn(user.valueFor('email')), role === 'reset')
  }

  private async sendOnce(
    { route, isUserFixed, prefix }: Series,
    isFirst: boolean,
  ): Promise<{ built: Built; answer: HttpAnswer }> {
    const { operation, role } = route
    let built = this.builder.build(route)
    if (built.missing.length > 0 && (await this.readTables())) built = this.builder.build(route)
    if (isFirst) route.last = built.request.url
    const isUndone = this.isUndone(route, isUserFixed)
    const variants =
      isReading(operation) || (isUserFixed && role !== 'sign-up') ? [] : this.variantsOf(route, built)
    const answer = unwrapped(
      operation,
      await this.addresses.send(operation, built.request, { isUndone, variants }),
    )
    Object.assign(route, { tries: route.tries + 1, writes: this.writes, status: answer.status })
    if (isSuccess(answer)) {
      if (this.builder.prefix !== prefix) this.doubts = 0
      route.isDone = true
      if (!isUndone) this.learn(operation, built, answer, route.user, isUserFixed)
    }
    return { built, answer }
  }

  /** Changes the word before the token after status 401, because documents often name none. Returns whether one is left to try. */
  private tryOtherPrefix(
    { route, prefixes, prefix }: Series,
    { request }: Built,
    { status }: HttpAnswer,
  ): boolean {
    const isUnknown = status === 401 && ['create', 'update', 'read', 'finish'].includes(route.role)
    if (!isUnknown || prefixes.length === 0 || route.user.token === undefined || route.user !== this.actor)
      return false
    if (prefixes.length === PREFIXES.length) this.doubts--
    prefixes.splice(prefixes.indexOf(schemeOf(request.headers.authorization ?? '')), 1)
    this.builder.prefix = prefixes[0] ?? prefix
    return prefixes.length > 0
  }

  /** Changes the user, the supplies or the request after a refusal. Returns false if there is nothing left to change. */
  private async remedy(
    { route, isUserFixed, refused }: Series,
    built: Built,
    answer: HttpAnswer,
  ): Promise<boolean> {
    if (isUserFixed) return adjust(route, built, answer)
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
    const mayHelp = built.isLinked && !isDenied(answer) && (await this.readTables())
    if (!mayHelp || this.preview(route).request.url === route.last) return false
    route.pick = undefined
    return true
  }

  private isUndone({ role, operation }: Progress, isEnrolling: boolean): boolean {
    if (isEnrolling) return false
    if (['spoil', 'refresh', 'reset', 'login', 'confirm'].includes(role)) return true
    // An update may rename or switch off what later requests need.
    const isUpdate = isUpdating(operation) && operation.path.endsWith('}')
    return (
      isUpdate &&
      this.routes.some(
        ({ isDone, operation: { method, path } }) =>
          isDone && method === 'POST' && operation.path.startsWith(path),
      )
    )
  }

  private variantsOf(route: Progress, { request }: Built): HttpRequest[] {
    const { role, operation, user } = route
    const other = this.users.find((one) => one !== user && one.isLoggedIn)
    const fresh =
      ['sign-up', 'create', 'finish'].includes(role) &&
      operation.body !== undefined &&
      this.builder.build({ ...route, isFresh: true }).request
    // The other user acts on the same things.
    const signed =
      other !== undefined && isShared(role) && this.builder.build({ ...route, user: other }).request
    return [
      ...(signed ? [{ ...request, headers: signed.headers, user: other.label }] : []),
      ...(fresh && fresh.body !== request.body ? [fresh] : []),
    ]
  }

  /** Remembers a successful request and its answer. */
  learn(
    operation: Operation,
    sent: Pick<Built, 'data' | 'inPath'>,
    answer: HttpAnswer,
    user: User,
    isOwn: boolean,
  ): void {
    const route = this.byRoute.get(operation.route)!
    const isAccount = isEntry(route.role)
    const kinds = [kindOfPath(operation.path), ...(isAccount ? ['user'] : []), ...kindsOf(operation.path)]
    const origin = isReading(operation) ? 'read' : 'written'
    route.isDone = true
    if (origin === 'written') this.writes++
    if (isAccount && isOwn) user.identify(sent.data, answer)
    if (!isAccount || isOwn) user.receive(answer, isOwn || route.role === 'refresh')
    if (WHO_AM_I.is(operation.path.split('/').at(-1)!) && !operation.path.endsWith('}'))
      user.identify({}, answer)
    for (const value of [
      ...collected(RESULTS, { operation, inPath: sent.inPath, answer }),
      sent.data,
    ].reverse())
      this.memory.learn(value, kinds, value === sent.data ? 'read' : origin, user.label)
  }
}
