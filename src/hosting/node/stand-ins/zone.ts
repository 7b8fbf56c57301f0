import type { Incarnation } from '../incarnation.js'

// The original, before the simulation replaces it.
const { DateTimeFormat } = Intl

const QUARTER = 15 * 60_000
const DAY = 24 * 3_600_000
/** The maximum number of cached offsets. */
const REMEMBERED = 10_000

/** Returns the zone for an offset of POSIX, such as `JST-9`. Node knows only whole hours. As in `Etc/GMT-9`, the sign is negative in the east. */
function withoutPosixOffset(name: string): string {
  const hours = Number(/^[A-Z]{3,}([+-]?\d\d?)$/i.exec(name)?.[1])
  return hours ? `Etc/GMT${hours > 0 ? '+' : ''}${hours}` : name
}

/** A time zone, including daylight saving time. */
export class Zone {
  private static readonly known = new Map<string, Zone>()
  private readonly fields: Intl.DateTimeFormat
  private readonly offsets = new Map<number, number>()

  /** Returns the zone that `TZ` names in the environment of a program; undefined for UTC, the default, and for unknown names. */
  static of({ globals }: Incarnation): Zone | undefined {
    const name = (globals.process as NodeJS.Process).env.TZ?.replace(/^:?(posix\/)?/, '')
    if (name === undefined || name === '' || name === 'UTC') return undefined
    let zone = this.known.get(name)
    if (zone === undefined) {
      try {
        zone = new Zone(withoutPosixOffset(name))
      } catch {
        return undefined
      }
      this.known.set(name, zone)
    }
    return zone
  }

  /** Returns the name of a program's zone. */
  static nameFor(incarnation: Incarnation): string {
    return this.of(incarnation)?.name ?? 'UTC'
  }

  private constructor(readonly name: string) {
    const number = 'numeric'
    const date = { era: 'short', year: number, month: number, day: number } as const
    const time = { hour: number, minute: number, second: number, hourCycle: 'h23' } as const
    this.fields = new DateTimeFormat('en-US', { timeZone: name, ...date, ...time })
  }

  /** Returns the offset from UTC at a moment, ms. */
  offsetAt(time: number): number {
    const quarter = Math.floor(time / QUARTER)
    const offset = this.offsetAtQuarter(quarter)
    // Few offsets change within a quarter of an hour, such as those of local mean time.
    return offset === this.offsetAtQuarter(quarter + 1)
      ? offset
      : this.calculated(Math.floor(time / 1000) * 1000)
  }

  private offsetAtQuarter(quarter: number): number {
    let offset = this.offsets.get(quarter)
    if (offset !== undefined) return offset
    if (this.offsets.size >= REMEMBERED) this.offsets.clear()
    offset = this.calculated(quarter * QUARTER)
    this.offsets.set(quarter, offset)
    return offset
  }

  /** Converts UTC to local time, both in ms since 1970. */
  toLocal(time: number): number {
    return Number.isFinite(time) ? time + this.offsetAt(time) : time
  }

  /** Converts local time to UTC. Of two possible moments it returns the first. A skipped time uses the offset before the change. */
  toUtc(local: number): number {
    if (!Number.isFinite(local)) return local
    const before = this.offsetAt(local - DAY)
    const after = this.offsetAt(local + DAY)
    if (this.offsetAt(local - before) === before) return local - before
    return this.offsetAt(local - after) === after ? local - after : local - before
  }

  private calculated(time: number): number {
    if (!Number.isFinite(new Date(time).getTime())) return 0
    const parts = Object.fromEntries(this.fields.formatToParts(time).map(({ type, value }) => [type, value]))
    const year = parts.era === 'BC' ? 1 - Number(parts.year) : Number(parts.year)
    const shown = new Date(0)
    shown.setUTCFullYear(year, Number(parts.month) - 1, Number(parts.day))
    shown.setUTCHours(Number(parts.hour), Number(parts.minute), Number(parts.second))
    return shown.getTime() - time
  }
}
