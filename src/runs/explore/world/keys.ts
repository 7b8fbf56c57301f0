import { isMap, isObjectPrototype } from '../../../engine/input/any-realm.js'
import { RandomStream } from '../../../engine/kernel/index.js'
import {
  type Collection,
  type Fields,
  getBytes,
  hasOnlyPlainFields,
  isCollection,
  isEnumerable,
  isTypedArray,
  listEntries,
  listFields,
} from './object-parts.js'
import type { Snapshots } from './snapshots.js'

/**
 * Serialises process snapshots and messages to key strings, which are equal only for equal values. Primitives are compared by value, arrays
 * in order, objects by class and fields. The order of fields, Map entries and Set items counts only with `keepsOrder`; see
 * `IterationOrderDetector`. Aliasing counts too: for a mutable object `a`, `[a, a]` and `[a, { ...a }]` have different keys.
 */
export class ValueKeyEncoder {
  private readonly texts = new WeakMap<object, string>()
  private readonly identities = new WeakMap<object, number>()
  private readonly symbols = new Map<symbol, string>()
  private identified = 0

  /** Whether two values with the same key have differed in the order of their fields, Map entries or Set items. */
  hasMerged = false
  /**
   * True while encoding the order-reversed copies that `IterationOrderDetector` makes. They are not real states, so they must not set
   * `hasMerged`.
   */
  isMirrored = false
  private readonly ordered: ValueKeyEncoder | undefined
  private readonly orders = new Map<string, string>()

  constructor(
    private readonly snapshots: Snapshots,
    private readonly keepsOrder: boolean,
  ) {
    this.ordered = keepsOrder ? undefined : new ValueKeyEncoder(snapshots, true)
  }

  /** The estimated memory of the values that tables have stored under these keys. */
  storedBytes = 0

  /** Counts a new entry of a table. A value exists in several copies and keys, whose sizes follow from the length of its key. */
  countEntry(key: string, fixedBytes: number): void {
    this.storedBytes += fixedBytes + key.length * BYTES_PER_KEY_CHARACTER
  }

  of(value: unknown): string {
    const key = this.key(value, new Map())
    if (this.ordered === undefined || this.hasMerged || this.isMirrored) return key
    const order = this.ordered.of(value)
    this.hasMerged = (this.orders.get(key) ?? order) !== order
    this.orders.set(key, order)
    return key
  }

  private key(value: unknown, seen: Map<object, number>): string {
    switch (typeof value) {
      case 'string':
        // The length prefix separates adjacent values.
        return `s${value.length}:${value}`
      case 'number':
        return Object.is(value, -0) ? 'n-0;' : `n${value};`
      case 'boolean':
        return value ? 't' : 'f'
      case 'undefined':
        return 'u'
      case 'bigint':
        return `i${value};`
      case 'object':
        return value === null ? 'z' : this.objectKey(value, seen)
      case 'symbol':
        if (!this.symbols.has(value)) this.symbols.set(value, `y${this.symbols.size};`)
        return this.symbols.get(value)!
      default:
        return `@${this.identity(value as object)};`
    }
  }

  private objectKey(value: object, seen: Map<object, number>): string {
    if (this.snapshots.isConstant(value) || value instanceof RandomStream) return `@${this.identity(value)};`
    const text = this.texts.get(value)
    if (text !== undefined) return text
    if (this.snapshots.knowsImmutable(value)) {
      const made = this.contentKey(value, seen)
      this.texts.set(value, made)
      return made
    }
    const earlier = seen.get(value)
    if (earlier !== undefined) return `^${earlier};`
    seen.set(value, seen.size)
    return this.contentKey(value, seen)
  }

  private contentKey(value: object, seen: Map<object, number>): string {
    const fields = listFields(value)
    let key = `{${this.prototypeKey(value)}`
    if (Array.isArray(value)) {
      const { length } = value
      key += `[${length};`
      // Without holes, the indexes are implied.
      if (fields[length - 1] === String(length - 1)) {
        for (let i = 0; i < length; i++) key += this.key(value[i], seen)
        fields.splice(0, length)
      } else key += '?'
    } else if (isCollection(value)) key += `${isMap(value) ? 'M' : 'S'}(${this.entriesKey(value, seen)})`
    else if (isTypedArray(value)) key += `B(${getBytes(value).join()})`
    if (!this.keepsOrder)
      fields.sort(hasOnlyPlainFields(value) ? undefined : (one, other) => this.compareFields(one, other))
    if (!hasOnlyPlainFields(value))
      key += fields.map((field) => (isEnumerable(value, field) ? '' : `-${this.key(field, seen)}`)).join('')
    for (const field of fields) key += this.key(field, seen) + this.key((value as Fields)[field], seen)
    return key + '}'
  }

  private compareFields(one: PropertyKey, other: PropertyKey): number {
    return compareTexts([this.key(one, new Map()), one], [this.key(other, new Map()), other])
  }

  private entriesKey(collection: Collection, seen: Map<object, number>): string {
    const known = seen.size
    const encode = (entry: readonly unknown[]): string => entry.map((part) => this.key(part, seen)).join('')
    const entries = listEntries(collection).map((entry) => [encode(entry), entry] as const)
    const sorted = this.keepsOrder ? entries : entries.toSorted(compareTexts)
    if (seen.size === known || sorted.every((entry, i) => entry === entries[i]))
      return sorted.map(([text]) => text).join('')
    // An alias is the position of its object in the key, so number the objects again in the sorted order.
    for (const [object, position] of seen) if (position >= known) seen.delete(object)
    return sorted.map(([, entry]) => encode(entry)).join('')
  }

  private prototypeKey(value: object): string {
    const prototype = Object.getPrototypeOf(value) as object | null
    if (prototype === null || isObjectPrototype(prototype) || COLLECTION_PROTOTYPES.has(prototype)) return ''
    // The `Array.prototype` of each realm is an array, unlike the prototype of a subclass.
    if (Array.isArray(prototype)) return ''
    return `${this.identity(prototype)}/`
  }

  private identity(value: object): number {
    let identity = this.identities.get(value)
    if (identity === undefined) this.identities.set(value, (identity = ++this.identified))
    return identity
  }
}

const BYTES_PER_KEY_CHARACTER = 12

const COLLECTION_PROTOTYPES = new Set<object>([Map.prototype, Set.prototype])

const compareTexts = ([one]: readonly [string, unknown], [other]: readonly [string, unknown]): number =>
  Number(one > other) - Number(one < other)
