import { currentEffects, type Incarnation } from '../incarnation.js'
import { type Answer, type AnyFunction, type Realm, replace, route } from './route.js'
import { Zone } from './zone.js'

/** Returns the language from a program's environment, such as `de-DE` for `LANG=de_DE.UTF-8`. */
export function localeOf({ globals }: Incarnation): string {
  const { LC_ALL, LC_MESSAGES, LANG } = (globals.process as NodeJS.Process).env
  const [, name] = /^([a-z]{2,3}(?:_[A-Z]{2})?)(?:[.@]|$)/.exec(LC_ALL || LC_MESSAGES || LANG || '') ?? []
  return name?.replace('_', '-') ?? 'en-US'
}

/** The requested locales that the engine has data for. */
const available = new Set<unknown>()

/** Returns the locales to pass to the engine. It uses the machine's locale if none is given, and also if it has none of the given ones. */
function localesFor(incarnation: Incarnation, given: unknown): unknown {
  if (given === undefined) return localeOf(incarnation)
  // The engine caches its work for a single name, but not for a list.
  if (
    typeof given === 'string' &&
    !available.has(given) &&
    Intl.Collator.supportedLocalesOf(given).length > 0
  )
    available.add(given)
  return available.has(given) ? given : [...Intl.getCanonicalLocales(given as string), localeOf(incarnation)]
}

type Options = Intl.DateTimeFormatOptions | undefined

/** Adds the program's time zone to the options of a format. */
export const inZone = (incarnation: Incarnation, options: Options): Options => ({
  ...options,
  timeZone: options?.timeZone ?? Zone.nameFor(incarnation),
})

/**
 * Replaces methods that take locales and options.
 *
 * @param before - the number of arguments before the locales
 */
export function routeLocalized(
  holder: object,
  names: readonly string[],
  { before = 0, completed = (_life: Incarnation, options: Options): Options => options } = {},
): void {
  for (const name of names) {
    const originals: Record<string, AnyFunction> = route(holder, {
      [name](incarnation: Incarnation, ...given: unknown[]) {
        const own = Array.from({ length: before }, (_, i) => given[i])
        const options = completed(incarnation, given[before + 1] as Options)
        return originals[name].call(this, ...own, localesFor(incarnation, given[before]), options)
      },
    })
  }
}

const KINDS = `DateTimeFormat NumberFormat Collator PluralRules RelativeTimeFormat ListFormat Segmenter DisplayNames DurationFormat`

/** Replaces the functions that use the default locale, the time zone or the clock of the machine. */
export function routeLocales({ Date, Intl, Number, BigInt, String }: Realm): void {
  const ofDates = ['toLocaleString', 'toLocaleDateString', 'toLocaleTimeString']
  routeLocalized(Date.prototype, ofDates, { completed: inZone })
  routeLocalized(Number.prototype, ['toLocaleString'])
  routeLocalized(BigInt.prototype, ['toLocaleString'])
  routeLocalized(String.prototype, ['toLocaleLowerCase', 'toLocaleUpperCase'])
  routeLocalized(String.prototype, ['localeCompare'], { before: 1 })
  routeCurrentDate(Intl.DateTimeFormat.prototype)
  const create =
    (kind: string): Answer =>
    (incarnation, locales: unknown, options: Options) =>
      Reflect.construct(originals[kind], [
        localesFor(incarnation, locales),
        kind === 'DateTimeFormat' ? inZone(incarnation, options) : options,
      ]) as unknown
  const originals = route(Intl, Object.fromEntries(KINDS.split(' ').map((kind) => [kind, create(kind)])))
}

/** Returns the date to format: without one, the time of the running program or server. */
const orNow = (date: unknown): unknown => (date === undefined ? currentEffects()?.now() : date)

/** Replaces the functions that format the current time when they get no date. */
function routeCurrentDate(prototype: Intl.DateTimeFormat): void {
  const { formatToParts } = prototype as unknown as Record<string, AnyFunction>
  const value = new Proxy(formatToParts, { apply: (target, self, [date]) => target.call(self, orNow(date)) })
  replace(prototype, 'formatToParts', { value, writable: true })
  // `format` is a getter of a bound function, which code may keep.
  const { get: bound } = Object.getOwnPropertyDescriptor(prototype, 'format') as { get: () => AnyFunction }
  const formats = new WeakMap<AnyFunction, AnyFunction>()
  replace(prototype, 'format', {
    get(this: unknown) {
      const format = bound.call(this)
      if (!formats.has(format)) formats.set(format, (date) => format(orNow(date)))
      return formats.get(format)
    },
  })
}
