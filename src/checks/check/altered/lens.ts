/** Wraps the input of a user function in proxies, which report each read, may alter the value read, and discard writes. */
import { isMap, isNativePromise, isSet } from '../../../engine/input/any-realm.js'
import { ITEMS, type Path } from './path.js'

/** One read of a field or an item, or one result of a method. */
export interface Read {
  readonly path: Path
  readonly holder: object
  readonly key: unknown
  readonly value: unknown
  /** The node through which the user function reached the value. */
  readonly node: string | undefined
}

/** A data access other than an ordinary read. `opaque` means that the user function received data that no proxy can alter. */
export type Use = 'missing' | 'disk' | 'method' | 'call' | 'write' | 'keys' | 'promise' | 'opaque'

export interface Viewer {
  /** Returns the value that the user function receives for this read. */
  read(read: Read): unknown
  /** @param trap - the function that the user's code has just called, for a stack trace */
  used?(use: Use, path: Path, holder: object, key: string, trap: object): void
}

/** Represents a copy of an object, with the same contents but a different identity. */
export class Copy {
  constructor(readonly of: object) {}
}

/** Array methods that treat an async callback's promise as true, or ignore it. */
const ASKING = new Set(['every', 'some', 'filter', 'find', 'findIndex', 'forEach'])
const WRITING = new Set(['set', 'add', 'delete', 'clear'])

/** Fields that JavaScript and test runners look for in any object. */
const PROBED = new Set(['constructor', 'then', 'toJSON', 'asymmetricMatch', '$$typeof', 'nodeType'])

type Method = (...given: unknown[]) => unknown

export class Lens {
  steps = 0
  private readonly proxies = new WeakMap<object, object>()
  private readonly targets = new WeakMap<object, object>()

  /**
   * @param nodes - the path that all nodes share, however the user function reaches them
   * @param mostSteps - the maximum number of reads; the next one throws. Altered data may cause an infinite loop
   */
  constructor(
    readonly viewer: Viewer,
    private readonly nodes: Path,
    private readonly mostSteps: number,
  ) {}

  /** Wraps an object in a proxy. Returns other values unchanged. */
  show<T>(value: T, path: Path, node?: string): T {
    if (typeof value !== 'object' || value === null || this.targets.has(value)) return value
    let proxy = this.proxies.get(value)
    if (proxy !== undefined) return proxy as T
    const target = this.behind(value instanceof Copy ? value.of : value) as object
    if (ArrayBuffer.isView(target) || isNativePromise(target)) {
      this.viewer.used?.('opaque', path, target, '', this)
      return target as T
    }
    const traps = isNode(target)
      ? new Traps(this, target, this.nodes, target.id)
      : new Traps(this, target, path, node)
    // A proxy may not alter the fields of a frozen target, so the target is an empty placeholder.
    proxy = new Proxy(Array.isArray(target) ? [] : {}, traps)
    this.proxies.set(value, proxy)
    this.targets.set(proxy, target)
    return proxy as T
  }

  /** Reports a read, and returns the value to pass to the user function. */
  read(read: Read): unknown {
    if (++this.steps > this.mostSteps) throw new RangeError('the check has read too much')
    return this.show(this.viewer.read(read), read.path, read.node)
  }

  /** Unwraps a proxy. Returns other values unchanged. */
  behind(value: unknown): unknown {
    return this.targets.get(value as object) ?? value
  }
}

const isNode = (value: object): value is { readonly id: string } => 'readDisk' in value && 'id' in value

const trapNamed = (name: keyof Traps): object => Reflect.get(Traps.prototype, name)

class Traps implements ProxyHandler<object> {
  private readonly isCollection: boolean

  constructor(
    private readonly lens: Lens,
    private readonly target: object,
    private readonly path: Path,
    private readonly node: string | undefined,
  ) {
    this.isCollection = isMap(target) || isSet(target)
  }

  get(_: object, key: string | symbol, proxy?: unknown): unknown {
    const { target } = this
    const value: unknown = Reflect.get(target, key)
    const isSymbol = typeof key === 'symbol'
    const name = String(key)
    if (Array.isArray(target) && key in Array.prototype)
      return ASKING.has(name) ? this.asking(value as Method, proxy, name) : value
    if (key === 'constructor' || (key in Object.prototype && value === Reflect.get(Object.prototype, key)))
      return value
    if (typeof value === 'function') return this.method(value as Method, name)
    if (isSymbol || (this.isCollection && key === 'size') || (PROBED.has(name) && value === undefined))
      return value
    const path = this.path.field(name)
    if (value !== undefined || key in target) path.exists = true
    else this.used('missing', path, name, trapNamed('get'))
    return this.read(path, key, value)
  }

  has(_: object, key: string | symbol): boolean {
    const has = key in this.target
    const isQuestion = typeof key === 'string' && !Array.isArray(this.target) && !this.path.isProcess
    return isQuestion ? (this.read(this.path.field('has()'), key, has) as boolean) : has
  }

  ownKeys(): (string | symbol)[] {
    const { path, target } = this
    const keys = Reflect.ownKeys(target)
    if (this.isCollection) this.used('keys', path, '', trapNamed('ownKeys'))
    else if (!Array.isArray(target) && !path.what) path.longest = Math.max(path.longest ?? 0, keys.length)
    return keys
  }

  getOwnPropertyDescriptor(empty: object, key: string | symbol): PropertyDescriptor | undefined {
    const found = Reflect.getOwnPropertyDescriptor(this.target, key)
    if (Array.isArray(empty) && key === 'length') return { ...found, writable: true }
    return found && { get: () => this.get(empty, key), enumerable: found.enumerable, configurable: true }
  }

  getPrototypeOf(): object | null {
    return Reflect.getPrototypeOf(this.target)
  }

  set(): boolean {
    this.used('write', this.path, '', trapNamed('set'))
    return true
  }

  deleteProperty(): boolean {
    this.used('write', this.path, '', trapNamed('deleteProperty'))
    return true
  }

  /** Returns a method that runs on the object itself, because `#private` fields cannot be read through a proxy. */
  private method(method: Method, name: string): Method {
    const { lens, target, path } = this
    this.used('method', path, name, trapNamed('get'))
    const call = (...given: unknown[]): unknown => {
      this.used('call', path, name, call)
      const plain = given.map((one) => lens.behind(one))
      if (this.isCollection) {
        if (WRITING.has(name)) return this.used('write', path, '', call)
        if (name === 'get') return this.read(path.field(ITEMS), plain[0], method.apply(target, plain))
        if (name !== 'has') return method.apply(this.contents(), given)
      }
      // A callback receives unproxied data from the method. With an altered number, a user-defined method might not terminate.
      if (
        given.some(
          (one) => typeof one === 'function' || (typeof one === 'number' && !this.isCollection && !path.what),
        )
      )
        this.used('opaque', path, name, call)
      const file = path.what && name === 'readDisk' && String(given[0])
      if (file) this.used('disk', path, file, call)
      const result = path.field(file ? `readDisk("${file}")` : `${name}()`)
      result.exists = true
      return this.read(result, plain[0], method.apply(target, plain))
    }
    return call
  }

  /** Returns a copy of the Map or Set, with proxies for its keys and items. */
  private contents(): object {
    const { target, path } = this
    const item = (value: unknown, key: unknown): unknown => this.read(path.field(ITEMS), key, value)
    if (!isMap(target)) return new Set([...(target as Set<unknown>)].map(item))
    return new Map(
      [...target].map(([key, value]) => [this.read(path.field('keys()'), key, key), item(value, key)]),
    )
  }

  /** Wraps an array method, to report callbacks that return a promise. */
  private asking(method: Method, list: unknown, name: string): Method {
    const call = (ask: unknown, receiver: unknown): unknown =>
      method.call(list, (...given: unknown[]) => {
        const answer = (ask as Method).apply(receiver, given)
        if (!isNativePromise(answer)) return answer
        answer.catch(() => undefined)
        this.used('promise', this.path, name, call)
        return answer
      })
    return call
  }

  private read(path: Path, key: unknown, value: unknown): unknown {
    // A value that is already a proxy was reported earlier. Examples are the nodes and notes of a `Moment`.
    if (this.lens.behind(value) !== value) return value
    return this.lens.read({ path, holder: this.target, key, value, node: this.node })
  }

  private used(use: Use, path: Path, key: string, trap: object): void {
    this.lens.viewer.used?.(use, path, this.target, key, trap)
  }
}
