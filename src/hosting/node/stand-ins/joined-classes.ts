/** A sandboxed test file has other built-in classes than programs, servers and the modules that members load. During runs, `instanceof` accepts those of both. */
import type { HostEnv } from '../../../engine/kernel/index.js'
import { getTestRealm } from '../sandbox.js'
import type { Realm } from './route.js'

/** The classes that get the hook. `TypeError` and the like inherit it. */
const BASES = [
  ...'Object Function Array Map Set WeakMap WeakSet Promise RegExp Date Error ArrayBuffer DataView'.split(
    ' ',
  ),
  ...'Int8 Uint8 Uint8Clamped Int16 Uint16 Int32 Uint32 Float32 Float64 BigInt64 BigUint64'
    .split(' ')
    .map((type) => `${type}Array`),
]
const ERRORS = 'Aggregate Eval Range Reference Syntax Type URI'.split(' ').map((kind) => `${kind}Error`)

/** Maps the prototype of a built-in class in either realm to that in the other. */
type Twins = ReadonlyMap<unknown, object>

const twinsByRealm = new WeakMap<Realm, Twins>()

/** The twins of the current sandbox, while it has runs. */
let active: { readonly twins: Twins; runs: number } | undefined

const hasOwnInstance = Function.prototype[Symbol.hasInstance]

function hasInstance(this: { readonly prototype?: unknown }, value: unknown): boolean {
  if (hasOwnInstance.call(this, value)) return true
  const twin = active?.twins.get(this.prototype)
  return twin !== undefined && Object.prototype.isPrototypeOf.call(twin, value as object)
}

export function joinClasses(realm: Realm): void {
  const twins = new Map<unknown, object>()
  for (const name of [...BASES, ...ERRORS]) {
    const [inner, outer] = [realm, globalThis].map((one) => Reflect.get(one, name) as { prototype: object })
    if (inner.prototype === outer.prototype) continue
    twins.set(inner.prototype, outer.prototype).set(outer.prototype, inner.prototype)
    for (const one of BASES.includes(name) ? [inner, outer] : [])
      Reflect.defineProperty(one, Symbol.hasInstance, {
        value: hasInstance,
        configurable: true,
        writable: true,
      })
  }
  twinsByRealm.set(realm, twins)
}

/** Does nothing outside a sandbox. */
export function joinClassesDuringRun(env: HostEnv): void {
  const twins = twinsByRealm.get(getTestRealm())
  const belongings = env.belongingsOf(env.id)
  if (twins === undefined || belongings.has('joined classes')) return
  const own = active?.twins === twins ? active : (active = { twins, runs: 0 })
  own.runs++
  belongings.set('joined classes', {
    release() {
      if (--own.runs === 0 && active === own) active = undefined
    },
  })
}
