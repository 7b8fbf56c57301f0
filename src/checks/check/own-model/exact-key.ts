import { isMap, isObjectPrototype, isRegExp, isSet } from '../../../engine/input/any-realm.js'
import { structureKey } from '../values.js'

/**
 * Computes string keys that are equal only for model states that `step` cannot tell apart. Unlike `structureKey`, they include classes, and the order of
 * fields, Maps and Sets. An object with private fields equals only itself.
 */
export class ExactStateKeys {
  private readonly numbers = new WeakMap<object, number>()
  private count = 0

  of(value: unknown): string {
    if (typeof value === 'function') return `@${this.numberOf(value)};`
    if (typeof value !== 'object' || value === null) return structureKey(value)
    if (Array.isArray(value)) return `[${value.map((item) => this.of(item)).join('')}]`
    const type = Object.getPrototypeOf(value) as object | null
    const kind = type === null || isObjectPrototype(type) ? '' : this.kindOf(value, type)
    const items = isMap(value) || isSet(value) ? this.of([...value]) : ''
    return `{${kind}${items}${this.of(Object.entries(value))}}`
  }

  private kindOf(value: object, type: object): string {
    const text = 'getTime' in value || isRegExp(value) ? structureKey(value) : ''
    return `${this.numberOf(hasPrivateFields(type) ? value : type)}/${text}`
  }

  private numberOf(value: object): number {
    if (!this.numbers.has(value)) this.numbers.set(value, ++this.count)
    return this.numbers.get(value)!
  }
}

const privateFieldCache = new WeakMap<object, boolean>()

/** Detects `#private` fields in a class's source. Compilers may have replaced `#name` with calls such as `__privateGet`. */
export function hasPrivateFields(type: object | null): boolean {
  if (type === null) return false
  if (!privateFieldCache.has(type))
    privateFieldCache.set(
      type,
      /\.#\w|__private|__classPrivate/.test(String(type.constructor)) ||
        hasPrivateFields(Object.getPrototypeOf(type) as object | null),
    )
  return privateFieldCache.get(type)!
}
