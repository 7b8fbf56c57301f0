/** Finds the handles of a persisted store, such as `db.users` and `db.collection('a')`, and intercepts their methods. */
import { EventEmitter } from 'node:events'
import { types } from 'node:util'
import { isObjectOrArray } from '../../../engine/input/is-object.js'
import { current } from '../../node/incarnation.js'
import type { MemberContext } from '../member-context.js'
import type { StoreFile } from './store-files.js'
import { hasAsyncMethods, isFunction, isPlainData, listProperties, type StoreMethod } from './values.js'
import type { RouteStep } from './write.js'

/** Handles in fields are searched to this depth, as in `db.tables.users`. Listed ones are found at any depth. */
const MAX_FIELD_DEPTH = 3
const MAX_SEARCHED_FIELDS = 100

/** The way from a store to a handle that has listed writes, or leads to some. */
export interface Route {
  /** The start of these writes' names, such as `collection.doc.`. */
  readonly prefix: string
  readonly steps: readonly RouteStep[]
}

/** The store itself, or one of its handles. */
export interface Handle {
  readonly object: object
  route: Route | undefined
  /** The listed methods, each with the steps by which a replay finds the object. */
  readonly writes: Map<PropertyKey, readonly RouteStep[]>
}

type CallHandler = (
  handle: Handle,
  method: PropertyKey,
  original: StoreMethod,
  self: unknown,
  given: unknown[],
) => unknown
type Registry = WeakMap<object, (Handle & { readonly owner: StoreHandles }) | null>

/** The handles of each running member. An object of a shared module outlives the run, so its wrappers must not refer to a member. */
const registries = new WeakMap<object, Registry>()
const intercepted = new WeakSet<object>()

function registryOf({ effects }: MemberContext): Registry {
  if (!registries.has(effects)) registries.set(effects, new WeakMap())
  return registries.get(effects)!
}

/** Prevents an object from being treated as a handle, for example because it is a persisted store itself. */
export const excludeFromHandles = (site: MemberContext, object: object): void =>
  void registryOf(site).set(object, null)

export class StoreHandles {
  private readonly registry: Registry

  constructor(
    private readonly site: MemberContext,
    private readonly file: StoreFile,
    private readonly writes: readonly string[],
    readonly onCall: CallHandler,
  ) {
    this.registry = registryOf(site)
  }

  adoptRoot(root: Handle): void {
    this.adoptFields(root)
    for (const [name, descriptor] of listProperties(root.object))
      interceptGetter(root.object, name, descriptor, (value) => {
        if (current()?.effects === this.site.effects) this.adoptProperty(root, name, value)
      })
  }

  /** Returns the route through a property or method, if it leads to a listed write. */
  extend(
    route: Route | undefined,
    name: PropertyKey,
    createStep: () => RouteStep = () => String(name),
  ): Route | undefined {
    if (route === undefined) return undefined
    const prefix = `${route.prefix}${String(name)}.`
    return this.writes.some((write) => write.startsWith(prefix))
      ? { prefix, steps: [...route.steps, createStep()] }
      : undefined
  }

  /** Excludes the member's own objects, which the store may return later. */
  excludeArguments(given: readonly unknown[]): void {
    for (const value of given)
      if (isObjectOrArray(value) && !this.registry.has(value)) this.registry.set(value, null)
  }

  adoptProperty(parent: Handle, name: PropertyKey, value: unknown): void {
    this.adopt(value, this.extend(parent.route, name))
  }

  adopt(object: unknown, route?: Route, depth = 1): void {
    if (!isObjectOrArray(object)) return
    const known = this.registry.get(object)
    if (known === null || (route === undefined && (known !== undefined || !this.mayBeHandle(object)))) return
    if (!Object.isExtensible(object) || types.isProxy(object)) return this.reportUnreachable(object, route)
    const handle = known ?? { object, route, writes: new Map(), owner: this }
    this.registry.set(object, handle)
    if (route !== undefined) this.listWrites(handle, route)
    intercept(object)
    this.adoptFields(handle, depth)
  }

  /** Finds listed handles that a call has put into fields. */
  refresh(root: Handle): void {
    if (this.writes.some((write) => write.includes('.'))) this.adoptFields(root, MAX_FIELD_DEPTH)
  }

  private adoptFields({ object, route }: Pick<Handle, 'object' | 'route'>, depth = 0): void {
    for (const name of Object.keys(object).slice(0, MAX_SEARCHED_FIELDS)) {
      const value: unknown = Object.getOwnPropertyDescriptor(object, name)!.value
      if (!isObjectOrArray(value)) continue
      const next = this.extend(route, name)
      if (next !== undefined) this.adopt(value, next, depth + 1)
      else if (depth >= MAX_FIELD_DEPTH) continue
      else if (isPlainData(value)) this.adoptFields({ object: value, route: undefined }, depth + 1)
      else if (depth === 0 || hasAsyncMethods(value)) this.adopt(value, undefined, depth + 1)
    }
  }

  private listWrites(handle: Handle, route: Route): void {
    handle.route = route
    for (const write of this.writes.filter((name) => name.startsWith(route.prefix))) {
      const method = write.slice(route.prefix.length)
      if (isFunction(Reflect.get(handle.object, method))) handle.writes.set(method, route.steps)
      else if (!(method.split('.')[0] in handle.object))
        this.file.reportMismatch(write, `persist cannot replay ${write}(): the handle has no such method`)
    }
  }

  private reportUnreachable(object: object, route: Route | undefined): void {
    if (route !== undefined)
      this.file.reportMismatch(
        route.prefix.slice(0, -1),
        `persist cannot replay the writes of ${route.prefix.slice(0, -1)}: the handle is frozen or a proxy`,
      )
    else if (hasAsyncMethods(object))
      this.file.reportNoDelay(
        'a handle',
        'persist cannot delay the calls of a handle that is frozen or a proxy, so it may miss races. Return an ordinary object, or use asyncStore',
      )
  }

  /** Rejects data, built-in objects, streams, timers and the `ClusterMember`. */
  private mayBeHandle(object: object): boolean {
    if (isPlainData(object) || BUILT_IN_TESTS.some((is) => is(object))) return false
    if ('pipe' in object || 'hasRef' in object || object instanceof EventTarget) return false
    return this.registry.get(Object.getOwnPropertyDescriptor(object, 'persist')?.value as object) !== null
  }
}

const BUILT_IN_TESTS: readonly ((value: object) => boolean)[] = [
  types.isMap,
  types.isSet,
  types.isDate,
  types.isArrayBufferView,
  types.isAnyArrayBuffer,
  types.isPromise,
  types.isNativeError,
  types.isRegExp,
  types.isWeakMap,
  types.isWeakSet,
  (value) => Symbol.iterator in value && 'next' in value,
  (value) =>
    value === console ||
    value === globalThis ||
    value === process ||
    value === Math ||
    value === JSON ||
    value === performance,
]

function intercept(object: object): void {
  if (intercepted.has(object)) return
  intercepted.add(object)
  const find = (): ReturnType<Registry['get']> => registries.get(current()?.effects as object)?.get(object)
  for (const [name, descriptor] of listProperties(object)) {
    interceptGetter(object, name, descriptor, (value) => find()?.owner.adoptProperty(find()!, name, value))
    const original: unknown = descriptor.value
    if (!isFunction(original) || original === Reflect.get(EventEmitter.prototype, name)) continue
    replaceMethod(object, name, (_, self, given) => {
      const handle = find()
      if (!handle) return original.apply(self, given)
      if (name !== 'then') return handle.owner.onCall(handle, name, original, self, given)
      // A query builder runs when it is awaited.
      const execute = (): unknown =>
        new Promise((resolve, reject) => void original.call(self, resolve, reject))
      return (handle.owner.onCall(handle, name, execute, self, []) as Promise<unknown>).then(...(given as []))
    })
  }
}

/** Replaces a method in place, so that the object keeps its identity and its private fields. Returns false if it is read-only. */
export function replaceMethod(
  object: object,
  name: PropertyKey,
  apply: (original: StoreMethod, self: unknown, given: unknown[]) => unknown,
): boolean {
  const attributes = Object.hasOwn(object, name) ? {} : { writable: true, configurable: true }
  const value = new Proxy(Reflect.get(object, name) as StoreMethod, { apply })
  return Reflect.defineProperty(object, name, { value, ...attributes })
}

function interceptGetter(
  object: object,
  name: PropertyKey,
  descriptor: PropertyDescriptor,
  onValue: (value: unknown) => void,
): void {
  if (descriptor.get === undefined) return
  Reflect.defineProperty(object, name, {
    ...descriptor,
    enumerable: Object.prototype.propertyIsEnumerable.call(object, name),
    get(this: unknown): unknown {
      const value: unknown = descriptor.get!.call(this)
      onValue(value)
      return value
    },
  })
}
