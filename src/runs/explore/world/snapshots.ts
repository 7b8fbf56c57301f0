import { isMap } from '../../../engine/input/any-realm.js'
import { getEmbeddedParts } from '../../../engine/kernel/embedding.js'
import { RandomStream } from '../../../engine/kernel/index.js'
import { PlainStyleError } from '../plain-style-error.js'
import {
  addEntry,
  copyFields,
  examineFields,
  type Collection,
  createEmptyLike,
  describeHiddenState,
  type Fields,
  isCollection,
  isTypedArray,
  listEntries,
  listFields,
  protectEntries,
} from './object-parts.js'

/** The advice in error messages on which values the state of a model-checked process may hold. */
export const PLAIN_STATE_ADVICE =
  'keep the state of a process in fields that hold plain data, arrays, Maps, Sets, or objects of classes made of these'

/**
 * Copies the state of processes, so that two states share no mutable objects. Deeply frozen values, such as messages, are shared. Values
 * that all processes of a kind receive, such as options, are frozen and shared. All other values are copied with their prototypes,
 * aliases and all own fields.
 */
export class Snapshots {
  /** Values shared by all processes. They are compared by identity, not by content. */
  private readonly constants = new WeakSet<object>()
  /** Deeply frozen values. They are compared by content. */
  private readonly immutable = new WeakSet<object>()
  /** Objects that the process itself has frozen, but that contain mutable parts. */
  private readonly frozen = new WeakSet<object>()
  private path: string[] = []
  private node = ''

  /** Marks an object, such as a node's `Env`, as a constant that snapshots refer to instead of copying it. */
  share(constant: object): void {
    this.constants.add(constant)
  }

  isConstant(value: object): boolean {
    return this.constants.has(value)
  }

  /**
   * Returns whether the value is known to be immutable. Snapshots are frozen as well, but do not count as immutable: they are copied when
   * their process runs again.
   */
  knowsImmutable(value: object): boolean {
    return this.immutable.has(value)
  }

  /** Returns whether no part of the value can ever change. Use it for values of a process, never for snapshots. */
  isImmutable(value: object): boolean {
    if (this.immutable.has(value)) return true
    if (!Object.isFrozen(value) || isCollection(value) || describeHiddenState(value) !== null) return false
    if (examineFields(value) !== undefined) return false
    const parts = listFields(value).every((key) => {
      const part = (value as Fields)[key]
      return typeof part === 'object' && part !== null ? this.isImmutable(part) : typeof part !== 'function'
    })
    if (parts) this.immutable.add(value)
    return parts
  }

  /**
   * Finds shared constants, such as options and module-level functions: they are identical in two instances from the same process factory.
   * They are frozen and never copied. A function that differs between the instances is rejected, because a closure's variables cannot be
   * copied.
   */
  compare(one: unknown, other: unknown, node: string): void {
    if (getEmbeddedParts(one))
      throw new PlainStyleError(
        node,
        'it embeds a protocol, whose operations are promises; explore the protocol alone',
      )
    this.node = node
    this.path = []
    this.walkBoth(one, other, new Set())
  }

  private walkBoth(one: unknown, other: unknown, seen: Set<unknown>): void {
    if ((typeof one !== 'object' && typeof one !== 'function') || one === null || seen.has(one)) return
    seen.add(one)
    if (this.constants.has(one)) return
    if (one === other) return this.makeConstant(one)
    if (typeof one === 'function') throw this.notPlain('is a function made for this process alone, a closure')
    if (typeof other !== 'object' || other === null) return
    examineFields(one)
    for (const key of listFields(one)) {
      this.path.push(String(key))
      this.walkBoth((one as Fields)[key], (other as Fields)[key], seen)
      this.path.pop()
    }
  }

  private makeConstant(value: object): void {
    // A typed array cannot be frozen, so it is copied like other state.
    if (this.constants.has(value) || value instanceof RandomStream || isTypedArray(value)) return
    if (isCollection(value))
      throw this.notPlain(`is a ${value.constructor.name} that all processes share; nodes share nothing`)
    if (typeof value !== 'function' && this.isImmutable(value)) return
    this.constants.add(value)
    if (typeof value === 'function') return
    Object.freeze(value)
    for (const part of Object.values(value))
      if ((typeof part === 'object' && part !== null) || typeof part === 'function')
        this.makeConstant(part as object)
  }

  /** Returns an immutable copy of a live process. */
  take<T>(value: T, node: string): T {
    this.node = node
    this.path = []
    return this.copy(value, new Map(), true) as T
  }

  /** Returns a mutable copy of a process snapshot, for one event. */
  materialise<T>(snapshot: T): T {
    return this.copy(snapshot, new Map(), false) as T
  }

  private copy(value: unknown, seen: Map<object, object>, keep: boolean): unknown {
    if (typeof value === 'symbol') throw this.notPlain('is a symbol')
    if ((typeof value !== 'object' && typeof value !== 'function') || value === null) return value
    if (this.constants.has(value) || value instanceof RandomStream) return value
    if (typeof value === 'function') throw this.notPlain('is a function')
    if (keep ? this.isImmutable(value) : this.immutable.has(value)) return value
    const known = seen.get(value)
    if (known !== undefined) return known
    if (keep) this.refuseHidden(value, seen)
    const copy = createEmptyLike(value)
    seen.set(value, copy)
    if (isCollection(value)) this.copyEntries(value, copy as Collection, seen, keep)
    copyFields(value, copy, listFields(value), (part, key) => this.part(key, part, seen, keep))
    if (keep) this.protect(copy, Object.isFrozen(value))
    else if (this.frozen.has(value)) Object.freeze(copy)
    return copy
  }

  private protect(snapshot: object, wasFrozen: boolean): void {
    if (wasFrozen) this.frozen.add(snapshot)
    if (isCollection(snapshot)) protectEntries(snapshot)
    if (!isTypedArray(snapshot)) Object.freeze(snapshot)
  }

  private copyEntries(value: Collection, copy: Collection, seen: Map<object, object>, keep: boolean): void {
    const name = isMap(value) ? 'a key' : 'an item'
    for (const [key, item] of listEntries(value))
      addEntry(copy, this.part(name, key, seen, keep), this.part(key, item, seen, keep))
  }

  private part(key: unknown, value: unknown, seen: Map<object, object>, keep: boolean): unknown {
    if (
      (typeof value !== 'object' && typeof value !== 'function' && typeof value !== 'symbol') ||
      value === null
    )
      return value
    this.path.push(typeof key === 'object' && key !== null ? 'a value' : String(key))
    const copy = this.copy(value, seen, keep)
    this.path.pop()
    return copy
  }

  /** Rejects objects whose state is not in their fields, because a copy would lose it. */
  private refuseHidden(value: object, seen: ReadonlyMap<object, object>): void {
    const hidden = describeHiddenState(value)
    if (hidden !== null) throw this.notPlain(hidden)
    if (isTypedArray(value) && [...seen.keys()].some((other) => isTypedArray(other) && overlap(value, other)))
      throw this.notPlain('shares its memory with another typed array')
    const accessor = examineFields(value)
    if (accessor === undefined) return
    this.path.push(String(accessor))
    throw this.notPlain('is computed')
  }

  private notPlain(what: string): PlainStyleError {
    const field = this.path.length > 0 ? `its field "${this.path.join('.')}"` : 'the process'
    return new PlainStyleError(this.node, `${field} ${what}; ${PLAIN_STATE_ADVICE}`)
  }
}

const overlap = (one: ArrayBufferView, other: ArrayBufferView): boolean =>
  one.buffer === other.buffer &&
  one.byteOffset < other.byteOffset + other.byteLength &&
  other.byteOffset < one.byteOffset + one.byteLength
