import { Addresses } from './addresses.js'
import { type Attempt, Builder, type Built } from './builder.js'
import { complaintsIn, correctionFor } from './complaints.js'
import { tokensIn } from './mails.js'
import { kindsOf, Memory } from './memory.js'
import {
  fieldsOf,
  isReading,
  isScalar,
  isSuccess,
  jsonIn,
  type Operation,
  plain,
  type Schema,
  textIn,
} from './operation.js'
import { fieldNames, PASSWORD, type Role, roleOf } from './roles.js'
import type { HttpAnswer, HttpRequest, RequestOptions, Session } from './source.js'
import { User } from './user.js'
import { Values } from './values.js'

/** The largest numbers of requests for one route: in a row, and in all. */
const [MOST_IN_A_ROW, MOST_TRIES] = [5, 8]
const PREFIXES = ['Bearer ', 'Token ', '', 'JWT ']

/** A route, and how far it has come. */
interface Progress extends Attempt {
  isDone: boolean
  tries: number
  /** The number of successful writes at its last try. */
  writes: number
  status: number
}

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
  private hasTables = false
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
      choice: 0,
      isMinimal: false,
      isFresh: false,
      mailed: [],
      isDone: false,
      tries: 0,
      writes: -1,
      status: 0,
    }
    return { ...start, operation, role: roleOf(operation), user, corrections: new Map() }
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
    if (!/^(sign-up|create)$/.test(route.role) || !operation.body?.type.includes('json')) return []
    const { body } = this.builder.build({ ...route, isFresh: true }).request
    const isSame = JSON.stringify(jsonIn(request.body ?? '')) === body
    return isSame ? [] : [{ ...request, body, ...(user.isLoggedIn && { user: user.label }) }]
  }

  /** Sends all routes that have not succeeded yet. */
  async play(): Promise<void> {
    if (this.routes.every(({ isDone }) => isDone)) return
    await this.enrol()
    const open = (...roles: Role[]): Progress[] =>
      roles.flatMap((role) => this.routes.filter((one) => one.role === role && !one.isDone))
    await this.inOrder(open('create', 'sign-up', 'update', 'finish'))
    for (const route of open('read')) await this.send(route)
    for (let round = 0; round < 2; round++)
      for (const route of open('create', 'update', 'finish', 'read'))
        if (route.writes < this.writes && route.status !== 401 && route.status !== 403)
          await this.send(route, 2)
    for (const route of open('login', 'confirm', 'refresh', 'reset', 'spoil')) await this.send(route)
  }

  /** Sends each route when the things that it refers to are known. */
  private async inOrder(routes: readonly Progress[]): Promise<void> {
    let left = routes
    const lists = this.routes.filter(
      ({ role, operation }) => role === 'read' && operation.parameters.length === 0,
    )
    const missing = (route: Progress): readonly string[] =>
      this.builder.build({ ...route, user: this.actor }).missing
    for (let round = 0; left.length > 0; round++) {
      const waiting: Progress[] = []
      for (const route of left) {
        // What uses things up waits for what prepares them.
        const isEarly = route.role === 'finish' && round < 2 && waiting.length > 0
        if (round < 6 && (isEarly || missing(route).length > 0)) waiting.push(route)
        else await this.send(route)
      }
      if (round === 1 && waiting.length > 0) for (const list of lists) if (!list.isDone) await this.send(list)
      if (round === 3 && waiting.length > 0) await this.readTables()
      left = waiting
    }
  }

  private async readTables(): Promise<void> {
    this.hasTables = true
    this.memory.learnTables(await this.session.tables())
  }

  private get actor(): User {
    return this.users[0] ?? this.anonymous
  }

  /** Gets two users, and those that the options and the examples name. */
  async enrol(): Promise<void> {
    if (this.isEnrolled) return
    this.isEnrolled = true
    const having = (role: Role): Progress[] => this.routes.filter((one) => one.role === role)
    const rank = ({ operation }: Progress): number =>
      Number(!fieldNames(operation).some((name) => PASSWORD.test(name))) * 4 +
      Number(/admin/i.test(operation.path)) * 2 +
      Number(!/regist|sign|log/i.test(operation.path))
    const [signUps, logins] = [having('sign-up'), having('login')].map((all) =>
      all.sort((a, b) => rank(a) - rank(b)).slice(0, 2),
    )
    const as = async (user: User, routes: readonly Progress[], isLiteral = false): Promise<boolean> => {
      for (const route of routes) {
        const own = { ...route, user, isLiteral, tries: 0, choice: 0, isDone: false, isFresh: route.isDone }
        if (!(await this.send(own, isLiteral ? 1 : MOST_IN_A_ROW, true))) continue
        Object.assign(route, { isDone: true, added: own.added, isMinimal: own.isMinimal })
        return true
      }
      return false
    }
    const newUser = async (label: string): Promise<User> => {
      const user = new User(label)
      const csrf = having('read').find(({ operation }) => /[cx]srf/i.test(operation.path))
      if (csrf !== undefined) await as(user, [csrf])
      return user
    }
    while (this.users.length < 2) {
      const user = await newUser(`user ${this.users.length + 1}`)
      if (!(await as(user, signUps))) break
      const isIn = await as(user, logins.slice(0, 1))
      // If the second user can log in without it, the confirmation is left to the first.
      if (!isIn || this.users.length === 0) {
        const mailed = tokensIn(await this.session.sent(), textIn(user.valueFor('email')), false)
        if (!isIn || mailed.length > 0) await as(user, having('confirm').slice(0, 2))
        if (!isIn) await as(user, logins)
      }
      this.users.push(user)
    }
    const seeded = await newUser(this.isAccountGiven ? 'given user' : 'example user')
    if (this.isAccountGiven) seeded.identify(this.options.values, { status: 0, headers: {}, text: '' })
    if (await as(seeded, this.isAccountGiven ? logins : logins.slice(0, 1), !this.isAccountGiven))
      this.users.push(seeded)
    this.users.sort((a, b) => Number(b.isLoggedIn) - Number(a.isLoggedIn))
  }

  /** Sends a route, and changes the request after each refusal. Returns whether it has succeeded. */
  private async send(route: Progress, most = MOST_IN_A_ROW, isUserFixed = false): Promise<boolean> {
    const { operation, role } = route
    if (!isUserFixed && route.tries === 0) route.user = this.actor
    if (role === 'confirm' || role === 'reset')
      route.mailed = tokensIn(
        await this.session.sent(),
        textIn(route.user.valueFor('email')),
        role === 'reset',
      )
    const refused = new Set<User>()
    const prefixes = this.doubts > 0 && !isUserFixed ? [...PREFIXES] : []
    const { prefix } = this.builder
    route.choice = 0
    for (let n = 0; n < most && route.tries < MOST_TRIES; n++) {
      let built = this.builder.build(route)
      if (
        built.missing.length > 0 &&
        (!this.hasTables || role === 'confirm' || role === 'reset') &&
        role !== 'sign-up'
      ) {
        await this.readTables()
        built = this.builder.build(route)
      }
      const isUndone = this.isUndone(route, isUserFixed)
      const variants =
        isReading(operation) || (isUserFixed && role !== 'sign-up') ? [] : this.variantsOf(route, built)
      const answer = await this.addresses.send(operation, built.request, { isUndone, variants })
      Object.assign(route, { tries: route.tries + 1, writes: this.writes, status: answer.status })
      if (isSuccess(answer)) {
        if (this.builder.prefix !== prefix) this.doubts = 0
        route.isDone = true
        if (!isUndone) this.learn(operation, built, answer, route.user, isUserFixed)
        return true
      }
      const used = /^(\w+ )?/.exec(built.request.headers.authorization ?? '')![0]
      const isUnknown = answer.status === 401 && /^(create|update|read|finish)$/.test(role)
      if (isUnknown && prefixes.length > 0 && route.user.token !== undefined && route.user === this.actor) {
        if (prefixes.length === PREFIXES.length) this.doubts--
        prefixes.splice(prefixes.indexOf(used), 1)
        this.builder.prefix = prefixes[0] ?? prefix
        if (prefixes.length > 0) continue
      }
      if (!this.adjust(route, built, answer, isUserFixed ? undefined : refused)) break
    }
    this.builder.prefix = prefix
    return false
  }

  private isUndone({ role, operation }: Progress, isEnrolling: boolean): boolean {
    if (isEnrolling) return false
    if (/^(spoil|refresh|reset|login|confirm)$/.test(role)) return true
    // An update may rename or switch off what later requests need.
    const isUpdate = /^(PUT|PATCH)$/.test(operation.method) && operation.path.endsWith('}')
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
      /^(sign-up|create|finish)$/.test(role) &&
      operation.body !== undefined &&
      this.builder.build({ ...route, isFresh: true }).request
    // The other user acts on the same things.
    const signed =
      other !== undefined &&
      /^(create|update|finish|spoil)$/.test(role) &&
      this.builder.build({ ...route, user: other }).request
    return [
      ...(signed ? [{ ...request, headers: signed.headers, user: other.label }] : []),
      ...(fresh && fresh.body !== request.body ? [fresh] : []),
    ]
  }

  /** Changes the next request of a route after a refusal. Returns false if there is nothing left to change. */
  private adjust(route: Progress, built: Built, answer: HttpAnswer, refused: Set<User> | undefined): boolean {
    const { status, text } = answer
    const hasChoice = route.choice + 1 < built.choices
    if (status === 0 || status === 429 || status === 405 || status > 500) return false
    if (status === 401 || status === 403) {
      refused?.add(route.user)
      // A seeded user is most likely an administrator. The second user has the rights of the first.
      const next = refused && this.users.findLast((one) => !refused.has(one) && !/^user /.test(one.label))
      if (next !== undefined) route.user = next
      else if (hasChoice && route.choice === 0) route.choice++
      else return false
      return true
    }
    const isTaken = status === 409 || /already|duplicate|taken|unique|in use/i.test(text)
    if (isTaken && !route.isFresh && built.data !== undefined) return (route.isFresh = true)
    if (status !== 404 && !isTaken && this.correct(route, built, answer)) return true
    const mayShrink =
      !route.isMinimal &&
      status !== 404 &&
      !isTaken &&
      route.operation.body !== undefined &&
      built.missing.length === 0
    if (hasChoice && (route.choice === 0 || !mayShrink)) route.choice++
    else if (mayShrink && route.role !== 'login') Object.assign(route, { isMinimal: true, choice: 0 })
    else return false
    return true
  }

  /** Corrects the fields that an answer complains about. Returns whether anything has changed. */
  private correct(route: Progress, { data }: Built, answer: HttpAnswer): boolean {
    const { corrections, operation } = route
    const before = JSON.stringify([...corrections])
    const sent = new Set([...operation.parameters.map(({ name }) => plain(name)), ...namesIn(data)])
    for (const complaint of complaintsIn(answer)) {
      const key = plain(complaint.path.at(-1)!)
      const correction = correctionFor(complaint)
      const isNew = !sent.has(key)
      if (
        isNew &&
        (isReading(operation) ||
          correction === null ||
          !/requir|empty|missing|must|blank|expected/i.test(complaint.text))
      )
        continue
      corrections.set(key, correction && { ...corrections.get(key), ...correction })
      if (isNew && !fieldNames(operation).includes(key))
        route.added = withField(route.added ?? {}, complaint.path)
    }
    return JSON.stringify([...corrections]) !== before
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
    const isAccount = route.role === 'sign-up' || route.role === 'login'
    const kinds = isAccount ? ['user', ...kindsOf(operation.path)] : kindsOf(operation.path)
    const origin = isReading(operation) ? 'read' : 'written'
    route.isDone = true
    if (origin === 'written') this.writes++
    if (isAccount && isOwn) user.identify(sent.data, answer)
    if (!isAccount || isOwn) user.receive(answer, isOwn || route.role === 'refresh')
    if (/\/(me|profile|current-?user|user|whoami)$/.test(operation.path)) user.identify({}, answer)
    const location = /([^/?#]+)\/?(?:[?#].*)?$/.exec(
      answer.status === 201 ? textIn(answer.headers.location) : '',
    )?.[1]
    const bare =
      answer.json === undefined && origin === 'written' && /^(?=.*\d)[\w-]{1,40}$/.test(answer.text)
        ? answer.text
        : undefined
    const chosen = operation.method === 'PUT' ? sent.inPath : undefined
    const json = isScalar(answer.json) && origin === 'read' ? undefined : answer.json
    for (const value of [json, location, bare, chosen, sent.data]
      .filter((one) => one !== undefined)
      .reverse())
      this.memory.learn(value, kinds, value === sent.data ? 'read' : origin, user.label)
  }
}

const namesIn = (value: unknown): string[] =>
  [value]
    .flat()
    .flatMap((item) => Object.entries(fieldsOf(item)).flatMap(([key, one]) => [plain(key), ...namesIn(one)]))

function withField(schema: Schema, [name, ...rest]: readonly string[]): Schema {
  if (name === undefined) return schema
  const properties = fieldsOf(schema.properties)
  const all = { ...properties, [name]: withField(fieldsOf(properties[name]), rest) }
  return { properties: all, required: Object.keys(all) }
}
