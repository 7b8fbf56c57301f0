import { registerWrapper } from '../../../engine/kernel/guard/wrappers.js'
import type { Effects } from '../../machine/effects.js'
import { current, currentEffects, type Incarnation } from '../incarnation.js'
import { parseDate } from './parse-date.js'
import { localeOf, routeLocales } from './locales.js'
import { type Answer, type AnyFunction, type Realm, replace, route, routeAlsoInServers } from './route.js'
import { Zone } from './zone.js'
import buffer from 'node:buffer'
import { types } from 'node:util'

const NANOS_A_SECOND = 1_000_000_000n

/** Replaces Node's clocks by those of the node. The wall clock may jump. The monotonic clock starts with the program. */
export function routeClocks(): void {
  routeFile()
  route(Object.getPrototypeOf(performance) as object, {
    now: (incarnation) => incarnation.effects.readUptime(),
    // Node would inform observers with a real timer.
    markResourceTiming: () => undefined,
  })
  route(process, { uptime: (incarnation) => incarnation.effects.readUptime() / 1000 })
  const originals: Record<'hrtime', AnyFunction> = route(process, {
    hrtime(incarnation, since: readonly [number, number] = [0, 0]) {
      // Node's own function throws the error.
      if (!Array.isArray(since) || since.length !== 2) return originals.hrtime(since)
      const nanos = uptimeNanos(incarnation) - BigInt(since[0]) * NANOS_A_SECOND - BigInt(since[1])
      return [Number(nanos / NANOS_A_SECOND), Number(nanos % NANOS_A_SECOND)]
    },
  })
  const { bigint } = originals.hrtime as unknown as { readonly bigint: () => bigint }
  Object.assign(process.hrtime, {
    bigint: registerWrapper(bigint, (): bigint => {
      const incarnation = current()
      return incarnation === null ? bigint() : uptimeNanos(incarnation)
    }),
  })
}

/** Includes the time that the program took to start, as the clock of a machine does. So programs that start at different times read different values. */
const uptimeNanos = ({ effects }: Incarnation): bigint =>
  BigInt(Math.round(effects.attempt(() => effects.env.uptime(), effects.readUptime()) * 1e6))

/** Replaces the parts of `Date` that read the clock or use the local time zone. Other dates are unchanged. */
export function routeDate(realm: Realm): void {
  const RealDate = realm.Date
  const time = (effects: Effects): number => Math.floor(effects.now())
  routeAlsoInServers(RealDate, 'now', time)
  const { parse } = route(RealDate, {
    parse: (incarnation, text: string) => read(incarnation, ''.concat(text)),
  }) as { readonly parse: DateConstructor['parse'] }
  const read = (incarnation: Incarnation, text: string): number =>
    parseDate(text, parse, (local) => new RealDate(toUtc(incarnation, local)).getTime())
  const given = (incarnation: Incarnation, [first, ...rest]: readonly unknown[]): unknown => {
    if (rest.length > 0)
      return toUtc(incarnation, RealDate.UTC(...([first, ...rest] as Parameters<DateConstructor['UTC']>)))
    const value = types.isDate(first) ? first : primitiveOf(first)
    return typeof value === 'string' ? read(incarnation, value) : value
  }
  const put = {
    value: new Proxy(RealDate, {
      apply(target) {
        const effects = currentEffects()
        return effects === undefined ? target() : new target(time(effects)).toString()
      },
      construct(target, values: unknown[], asked) {
        const effects = values.length === 0 ? currentEffects() : undefined
        if (effects !== undefined) return Reflect.construct(target, [time(effects)], asked) as object
        const incarnation = current()
        const own = incarnation === null ? values : [given(incarnation, values)]
        return Reflect.construct(target, own, asked) as object
      },
    }),
    writable: true,
    configurable: true,
  }
  registerWrapper(RealDate, put.value)
  Object.defineProperty(RealDate.prototype, 'constructor', put)
  replace(realm, 'Date', put)
}

/** Converts an object as `new Date` does. A list or a `String` gives a text, which V8 would read in the time zone of the host. */
function primitiveOf(value: unknown): unknown {
  if (Object(value) !== value) return value
  const convert = (value as Partial<Date>)[Symbol.toPrimitive]
  // The method of dates works for any object, and tries `valueOf` before `toString`.
  return convert ? convert.call(value, 'default') : Date.prototype[Symbol.toPrimitive].call(value, 'number')
}

/** Replaces the class `File`, whose default modification time is the current time. */
function routeFile(): void {
  const { File } = globalThis
  const make: Answer = (incarnation, ...given: ConstructorParameters<typeof File>) => {
    const [parts, name, options] = given
    // Node's own function throws the error.
    if (given.length < 2) return new File(...given)
    const { lastModified = Math.floor(incarnation.effects.now()) } = options ?? {}
    return new File(parts, name, { ...options, lastModified })
  }
  route(globalThis, { File: make })
  route(buffer, { File: make })
}

const parts = ['FullYear', 'Month', 'Date', 'Day', 'Hours', 'Minutes', 'Seconds', 'Milliseconds']

/** Gives programs the time zone and the language of their environment. Default: UTC and English, as in a container. */
export function routeTimeZone(realm: Realm): void {
  /** Returns a date whose UTC fields contain the program's local time. */
  const local = (incarnation: Incarnation, date: Date): Date => {
    const zone = Zone.of(incarnation)
    return zone === undefined ? date : new realm.Date(zone.toLocal(date.getTime()))
  }
  const dates: Record<string, Answer> = {
    getTimezoneOffset(this: Date, incarnation: Incarnation) {
      return Math.trunc((this.getTime() - local(incarnation, this).getTime()) / 60_000)
    },
    getYear(this: Date, incarnation: Incarnation) {
      return local(incarnation, this).getUTCFullYear() - 1900
    },
    setYear(this: Date, _life, given: unknown) {
      const year = Math.trunc(Number(given))
      return this.setFullYear(year >= 0 && year <= 99 ? 1900 + year : year)
    },
    toString(this: Date, incarnation: Incarnation) {
      return written(incarnation, this, (date, time) => `${date} ${time}`)
    },
    toDateString(this: Date, incarnation) {
      return written(incarnation, this, (date) => date)
    },
    toTimeString(this: Date, incarnation) {
      return written(incarnation, this, (_date, time) => time)
    },
  }
  for (const part of parts) {
    dates[`get${part}`] = function (this: Date, incarnation) {
      return (local(incarnation, this) as unknown as Record<string, AnyFunction>)[`getUTC${part}`]()
    }
    dates[`set${part}`] = function (this: Date, incarnation: Incarnation, ...given: unknown[]) {
      const zone = Zone.of(incarnation)
      // Setting the year makes an invalid date valid.
      const shown = new realm.Date(local(incarnation, this).getTime())
      ;(shown as unknown as Record<string, AnyFunction>)[`setUTC${part}`](...given)
      return this.setTime(zone === undefined ? shown.getTime() : zone.toUtc(shown.getTime()))
    }
  }
  route(realm.Date.prototype, dates)
  routeLocales(realm)
}

function written(incarnation: Incarnation, date: Date, as: (date: string, time: string) => string): string {
  const moment = date.getTime()
  if (Number.isNaN(moment)) return 'Invalid Date'
  const zone = Zone.of(incarnation)
  const shown = zone === undefined ? date : new Date(zone.toLocal(moment))
  const [day, number, month, year, time] = shown.toUTCString().replace(',', '').split(' ')
  const ahead = Math.round((shown.getTime() - moment) / 60_000)
  const digits = (count: number): string => String(Math.trunc(Math.abs(count))).padStart(2, '0')
  const offset = `${ahead < 0 ? '-' : '+'}${digits(ahead / 60)}${digits(ahead % 60)}`
  const name = nameOf(incarnation, zone, moment)
  return as(`${day} ${month} ${number} ${year}`, `${time} GMT${offset} (${name})`)
}

/** Returns the name of a zone at a moment, such as Central European Summer Time. */
function nameOf(incarnation: Incarnation, zone: Zone | undefined, moment: number): string {
  const locale = localeOf(incarnation)
  if (zone === undefined && locale.startsWith('en')) return 'Coordinated Universal Time'
  const format = new Intl.DateTimeFormat(locale, { timeZone: zone?.name ?? 'UTC', timeZoneName: 'long' })
  return format.formatToParts(moment).find(({ type }) => type === 'timeZoneName')!.value
}

/** Converts a program's local time to UTC, both in ms since 1970. */
const toUtc = (incarnation: Incarnation, local: number): number => Zone.of(incarnation)?.toUtc(local) ?? local
