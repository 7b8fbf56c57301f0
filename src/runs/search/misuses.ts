/** Watches how one check of the user treats the data that it gets. Each of these mistakes lets a check pass, and each may also be intended. */
import { isMap, isObjectPrototype, isSet } from '../../engine/input/any-realm.js'
import { frameOf, nearest, placeOf } from '../../engine/input/index.js'
import { isOwnCode, packageFolderOf } from '../../engine/kernel/own-code.js'

/** The fields that seedbed's own objects have only sometimes, and those that JavaScript and test runners look for in any object. */
const OPTIONAL = new Set('call error output outcome completed recovery then toJSON constructor'.split(' '))

/** The lists in seedbed's own objects whose items are such objects too. */
const ITEMS: Readonly<Record<string, string | undefined>> = { notes: 'a note', history: 'an operation' }

export const NODE = 'a node'
const OF_NODES = 'id, role, up, process, readDisk and a few others; the fields of your class are in process'

const CHANGING = new Set(['set', 'add', 'delete', 'clear'])

export class Misuses {
  /** The sentences about what may be a mistake, by a key that a later observation can withdraw. */
  private readonly found = new Map<string, string | undefined>()
  private readonly proxies = new WeakMap<object, object>()

  constructor(private readonly check: string) {}

  /** Returns the mistakes that no observation has withdrawn. */
  sentences(): string[] {
    return [...this.found.values()].filter((sentence) => sentence !== undefined)
  }

  /** Returns whether nothing has been observed about a key. Only then is the stack of a trap needed. */
  isOpen(key: string): boolean {
    return !this.found.has(key)
  }

  /** Records a possible mistake, if the user's own code has caused the trap that reports it. */
  suspect(key: string, trap: Error, what: string, advice: string): void {
    const place = this.isOpen(key) && readerOf(trap)
    if (place !== false)
      this.found.set(key, place && `the check ${this.check} ${what} at ${place}. ${advice}`)
  }

  withdraw(key: string): void {
    this.found.set(key, undefined)
  }

  /** Returns a proxy for a node, a message or another object of seedbed. @param what - such as `a note` */
  own<T extends object>(object: T, what: string): T {
    const get = (_: object, key: string | symbol): unknown => {
      const name = `"${String(key)}" of ${what}`
      if (typeof key === 'string' && !(key in object) && !OPTIONAL.has(key) && this.isOpen(name))
        this.suspect(
          name,
          new Error(),
          `reads ${name}`,
          `It has only ${what === NODE ? OF_NODES : Object.keys(object).join(', ')}`,
        )
      const value: unknown = Reflect.get(object, key)
      if (what === NODE) return value
      const item = Object.hasOwn(ITEMS, key) ? ITEMS[String(key)] : undefined
      if (item !== undefined) return (value as object[]).map((one) => this.own(one, item))
      return key === 'node' || key === 'nodes' ? value : this.data(value, String(key))
    }
    return new Proxy<T>(what === NODE ? object : { ...object }, { get })
  }

  /** Returns a proxy for plain data, a Map or a Set, and any other value itself. @param path - such as `stats` */
  data<T>(value: T, path: string): T {
    if (typeof value !== 'object' || value === null) return value
    if (!isCollection(value) && !Array.isArray(value) && !isObjectPrototype(Object.getPrototypeOf(value)))
      return value
    // A proxy must return the very fields of a frozen target, so its target is a copy.
    const copy = (): object => (Array.isArray(value) ? [...(value as unknown[])] : { ...value })
    if (!this.proxies.has(value))
      this.proxies.set(
        value,
        new Proxy(Object.isFrozen(value) && !isCollection(value) ? copy() : value, this.trapsOf(path)),
      )
    return this.proxies.get(value) as T
  }

  /** Returns the trap that reports a change. `pop` and `sort` also set fields. */
  changes(path: string): ProxyHandler<object> {
    return {
      set: (target, key, value) => {
        if (this.isOpen(CHANGES)) this.suspect(CHANGES, new Error(), `changes ${path}`, CHANGES)
        return Reflect.set(target, key, value)
      },
    }
  }

  private trapsOf(path: string): ProxyHandler<object> {
    return {
      ...this.changes(`"${path}"`),
      get: (target, key) => {
        const value: unknown = Reflect.get(target, key)
        if (typeof value === 'function' && key !== 'constructor' && isCollection(target)) {
          if (CHANGING.has(String(key)) && this.isOpen(CHANGES))
            this.suspect(CHANGES, new Error(), `changes "${path}"`, CHANGES)
          return value.bind(target) as unknown
        }
        if (typeof key === 'symbol') return value
        const inner = isName(key) ? `${path}.${key}` : `${path}[…]`
        if (key in target) this.withdraw(inner)
        // A dictionary lacks most keys, so only a name that is similar to an existing one counts.
        const near = isName(key) && this.isOpen(inner) && nearest(key, Object.keys(target))
        if (near)
          this.suspect(inner, new Error(), `reads the unknown field "${inner}"`, `Did you mean "${near}"?`)
        return this.data(value, inner)
      },
      ownKeys: (target) => {
        if (isCollection(target) && this.isOpen(`${path} keys`))
          this.suspect(
            `${path} keys`,
            new Error(),
            `lists the fields of "${path}"`,
            'A Map or a Set has none; use its method values',
          )
        return Reflect.ownKeys(target)
      },
    }
  }
}

const CHANGES = 'A check must only read, so work on a copy'

const isCollection = (value: object): boolean => isMap(value) || isSet(value)

const isName = (key: string): boolean => /^[A-Za-z_]{4,}$/.test(key) && !OPTIONAL.has(key)

/**
 * Returns the line that has caused a trap. Ready-made checks and other packages test for fields on purpose, and do not count.
 *
 * @param error - an error that the trap itself has created
 */
export function readerOf({ stack = '' }: Error): string | undefined {
  const [own, reader] = stack.split('\n').flatMap((line) => frameOf(line) ?? [])
  const folder = own && packageFolderOf(own.path)
  if (!folder || !reader || /^node:|node_modules/.test(reader.path)) return undefined
  return isOwnCode(reader.path, folder) || reader.path.startsWith(`${folder}protocols`)
    ? undefined
    : placeOf(reader)
}
