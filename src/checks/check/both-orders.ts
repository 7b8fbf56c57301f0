import type { Operation } from '../history/operation.js'

export const VERDICT_PHRASES = { ok: 'ok', violation: 'a violation', unknown: 'undecided' } as const

/**
 * Calls a checker that depends on real time. If the lines and the timestamps of a file order its events differently, a verdict must hold
 * in both orders.
 *
 * @param explain - returns the fields that give the reason for the verdict `unknown`
 */
export function checkInBothOrders<T extends Operation, R extends { verdict: keyof typeof VERDICT_PHRASES }>(
  history: readonly T[],
  check: (history: readonly T[]) => R,
  explain: (reason: string) => Partial<NoInfer<R>>,
): R {
  const byLines = check(history)
  const other = history.find(({ byTime }) => byTime !== undefined)?.byTime
  if (!other || byLines.verdict === 'unknown' || (byLines.verdict === 'ok' && other.isWeaker)) return byLines
  const { verdict } = check(history.map((operation) => ({ ...operation, ...operation.byTime })))
  if (verdict === byLines.verdict) return byLines
  const reason =
    `the history is ${VERDICT_PHRASES[byLines.verdict]} by its lines, but ${VERDICT_PHRASES[verdict]} by its times. ` +
    'Set order (--order) to "lines" if the events were written as they happened, or to "time" if the file joins logs with one clock'
  return { ...byLines, verdict: 'unknown', ...explain(reason) }
}
