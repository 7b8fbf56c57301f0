/** Finds the private values of recordings in texts, and removes them from what a command prints or writes. */
import type { Failure } from '../../runs/search/index.js'

/** A value that no output may show. */
export interface PrivateValue {
  /** Such as `recorded-value-3`. */
  readonly name: string
  readonly value: string
  /** Whether a search may give it an ending. Default: false. */
  readonly mayVary?: boolean
}

/** The length above which a value is found only in its usual encodings, because regular expressions have a limited size. */
const LONGEST = 600
/** The length from which a text seldom occurs by chance. */
const RARE = 6
/** Matches placeholders, and links to earlier answers. */
const KEPT = String.raw`\{\{(?:seedbed:|recorded-)[^{}]*\}\}|recorded-(?:secret|value)-\d+`

const quoted = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`)
const hex = (code: number, digits: number): string =>
  code
    .toString(16)
    .padStart(digits, '0')
    .replace(/[a-f]/g, (digit) => `[${digit}${digit.toUpperCase()}]`)

/** Returns a pattern for a character in JSON, URLs, HTML, SQL and bytes, also within each other. */
function spellings(character: string): string {
  const bytes = [...Buffer.from(character)]
  const slash = String.raw`(?:\\|%5[cC])`
  const inUrl = bytes.map((byte) => `%(?:25)?${hex(byte, 2)}`).join('')
  const letter = /^"\\([a-z])"$/.exec(JSON.stringify(character))?.[1]
  const forms = [
    /["'/\\]/.test(character) && `${slash}{1,7}(?:${quoted(character)}|${inUrl})`,
    letter && `${slash}{1,4}${letter}`,
    character.replace(/[^]/g, (unit) => `${slash}{1,4}u${hex(unit.charCodeAt(0), 4)}`),
    inUrl,
    /[&<>"']/.test(character) && '&(?:amp|lt|gt|quot|apos);',
    `&#(?:0?${character.codePointAt(0)}|x${hex(character.codePointAt(0)!, 2)});`,
    character === ' ' && String.raw`\+`,
    character === "'" && "''",
    bytes.length > 1 && String.fromCharCode(...bytes),
    bytes.length > 1 && bytes.map((byte) => `${slash}{1,2}x${hex(byte, 2)}`).join(''),
    quoted(character),
  ]
  return `(?:${forms.filter(Boolean).join('|')})`
}

const spelled = (text: string): string => text.replace(/[^a-zA-Z\d]/gu, spellings)

/** Returns the usual encodings of a text, the longest first. */
function encodingsOf(text: string): string[] {
  const inJson = (inner: string): string => JSON.stringify(inner).slice(1, -1)
  return [text, inJson(text), inJson(inJson(text))]
    .flatMap((x) => [
      x,
      Buffer.from(x).toString('latin1'),
      encodeURIComponent(Buffer.from(x).toString()),
      String(new URLSearchParams({ x })).slice(2),
    ])
    .sort((a, b) => b.length - a.length)
}

/** Returns a pattern with one group, for the ending that a search gives to the name or the address of another user or row. */
function patternOf(text: string, mayVary: boolean): string {
  const at = text.search(/@|$/)
  const ending = mayVary && /\p{L}/u.test(text) ? String.raw`(b?\d{0,3})` : '()'
  const whole = spelled(text.slice(0, at)) + ending + spelled(text.slice(at))
  // A digit after `recorded-secret-1` would name another secret.
  if (isDistinctive(text)) return mayVary ? whole : String.raw`${whole}(?!\d)`
  const sign = /^\d{6,}$/.test(text) ? String.raw`\d` : String.raw`[a-zA-Z\d]`
  return String.raw`(?<!${sign}(?<!%..|\\.|\\u....|\[\d+m))${whole}(?!${sign})`
}

/** Returns whether a value cannot be a word or a number that a page, a script or JSON has anyway. */
const isDistinctive = (value: string): boolean =>
  value.length >= 8 && /\p{L}/u.test(value) && /[\d@]| .+ |[^ -~]/.test(value)

/** Returns the texts that a service may make from a value. */
function derivedFrom(value: string): string[] {
  const bytes = Buffer.from(value)
  const password = /^[!-9;-~]+:([ -~]{4,})$/.exec(Buffer.from(value, 'base64').toString())?.[1] ?? ''
  return [
    value.toLowerCase(),
    value.toUpperCase(),
    value.replace(/[\s-]/g, ''),
    value.trim(),
    bytes.toString('hex'),
    bytes.toString('base64').replace(/=+$/, ''),
    bytes.toString('base64url'),
    password,
  ].filter((text) => text.length >= RARE && text !== value)
}

interface Form {
  readonly of: PrivateValue
  readonly text: string
  /** Its longest part that all spellings have. */
  readonly word: string
}

/** Returns the text that stands for an occurrence of a value. */
export type Redactor = (of: PrivateValue, found: string, ending: string) => string

/** Replaces private values in texts. */
export class PrivateText {
  private readonly forms: readonly Form[]

  /** @param isExact - whether it leaves the texts that are made from a value, such as its Base64 or its beginning */
  constructor(
    private readonly values: readonly PrivateValue[],
    private readonly isExact = false,
  ) {
    const formOf = (of: PrivateValue, text: string): Form => {
      const word = text.split(/[^a-zA-Z\d]+/).reduce((a, b) => (b.length > a.length ? b : a))
      return { of, text, word }
    }
    this.forms = [
      ...values.map((of) => formOf(of, of.value)),
      ...(isExact ? [] : values).flatMap((of) => derivedFrom(of.value).map((text) => formOf(of, text))),
    ].sort((a, b) => b.text.length - a.text.length)
  }

  hidden(
    text: string,
    replacement: Redactor = ({ name }, _found, ending) => name + (ending && `+${ending}`),
  ): string {
    let result = text
    for (const form of this.forms) {
      if (!result.includes(form.word)) continue
      const isLong = form.text.length > LONGEST
      // A pattern cannot tell the last backslash of a value from that of the next character.
      for (const one of isLong || form.text.endsWith('\\') ? encodingsOf(form.text) : [])
        result = result.replaceAll(one, () => replacement(form.of, one, ''))
      if (isLong) continue
      const pattern = new RegExp(`${KEPT}|${patternOf(form.text, form.of.mayVary === true)}`, 'g')
      result = result.replace(pattern, (found, ending?: string) =>
        ending === undefined ? found : replacement(form.of, found, ending),
      )
    }
    return this.isExact
      ? result
      : result
          .split(/(?<=…)/)
          .map((part) => this.withoutCutValue(part))
          .join('')
  }

  private withoutCutValue(text: string): string {
    if (!text.endsWith('…')) return text
    for (const { name, value } of this.values) {
      const at = text.lastIndexOf(value.slice(0, 4))
      if (at !== -1 && value.startsWith(text.slice(at, -1))) return `${text.slice(0, at)}${name}…`
    }
    return text
  }
}

interface Known {
  readonly values: ReadonlyMap<string, PrivateValue>
  readonly all: PrivateText
  readonly distinctive: PrivateText
}

/** The command and `seedbed/races` each have a copy of this module. */
const KNOWN = Symbol.for('seedbed.privateValues')
const known = (): Known | undefined => Reflect.get(globalThis, KNOWN) as Known | undefined

/** Removes these values from all later output of this thread. */
export function keepPrivate(added: readonly PrivateValue[]): void {
  const before = known()?.values ?? new Map<string, PrivateValue>()
  if (added.every(({ value }) => before.has(value))) return
  const values = new Map([...before, ...added.map((one) => [one.value, one] as const)])
  const all = [...values.values()]
  const distinctive = new PrivateText(all.filter((one) => isDistinctive(one.value)))
  const value: Known = { values, all: new PrivateText(all), distinctive }
  Object.defineProperty(globalThis, KNOWN, { value, configurable: true })
}

/** Returns a message or a log without any private value. */
export const publicMessage = (text: string): string => known()?.all.hidden(text) ?? text

/** Returns output whose format must stay valid. Single words and numbers stay, so they must be removed from its data before. */
export const publicOutput = (text: string): string => known()?.distinctive.hidden(text) ?? text

/** Returns whether the runs of a failure read values from a recording. Their messages may have these in any encoding, so they cannot be shown. */
export const usesRecording = (failure: Failure): boolean =>
  failure.scenario.startsWith('races:') && /"recordings?":/.test(JSON.stringify(failure.plan.operations))
