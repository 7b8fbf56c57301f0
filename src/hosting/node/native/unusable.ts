/** Lets a program load packages that cannot run in a simulation. They fail when the program uses them. */
import { reportUnsimulatedCall } from '../../../engine/kernel/guard/context.js'
import { loggedRefusal, unsupportedCall } from '../../machine/refusal.js'
import type { Incarnation } from '../incarnation.js'
import { hasFallback } from './fallbacks.js'
import { packageOf } from './remedies.js'

/** A refused call, made while a package or an add-on was being loaded. */
interface Obstacle {
  readonly because: string
  readonly sentence: string
}

type Cache = Readonly<Record<string, { readonly loaded: boolean } | undefined>>

const ofThreads = new WeakMap<Incarnation, Unusable>()

/** Returns the refusal of a call that a package has made, such as one that starts a process. */
export const refusalInPackage = (
  thread: Incarnation,
  name: string | undefined,
  call: string,
  because: string,
): Error => ofThreads.get(thread)?.refuse([name], call, because) ?? unsupportedCall(thread, call, because)

/** The packages and add-ons of one thread that need native code or a process while they are loaded. */
export class Unusable {
  /** By the name of a package, or by the file of one of the project's add-ons. */
  private readonly obstacles = new Map<string, Obstacle>()

  constructor(
    private readonly thread: Incarnation,
    private readonly cache: () => Cache,
  ) {
    ofThreads.set(thread, this)
  }

  /** Returns the error for a call of these packages. While they are being loaded, it is no violation yet: they may go on without the call. */
  refuse(owners: readonly (string | undefined)[], call: string, because: string, logged = call): Error {
    const loading = Object.entries(this.cache()).flatMap(([file, module]) =>
      module?.loaded === false && owners.includes(ownerOf(file)) ? (ownerOf(file) ?? []) : [],
    )
    if (loading.length === 0) return unsupportedCall(this.thread, call, because, logged)
    const error = loggedRefusal(this.thread, call, because, logged)
    for (const owner of loading) this.obstacles.set(owner, { because, sentence: error.message })
    return error
  }

  /** Returns the exports for a package that has failed to load because of an unsupported call, unless the program has a fallback for it. */
  inPlaceOf(file: string, parent: string | undefined): object | undefined {
    const { thread } = this
    const owner = ownerOf(file)
    const obstacle = this.obstacles.get(owner ?? '')
    if (obstacle === undefined || parent === undefined) return undefined
    // The package that asks for an add-on fails as a whole. The code of a package would use the add-on at once.
    const asking = packageOf(parent)
    if (asking !== undefined && (asking === owner || file.endsWith('.node'))) return undefined
    const cache = this.cache()
    if (!hasFallback((one) => one in cache))
      return failingOnUse(packageOf(file) ?? 'a native add-on', (call) =>
        unsupportedCall(thread, call, obstacle.because),
      )
    if (!thread.effects.over && thread.effects.uptime() > 0) reportUnsimulatedCall(obstacle.sentence)
    return undefined
  }
}

export const ownerOf = (file: string): string | undefined =>
  packageOf(file) ?? (file.endsWith('.node') ? file : undefined)

/** Loaders and `await` read these properties of any module. */
const ABSENT = new Set<string | symbol>(['then', '__esModule', 'module.exports', Symbol.toStringTag])

/**
 * Returns an object that has every property, so that imports, destructuring and subclasses work. Calling it, or converting it to a value, throws.
 *
 * @param path - the properties that have led to it
 */
function failingOnUse(name: string, refuse: (call: string) => Error, path: readonly string[] = []): object {
  const fail = (): never => {
    const own = path.filter((key) => key !== 'default')
    throw refuse(own.length === 0 ? name : `${own.join('.')} of ${name}`)
  }
  const parts = new Map<string | symbol, unknown>()
  const inner = (key: string | symbol): unknown => {
    if (ABSENT.has(key)) return undefined
    if (typeof key === 'symbol')
      return key === Symbol.toPrimitive || key === Symbol.iterator ? fail : undefined
    if (key === 'prototype') return target.prototype
    if (!parts.has(key)) parts.set(key, failingOnUse(name, refuse, [...path, key]))
    return parts.get(key)
  }
  const target = function () {}
  // Compiled imports copy a module to an object with the same prototype.
  const inherited = new Proxy({}, { get: (_, key) => inner(key) })
  return new Proxy(target, {
    get: (_, key) => inner(key),
    has: (_, key) => !ABSENT.has(key),
    set: (_, key, value) => parts.set(key, value).has(key),
    apply: fail,
    construct: fail,
    ...(path.length === 0 ? { getPrototypeOf: () => inherited } : { ownKeys: fail }),
  })
}
