/** Seedbed's virtual time and a test runner's fake timers replace the same globals, such as `setTimeout`. This swaps the fakes out during runs. */
import { loadBuiltinModule, shareAcrossRealms } from './host.js'

type PropertyOwner = Record<string, unknown>

interface PropertyValue {
  readonly holder: PropertyOwner
  readonly key: string
  readonly value: unknown
}

const TIMER_FUNCTIONS = ['Timeout', 'Interval', 'Immediate'].flatMap((kind) => [`set${kind}`, `clear${kind}`])

/** The simulated `Date`, `setTimeout` and so on of each realm, keyed by its global object. Empty until `simulateClocks` is called. */
const simulatedClocksByRealm = shareAcrossRealms(
  'clocks',
  (realm) => new realm.WeakMap<object, readonly PropertyValue[]>(),
)

/** Sets `holder[key] = value` for each entry. Returns the previous values of the properties that changed, for undoing it. */
function swapProperties(slots: readonly PropertyValue[]): PropertyValue[] {
  return slots
    .filter(({ holder, key, value }) => holder[key] !== value)
    .map(({ holder, key, value }) => {
      const before = { holder, key, value: holder[key] }
      Reflect.set(holder, key, value)
      return before
    })
}

/** Replaces a test runner's fake timers by seedbed's simulated ones. Returns a function that restores the fake timers. */
export function suspendFakeTimers(): () => void {
  const fakes = swapProperties(simulatedClocksByRealm.get(globalThis) ?? [])
  return () => void swapProperties(fakes)
}

/** Calls `replace` to install the simulated clocks underneath any fake timers of vitest or sinon, so that removing the fakes reveals them. */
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
  const findClock = (among: typeof places): PropertyOwner =>
    among
      .map(({ holder, key }) => (holder[key] as { clock?: PropertyOwner } | undefined)?.clock)
      .find(Boolean) ?? {}
  // The fake clock of a sandbox also replaces functions of Node's modules, but has not saved the globals of the main realm.
  const [ofRealm, ofNode] = [findClock(places.filter(({ holder }) => holder === realm)), findClock(places)]
  const faked = places.flatMap(({ holder, key, list }) => {
    const clock = holder === realm ? ofRealm : ofNode
    // Sinon's fake clock saves the originals from `node:timers` in arrays, and those of globals in fields such as `_setTimeout`.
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
