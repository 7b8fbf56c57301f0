import { hasOptionalFields } from './builder.js'
import { complaintsIn } from './complaints.js'
import { Data, type Lookup } from './data/data.js'
import { enterSeeded, hasHashes } from './data/seeded-accounts.js'
import { fieldsIn } from './feedback/changes.js'
import { EFFORT, refusalOf } from './feedback/progress.js'
import { signInTwo } from './issuer.js'
import { loginsOf } from './logins.js'
import { tokensIn } from './mails.js'
import { isDenied, isReading, isSuccess, type Operation, plain, textIn } from './operation.js'
import { asksForPassword, fieldNames, isEntry, type Role } from './roles.js'
import type { Words } from './rules.js'
import { SecondStep } from './second-step.js'
import type { Exchange, Progress, Sender } from './sender.js'
import { User } from './user.js'
import { USUAL_PASSWORD } from './value-rules.js'
import { JWT } from './words/answers.js'
import { PASSWORD } from './words/fields.js'
import { ADMIN, CSRF_ROUTE, LOGIN, RESEND, SIGN_UP } from './words/routes.js'

/** The largest numbers of routes that are tried as a sign-up, and of pairs with a login. */
const MOST = { signUps: 4, pairs: 6 }

/** Orders the routes of one role: those with a password first, those for administrators last. */
const rank = (operation: Operation): number =>
  Number(!asksForPassword(operation)) * 4 +
  Number(ADMIN.isIn(operation.path)) * 2 +
  Number(![SIGN_UP, LOGIN].some((words) => words.isIn(operation.path)))

const textFields = (exchange: Exchange | undefined): string[] =>
  exchange?.built.fields.flatMap(({ name, place, value }) =>
    place === 'body' && typeof value === 'string' ? name : [],
  ) ?? []

/** Gets the users of a service: it signs them up, confirms their addresses, and logs them in. */
export class Enrolment {
  /** The last request of a login. */
  lastLogin: Exchange | undefined
  private isDone = false
  private hasSeeded = false
  private readonly secondStep: SecondStep
  /** The sign-up and the login, if their effects and not their names have shown them. */
  private found: { readonly 'sign-up': Progress[]; readonly login: Progress[] } | undefined

  constructor(
    private readonly sender: Sender,
    /** Sends a route until it succeeds, and returns whether it has. */
    private readonly reach: (route: Progress, effort: number) => Promise<boolean>,
  ) {
    this.secondStep = new SecondStep(sender)
  }

  /** Signs up two users, and adds the named one. Without any user, it takes those of other sources, or else seeded accounts. */
  async enrol(): Promise<void> {
    if (this.isDone) return
    this.isDone = true
    const { users, session } = this.sender
    while (users.length < 2) if (!(await this.add())) break
    await this.addNamed()
    const lacksUser = (): boolean =>
      session.issuer === undefined && !users.some(({ isLoggedIn }) => isLoggedIn)
    const borrowed = lacksUser() ? loginsOf(session).borrow() : []
    if (borrowed.length > 0) users.splice(0, Infinity, ...borrowed)
    if (lacksUser()) await this.addSeeded()
    // Without a public sign-up, an administrator may create users.
    if (users.length === 1 && !users[0].label.startsWith('user')) await this.add(users[0])
    users.sort((a, b) => Number(b.isLoggedIn) - Number(a.isLoggedIn))
    await signInTwo(session, users)
  }

  /** Signs up a user, confirms its address and logs it in. */
  async join(label: string, sponsor?: User): Promise<User | undefined> {
    const { users, session } = this.sender
    const logins = this.having('login')
    const user = await this.newUser(label)
    if (sponsor?.token !== undefined) user.tokens.push(sponsor.token)
    const signUps = this.having('sign-up')
    if (!(await this.as(user, signUps)) && !(await this.as(user, signUps.slice(0, 1), EFFORT.full)))
      return undefined
    if (sponsor !== undefined) user.tokens.shift()
    let isIn = await this.enter(user, logins.slice(0, 1))
    // A service refuses to send the mail again once the address is confirmed.
    if (users.length === 0) await this.as(user, this.having('update', RESEND))
    const isDue = !isIn || tokensIn(await session.sent(), textIn(user.valueFor('email')), false).length > 0
    const isConfirmed = isDue && (await this.as(user, this.having('confirm')))
    // A token may say that the address is not confirmed.
    if (!isIn || isConfirmed) isIn = (await this.enter(user, isConfirmed ? logins : logins.slice(1))) || isIn
    if (!isIn && !user.isLoggedIn) await this.enter(user, logins.slice(0, 1), EFFORT.full)
    return user
  }

  logIn(user: User): Promise<boolean> {
    const logins = this.having('login').filter(({ isDone }) => isDone)
    return this.enter(user, logins.slice(0, 1), EFFORT.none)
  }

  /** Logs in with accounts that were in the database before the first request, and adds them to the users. It does so only once. */
  async addSeeded(): Promise<void> {
    const { sender } = this
    const [login] = this.having('login')
    if (this.hasSeeded || login === undefined) return
    this.hasSeeded = true
    if (this.lastLogin === undefined) await this.as(new User(''), [login])
    const data = await Data.of(sender.session)
    const [lookup, field] = lookupOf(data, this.lastLogin) ?? []
    const others = textFields(this.lastLogin).filter((name) => name !== field)
    const secret = others.find((name) => PASSWORD.test(plain(name))) ?? others.at(0)
    if (lookup === undefined || secret === undefined) return
    const needs = { data, values: sender.values, user: sender.actor }
    await enterSeeded(needs, sender.users, lookup, secret, async (name, password, prepare) => {
      const user = await sender.session.attempt(async () => {
        const own = await this.newUser(`seeded user ${name}`)
        own.identify({ [field!]: name, [secret]: password }, { status: 0, headers: {}, text: '' })
        const isReady = (await prepare?.()) ?? true
        return isReady && (await this.enter(own, [login], prepare ? EFFORT.full : EFFORT.none))
          ? own
          : undefined
      })
      if (user !== undefined) sender.users.push(user)
      return user !== undefined
    })
  }

  /**
   * Looks for a sign-up and a login by their effects, if no user is logged in. A login looks for a row that the sign-up adds, or repeats its fields.
   * A pair counts if a route that was denied then lets the user in. Returns whether there is one.
   */
  async discover(): Promise<boolean> {
    const { routes, users, session } = this.sender
    const open = routes.filter(({ operation, latest }) => latest !== undefined && !isReading(operation))
    const plainPosts = open.filter(
      ({ operation, latest }) => !operation.path.includes('{') && textFields(latest).length >= 2,
    )
    const guarded = open.filter((route) => !route.isDone && meetsGuard(route, open))
    if (users.some(({ isLoggedIn }) => isLoggedIn) || guarded.length === 0) return false
    const isInvalid = ({ isDone, latest }: Progress): boolean => !isDone && !isDenied(latest!.answer)
    for (const route of plainPosts.filter(isInvalid).slice(0, MOST.signUps))
      await this.reach(route, EFFORT.values)
    for (const [signUp, login] of pairsAmong(plainPosts, await Data.of(session), this.sender.makers).slice(
      0,
      MOST.pairs,
    )) {
      const before = [signUp, login].flatMap((route) =>
        route ? [{ route, role: route.role, isDone: route.isDone }] : [],
      )
      const earlier = users.splice(0)
      if (signUp) signUp.role = 'sign-up'
      if (login) Object.assign(login, { role: 'login', bound: new Map() })
      this.found = { 'sign-up': signUp ? [signUp] : [], login: login ? [login] : [] }
      Object.assign(this, { isDone: false, hasSeeded: false, lastLogin: undefined })
      const others = guarded.filter((route) => route !== login && route !== signUp)
      const isPair = await session.attempt(async () => {
        await this.enrol()
        return (await this.letsIn(others)) || undefined
      })
      if (isPair) return true
      for (const { route, ...state } of before) Object.assign(route, state)
      users.splice(0, Infinity, ...earlier)
      this.found = undefined
    }
    return false
  }

  /** Returns whether one of these routes answers the first user otherwise than a request without a login. The data is restored afterwards. */
  private async letsIn(routes: readonly Progress[]): Promise<boolean> {
    const { sender } = this
    let isIn = false
    const sorted = routes.toSorted(
      (a, b) => Number(isDenied(b.latest!.answer)) - Number(isDenied(a.latest!.answer)),
    )
    await sender.session.attempt(async () => {
      for (const route of sender.actor.isLoggedIn ? sorted.slice(0, 3) : []) {
        const { answer } = await sender.exchange({ ...route, user: sender.actor })
        const { status, text } = route.latest!.answer
        isIn ||= isSuccess(answer) || answer.status !== status || (status !== 401 && answer.text !== text)
      }
      return undefined
    })
    return isIn
  }

  /** Logs in with the account of the options, or else with that of the examples. */
  private async addNamed(): Promise<void> {
    const { users, isAccountGiven, options } = this.sender
    const logins = this.having('login').filter((route) => isAccountGiven || this.hasExamplePassword(route))
    if (logins.length === 0) return
    const seeded = await this.newUser(isAccountGiven ? 'given user' : 'example user')
    seeded.identify(isAccountGiven ? options.values : undefined, { status: 0, headers: {}, text: '' })
    for (const login of logins) login.isLiteral = !isAccountGiven
    if (await this.enter(seeded, logins, isAccountGiven ? EFFORT.hints : EFFORT.none)) users.push(seeded)
    for (const login of logins) login.isLiteral = false
  }

  private async add(sponsor?: User): Promise<boolean> {
    const { users } = this.sender
    const user = await this.join(`user ${users.length + 1}`, sponsor)
    if (user !== undefined) users.push(user)
    return user !== undefined
  }

  private having(role: Role, words?: Words): Progress[] {
    if (this.found !== undefined && (role === 'sign-up' || role === 'login')) return this.found[role]
    return this.sender.routes
      .filter((one) => one.role === role && (words?.isIn(one.operation.path) ?? true))
      .sort((a, b) => rank(a.operation) - rank(b.operation))
      .slice(0, 2)
  }

  private hasExamplePassword(route: Progress): boolean {
    const { data = USUAL_PASSWORD } = this.sender.builder.build({ ...route, isLiteral: true })
    return asksForPassword(route.operation) && !JSON.stringify(data).includes(USUAL_PASSWORD)
  }

  private async newUser(label: string): Promise<User> {
    const user = new User(label)
    await this.as(user, this.having('read', CSRF_ROUTE))
    return user
  }

  /** Logs a user in. If the login only sends a code, a second request takes that. */
  private async enter(user: User, logins: readonly Progress[], effort?: number): Promise<boolean> {
    const step = await this.secondStep.before(user)
    if (!(await this.as(user, logins, effort))) return false
    await step()
    return true
  }

  /** Sends the first of these routes that succeeds for a user, and keeps its effects. */
  private async as(user: User, choices: readonly Progress[], effort = EFFORT.hints): Promise<boolean> {
    const names = [...user.account.keys()].filter((name) => user.valueFor(plain(name)) !== undefined)
    for (const route of choices) {
      const own = {
        ...route,
        user,
        latest: undefined,
        // An optional field of an account may make its login fail.
        isBare: route.isDone ? route.isBare : isEntry(route.role) && hasOptionalFields(route),
        isFresh: route.isDone || route.isFresh,
        isEnrolling: true,
        // A library such as Passport reads the fields of a login, which are those of the sign-up.
        ...(route.role === 'login' &&
          fieldNames(route.operation).length === 0 &&
          names.length > 1 && { added: { required: names } }),
      }
      const isDone = await this.reach(own, effort)
      const { added, corrections, bound, isMinimal, isBare, latest } = own
      Object.assign(route, { added, latest }, isDone && { isDone, isMinimal, isBare, corrections, bound })
      if (route.role === 'login' && (isDone || !route.isDone)) this.lastLogin = latest
      if (isDone) return true
    }
    return false
  }
}

/** A guard denies a request, refuses it before the service looks at its values or at any data, or gives several routes the same refusal. */
function meetsGuard(route: Progress, all: readonly Progress[]): boolean {
  const { answer, statements } = route.latest!
  const isAlike = (other: Progress): boolean =>
    other !== route && refusalOf(other.latest!) === refusalOf(route.latest!)
  return (
    isDenied(answer) || (complaintsIn(answer).length === 0 && (statements.length === 0 || all.some(isAlike)))
  )
}

/** Returns the first lookup of a value that a request has sent, and the name of its field. */
function lookupOf(data: Data, exchange: Exchange | undefined): [Lookup, string] | undefined {
  for (const lookup of data.lookupsIn(exchange?.statements ?? []).reverse()) {
    const field = fieldsIn(exchange!, lookup).at(0)
    if (field !== undefined && typeof field.value === 'string') return [lookup, field.name]
  }
  return undefined
}

/** Returns the routes that may be a sign-up and a login, the most likely pair first. One of the two may be missing. */
function pairsAmong(
  routes: readonly Progress[],
  data: Data,
  makers: Sender['makers'],
): [signUp: Progress | undefined, login: Progress | undefined][] {
  const done = routes.filter(({ isDone }) => isDone)
  const logins = routes.filter(
    ({ isDone, latest }) => (!isDone || latest!.changes.length === 0) && textFields(latest).length <= 4,
  )
  const tableOf = ({ latest }: Progress): string | undefined => lookupOf(data, latest)?.[0].table
  const belongs = (signUp: Progress, login: Progress): number =>
    Number(makers.get(tableOf(login) ?? '')?.operation === signUp.operation) +
    Number(textFields(login.latest).filter((name) => textFields(signUp.latest).includes(name)).length >= 2)
  const givesToken = ({ latest }: Progress): boolean =>
    JWT.test(latest!.answer.text) || 'set-cookie' in latest!.answer.headers
  return [
    ...logins
      .flatMap((login) => done.map((signUp): [Progress, Progress] => [signUp, login]))
      .filter((pair) => pair[0] !== pair[1] && belongs(...pair) > 0)
      .sort((a, b) => belongs(...b) - belongs(...a)),
    ...done.filter(givesToken).map((signUp): [Progress, undefined] => [signUp, undefined]),
    ...logins
      .filter((login) => hasHashes(data, tableOf(login) ?? ''))
      .map((login): [undefined, Progress] => [undefined, login]),
  ]
}
