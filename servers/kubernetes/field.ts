import { isDeepStrictEqual } from 'node:util'
import { type Cause, invalid } from './errors.js'

export type Fields = Readonly<Record<string, unknown>>

export const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/** A form that texts must have. */
export interface Format {
  readonly fits: (text: string) => boolean
  readonly expected: string
}

export const format = (pattern: RegExp, longest: number, name: string): Format => ({
  fits: (text) => text.length <= longest && pattern.test(text),
  expected: `must be ${name}, with at most ${longest} characters`,
})

export const DNS_LABEL = format(
  /^[a-z\d]([-a-z\d]*[a-z\d])?$/,
  63,
  "a lowercase RFC 1123 label of letters, digits and '-'",
)
export const SUBDOMAIN = format(
  /^[a-z\d]([-a-z\d]*[a-z\d])?(\.[a-z\d]([-a-z\d]*[a-z\d])?)*$/,
  253,
  "a lowercase RFC 1123 subdomain of letters, digits, '-' and '.'",
)
export const LABEL_VALUE = format(
  /^([a-z\d]([-\w.]*[a-z\d])?)?$/i,
  63,
  "letters and digits with '-', '_' or '.' between them",
)
/** The key of a label or an annotation, or a finalizer. */
export const KEY: Format = {
  fits(text) {
    const [name, prefix, more] = text.split('/').reverse()
    return (
      name !== '' &&
      LABEL_VALUE.fits(name) &&
      (prefix === undefined || SUBDOMAIN.fits(prefix)) &&
      more === undefined
    )
  },
  expected: `${LABEL_VALUE.expected}, after an optional prefix such as example.com/`,
}

/** A value in an object, with its path. Its checks collect the reasons why the object is invalid, and most accept an absent value. */
export class Field {
  constructor(
    readonly value: unknown,
    readonly path = '',
    readonly causes: Cause[] = [],
  ) {}

  /** @throws ApiError when `check` finds the object invalid */
  static check(
    object: { readonly apiVersion: string; readonly kind: string },
    check: (object: Field) => void,
  ): void {
    const root = new Field(object)
    check(root)
    if (root.causes.length > 0)
      throw invalid(object.apiVersion, object.kind, root.at('metadata.name').text, root.causes)
  }

  get isSet(): boolean {
    return this.value !== undefined && this.value !== null && this.value !== ''
  }

  /** The value if it is a text; otherwise empty. */
  get text(): string {
    return typeof this.value === 'string' ? this.value : ''
  }

  get number(): number | undefined {
    return typeof this.value === 'number' ? this.value : undefined
  }

  /** Returns the field at a path such as `spec.replicas`. */
  at(path: string): Field {
    return path
      .split('.')
      .filter(Boolean)
      .reduce<Field>((field, key) => field.child(key), this)
  }

  child(key: string): Field {
    const value = isFields(this.value) && Object.hasOwn(this.value, key) ? this.value[key] : undefined
    return new Field(value, this.path === '' ? key : `${this.path}.${key}`, this.causes)
  }

  /** Returns an entry of a map, whose path has the form `data[key]`. */
  entry(key: string): Field {
    return new Field(this.child(key).value, `${this.path}[${key}]`, this.causes)
  }

  items(): readonly Field[] {
    return Array.isArray(this.value)
      ? this.value.map((item, i) => new Field(item, `${this.path}[${i}]`, this.causes))
      : []
  }

  entries(): readonly (readonly [key: string, value: Field])[] {
    return isFields(this.value) ? Object.keys(this.value).map((key) => [key, this.child(key)]) : []
  }

  /** Returns another value with the same path, such as a key of this map. */
  with(value: unknown): Field {
    return new Field(value, this.path, this.causes)
  }

  equals(other: Field): boolean {
    return isDeepStrictEqual(this.value, other.value)
  }

  invalid(why: string): void {
    this.fail('Invalid', `Invalid value: ${this.shown()}: ${why}`)
  }

  wrongType(why: string): void {
    this.fail('TypeInvalid', `Invalid value: ${this.shown()}: ${why}`)
  }

  forbidden(why: string): void {
    this.fail('Forbidden', `Forbidden: ${why}`)
  }

  tooLong(most: number): void {
    this.fail('TooLong', `Too long: may not be more than ${most} bytes`)
  }

  required(): this {
    if (!this.isSet) this.fail('Required', 'Required value')
    return this
  }

  oneOf(...allowed: readonly unknown[]): void {
    if (this.value !== undefined && !allowed.some((one) => isDeepStrictEqual(one, this.value)))
      this.fail(
        'NotSupported',
        `Unsupported value: ${this.shown()}: supported values: ${allowed.map((one) => JSON.stringify(one)).join(', ')}`,
      )
  }

  fits({ fits, expected }: Format): void {
    if (this.isSet && !fits(this.text)) this.invalid(expected)
  }

  between(least: number, most = Infinity): void {
    const { number = least } = this
    if (number < least || number > most)
      this.invalid(
        most === Infinity
          ? `must be greater than or equal to ${least}`
          : `must be between ${least} and ${most}, inclusive`,
      )
  }

  /** Checks that a change has kept this value. */
  stays(old: Field): void {
    if (!this.equals(old)) this.invalid('field is immutable')
  }

  /** Checks that the items of this list differ in the given fields. Items without any of them do not count. */
  unique(...keys: readonly string[]): void {
    const seen = new Set<string>()
    for (const item of this.items()) {
      const parts = keys.map((key) => item.at(key))
      const id = JSON.stringify(parts.map(({ value }) => value))
      if (seen.has(id) && parts.some(({ isSet }) => isSet))
        parts[0].fail('Duplicate', `Duplicate value: ${parts[0].shown()}`)
      seen.add(id)
    }
  }

  private shown(): string {
    return JSON.stringify(this.value ?? null).slice(0, 300)
  }

  private fail(reason: string, message: string): void {
    this.causes.push({ reason: `FieldValue${reason}`, message, field: this.path })
  }
}

/** Returns a copy of an object with a value at a path such as `spec.replicas`. */
export function withValue<T>(object: T, path: string, value: unknown): T {
  const [key, ...rest] = path.split('.').filter(Boolean)
  const inner =
    rest.length === 0 ? value : withValue(new Field(object).child(key).value, rest.join('.'), value)
  return { ...object, [key]: inner }
}
