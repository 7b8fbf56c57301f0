import { classifyName, classifyPassword, listSecretParts, type Secrecy } from './classify.js'
import { getPassword, parseBasicCredentials, RECODINGS } from './encodings.js'
import { PrivateText, type PrivateValue } from './private-text.js'
import escapeStringRegexp from 'escape-string-regexp'
import { getSecrecy, type Variable, workingFolder } from './variables.js'

/** A variable with a secret. */
export interface Secret extends Variable {
  /** Its name in references. Further variables of one name are numbered: `DB_PASSWORD#2`. */
  readonly id: string
}

/** Returns the text that replaces an occurrence of a secret. */
export type SecretReplacer = (secret: Secret, found: string) => string

/** An encoded value that is shorter may occur by chance. */
const MIN_FORM_LENGTH = 8
/** Matches the text before a value that labels it: a name as in `password: "`, or the scheme `Bearer`. */
const LABEL = /(?:([\w.-]+)\\*["']?\s*[:=]\s*\\*["']?|bearer )$/i
const MAX_LABEL_LENGTH = 80
const BASIC_CREDENTIALS = /(?<=\bBasic )[A-Za-z\d+/]{8,}={0,2}/g

/** The keys of a store are no secrets. */
const isSecretField = (name: string): boolean => classifyName(name) === 'secret' && !/^key$/i.test(name)

/** Returns the value of a variable and the password in it, as far as they are secrets. */
function listSecretTexts(variable: Variable): [text: string, secrecy: Secrecy][] {
  const secrecy = getSecrecy(variable)
  if (secrecy === undefined) return []
  const password = getPassword(variable.value)
  const ofPassword = classifyPassword(password, workingFolder)
  return [[variable.value, secrecy], ...(ofPassword ? [[password, ofPassword] as [string, Secrecy]] : [])]
}

function listForms(text: string): string[] {
  const wholes = [text, ...listSecretParts(text, workingFolder)]
  const encoded = Object.values(RECODINGS).map((encode) => encode(text))
  return [...new Set([...wholes, ...encoded])].filter((one) => one !== text && one.length >= MIN_FORM_LENGTH)
}

/** Replaces the secrets of some variables in texts and in plain data. */
export class SecretFilter {
  private readonly secrets = new Map<PrivateValue, Secret>()
  private readonly byValue = new Map<string, Secret>()
  private readonly labelled = new Map<string, Secret>()
  private readonly labelledPattern: RegExp | undefined
  private readonly exact: PrivateText
  private readonly withPieces: PrivateText

  constructor(variables: readonly Variable[]) {
    const counts = new Map<string, number>()
    for (const variable of variables) {
      const texts = listSecretTexts(variable).filter(([text]) => !this.byValue.has(text))
      if (texts.length === 0) continue
      const name = variable.name.replace(/[^\w.-]/g, '_')
      const count = (counts.get(name) ?? 0) + 1
      counts.set(name, count)
      const secret = { ...variable, id: count === 1 ? name : `${name}#${count}` }
      for (const [value, secrecy] of texts) {
        this.byValue.set(value, secret)
        if (secrecy === 'labelled') this.labelled.set(value, secret)
        else this.secrets.set({ name: `\${${name}}`, value, forms: listForms(value) }, secret)
      }
    }
    const words = [...this.labelled.keys()].map(escapeStringRegexp).join('|')
    this.labelledPattern = words === '' ? undefined : new RegExp(`(?<![\\w-])(?:${words})(?![\\w-])`, 'g')
    this.exact = new PrivateText([...this.secrets.keys()], true)
    this.withPieces = new PrivateText([...this.secrets.keys()])
  }

  get isEmpty(): boolean {
    return this.byValue.size === 0
  }

  /** @param isExact - whether to leave the pieces of a secret, which other data may share with it by chance */
  replaceInText(text: string, replacer: SecretReplacer, isExact = false): string {
    if (this.isEmpty) return text
    const finder = isExact ? this.exact : this.withPieces
    const withoutBasic = text.replace(BASIC_CREDENTIALS, (found) => {
      const secret = this.byValue.get(parseBasicCredentials(found)?.password ?? '')
      return secret === undefined ? found : replacer(secret, found)
    })
    const result = finder.hidden(withoutBasic, (of, found) => replacer(this.secrets.get(of)!, found))
    if (this.labelledPattern === undefined) return result
    return result.replace(this.labelledPattern, (found, at: number) => {
      const before = result.slice(Math.max(0, at - MAX_LABEL_LENGTH), at)
      const [label, name] = LABEL.exec(before) ?? []
      const isInUrl = result[at + found.length] === '@' && /\/\/[^\s/:@]*:$/.test(before)
      const isSecret = isInUrl || (label !== undefined && (name === undefined || isSecretField(name)))
      return isSecret ? replacer(this.labelled.get(found)!, found) : found
    })
  }

  /** Like `replaceInText`, for the value of a field. The field's name may label it as a secret. */
  replaceInField(text: string, field: string, replacer: SecretReplacer, isExact = false): string {
    const secret = this.labelled.get(text)
    return secret && isSecretField(field)
      ? replacer(secret, text)
      : this.replaceInText(text, replacer, isExact)
  }
}

/** The fields of stored data that determine a run, or that are sent again. */
const INPUT_FIELDS = ['plan', 'parameters', 'script']

/**
 * Returns plain data with other strings, numbers and names of fields. Parts without a change keep their identity.
 *
 * @param change - receives the name of the value's field, which is empty for a name, and whether it is within one of `INPUT_FIELDS`
 */
export function mapScalars<T>(
  data: T,
  change: (value: string | number, field: string, isInput: boolean) => unknown,
): T {
  const map = (value: unknown, field: string, isInput: boolean): unknown => {
    if (typeof value === 'string' || typeof value === 'number') return change(value, field, isInput)
    if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return value
    if (Array.isArray(value)) {
      const items = value.map((item) => map(item, field, isInput))
      return items.every((item, i) => Object.is(item, value[i])) ? value : items
    }
    const before: [string, unknown][] = Object.entries(value)
    const after = before.map(
      ([name, part]) =>
        [String(change(name, '', isInput)), map(part, name, isInput || INPUT_FIELDS.includes(name))] as const,
    )
    const isSame = after.every(([name, part], i) => name === before[i][0] && Object.is(part, before[i][1]))
    return isSame ? value : Object.fromEntries(after)
  }
  return map(data, '', false) as T
}
