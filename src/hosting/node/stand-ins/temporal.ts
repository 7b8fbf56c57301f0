import type { Incarnation } from '../incarnation.js'
import { inZone, routeLocalized } from './locales.js'
import { type Realm, route } from './route.js'
import { Zone } from './zone.js'

/** The parts of `Temporal` that read the clock. Older versions of Node do not have it, nor do some versions of the types. */
interface Temporal extends Record<string, object> {
  readonly Now: object
  readonly Instant: {
    readonly prototype: object
    fromEpochMilliseconds(ms: number): { toZonedDateTimeISO(zone: string): Zoned }
  }
}

interface Zoned {
  toPlainDateTime(): object
  toPlainDate(): object
  toPlainTime(): object
}

/** The classes whose text does not depend on the time zone of the machine. */
const WITHOUT_ZONE = 'ZonedDateTime PlainDateTime PlainDate PlainTime PlainYearMonth PlainMonthDay Duration'

/** Gives `Temporal` the clock, the time zone and the language of the program. */
export function routeTemporal(realm: Realm): void {
  const { Temporal } = realm as unknown as { readonly Temporal?: Temporal }
  if (Temporal === undefined) return
  const instant = ({ effects }: Incarnation) =>
    Temporal.Instant.fromEpochMilliseconds(Math.floor(effects.now()))
  const zoned = (incarnation: Incarnation, zone = Zone.nameFor(incarnation)): Zoned =>
    instant(incarnation).toZonedDateTimeISO(zone)
  route(Temporal.Now, {
    instant,
    timeZoneId: (incarnation) => Zone.nameFor(incarnation),
    zonedDateTimeISO: zoned,
    plainDateTimeISO: (incarnation, zone?: string) => zoned(incarnation, zone).toPlainDateTime(),
    plainDateISO: (incarnation, zone?: string) => zoned(incarnation, zone).toPlainDate(),
    plainTimeISO: (incarnation, zone?: string) => zoned(incarnation, zone).toPlainTime(),
  })
  routeLocalized(Temporal.Instant.prototype, ['toLocaleString'], { completed: inZone })
  for (const name of WITHOUT_ZONE.split(' '))
    routeLocalized((Temporal[name] as { readonly prototype: object }).prototype, ['toLocaleString'])
}
