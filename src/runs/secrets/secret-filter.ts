import type { SecretPart } from './classify.js'
import { VARIANTS } from './encodings.js'
import {
  BASIC_USER,
  Finder,
  isDistinctive,
  type Match,
  measureWord,
  type Needle,
  replaceMatches,
  type Search,
} from './finder.js'
import { classifyName, isNameOfPassword } from './names.js'
import { listSecretsOf, type Variable } from './variables.js'

/** A variable with a secret, which is its value or a part of it. */
export interface Secret extends Variable, SecretPart {
  /** Its name in references. Further variables of one name are numbered: `DB_PASSWORD#2`. */
  readonly id: string
}

export const toName = ({ id }: Secret): string => `\${${id.replace(/#\d+$/, '')}}`

/** A variant that is shorter may occur by chance. */
const MIN_VARIANT_LENGTH = 8
/** Matches the text before a value that labels it: a name as in `password: "`, or the scheme `Bearer`. */
const LABEL = /(?:([\w.-]+)["']?\s*[:=]\s*["']?|bearer )$/i
const MAX_LABEL_LENGTH = 80

/** The keys of a store or a project are no secrets. */
const isSecretField = (name: string): boolean =>
  isNameOfPassword(name) || (classifyName(name) === 'secret' && !/key$/i.test(name))

/** Measures a word that is a secret only after a label, in a URL, in Basic authentication, or as the only content of bytes. */
function measureLabelled(whole: string, at: number, word: string, isBytes: boolean): number {
  const [before, next] = [whole.slice(Math.max(0, at - MAX_LABEL_LENGTH), at), whole.charAt(at + word.length)]
  const [label, name = 'token'] = LABEL.exec(before) ?? []
  const isSecret =
    (label !== undefined && isSecretField(name) && !/[\w-]/.test(next)) ||
    (next === '@' && /\/\/[^\s/:@]*:$/.test(before)) ||
    (isBytes && next === '' && (at === 0 || BASIC_USER.test(before)))
  return isSecret ? word.length : 0
}

function toNeedles(of: Secret): Needle<Secret>[] {
  if (of.secrecy === 'labelled') return [{ of, text: of.text, hasPieces: false, measure: measureLabelled }]
  const variants = Object.values(VARIANTS).map((encode) => encode(of.text))
  return Array.from(
    new Set([of.text, ...variants.filter(({ length }) => length >= MIN_VARIANT_LENGTH)]),
    (text) => ({
      of,
      text,
      hasPieces: of.isContainer !== true,
      measure: isDistinctive(text) ? undefined : measureWord,
    }),
  )
}

/** Returns the secrets of variables by their texts. A text that several have belongs to the first. */
function collectSecrets(variables: readonly Variable[]): Map<string, Secret> {
  const secrets = new Map<string, Secret>()
  const counts = new Map<string, number>()
  for (const variable of variables) {
    const parts = listSecretsOf(variable).filter(({ text }) => !secrets.has(text))
    const name = variable.name.replace(/[^\w.-]/g, '_')
    const count = (counts.get(name) ?? 0) + Number(parts.length > 0)
    counts.set(name, count)
    const id = count <= 1 ? name : `${name}#${count}`
    for (const part of parts)
      if (!secrets.has(part.text)) secrets.set(part.text, { ...variable, ...part, id })
  }
  return secrets
}

/** Finds the secrets of some variables. */
export class SecretFilter extends Finder<Secret> {
  private readonly secrets: ReadonlyMap<string, Secret>

  constructor(variables: readonly Variable[]) {
    const secrets = collectSecrets(variables)
    super([...secrets.values()].flatMap(toNeedles))
    this.secrets = secrets
  }

  get isEmpty(): boolean {
    return this.secrets.size === 0
  }

  /** @param field - the name of the text's field, which may label it as a secret */
  findInField(text: string, field: string, search: Search<Secret> = {}): Match<Secret>[] {
    const of = this.secrets.get(text)
    const isLabelled = of !== undefined && isSecretField(field) && search.isWanted?.(of) !== false
    return isLabelled ? [{ of, from: 0, to: text.length }] : this.find(text, search)
  }

  replace(text: string, replacer: (secret: Secret) => string, field = '', search?: Search<Secret>): string {
    return replaceMatches(text, this.findInField(text, field, search), ({ of }) => replacer(of))
  }
}
