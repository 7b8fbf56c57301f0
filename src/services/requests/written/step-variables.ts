/** Gives the variables of written requests their values during one run. */
import { integer } from 'fast-check'
import { contextOf } from '../memory.js'
import { jsonIn, plain } from '../operation.js'
import { when } from '../rules.js'
import type { Sender } from '../sender.js'
import type { RequestOptions } from '../source.js'
import type { Prepared } from '../steps.js'
import { written } from '../styles.js'
import type { User } from '../user.js'
import { expanded, generated, inert, revived, VARIABLE, wordOf } from '../variables.js'
import { LINK_VARIABLE, MAILED, REFRESH_TOKEN, TOKEN, TOKEN_VARIABLE } from '../words/fields.js'
import { isUnknown, pure } from './built-ins.js'
import { atJsonPath, atSimilarPath } from './json-path.js'
import { type Exchange, follow, headerIn } from './scripts.js'

/** Matches a variable such as `$guid`, but none that reads the environment. */
const GENERATED = /^\$(?!processEnv|dotenv|env\.|shared )/
/** Matches a variable such as `login.response.body.$.token`. */
const FROM_EXCHANGE = /^([^.]+)\.(request|response)\.(body|headers)\.?(?:asJson\.)?(.*)$/
/** Matches a variable such as `user.roles[0]`, which names a part of another one. */
const PART = /^([^.[]+)([.[].*)$/

export class StepVariables {
  /** The steps that have a name. */
  readonly exchanges = new Map<string, Exchange>()
  /** The tokens in the mails for the current step. */
  mailed: readonly string[] = []
  /** The variables that have stayed empty in the current step. */
  readonly empty = new Set<string>()
  /** The empty variables that get a value, because the service needs one. */
  readonly needed = new Set<string>()
  private readonly ofScripts = new Map<string, unknown>()
  /** The variables whose last value in a script is unknown. */
  private readonly unknown = new Set<string>()
  /** The values that were generated, by their variable or their declared text. */
  private readonly kept = new Map<string, string>()
  private readonly listed = {
    invented: new Map<string, string>(),
    linked: new Set<string>(),
    unknown: new Set<string>(),
  }

  /** @param user - returns the user of the latest login */
  constructor(
    private readonly sender: Pick<Sender, 'values' | 'memory'>,
    private readonly options: RequestOptions,
    private readonly user: () => User,
  ) {}

  fill(text: string, step: Prepared): string {
    return revived(expanded(text, (name) => this.valueOf(name, step), step.place))
  }

  /** Follows the scripts before a step, or those after its exchange. Returns the headers that they add. */
  followScripts(step: Prepared, exchange?: Exchange): Record<string, string> {
    const headers: Record<string, string> = {}
    const hasBraces = exchange?.answer.text.includes('{{') === true
    follow(exchange ? step.after : step.before, {
      exchange,
      get: (name) => this.given(name) ?? this.ofScripts.get(name) ?? step.declared(name),
      set: (name, given) => {
        const value = isUnknown(given)
          ? (this.similar(name, exchange?.answer.json, given.path) ?? given)
          : given
        if (value === undefined || value === null) return
        // Postman stores values as JSON.
        const stored = pure((one) =>
          typeof one === 'string' && !hasBraces ? this.fill(one, step) : JSON.parse(JSON.stringify(one)),
        )(value)
        if (isUnknown(stored)) return void this.unknown.add(name)
        this.unknown.delete(name)
        this.ofScripts.set(name, stored)
      },
      unset: (name) => this.ofScripts.delete(name),
      fill: (text) => this.fill(String(text), step),
      addHeader: (name, value) => (headers[name] = value),
      chance: () => this.sender.values.draw(integer({ min: 0, max: 2 ** 31 - 1 })) / (2 ** 31 + 1),
    })
    return headers
  }

  /** Returns sentences about the values that the document has not stated. */
  notes(): string[] {
    const { invented, linked, unknown } = this.listed
    const pairs = [...invented].map(([name, value]) => `{{${name}}} = ${value}`)
    const names = (all: Set<string>): string => [...all].map((name) => `{{${name}}}`).join(', ')
    const [first = ''] = invented.keys()
    return [
      invented.size > 0 &&
        `seedbed has invented values for variables that have none: ${pairs.join(', ')}. Set them as in --value ${first.startsWith('$') ? wordOf(first) : first.replace(/[^\p{L}\d_.-]/gu, '')}=…`,
      linked.size > 0 &&
        `these variables have taken the value with a like name from an answer or a mail: ${names(linked)}`,
      unknown.size > 0 && `seedbed cannot work out what scripts give these variables: ${names(unknown)}`,
    ].filter((note) => note !== false)
  }

  private given(name: string): unknown {
    const key = plain(name.startsWith('$') ? wordOf(name) : name)
    return Object.entries(this.options.values ?? {}).find(([one]) => plain(one) === key)?.[1]
  }

  private valueOf(name: string, step: Prepared): string {
    const taken = this.given(name) ?? this.scripted(name) ?? this.exchanged(name) ?? this.partOf(name, step)
    if (this.unknown.has(name) && this.given(name) === undefined) this.listed.unknown.add(name)
    if (taken !== undefined) return inert(written(taken))
    if (GENERATED.test(name)) return generated(name, this.sender.values)
    const declared = this.ofScripts.has(name) ? '' : step.declared(name)
    const token = this.tokenFor(name, step)
    if (token !== undefined && !declared?.includes('{{')) return this.linked(name, token)
    return declared ? this.fixed(declared, step) : this.guessed(name, step, declared === '')
  }

  /** An empty text counts like an empty variable of the document. */
  private scripted(name: string): unknown {
    const value = this.ofScripts.get(name)
    return value === '' ? undefined : value
  }

  private linked(name: string, value: unknown): string {
    this.listed.linked.add(name)
    return inert(String(value))
  }

  private similar(name: string, json: unknown, path: readonly string[]): unknown {
    const value = atSimilarPath(json, path)
    if (value !== undefined) this.listed.linked.add(name)
    return value
  }

  /** Returns the token of this run for a variable. A token in a document has expired. */
  private tokenFor(name: string, { target, body }: Prepared): string | undefined {
    const word = wordOf(name)
    const isMailed = (TOKEN.isIn(word) || MAILED.isIn(word)) && this.mailed.length > 0
    if (isMailed && target.concat(JSON.stringify(body)).includes(name)) return this.mailed[0]
    return REFRESH_TOKEN.isIn(word)
      ? this.user().refreshToken
      : when(TOKEN_VARIABLE.is(word), this.user().token)
  }

  /** Returns a declared value. Its random part stays the same, so that a login matches the sign-up. */
  private fixed(declared: string, step: Prepared): string {
    const kept =
      this.kept.get(declared) ??
      declared.replace(VARIABLE, (whole, inner: string) =>
        GENERATED.test(inner) ? this.valueOf(inner, step) : whole,
      )
    this.kept.set(declared, kept)
    return kept
  }

  /** Returns a value for a variable that has none: from an answer, or a new one. An empty segment would make the path that of another route. */
  private guessed(name: string, { operation: { path } }: Prepared, isEmpty: boolean): string {
    const { values, memory } = this.sender
    const word = wordOf(name)
    const isSegment = path.includes(`{${word}}`)
    const isLink = LINK_VARIABLE.test(plain(word)) || isSegment
    const [linked] =
      isLink && !this.kept.has(name) ? memory.find(word, contextOf(path, word), this.user().label) : []
    if (linked !== undefined) return this.linked(name, linked)
    if (isEmpty && !isSegment && !this.needed.has(name)) {
      this.empty.add(name)
      return ''
    }
    const value = this.kept.get(name) ?? generated(name, values)
    if (!isLink) this.kept.set(name, value)
    if (!this.listed.invented.has(name)) this.listed.invented.set(name, value)
    return value
  }

  exchanged(name: string): unknown {
    const [, label, side, part, path] = FROM_EXCHANGE.exec(name) ?? []
    const { request, answer } = this.exchanges.get(label) ?? {}
    if (request === undefined || answer === undefined) return undefined
    if (part === 'headers') return headerIn(side === 'request' ? request : answer, path)
    const text = side === 'request' ? request.body : answer.text
    if (/^[$*]?$/.test(path)) return wholeOf(text, path)
    const json =
      side === 'request' ? (jsonIn(text ?? '') ?? Object.fromEntries(new URLSearchParams(text))) : answer.json
    const value = atJsonPath(json, path)
    // The value of another item is no substitute for that of a filter.
    return value !== undefined || path.includes('?')
      ? value
      : this.similar(name, json, path.match(/[^$.[\]'"*]+/g) ?? [])
  }

  private partOf(name: string, step: Prepared): unknown {
    const [, whole, path] = PART.exec(name) ?? []
    if (whole === undefined || step.declared(name) !== undefined) return undefined
    const value = this.ofScripts.get(whole) ?? step.declared(whole)
    return atJsonPath(typeof value === 'string' ? jsonIn(value) : value, path)
  }
}

/** Returns a whole body. `$` takes a text of JSON without its quotes. */
const wholeOf = (text: string | undefined, path: string): unknown =>
  path === '$' && text?.startsWith('"') ? jsonIn(text) : text
