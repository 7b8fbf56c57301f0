/** Hosted programs read virtual time through the same properties that a test runner's fake timers replace. The fakes are therefore removed during runs. */
import { loadBuiltinModule, shareAcrossRealms } from './host.js'

type PropertyOwner = Record<string, unknown>

interface PropertyValue {
  readonly holder: PropertyOwner
  readonly key: string
  readonly value: unknown
}

const TIMER_FUNCTIONS = ['Timeout', 'Interval', 'Immediate'].flatMap((kind) => [`set${kind}`, `clear${kind}`])

/** The clocks and timers that programs need, by global object. Empty unless programs are loaded. */
const simulatedClocksByRealm = shareAcrossRealms(
  'clocks',
  (realm) => new realm.WeakMap<object, readonly PropertyValue[]>(),
)

/** Assigns each slot's value to its property. Returns the previous values of the properties that changed. */
function swapProperties(slots: readonly PropertyValue[]): PropertyValue[] {
  return slots
    .filter(({ holder, key, value }) => holder[key] !== value)
    .map(({ holder, key, value }) => {
      const before = { holder, key, value: holder[key] }
      Reflect.set(holder, key, value)
      return before
    })
}

/** Puts the simulated clocks in place. Returns the function that restores the fakes. */
export function suspendFakeTimers(): () => void {
  const fakes = swapProperties(simulatedClocksByRealm.get(globalThis) ?? [])
  return () => void swapProperties(fakes)
}

/** Calls `replace`, which installs the simulated clocks. Fake timers of vitest or sinon stay active, and restore the simulated clocks when uninstalled. */
export function simulateClocks(replace: () => void, realm: object = globalThis): void {
  const promises = loadBuiltinModule<PropertyOwner>('node:timers/promises')
  const holders: [holder: unknown, keys: string[], list?: string][] = [
    [realm, [...TIMER_FUNCTIONS, 'Date', 'performance', 'Intl', 'Temporal']],
    [Reflect.get(realm, 'process'), ['hrtime']],
    [loadBuiltinModule('node:timers'), TIMER_FUNCTIONS, 'timersModuleMethods'],
    [promises, TIMER_FUNCTIONS, 'timersPromisesModuleMethods'],
    [promises?.scheduler, ['wait']],
  ]
  const places = holders.flatMap(([holder, keys, list]) =>
    keys
      .filter((key) => key in Object(holder))
      .map((key) => ({ holder: holder as PropertyOwner, key, list })),
  )
  const clock =
    places
      .map(({ holder, key }) => (holder[key] as { clock?: PropertyOwner } | undefined)?.clock)
      .find(Boolean) ?? {}
  const faked = places.flatMap(({ holder, key, list }) => {
    // The fake clock keeps the originals of modules in lists, and the others in its own fields.
    const keeper = list
      ? (clock[list] as PropertyOwner[] | undefined)?.find((one) => one.methodName === key)
      : clock
    const field = list ? 'original' : `_${key}`
    return keeper?.[field] === undefined ? [] : { holder, key, value: keeper[field], keeper, field }
  })
  const fakes = swapProperties(faked)
  replace()
  simulatedClocksByRealm.set(
    realm,
    places.map(({ holder, key }) => ({ holder, key, value: holder[key] })),
  )
  for (const { holder, key, keeper, field } of faked) Reflect.set(keeper, field, holder[key])
  swapProperties(fakes)
}
