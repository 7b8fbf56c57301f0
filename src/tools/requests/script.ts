import { unwrapped } from './calls/call.js'
import { callIn } from './calls/written.js'
import { refuseManyRoutes } from './documents.js'
import { asBytes, type Body, encoded, escaped, IMAGE } from './encoding.js'
import { signIn } from './issuer.js'
import { tokensIn } from './mails.js'
import { contextOf } from './memory.js'
import { isReading, isSuccess, jsonIn, type Operation, plain, textIn } from './operation.js'
import { Player } from './player.js'
import { isEntry, isShared, roleOf, usesMail } from './roles.js'
import { when } from './rules.js'
import type { HttpAnswer, HttpRequest, RequestOptions, Sending, Session, Source } from './source.js'
import { toldApart, withPath } from './step-urls.js'
import { mapped, type Prepared, prepared, type Step, UPLOAD, withCall } from './steps.js'
import { User } from './user.js'
import { expanded, generated, valueAt, VARIABLE, wordOf } from './variables.js'
import { LINK_VARIABLE, MAILED, REFRESH_TOKEN, TOKEN, TOKEN_VARIABLE } from './words/fields.js'

const COLON_PARAMETER = /(?<=\/):(\w+)(?=[/?]|$)/g
/** Matches a name and a password after `Basic`, which both clients encode. */
const BASIC_PAIR = /^Basic +(\S*[ :].*)$/
/** Matches a variable such as `$guid`, but none that reads the environment. */
const GENERATED = /^\$(?!processEnv|dotenv|env\.)/
/** Matches a variable such as `login.response.body.$.token`. */
const FROM_ANSWER = /^([^.]+)\.response\.(body|headers)\.?(.*)$/
/** The largest number of undone steps with which a refused one is tried again. */
const UNDONE = 2

/**
 * Returns a source that sends the steps as they are written. Routes that fail are then treated like those of an OpenAPI document.
 *
 * @throws InputError when there are too many steps, or a variable contains itself
 */
export function scriptSource(
  name: string,
  steps: readonly Step[],
  left: Pick<Source, 'notes' | 'unsent'>,
  options: RequestOptions,
): Source {
  refuseManyRoutes(name, steps.length)
  const all = toldApart(steps.map((step) => withCall(prepared({ ...step, url: withPath(step) }))))
  const names = all.map(({ operation }, i) => [operation.route, prepared(steps[i]).operation.route] as const)
  return {
    name,
    routes: [...new Set(all.map(({ operation }) => operation.route))],
    ...left,
    formerNames: new Map(names.filter(([now, before]) => now !== before)),
    play: (session) => new Script(session, all, options).play(),
  }
}

/** A step that has succeeded, and after which the data was restored. */
interface Undone {
  readonly name: string | undefined
  /** Sends it again, and keeps its effects. */
  readonly redo: () => Promise<HttpAnswer>
}

/** Returns whether other data may change an answer. It does not help against a missing login, a rate limit or a server error. */
const mayDependOnData = ({ status }: HttpAnswer): boolean =>
  status >= 400 && status < 500 && ![401, 429].includes(status)

/** One run through the steps. */
class Script {
  private readonly player: Player
  private readonly answers = new Map<string, HttpAnswer>()
  /** The values that hints have taken from answers, and those that were generated. */
  private readonly variables = new Map<string, string>()
  private readonly kept = new Map<string, string>()
  private user = new User('user 1')
  private mailed: readonly string[] = []
  private undone: readonly Undone[] = []

  constructor(
    private readonly session: Session,
    private readonly steps: readonly Prepared[],
    private readonly options: RequestOptions,
  ) {
    this.player = new Player(
      session,
      steps.map(({ operation }) => operation),
      options,
    )
  }

  async play(): Promise<void> {
    await this.player.locate()
    if (await signIn(this.session, this.user)) this.player.users.push(this.user)
    for (const step of this.steps) await this.send(step)
    await this.player.play()
  }

  private async send(step: Prepared): Promise<void> {
    const { operation, name } = step
    const role = roleOf(operation)
    this.mailed = usesMail(role)
      ? tokensIn(await this.session.sent(), textIn(this.user.valueFor('email')), role === 'reset')
      : []
    const { request, data, path } = this.requestOf(step)
    const sender = this.senderOf(request)
    const variants = await this.variantsOf(operation, request, sender)
    const isUndone = ['spoil', 'refresh', 'reset'].includes(role)
    const { addresses } = this.player
    // The first answer may show that the route has another address.
    const send = (sending: Sending = { isUndone, variants, isWritten: true }): Promise<HttpAnswer> =>
      addresses.send(
        operation,
        { ...request, url: addresses.urlOf(operation, path), ...(sender && { user: sender.label }) },
        sending,
      )
    const first = await send()
    const answer = (mayDependOnData(first) && !isReading(request) && (await this.afterUndone(send))) || first
    if (name !== undefined && !isUndone) this.answers.set(name, answer)
    if (!isSuccess(answer)) return
    this.player.skip(operation)
    if (role === 'spoil') this.undone = [{ name, redo: () => send({}) }, ...this.undone].slice(0, UNDONE)
    if (isUndone) return
    const result = unwrapped(operation, answer)
    if (isEntry(role)) this.user = this.accountOf(data, result)
    const user = isEntry(role) ? this.user : (sender ?? this.user)
    this.player.learn(operation, { data, inPath: {} }, result, user, isEntry(role))
    this.follow(step.hints, answer)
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
        if (one.name !== undefined) this.answers.set(one.name, earlier)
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
    const owner = this.player.users.find((one) => one.tokens.some((token) => texts.includes(token)))
    return owner ?? (this.user.cookies.size > 0 ? this.user : undefined)
  }

  private async variantsOf(
    operation: Operation,
    request: HttpRequest,
    sender: User | undefined,
  ): Promise<HttpRequest[]> {
    const { users } = this.player
    const needsOther = sender?.isLoggedIn === true && isShared(roleOf(operation))
    if (needsOther && users.length < 2) await this.player.enrol()
    const other = needsOther ? users.find((one) => one !== sender && one.isLoggedIn) : undefined
    return [
      ...(sender && other ? [asOther(request, sender, other)] : []),
      ...(isReading(request) ? [] : this.player.freshFor(operation, request, sender ?? this.user)),
    ]
  }

  private follow(hints: Step['hints'], { json }: HttpAnswer): void {
    for (const [variable, path] of hints) {
      const value = valueAt(json, path)
      if (value !== undefined) this.variables.set(variable, value)
    }
  }

  /** Returns the user who has signed up or logged in. */
  private accountOf(data: unknown, answer: HttpAnswer): User {
    const { users } = this.player
    const user = new User(`user ${users.length + 1}`)
    user.identify(data, answer)
    const known = users.find((one) =>
      ['email', 'username'].some((key) => one.valueFor(key) === user.valueFor(key)),
    )
    if (known === undefined) users.push(user)
    return known ?? user
  }

  private requestOf(step: Prepared): { request: HttpRequest; data: unknown; path: string } {
    const { operation, method, body } = step
    const fill = (text: string): string =>
      expanded(text, (name) => this.valueOf(name, step), step.place).replaceAll(BRACES, '{{')
    const target = step.target.replace(
      COLON_PARAMETER,
      (_, name: string) => step.inPath?.get(name) || `{{${name}}}`,
    )
    const headers = Object.fromEntries(
      Object.entries(step.headers).map(([name, value]) => [name, fill(value)]),
    )
    const [, pair] = BASIC_PAIR.exec(headers.authorization ?? '') ?? []
    if (pair !== undefined)
      headers.authorization = `Basic ${btoa(asBytes(pair.includes(':') ? pair : pair.replace(/ +/, ':')))}`
    const parts = { header: {}, query: {}, cookie: {} }
    this.user.sign(parts, [])
    const { content, data } = contentOf(body, headers['content-type'] ?? 'application/json', fill)
    const path = fill(target).replace(/[^!-~]+/g, escaped)
    const request = {
      route: operation.route,
      method,
      url: this.player.addresses.urlOf(operation, path),
      headers: {
        ...parts.header,
        ...(this.user.cookies.size > 0 && { cookie: cookieOf(this.user) }),
        ...headers,
        ...(content && { 'content-type': content.type }),
        ...this.options.headers,
      },
      ...(content && { body: content.body }),
      ...(content?.isBinary && { isBinary: true }),
    }
    const call = operation.call && callIn({ method, target: path, body: content?.body }, headers)
    return { request, data: call ? call.input : data, path }
  }

  private valueOf(name: string, step: Prepared): string {
    const key = plain(name.startsWith('$') ? wordOf(name) : name)
    const given = Object.entries(this.options.values ?? {}).find(([one]) => plain(one) === key)
    const taken = given?.[1] ?? this.variables.get(name) ?? this.answered(name)
    if (taken !== undefined) return inert(String(taken))
    if (GENERATED.test(name)) return generated(name, this.player.values)
    const declared = step.declared(name) || undefined
    const token = this.tokenFor(name, step)
    if (token !== undefined && !declared?.includes('{{')) return inert(token)
    return declared === undefined ? this.guessed(name, step) : this.fixed(declared, step)
  }

  /** Returns the token of this run for a variable. A token in a document has expired. */
  private tokenFor(name: string, { target, body }: Prepared): string | undefined {
    const word = wordOf(name)
    const isSent = target.concat(JSON.stringify(body)).includes(name)
    if ((TOKEN.isIn(word) || MAILED.isIn(word)) && this.mailed.length > 0 && isSent) return this.mailed[0]
    return REFRESH_TOKEN.isIn(word) ? this.user.refreshToken : when(TOKEN_VARIABLE.is(word), this.user.token)
  }

  /** Returns a declared value. It keeps its random part, so that a login finds the user who has signed up. */
  private fixed(declared: string, step: Prepared): string {
    const kept =
      this.kept.get(declared) ??
      declared.replace(VARIABLE, (whole, inner: string) =>
        inner.startsWith('$') ? this.valueOf(inner, step) : whole,
      )
    this.kept.set(declared, kept)
    return kept
  }

  /** Returns a value for a variable that has none: from an answer, or a new one. */
  private guessed(name: string, { operation: { path } }: Prepared): string {
    const { values, memory } = this.player
    const word = wordOf(name)
    const isLink = LINK_VARIABLE.test(plain(word)) || path.includes(`{${word}}`)
    const [linked] =
      isLink && !this.kept.has(name) ? memory.find(word, contextOf(path, word), this.user.label) : []
    if (linked !== undefined) return inert(String(linked))
    const value = this.kept.get(name) ?? generated(name, values)
    if (!isLink) this.kept.set(name, value)
    return value
  }

  /** Returns the value of a variable such as `login.response.body.$.token`. */
  private answered(name: string): string | undefined {
    const [, request, part, path] = FROM_ANSWER.exec(name) ?? []
    const answer = this.answers.get(request)
    if (answer === undefined) return undefined
    if (part === 'headers') return [answer.headers[path.toLowerCase()]].flat()[0]
    const keys = path.match(/[^$.[\]'"*]+/g) ?? []
    return keys.length === 0 ? answer.text : valueAt(answer.json, keys)
  }
}

/** Returns a body with the values of its variables, and its fields. */
function contentOf(
  body: Step['body'],
  type: string,
  fill: (text: string) => string,
): { content?: Body; data: unknown } {
  if (typeof body === 'object') {
    const data = mapped(body, fill)
    return { content: encoded(type, data), data }
  }
  const text = body && fill(body)
  const data = type.includes('urlencoded')
    ? Object.fromEntries(new URLSearchParams(text))
    : jsonIn(text ?? '')
  if (text === undefined) return { data }
  if (!type.includes('multipart')) return { content: { type, body: text }, data }
  const bytes = asBytes(text).replace(/\r?\n/g, '\r\n').replaceAll(UPLOAD, IMAGE)
  return { content: { type, body: `${bytes}\r\n`, isBinary: true }, data }
}

/** Text from a service is not searched for variables. */
const inert = (text: string): string => text.replaceAll('{{', BRACES)
const BRACES = '\0braces\0'

const cookieOf = ({ cookies }: User): string =>
  [...cookies].map(([name, value]) => `${name}=${value}`).join('; ')

function asOther(request: HttpRequest, sender: User, other: User): HttpRequest {
  const parts = { header: {}, query: {}, cookie: {} }
  other.sign(parts, [])
  const swapped = (text: string): string =>
    sender.tokens.reduce((all, token) => all.replace(token, () => other.token ?? token), text)
  const headers = Object.fromEntries(
    Object.entries(request.headers).map(([name, value]) => [name, swapped(value)]),
  )
  return {
    ...request,
    headers: { ...headers, ...parts.header, ...('cookie' in headers && { cookie: cookieOf(other) }) },
    user: other.label,
  }
}
