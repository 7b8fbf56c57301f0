/** Programs reach their virtual time through the same properties that fake timers replace. During runs, the fakes are therefore set aside. */
import { builtinModule, sharedByRealms } from './host.js'

type Holder = Record<string, unknown>

interface Slot {
  readonly holder: Holder
  readonly key: string
  readonly value: unknown
}

const TIMERS = ['Timeout', 'Interval', 'Immediate'].flatMap((kind) => [`set${kind}`, `clear${kind}`])

/** The clocks and timers that programs need, by global object. Empty unless programs are loaded. */
const simulated = sharedByRealms('clocks', (realm) => new realm.WeakMap<object, readonly Slot[]>())

/** Gives each property the value of its slot. Returns the former values of those that differed. */
function exchange(slots: readonly Slot[]): Slot[] {
  return slots
    .filter(({ holder, key, value }) => holder[key] !== value)
    .map(({ holder, key, value }) => {
      const before = { holder, key, value: holder[key] }
      Reflect.set(holder, key, value)
      return before
    })
}

/** Puts the simulated clocks in place. Returns the function that restores the fakes. */
export function setFakesAside(): () => void {
  const fakes = exchange(simulated.get(globalThis) ?? [])
  return () => void exchange(fakes)
}

/** Calls the code that replaces Node's clocks. Fakes of vitest or sinon stay on top, and leave the replacements behind when they are removed. */
export function simulateClocks(replace: () => void, realm: object = globalThis): void {
  const promises = builtinModule<Holder>('node:timers/promises')
  const holders: [holder: unknown, keys: string[], list?: string][] = [
    [realm, [...TIMERS, 'Date', 'performance', 'Intl', 'Temporal']],
    [Reflect.get(realm, 'process'), ['hrtime']],
    [builtinModule('node:timers'), TIMERS, 'timersModuleMethods'],
    [promises, TIMERS, 'timersPromisesModuleMethods'],
    [promises?.scheduler, ['wait']],
  ]
  const places = holders.flatMap(([holder, keys, list]) =>
    keys.filter((key) => key in Object(holder)).map((key) => ({ holder: holder as Holder, key, list })),
  )
  const clock =
    places.map(({ holder, key }) => (holder[key] as { clock?: Holder } | undefined)?.clock).find(Boolean) ??
    {}
  const faked = places.flatMap(({ holder, key, list }) => {
    // The fake clock keeps the originals of modules in lists, and the others in its own fields.
    const keeper = list ? (clock[list] as Holder[] | undefined)?.find((one) => one.methodName === key) : clock
    const field = list ? 'original' : `_${key}`
    return keeper?.[field] === undefined ? [] : { holder, key, value: keeper[field], keeper, field }
  })
  const fakes = exchange(faked)
  replace()
  simulated.set(
    realm,
    places.map(({ holder, key }) => ({ holder, key, value: holder[key] })),
  )
  for (const { holder, key, keeper, field } of faked) Reflect.set(keeper, field, holder[key])
  exchange(fakes)
}
