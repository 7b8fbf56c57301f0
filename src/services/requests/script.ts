import { unwrapped } from './calls/call.js'
import { refuseManyRoutes, versionOf } from './documents.js'
import { signIn } from './issuer.js'
import { jsonIn } from './json.js'
import { loginsOf } from './logins.js'
import { tokensIn } from './mails.js'
import { isReading, isSuccess, type Operation, textIn } from './operation.js'
import { Player } from './player.js'
import { isEntry, isShared, roleOf, usesMail } from './roles.js'
import type { HttpAnswer, HttpRequest, RequestOptions, Sending, Session, Source } from './source.js'
import { toldApart, withPath } from './step-urls.js'
import { Omissions, type Prepared, prepared, type ScriptedRequest, withCall } from './steps.js'
import { User } from './user.js'
import { acorn } from './written/expressions.js'
import { asOther, requestOf } from './written/step-request.js'
import { StepVariables } from './written/step-variables.js'

/** The largest number of undone steps with which a refused one is tried again. */
const UNDONE = 2

/**
 * Returns a source that sends the steps as they are written. Routes that fail are then treated like those of an OpenAPI document.
 *
 * @throws InputError when there are too many steps, or none can be read
 */
export function scriptSource(
  name: string,
  steps: readonly ScriptedRequest[],
  left: Pick<Source, 'notes' | 'unsent'>,
  options: RequestOptions,
): Source {
  refuseManyRoutes(name, steps.length)
  // A filter of JSONPath is parsed in the simulation.
  acorn()
  const omissions = new Omissions()
  const usable = steps.flatMap((step) =>
    omissions.tried(`${step.method} ${step.url}`, () => ({
      now: withCall(prepared({ ...step, url: withPath(step) })),
      before: prepared(step).operation.route,
    })),
  )
  if (usable.length === 0) throw omissions.errors[0]
  const all = toldApart(usable.map(({ now }) => now))
  const names = all.map(({ operation }, i) => [operation.route, usable[i].before] as const)
  const version = versionOf(
    all.map(({ operation, target, headers, body }) => [operation, target, headers, body]),
  )
  return {
    name,
    version,
    routes: [...new Set(all.map(({ operation }) => operation.route))],
    notes: [...left.notes, ...omissions.notes],
    unsent: new Map([...(left.unsent ?? []), ...omissions.unsent]),
    formerNames: new Map(names.filter(([now, before]) => now !== before)),
    play: (session) => new Script(session, all, options).play(name, version),
  }
}

/** A step that has succeeded, and after which the data was restored. */
interface Undone {
  readonly name: string | undefined
  readonly request: HttpRequest
  /** Sends it again, and keeps its effects. */
  readonly redo: () => Promise<HttpAnswer>
}

/** A step that was sent. */
interface Sent {
  readonly request: HttpRequest
  /** The fields of its body, or the input of its call. */
  readonly data: unknown
  readonly sender: User | undefined
  readonly answer: HttpAnswer
  readonly send: (sending: Sending) => Promise<HttpAnswer>
}

/** Returns whether other data may change an answer. It does not help against a missing login, a rate limit or a server error. */
const mayDependOnData = ({ status }: HttpAnswer): boolean =>
  status >= 400 && status < 500 && ![401, 429].includes(status)

/** One run through the steps. */
class Script {
  private readonly operations: readonly Operation[]
  private readonly player: Player
  private readonly variables: StepVariables
  /** The routes that have succeeded as written. */
  private readonly reached = new Set<string>()
  private user = new User('user 1')
  private undone: readonly Undone[] = []

  constructor(
    private readonly session: Session,
    private readonly steps: readonly Prepared[],
    private readonly options: RequestOptions,
  ) {
    this.operations = steps.map(({ operation }) => operation)
    this.player = new Player(session, this.operations, options)
    this.variables = new StepVariables(this.player.sender, options, () => this.user)
  }

  async play(document: string, version: string): Promise<void> {
    await this.player.sender.addresses.locate(this.operations)
    if (await signIn(this.session, this.user)) this.player.sender.users.push(this.user)
    const { settled } = loginsOf(this.session)
    const steps = this.steps.filter(({ operation }) => !settled.has(version) || !settled.has(operation.route))
    for (const step of steps) await this.send(step)
    const retried = steps.filter(
      ({ operation: { route }, target, body }) =>
        !this.reached.has(route) && (target + JSON.stringify(body)).includes('{{'),
    )
    const routes = [...new Set(retried.map(({ operation }) => operation.route))].join(', ')
    const others =
      routes === ''
        ? []
        : [`refused as written, and tried again with generated values for their variables: ${routes}`]
    for (const note of [...this.variables.notes(), ...others]) this.session.note(`${document}: ${note}`)
    await this.player.play()
    loginsOf(this.session).offer(this.player.sender.users)
  }

  private async send(written: Prepared): Promise<void> {
    const { operation, name } = written
    const { variables } = this
    const role = roleOf(operation)
    variables.mailed = usesMail(role)
      ? tokensIn(await this.session.sent(), textIn(this.user.valueFor('email')), role === 'reset')
      : []
    const step = { ...written, headers: { ...written.headers, ...variables.followScripts(written) } }
    const isUndone = ['spoil', 'refresh', 'reset'].includes(role)
    variables.empty.clear()
    const first = await this.exchange(step, isUndone)
    const { request, data, sender, answer, send } = isSuccess(first.answer)
      ? first
      : ((await this.withoutGaps(step, isUndone)) ?? first)
    if (name !== undefined && !isUndone) variables.exchanges.set(name, { request, answer })
    if (!isSuccess(answer)) return
    this.reached.add(operation.route)
    this.player.sender.routeOf(operation).isDone = true
    if (role === 'spoil')
      this.undone = [{ name, request, redo: () => send({}) }, ...this.undone].slice(0, UNDONE)
    if (isUndone) return
    const result = unwrapped(operation, answer)
    if (isEntry(role)) this.user = this.accountOf(data, result)
    const user = isEntry(role) ? this.user : (sender ?? this.user)
    this.player.sender.learn(operation, data, result, user, isEntry(role))
    variables.followScripts(step, { request, answer })
  }

  private async exchange(step: Prepared, isUndone: boolean): Promise<Sent> {
    const { operation } = step
    const { request, data, path } = requestOf(
      step,
      this.user,
      (text) => this.variables.fill(text, step),
      (to) => this.player.sender.addresses.urlOf(operation, to),
      this.options,
    )
    const sender = this.senderOf(request)
    const variants = await this.variantsOf(operation, request, sender)
    const { addresses } = this.player.sender
    // The first answer may show that the route has another address.
    const send = (sending: Sending = { isUndone, variants, isWritten: true }): Promise<HttpAnswer> =>
      addresses.send(
        operation,
        { ...request, url: addresses.urlOf(operation, path), ...(sender && { user: sender.label }) },
        sending,
      )
    const first = await send()
    const answer = (mayDependOnData(first) && !isReading(request) && (await this.afterUndone(send))) || first
    return { request, data, sender, answer, send }
  }

  /** Sends a refused step again with values for its empty variables, as an export leaves out passwords. They keep these values if it succeeds. */
  private async withoutGaps(step: Prepared, isUndone: boolean): Promise<Sent | undefined> {
    const { empty, needed } = this.variables
    const names = [...empty]
    if (names.length === 0) return undefined
    for (const name of names) needed.add(name)
    const sent = await this.exchange(step, isUndone)
    if (isSuccess(sent.answer)) return sent
    for (const name of names) needed.delete(name)
    return undefined
  }

  /**
   * Sends a refused step again after one that was undone, as a refund may need the cancellation before it. If it succeeds then, the effects of the earlier step
   * stay, and this returns the answer.
   */
  private async afterUndone(send: () => Promise<HttpAnswer>): Promise<HttpAnswer | undefined> {
    for (const one of this.undone) {
      const answer = await this.session.attempt(async () => {
        const earlier = await one.redo()
        const own = isSuccess(earlier) ? await send() : earlier
        if (!isSuccess(own)) return undefined
        if (one.name !== undefined)
          this.variables.exchanges.set(one.name, { request: one.request, answer: earlier })
        return own
      })
      if (answer === undefined) continue
      this.undone = this.undone.filter((other) => other !== one)
      return answer
    }
    return undefined
  }

  /** Returns the user whose credentials a request has. */
  private senderOf({ headers }: HttpRequest): User | undefined {
    const texts = Object.values(headers).join('\n')
    const owner = this.player.sender.users.find((one) => one.tokens.some((token) => texts.includes(token)))
    return owner ?? (this.user.cookies.size > 0 ? this.user : undefined)
  }

  private async variantsOf(
    operation: Operation,
    request: HttpRequest,
    sender: User | undefined,
  ): Promise<HttpRequest[]> {
    const { users } = this.player.sender
    const needsOther = sender?.isLoggedIn === true && isShared(roleOf(operation))
    if (needsOther && users.length < 2) await this.player.enrolment.enrol()
    const other = needsOther ? users.find((one) => one !== sender && one.isLoggedIn) : undefined
    return [
      ...(sender && other ? [asOther(request, sender, other)] : []),
      ...(isReading(request) ? [] : this.freshFor(operation, request, sender ?? this.user)),
    ]
  }

  /** Returns a variant of a written request that creates something with other unique values. */
  private freshFor(operation: Operation, request: HttpRequest, user: User): HttpRequest[] {
    const { sender } = this.player
    const route = sender.progressOf(operation, user)
    if (!['sign-up', 'create'].includes(route.role) || !operation.body?.type.includes('json')) return []
    const { body } = sender.builder.build({ ...route, isFresh: true }).request
    const isSame = JSON.stringify(jsonIn(request.body ?? '')) === body
    return isSame ? [] : [{ ...request, body, ...(user.isLoggedIn && { user: user.label }) }]
  }

  /** Returns the user who has signed up or logged in. */
  private accountOf(data: unknown, answer: HttpAnswer): User {
    const { users } = this.player.sender
    const user = new User(`user ${users.length + 1}`)
    user.identify(data, answer)
    const known = users.find((one) =>
      ['email', 'username'].some((key) => one.valueFor(key) === user.valueFor(key)),
    )
    if (known === undefined) users.push(user)
    return known ?? user
  }
}
