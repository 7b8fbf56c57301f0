import type { RunResult } from '../../../runs/run/index.js'
import { countSuccessesOverTime } from '../../../runs/run/successes-over-time.js'
import { formatMs } from './page.js'

/** The number of bars before and after the end of the faults, and the size of the plot in its own units. */
const BARS_PER_PHASE = 30
const WIDTH = 600
const HEIGHT = 110

/** Returns a plot of the successes over time if `recovers` has failed. Each half has its own scale, because the second is often far longer. */
export function renderSuccessesCard({ violations, history, plan }: RunResult): string {
  const details = violations.find(({ check }) => check === 'recovers')?.details ?? {}
  const { until, faultsEnded, from: begun } = details as Record<string, number | undefined>
  const from = faultsEnded ?? begun
  if (from === undefined || until === undefined || until <= from || history.length === 0) return ''
  const spans = [
    ...countSuccessesOverTime(history, 0, from, BARS_PER_PHASE),
    ...countSuccessesOverTime(history, from, until, BARS_PER_PHASE),
  ]
  const step = WIDTH / spans.length
  const bars = spans.map((span, i) => {
    if (span.all === 0) return ''
    const good = (HEIGHT * span.ok) / span.all
    const rect = (y: number, height: number, colour: string): string =>
      `<rect x="${i * step + 1}" y="${y}" width="${step - 2}" height="${height}" fill="var(--${colour})"/>`
    const title = `${formatMs(Math.round(span.from))} to ${formatMs(Math.round(span.until))}: ${span.ok} of ${span.all} succeeded`
    return `<g><title>${title}</title>${rect(0, HEIGHT - good, 'bad')}${rect(HEIGHT - good, good, 'good')}</g>`
  })
  const first = plan.faults.reduce(
    (least, { fault, at }) => (fault === 'setting' ? least : Math.min(least, at)),
    from,
  )
  const begin = ((WIDTH / 2) * first) / from
  const label = (x: number, row: number, anchor: string, text: string): string =>
    `<text x="${x}" y="${HEIGHT + 18 * row}" text-anchor="${anchor}" font-size="13" fill="currentColor">${text}</text>`
  const line = (x: number): string =>
    `<path d="M${x} 0V${HEIGHT + 6}" stroke="currentColor" stroke-width="2"/>`
  const marks = [
    ...(first < from
      ? [line(begin), label(begin, 2, begin > WIDTH / 4 ? 'end' : 'start', `faults from ${formatMs(first)}`)]
      : []),
    ...[line(WIDTH / 2), label(WIDTH / 2, 1, 'middle', `faults end at ${formatMs(from)}`)],
    ...[label(0, 1, 'start', '0'), label(WIDTH, 1, 'end', formatMs(Math.round(until)))],
  ]
  return `<div id="successes"><b>Successes over time</b>
<p class="sub">Each bar shows the operations that ended in its time: green for those that succeeded, red for the others.</p>
<svg viewBox="0 0 ${WIDTH} ${HEIGHT + 42}" width="100%" role="img" aria-label="The share of successes before, during and after the faults">${bars.join('')}${marks.join('')}</svg></div>`
}
