/** Finds the fields that a property reads, but that no state has. Such a property may hold only because of a typo. */
import type { Gap } from '../../engine/input/gap.js'

/** A property is observed in its first states, and then in one of `SAMPLE_INTERVAL`. */
const FIRST_STATES = 256
const SAMPLE_INTERVAL = 256

const MAX_LISTED_FIELDS = 12

export class UnknownFields {
  private readonly calls = new Map<string, number>()
  /** The property that has missed each field. */
  private readonly missing = new Map<string, string>()
  private readonly known = new Set<string>()

  /** @param owner - the kind of object that has the fields, such as `process` */
  constructor(private readonly owner: string) {}

  /**
   * Evaluates a property again in some states, with proxies that record its reads.
   *
   * @param list - returns the objects of the state
   * @param evaluate - calls the property with objects that `watch` has wrapped
   */
  observe(
    property: string,
    list: () => readonly unknown[],
    evaluate: (watch: <T>(object: T) => T) => unknown,
  ): void {
    const calls = this.calls.get(property) ?? 0
    this.calls.set(property, calls + 1)
    const isSampled = calls < FIRST_STATES || calls % SAMPLE_INTERVAL === 0
    if (!isSampled && this.missing.size === 0) return
    const objects = list().filter(isRecord)
    if (isSampled) {
      for (const object of objects) for (const key of Object.keys(object)) this.known.add(key)
      try {
        evaluate((object) => (isRecord(object) ? this.watch(object, property) : object))
      } catch {
        // A property may fail behind proxies, for example if it clones its state. Its real evaluation decides.
      }
    }
    for (const key of this.missing.keys())
      if (this.known.has(key) || objects.some((object) => key in object)) {
        this.known.add(key)
        this.missing.delete(key)
      }
  }

  listGaps(): Gap[] {
    const known = [...this.known].filter((key) => key !== 'env').slice(0, MAX_LISTED_FIELDS)
    return [...this.missing].map(([key, property]) => ({
      code: 'check-unknown-field',
      subject: key,
      message: `the property ${property} reads "${key}", and no ${this.owner} has had this field (they have: ${known.join(', ')}). Correct the name, or give the field a value from the start`,
    }))
  }

  private watch<T extends object>(object: T, property: string): T {
    return new Proxy(object, {
      get: (target, key) => {
        if (typeof key === 'string' && !(key in target) && key !== 'toJSON') this.missing.set(key, property)
        const value: unknown = Reflect.get(target, key)
        // A method may read `#private` fields.
        return typeof value === 'function' && !Object.hasOwn(target, key)
          ? (value.bind(target) as unknown)
          : value
      },
    })
  }
}

/** Returns whether a value has named fields. An array or a collection may lack any key. */
const isRecord = <T>(value: T): value is T & object =>
  typeof value === 'object' && value !== null && !(Symbol.iterator in value)
