/** Finds the private values of recordings in texts. */
import { fromBase64 } from './encodings.js'
import { Finder, isDistinctive, measureWord, type Needle, replaceMatches } from './finder.js'

/** A value that no output may show. */
export interface PrivateValue {
  /** The text that replaces it, such as `recorded-value-3`. */
  readonly name: string
  readonly value: string
  /** Whether a search may give it an ending. Default: false. */
  readonly mayVary?: boolean
}

/** Returns the text that stands for an occurrence of a value. */
export type Redactor = (of: PrivateValue, found: string, ending: string) => string

const toPlaceholder: Redactor = ({ name }, _found, ending) => name + (ending && `+${ending}`)

/** Returns the texts that a service may make from a value. A text of fewer than six characters may occur by chance. */
function listDerived(value: string): string[] {
  const password = /^[!-9;-~]+:([ -~]{4,})$/.exec(fromBase64(value) ?? '')?.[1] ?? ''
  const texts = [
    value.toLowerCase(),
    value.toUpperCase(),
    value.replace(/[\s-]/g, ''),
    value.trim(),
    password,
  ]
  return texts.filter((text) => text.length >= 6 && text !== value)
}

/** Matches the ending that a search gives to the name or the address of another user or row. */
const ENDING = /^b?\d{0,3}/

function toNeedles(of: PrivateValue, text: string): Needle<PrivateValue>[] {
  const isWord = !isDistinctive(text)
  const measure: Needle<PrivateValue>['measure'] = (whole, at, needle, isBytes) => {
    if (isWord) return measureWord(whole, at, needle, isBytes)
    // A digit after `recorded-secret-1` would name another secret.
    return !of.mayVary && /\d$/.test(of.name) && /\d/.test(whole.charAt(at + needle.length))
      ? 0
      : needle.length
  }
  const needle = { of, text, hasPieces: text === of.value, measure }
  const [, name, domain] = /^([^@]*)(.*)$/s.exec(text)!
  if (!of.mayVary || name === '' || !/\p{L}/u.test(text)) return [needle]
  const measureVaried: typeof measure = (whole, at, start, isBytes) => {
    const varied = start + ENDING.exec(whole.slice(at + start.length))![0] + domain
    return whole.startsWith(varied, at) ? measure(whole, at, varied, isBytes) : 0
  }
  return [needle, { of, text: name, hasPieces: false, measure: measureVaried }]
}

/** Replaces private values in texts. */
export class PrivateText extends Finder<PrivateValue> {
  /** @param isExact - whether it leaves the pieces and the encoded bytes of a value, and the texts that a service makes from it */
  constructor(
    values: readonly PrivateValue[],
    private readonly isExact = false,
  ) {
    const derived = isExact
      ? []
      : values.flatMap((of) => listDerived(of.value).flatMap((text) => toNeedles(of, text)))
    super([...values.flatMap((of) => toNeedles(of, of.value)), ...derived])
  }

  hidden(text: string, redact: Redactor = toPlaceholder): string {
    const matches = this.find(text, { isExact: this.isExact, isLiteral: this.isExact })
    return replaceMatches(text, matches, ({ of, extra = '' }, found) =>
      redact(of, found, ENDING.exec(extra)![0]),
    )
  }
}
