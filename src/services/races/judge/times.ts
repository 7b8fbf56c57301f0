/** Gives one name to the times that the clock can explain, because trials run one after the other. */
import type { Outcome } from '../trials/trial.js'

const DATE = String.raw`\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d(?::?\d\d)?)?`
export const TIME = new RegExp(String.raw`${DATE}|(?<![\da-f])[12]\d{9}(?:\d{3})?(?:\.\d+)?(?![\da-f])`, 'g')
const UNITS = Object.entries({ d: 86_400_000, h: 3_600_000, min: 60_000, s: 1000 })
/** Time stamps of the set-up and of earlier requests are up to this old, ms. A number that is further away than `FAR` is no time. */
const [EARLIER, FAR] = [2 * 3_600_000, 400 * 86_400_000]
/** Trials with work in the background wait for its timers, so they begin at other points of its schedule, ms. */
const OF_WORK = 3_600_000

/** Returns the time after `now`, ms; NaN for another number. */
function offsetOf(text: string, now: number): number {
  const zone = /Z|[+-]\d\d(:?\d\d)?$/.test(text.slice(10)) ? '' : 'Z'
  if (text.includes(':'))
    return Date.parse(text.replace(' ', 'T').replace(/(?<=:[\d.]+[+-]\d\d)$/, ':00') + zone) - now
  const offset = Number(text) * (Number(text) < 1e10 ? 1000 : 1) - now
  return Math.abs(offset) > FAR ? NaN : offset
}

/** Returns the function that names the times in these outcomes. Two are equal if they differ by no more than the trials have taken. */
export function timeNamesOf(
  outcomes: readonly Outcome[],
  start: number,
): (text: string, now: number) => string {
  const moments = [start, ...outcomes.flatMap(({ times = [] }) => times)]
  const slack = outcomes.some(({ now }) => now !== undefined)
    ? OF_WORK
    : Math.max(...moments) - Math.min(...moments) + 2000
  const offsets = outcomes.flatMap(({ changes, answers, now = start }) =>
    (JSON.stringify([changes, answers]).match(TIME) ?? []).map((text) => offsetOf(text, now)),
  )
  const sorted = [-EARLIER, 0, ...offsets].filter(Number.isFinite).sort((a, b) => a - b)
  const firsts = sorted.filter(
    (one, i) => i === 0 || (one - sorted[i - 1] > slack && (one <= -EARLIER || one > 0)),
  )
  const firstOf = (offset: number): number | undefined => firsts.findLast((one) => one <= offset)
  return (text, now) => {
    const first = firstOf(offsetOf(text, now))
    if (first === undefined || first === firstOf(0)) return first === undefined ? text : '<now>'
    const [unit, ms] = UNITS.find(([, one]) => Math.abs(first - one * Math.round(first / one)) <= slack / 2)!
    return `<now ${first > 0 ? '+' : '-'} ${Math.abs(Math.round(first / ms))} ${unit}>`
  }
}
