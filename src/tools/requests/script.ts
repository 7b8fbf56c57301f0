import { refuseManyRoutes } from './documents.js'
import { asBytes, encoded, escaped, IMAGE } from './encoding.js'
import { tokensIn } from './mails.js'
import { contextOf } from './memory.js'
import {
  type Credential,
  type Fields,
  isReading,
  isSuccess,
  jsonIn,
  type Operation,
  type Parameter,
  plain,
  singular,
  textIn,
} from './operation.js'
import { Player } from './player.js'
import { roleOf } from './roles.js'
import type { HttpAnswer, HttpRequest, RequestOptions, Session, Source } from './source.js'
import { hostAndRest, toldApart, withPath } from './step-urls.js'
import { User } from './user.js'
import { FILE } from './values.js'
import { expanded, generated, valueAt, VARIABLE, wordOf } from './variables.js'

/** A request of a Postman collection or a `.http` file. Its texts may contain variables. */
export interface Step {
  /** Its place in messages. */
  readonly place: string
  /** The name by which later steps refer to its answer. */
  readonly name?: string
  readonly method: string
  readonly url: string
  /** Names are in lower case. */
  readonly headers: Readonly<Record<string, string>>
  /** A text, or the fields of a form. */
  readonly body?: string | Fields
  /** The values of parameters such as `:id`. */
  readonly inPath?: ReadonlyMap<string, string>
  /** Returns the value that the document gives a variable at this step. */
  readonly declared: (name: string) => string | undefined
  /** The variables that it sets, with the paths of their values in its answer. */
  readonly hints: ReadonlyMap<string, readonly string[]>
}

/** Stands for an image in a multipart body that is written as text. */
export const UPLOAD = '\0image\0'

interface Prepared extends Step {
  readonly operation: Operation
  /** The path and the query. */
  readonly target: string
}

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
  const all = toldApart(steps.map((step) => prepared({ ...step, url: withPath(step) })))
  const names = all.map(({ operation }, i) => [operation.route, prepared(steps[i]).operation.route] as const)
  return {
    name,
    routes: [...new Set(all.map(({ operation }) => operation.route))],
    ...left,
    formerNames: new Map(names.filter(([now, before]) => now !== before)),
    play: (session) => new Script(session, all, options).play(),
  }
}

function prepared(step: Step): Prepared {
  const { method, headers, place } = step
  const fixed = (text: string): string => expanded(text, (name) => step.declared(name) || undefined, place)
  for (const text of [step.url, ...Object.values(headers)]) fixed(text)
  const [host, rest] = hostAndRest(step.url)
  const isHost = /\{\{|[.:]|^localhost$|^$/.test(host)
  const target = (isHost ? rest : `/${host}${rest}`).replace(/^\/?/, '/')
  const [written, query = ''] = target.split(/\?(.*)/s)
  const parameters: Parameter[] = []
  const parts = written.split('/').map((part, i, all) => {
    const [variable] = [...part.matchAll(VARIABLE)].map(([, name]) => name)
    const value = fixed(step.inPath?.get(part.slice(1)) ?? part)
    if (/^(api)?(prefix|version|base(path|url)?|path)$/.test(plain(variable ?? '')) && !value.includes('{{'))
      return value
    const isId = /^(\d+|[\da-f]{24}|[\da-f]{8}-[\da-f-]{27})$/i.test(part)
    if (!isId && variable === undefined && !/^:\w+$/.test(part)) return part.replace(/[{}]/g, escaped)
    const word = isId ? 'id' : wordOf(variable ?? part)
    const name = parameters.some((one) => one.name === word)
      ? `${singular(all[i - 1])}${word.replace(/^./, (c) => c.toUpperCase())}`
      : word
    parameters.push({ name, place: 'path', schema: /\{\{|^:/.test(value) ? {} : { example: value } })
    return `{${name}}`
  })
  const isCredential = (name: string): boolean => /^authorization$|^(x-)?(auth|access)?-?token$/.test(name)
  const examples = (from: Iterable<[string, string]>, where: 'query' | 'header'): Parameter[] =>
    [...from].map(([name, value]) => ({
      name,
      place: where,
      schema: value.includes('{{') ? {} : { example: value },
    }))
  const others = Object.entries(headers).filter(
    ([name]) => !isCredential(name) && !/^(content-type|cookie)$/.test(name),
  )
  parameters.push(
    ...examples(new URLSearchParams(fixed(query)), 'query'),
    ...examples(
      others.map(([name, value]) => [name, fixed(value)]),
      'header',
    ),
  )
  const credentials = Object.keys(headers)
    .filter(isCredential)
    .map((name): Credential => {
      const prefix = /^(\w+ )?/.exec(fixed(headers[name]))![0]
      return { place: prefix === 'Basic ' ? 'basic' : 'header', name, prefix }
    })
  const path = parts.join('/')
  const servers = isHost ? [fixed(host).replace(VARIABLE, '')] : []
  const operation = {
    route: `${method} ${path}`,
    method,
    path,
    servers,
    parameters,
    credentials,
    body: bodyOf(step, fixed),
  }
  return { ...step, operation, target }
}

/** Returns a body as an example. A value with an unknown variable becomes null, unless it is an id. */
function bodyOf({ body, headers }: Step, fixed: (text: string) => string): Operation['body'] {
  if (body === undefined) return undefined
  const type = fixed(headers['content-type'] ?? 'application/json')
  const text = typeof body === 'string' ? fixed(body) : ''
  if (typeof body === 'string' && type.includes('multipart')) return undefined
  const form =
    typeof body !== 'string'
      ? body
      : type.includes('urlencoded')
        ? Object.fromEntries(new URLSearchParams(text))
        : undefined
  const json = (form === undefined ? text : JSON.stringify(mapped(form, fixed))).replace(
    /"(?:[^"\\]|\\.)*"|\{\{[^{}]*\}\}/g,
    (part) => (part.includes('{{') && !/^"\{\{[^{}]*id\}\}"$/i.test(part) ? 'null' : part),
  )
  const files = Object.entries(form ?? {}).flatMap(([name, one]) =>
    one === FILE ? [[name, { type: 'file' }] as const] : [],
  )
  const example = jsonIn(json) ?? text
  return { type, schema: { example, ...(files.length > 0 && { properties: Object.fromEntries(files) }) } }
}

const mapped = (form: Fields, change: (text: string) => string): Fields =>
  Object.fromEntries(
    Object.entries(form).map(([name, one]) => [
      name,
      one === FILE
        ? one
        : [one]
            .flat()
            .map(textIn)
            .map(change)
            .reduce<unknown>((all, item) => (all === undefined ? item : [all, item].flat()), undefined),
    ]),
  )

/** One run through the steps. */
class Script {
  private readonly player: Player
  private readonly answers = new Map<string, HttpAnswer>()
  /** The values that hints have taken from answers, and those that were generated. */
  private readonly variables = new Map<string, string>()
  private readonly kept = new Map<string, string>()
  private user = new User('user 1')
  private mailed: readonly string[] = []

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
    for (const step of this.steps) await this.send(step)
    await this.player.play()
  }

  private async send(step: Prepared): Promise<void> {
    const { operation, name, hints } = step
    const { users } = this.player
    const role = roleOf(operation)
    const isAccount = role === 'sign-up' || role === 'login'
    this.mailed =
      role === 'confirm' || role === 'reset'
        ? tokensIn(await this.session.sent(), textIn(this.user.valueFor('email')), role === 'reset')
        : []
    const { request, data } = this.requestOf(step)
    const texts = Object.values(request.headers).join('\n')
    const sender =
      users.find((one) => one.tokens.some((token) => texts.includes(token))) ??
      (this.user.cookies.size > 0 ? this.user : undefined)
    const isShared = sender?.isLoggedIn === true && /^(create|update|finish|spoil)$/.test(role)
    if (isShared && users.length < 2) await this.player.enrol()
    const other = isShared ? users.find((one) => one !== sender && one.isLoggedIn) : undefined
    const variants = [
      ...(sender && other ? [asOther(request, sender, other)] : []),
      ...(isReading(request) ? [] : this.player.freshFor(operation, request, sender ?? this.user)),
    ]
    const isUndone = /^(spoil|refresh|reset)$/.test(role)
    const answer = await this.player.addresses.send(
      operation,
      { ...request, ...(sender && { user: sender.label }) },
      { isUndone, variants },
    )
    if (name !== undefined && !isUndone) this.answers.set(name, answer)
    if (!isSuccess(answer)) return
    this.player.skip(operation)
    if (isUndone) return
    if (isAccount) this.user = this.accountOf(data, answer)
    this.player.learn(
      operation,
      { data, inPath: {} },
      answer,
      isAccount ? this.user : (sender ?? this.user),
      isAccount,
    )
    for (const [variable, path] of hints) {
      const value = valueAt(answer.json, path)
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

  private requestOf(step: Prepared): { request: HttpRequest; data: unknown } {
    const { operation, method, body } = step
    const fill = (text: string): string =>
      expanded(text, (name) => this.valueOf(name, step), step.place).replaceAll(BRACES, '{{')
    const target = step.target.replace(
      /(?<=\/):(\w+)(?=[/?]|$)/g,
      (_, name: string) => step.inPath?.get(name) || `{{${name}}}`,
    )
    const headers = Object.fromEntries(
      Object.entries(step.headers).map(([name, value]) => [name, fill(value)]),
    )
    // Both clients encode a name and a password that follow `Basic`.
    const [, pair] = /^Basic +(\S*[ :].*)$/.exec(headers.authorization ?? '') ?? []
    if (pair !== undefined)
      headers.authorization = `Basic ${btoa(asBytes(pair.includes(':') ? pair : pair.replace(/ +/, ':')))}`
    const parts = { header: {}, query: {}, cookie: {} }
    this.user.sign(parts, [])
    const type = headers['content-type'] ?? 'application/json'
    const data = typeof body === 'object' ? mapped(body, fill) : undefined
    const text = typeof body === 'string' ? fill(body) : undefined
    const content =
      text === undefined
        ? data && encoded(type, data)
        : type.includes('multipart')
          ? {
              type,
              body: `${asBytes(text).replace(/\r?\n/g, '\r\n').replaceAll(UPLOAD, IMAGE)}\r\n`,
              isBinary: true,
            }
          : { type, body: text }
    const request = {
      route: operation.route,
      method,
      url: this.player.addresses.urlOf(operation, fill(target).replace(/[^!-~]+/g, escaped)),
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
    const form = type.includes('urlencoded') ? Object.fromEntries(new URLSearchParams(text)) : undefined
    return { request, data: data ?? form ?? jsonIn(text ?? '') }
  }

  private valueOf(name: string, step: Prepared): string {
    const { values, memory } = this.player
    const word = wordOf(name)
    const key = plain(word)
    const given = Object.entries(this.options.values ?? {}).find(
      ([one]) => plain(one) === (name.startsWith('$') ? key : plain(name)),
    )
    const taken = this.variables.get(name) ?? this.answered(name)
    if (given !== undefined || taken !== undefined)
      return inert(given === undefined ? taken! : String(given[1]))
    if (/^\$(?!processEnv|dotenv|env\.)/.test(name)) return generated(name, values)
    const declared = step.declared(name) || undefined
    // A token in a document has expired.
    const token = /refresh/.test(key)
      ? this.user.refreshToken
      : /^(access|auth|bearer|jwt|user)?token$|^jwt$/.test(key)
        ? this.user.token
        : undefined
    const fresh =
      /token|hash|code|otp/.test(key) &&
      this.mailed.length > 0 &&
      step.target.concat(JSON.stringify(step.body)).includes(name)
        ? this.mailed[0]
        : token
    if (fresh !== undefined && !declared?.includes('{{')) return inert(fresh)
    if (declared !== undefined) {
      // A variable keeps its random part, so that a login finds the user who has signed up.
      const kept =
        this.kept.get(declared) ??
        declared.replace(VARIABLE, (whole, inner: string) =>
          inner.startsWith('$') ? this.valueOf(inner, step) : whole,
        )
      this.kept.set(declared, kept)
      return kept
    }

    const isLink = /(id|slug|code|token|key|number)$/.test(key) || step.operation.path.includes(`{${word}}`)
    const [linked] =
      isLink && !this.kept.has(name)
        ? memory.find(word, contextOf(step.operation.path, word), this.user.label)
        : []
    if (linked !== undefined) return inert(String(linked))
    const value = this.kept.get(name) ?? generated(name, values)
    if (!isLink) this.kept.set(name, value)
    return value
  }

  /** Returns the value of a variable such as `login.response.body.$.token`. */
  private answered(name: string): string | undefined {
    const [, request, part, path] = /^([^.]+)\.response\.(body|headers)\.?(.*)$/.exec(name) ?? []
    const answer = this.answers.get(request)
    if (answer === undefined) return undefined
    if (part === 'headers') return [answer.headers[path.toLowerCase()]].flat()[0]
    const keys = path.match(/[^$.[\]'"*]+/g) ?? []
    return keys.length === 0 ? answer.text : valueAt(answer.json, keys)
  }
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
