import { isObjectOrArray } from '../../../engine/input/is-object.js'
import { classesOfFetch } from '../fetch-globals.js'
import { globalDefined } from '../global-names.js'
import { current, type Incarnation } from '../incarnation.js'
import { isBuiltIn } from '../own-built-ins.js'
import { type AnyFunction, type Realm, replace, route, routeProperties } from './route.js'
import buffer from 'node:buffer'
import crypto from 'node:crypto'
import http from 'node:http'

/** The globals of Node of which each program has its own. */
const names = ['process', 'console', ...classesOfFetch]

/** Makes properties that a program defines at the global object or at a built-in one configurable, because they are removed whenever other code runs. */
function routeDefinitions(): void {
  const { defineProperty, defineProperties } = Object
  const removable = (property: PropertyDescriptor): PropertyDescriptor =>
    Object.create(property, { configurable: { value: true } }) as PropertyDescriptor
  const ownOrGiven = (
    target: unknown,
    key: PropertyKey,
    property: PropertyDescriptor,
  ): PropertyDescriptor => {
    if (target === globalThis && current() !== null && names.includes(key as string) && 'value' in property) {
      // A definition would replace the accessor for all programs and later runs. Hono defines `Response` in this way.
      Reflect.set(globalThis, key, property.value)
      return {}
    }
    if (target === globalThis) globalDefined()
    else if (!isBuiltIn(target)) return property
    const isOwn = current() !== null && Object.getOwnPropertyDescriptor(target, key)?.configurable !== false
    return isOwn ? removable(property) : property
  }
  // Plain functions, because a proxy would be too slow for these.
  const defines: Pick<ObjectConstructor, 'defineProperty' | 'defineProperties'> = {
    defineProperty: (target, key, property) => defineProperty(target, key, ownOrGiven(target, key, property)),
    defineProperties(target, properties) {
      if (target === globalThis) globalDefined()
      if ((target !== globalThis && !isBuiltIn(target)) || current() === null)
        return defineProperties(target, properties)
      for (const key of Reflect.ownKeys(properties)) Object.defineProperty(target, key, properties[key])
      return target
    },
  }
  for (const [name, value] of Object.entries(defines))
    defineProperty(Object, name, { value, writable: true, configurable: true })
  const { defineProperty: define } = Reflect
  Reflect.defineProperty = (target, key, property) => define(target, key, ownOrGiven(target, key, property))
}

type Class = new (...given: unknown[]) => object

/** Gives each program its own `process`, `console` and `fetch`. */
export function routeGlobals(): void {
  routeDefinitions()
  const make =
    (name: string) =>
    (incarnation: Incarnation, ...given: unknown[]) =>
      new (incarnation.globals[name] as Class)(...given)
  route(globalThis, {
    fetch: (incarnation, ...given: unknown[]) => (incarnation.globals.fetch as AnyFunction)(...given),
    WebSocket: make('WebSocket'),
    EventSource: make('EventSource'),
  })
  const ofHttp = ['WebSocket', 'MessageEvent', 'CloseEvent']
  routeProperties(
    http,
    Object.fromEntries(ofHttp.map((name) => [name, () => Reflect.get(globalThis, name) as unknown])),
  )
  routeOwnGlobals(globalThis)
}

/** Lets the global variables of a realm that each program has for itself lead to those of the running program. */
export function routeOwnGlobals(realm: Realm): void {
  for (const name of names) {
    const before = Object.getOwnPropertyDescriptor(realm, name)
    if (before === undefined) continue
    let value: unknown = Reflect.get(realm, name)
    const owner = (): Incarnation | null => {
      const incarnation = current()
      // Functions of the test print as processes do.
      return name === 'console' && incarnation?.sharesModules ? null : incarnation
    }
    replace(realm, name, {
      get: () => {
        const incarnation = owner()
        return incarnation === null ? value : incarnation.globals[name]
      },
      set: (next: unknown) => {
        const incarnation = owner()
        if (incarnation === null) value = next
        else incarnation.globals[name] = next
      },
      enumerable: before.enumerable,
    })
  }
}

/** Replaces the functions for URLs of blobs. The seed determines the random part of a URL. */
export function routeObjectUrls(): void {
  const blobs = new WeakMap<Incarnation, Map<string, Blob>>()
  const originals: Record<string, AnyFunction> = route(URL, {
    createObjectURL(incarnation, blob: unknown) {
      // Node's own function throws the error.
      if (!(blob instanceof Blob)) return originals.createObjectURL.call(URL, blob)
      const url = `blob:nodedata:${crypto.randomUUID()}`
      const known = blobs.get(incarnation) ?? new Map<string, Blob>()
      blobs.set(incarnation, known.set(url, blob))
      return url
    },
    revokeObjectURL: (incarnation, url: string) => void blobs.get(incarnation)?.delete(url),
  })
  route(buffer, { resolveObjectURL: (incarnation, url: string) => blobs.get(incarnation)?.get(url) })
}

/** Hides the garbage collector, whose times are not deterministic. Weakly referenced objects stay alive until the program ends. */
export function routeCollector(realm: Realm): void {
  const { WeakRef, FinalizationRegistry } = realm
  route(realm, {
    WeakRef(_life, kept: object) {
      // Throws for values that cannot have weak references. An object can, and a real reference is slow.
      if (!isObjectOrArray(kept)) new WeakRef(kept)
      return Object.create(WeakRef.prototype, { deref: { value: () => kept } }) as object
    },
    FinalizationRegistry(_life, act: () => void) {
      const real = new FinalizationRegistry<unknown>(act)
      const tokens = new WeakSet()
      const register = (kept: object, held: unknown, token?: object): void => {
        // The real registry throws the errors for wrong arguments.
        if (!isObjectOrArray(kept) || kept === held) {
          real.register(kept, held, real)
          real.unregister(real)
        }
        if (token !== undefined) tokens.add(token)
      }
      return Object.create(FinalizationRegistry.prototype, {
        register: { value: register },
        unregister: { value: (token: object) => tokens.delete(token) },
      }) as object
    },
  })
}
