import { invalidArgument, invalidValue } from '../../engine/input/index.js'

const MINUTE = 60_000
const DAY = 1440 * MINUTE
/** The special dates are those from here on. */
const FROM = Date.UTC(2031, 0, 1)
/** The parts of a run's duration that pass before the special moment. */
const SHARES = [0.1, 0.3, 0.5]

/**
 * Returns start dates for runs that include a moment at which dates are easily calculated wrong: the beginning and the end of daylight saving time, the leap
 * day, the end of a month and of a year. Three dates for each moment begin at different times before it.
 *
 * @param timeZone - the time zone of the programs, which they also need as `TZ` in their environment
 * @param duration - the duration of the scenario, ms
 * @throws InputError for an unknown time zone
 *
 * @example
 * ```ts
 * import { minutes } from 'seedbed'
 * import { specialDates } from 'seedbed/node'
 * specialDates('Europe/Berlin', minutes(180)).includes('2031-10-25T23:30:00Z') // => true
 * ```
 * @public
 */
export function specialDates(timeZone: string, duration: number): readonly string[] {
  if (!(duration > 0 && duration < Infinity))
    throw invalidValue('specialDates.duration', 'a positive number of milliseconds', duration)
  const offset = offsetIn(timeZone)
  /** Returns the time at which clocks in this time zone show a date. */
  const local = (...date: [year: number, month: number, day: number]): number => {
    const shownTime = Date.UTC(...date)
    return shownTime - offset(shownTime - offset(shownTime))
  }
  const moments = [
    ...changesOf(offset),
    local(2031, 0, 31),
    local(2032, 0, 1),
    local(2032, 1, 29),
    local(2032, 2, 1),
  ]
  return moments.flatMap((moment) =>
    SHARES.map((share) => new Date(moment - share * duration).toISOString().replace(/\.\d+/, '')),
  )
}

/** Returns the times of a year at which clocks change. */
function changesOf(offset: (at: number) => number): readonly number[] {
  const changes: number[] = []
  for (let day = FROM; day < FROM + 365 * DAY; day += DAY) {
    if (offset(day) === offset(day + DAY)) continue
    let at = day
    while (offset(at) === offset(day)) at += MINUTE
    changes.push(at)
  }
  return changes
}

/** Returns a function for the difference between a time zone and UTC, ms. */
function offsetIn(timeZone: string): (at: number) => number {
  const parts = {
    year: 'numeric',
    month: 'numeric',
    day: 'numeric',
    hour: 'numeric',
    minute: 'numeric',
  } as const
  let format: Intl.DateTimeFormat
  try {
    format = new Intl.DateTimeFormat('en-US', { timeZone, hourCycle: 'h23', ...parts })
  } catch {
    throw invalidArgument(
      'specialDates',
      'the first argument',
      'a time zone, such as "Europe/Berlin"',
      timeZone,
    )
  }
  return (at) => {
    const shownTime = Object.fromEntries(
      format.formatToParts(at).map(({ type, value }) => [type, Number(value)]),
    )
    const { year, month, day, hour, minute } = shownTime
    return Date.UTC(year, month - 1, day, hour, minute) - Math.floor(at / MINUTE) * MINUTE
  }
}
