import type { Operation } from '../../checks/history/index.js'

/** The successful and total counts of the operations that ended in a time range. */
export interface SuccessBucket {
  readonly from: number
  readonly until: number
  readonly ok: number
  readonly all: number
}

/** Divides a time into equal spans, and counts the operations that have ended in each. Times are in ms. */
export function countSuccessesOverTime(
  history: readonly Operation[],
  from: number,
  until: number,
  count: number,
): SuccessBucket[] {
  const length = (until - from) / count
  const spans = Array.from({ length: count }, (_, i) => ({
    from: from + i * length,
    until: from + (i + 1) * length,
    ok: 0,
    all: 0,
  }))
  for (const { outcome, completed } of history) {
    if (completed === undefined || completed < from || completed >= until) continue
    const span = spans[Math.min(count - 1, Math.floor((completed - from) / length))]
    span.all++
    if (outcome === 'ok') span.ok++
  }
  return spans
}

const SPARKLINE_BARS = '▁▂▃▄▅▆▇█'

/** Formats the success rate over time as sparklines, such as `▇▃▁·▅█`. A dot marks an interval in which no operation ended. */
export function describeSuccesses(history: readonly Operation[], faultsEnd: number, until: number): string {
  const bars = (from: number, to: number): string =>
    countSuccessesOverTime(history, from, to, 16)
      .map(({ ok, all }) =>
        all === 0 ? '·' : SPARKLINE_BARS[Math.floor((ok / all) * (SPARKLINE_BARS.length - 1))],
      )
      .join('')
  return `successes: ${bars(0, faultsEnd)} until ${faultsEnd} ms, then ${bars(faultsEnd, until)} until ${Math.round(until)} ms`
}
