import { isMap, isObjectPrototype, isSet } from '../../../engine/input/any-realm.js'
import { RandomStream } from '../../../engine/kernel/index.js'
import type { Snapshots } from './snapshots.js'

/**
 * Serialises process snapshots and messages to key strings, which are equal only for equal values. Primitives are compared by value, arrays
 * in order, objects by class and fields. The order of fields, Map entries and Set items counts only with `keepsOrder`; see
 * `IterationOrderDetector`. Aliasing counts too: for a mutable object `a`, `[a, a]` and `[a, { ...a }]` have different keys.
 */
export class ValueKeyEncoder {
  private readonly texts = new WeakMap<object, string>()
  private readonly identities = new WeakMap<object, number>()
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

  of(value: unknown): string {
    const key = this.key(value, new Map())
    if (this.ordered === undefined || this.hasMerged || this.isMirrored) return key
    const order = this.ordered.of(value)
    this.hasMerged = (this.orders.get(key) ?? order) !== order
    this.orders.set(key, order)
    return key
  }

  private arranged(parts: string[]): string[] {
    return this.keepsOrder ? parts : parts.sort()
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
    if (Array.isArray(value)) {
      let key = '['
      for (const item of value) key += this.key(item, seen)
      return key + ']'
    }
    const kind = this.prototypeKey(value)
    if (isSet(value))
      return `S${kind}(${this.arranged([...value].map((item) => this.key(item, seen))).join('')})`
    if (isMap(value)) {
      const entries = [...value].map(([k, v]) => this.key(k, seen) + this.key(v, seen))
      return `M${kind}(${this.arranged(entries).join('')})`
    }
    const fields = value as Record<string, unknown>
    let key = `{${kind}`
    for (const name of this.arranged(Object.keys(fields)))
      key += this.key(name, seen) + this.key(fields[name], seen)
    return key + '}'
  }

  private prototypeKey(value: object): string {
    const prototype = Object.getPrototypeOf(value) as object | null
    if (prototype === null || isObjectPrototype(prototype) || COLLECTION_PROTOTYPES.has(prototype)) return ''
    return `${this.identity(prototype)}/`
  }

  private identity(value: object): number {
    let identity = this.identities.get(value)
    if (identity === undefined) this.identities.set(value, (identity = ++this.identified))
    return identity
  }
}

const COLLECTION_PROTOTYPES = new Set<object>([Map.prototype, Set.prototype])
