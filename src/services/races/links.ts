import {
  cookiesOf,
  type HttpAnswer,
  type HttpRequest,
  type Inside,
  isId,
  leavesOf,
  mapRequest,
  occurrencesOf,
  quotedForPattern,
  rewritten,
  searchable,
  valueIn,
} from '../requests/index.js'
import type { Visit } from './walk.js'

/**
 * Matches a link: the position of an answer, its part, and the place in this part. `|url` marks a value that is encoded for a URL. The part `effect` is for values
 * that no answer contains, such as the token in a mail. The place in `text` is a `TextPlace`, in Base64.
 */
export const LINK = /\{\{seedbed:(\d+):(json|cookie|header|effect|text):([^|}]*)(\|url)?\}\}/g

/** An answer, with the values that its request has written to rows and mails. */
export interface Answered extends HttpAnswer {
  readonly effects?: unknown
}

/** Matches the words that may be a token, an id or a code. */
const WORD = /[\w-]{16,}(?:\.[\w-]{16,})*|\b\d{6,9}\b/g

/** Returns the words in the rows that a request has added or changed, by table and field. */
export function effectsOf({ changes }: Pick<Inside['last'], 'changes'>): Record<string, string[]> {
  const words: Record<string, string[]> = {}
  for (const { table, row, change } of changes)
    for (const [field, value] of change === 'removed' ? [] : Object.entries(row)) {
      const text = typeof value === 'string' ? value : JSON.stringify(value)
      ;(words[`${table}.${field}`] ??= []).push(...(text?.match(WORD) ?? []))
    }
  return words
}

/** Returns a request with the values of these answers in place of its links. */
export function filled(request: HttpRequest, answers: readonly (Answered | undefined)[]): HttpRequest {
  return mapRequest(request, (text) =>
    text.replace(LINK, (_, n: string, part: string, place: string, encoding?: string) => {
      const answer = answers[Number(n)]
      const value = String(answer && valueIn(answer, part, place))
      return encoding === undefined ? value : encodeURIComponent(value)
    }),
  )
}

/** Returns the positions of the answers to which a request links. */
export const linksOf = (request: HttpRequest): number[] =>
  [...JSON.stringify(request).matchAll(LINK)].map(([, n]) => Number(n))

/** Returns a request whose links name other positions. */
export const renumbered = (request: HttpRequest, positions: readonly number[]): HttpRequest =>
  mapRequest(request, (text) =>
    text.replace(LINK, (link, n: string) => link.replace(n, String(positions.indexOf(Number(n))))),
  )

/** The values that a service has generated, each with the answer that has shown it first. */
export class Generated {
  /** The links by value, without their end. */
  private readonly links = new Map<string, string>()
  private sent = ''
  /** The answers as text, each with the length of `sent` at its time. */
  private readonly pages: { readonly n: number; readonly text: string; readonly end: number }[] = []

  /** The requests of the visits with links, and their answers, by position. */
  readonly requests: HttpRequest[] = []
  readonly answers: Answered[] = []

  constructor(visits: readonly Visit[] = []) {
    for (const { n, request, answer, outcome } of visits) {
      this.requests[n] = this.linked(request)
      this.add(n, request, (this.answers[n] = { ...answer, effects: effectsOf(outcome) }))
    }
  }

  /** Adds the values of an answer that no request so far has contained. */
  add(n: number, request: HttpRequest, answer: Answered): void {
    this.sent += JSON.stringify(request)
    this.pages.push({ n, text: searchable(answer), end: this.sent.length })
    const found = [
      ...cookiesOf(answer).map(([name, value]) => ['cookie', name, value]),
      ...pointersIn(answer.json).map(([place, value]) => ['json', place, value]),
      ...Object.entries(answer.headers)
        .filter(([name]) => /token|auth|session|location/.test(name))
        .map(([name, value]) => ['header', name, String(value)]),
      ...pointersIn(answer.effects).map(([place, value]) => ['effect', place, value]),
    ]
    for (const [part, place, value] of found) {
      const isPlain = !/[\s"\\]/.test(value) && !/[|}"\\]/.test(place)
      const known = this.links.get(value)
      // A script can read answers, but no rows.
      const isNew = known === undefined || (known.includes(':effect:') && part !== 'effect')
      if (mayVary(value) && isPlain && isNew && !this.sent.includes(value))
        this.links.set(value, `{{seedbed:${n}:${part}:${place}`)
    }
  }

  /** Returns a request with links in place of generated values. */
  linked(request: HttpRequest): HttpRequest {
    this.searchPages(request)
    const whole = JSON.stringify(request)
    const forms = new Map<string, string>()
    for (const [value, link] of this.links) {
      const encoded = encodeURIComponent(Buffer.from(value).toString())
      if (whole.includes(encoded)) forms.set(encoded, `${link}|url}}`)
      if (whole.includes(value)) forms.set(value, `${link}}}`)
    }
    if (forms.size === 0) return request
    const choices = [...forms.keys()].sort((a, b) => b.length - a.length).map(quotedForPattern)
    const pattern = new RegExp(String.raw`(?<![a-zA-Z\d])(?:${choices.join('|')})(?![a-zA-Z\d])`, 'g')
    return mapRequest(request, (text) => text.replace(pattern, (value) => forms.get(value)!))
  }

  /** Links the values of a request that are only a part of an answer, such as a hidden field of a form, or an id in a `Location`. */
  private searchPages({ url, headers, body = '', isBinary }: HttpRequest): void {
    const { cookie: _, ...others } = headers
    const values: string[] = isBinary ? (body.match(/(?<=\r\n\r\n).*(?=\r\n--)/g) ?? []) : []
    const slots = {
      target: url.replace(/^\w+:\/\/[^/]*/, ''),
      headers: others,
      cookies: {},
      body: isBinary ? undefined : body,
    }
    rewritten(slots, { isWhole: () => false, change: ({ value }) => values[values.push(value) - 1] })
    for (const value of values.filter(
      (one) => mayVary(one) && (isId(one) || /^\w+$/.test(one)) && !/[\s"\\]/.test(one),
    )) {
      if (this.links.get(value)?.includes(':effect:') === false) continue
      const forms = [value, encodeURIComponent(Buffer.from(value).toString())]
      const page = this.pages.find(({ text }) => forms.some((form) => text.includes(form)))
      if (page === undefined || forms.some((form) => this.sent.lastIndexOf(form, page.end - 1) !== -1))
        continue
      const { pattern, index, isEncoded } = occurrencesOf(value, page.text).at(0) ?? {}
      const place = Buffer.from(JSON.stringify({ pattern, index, isEncoded })).toString('base64url')
      if (pattern !== undefined) this.links.set(value, `{{seedbed:${page.n}:text:${place}`)
    }
  }
}

const mayVary = (value: string): boolean => value.length >= 16 || (value.length >= 6 && /\d/.test(value))

const pointersIn = (value: unknown): string[][] =>
  leavesOf(value).map(([keys, text]) => [
    keys.map((key) => `/${key.replaceAll('~', '~0').replaceAll('/', '~1')}`).join(''),
    text,
  ])
