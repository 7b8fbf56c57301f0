import type { Frequency } from '../files/accepted.js'

/** A failure counts as more frequent if its rate has grown by `MIN_RATE_GROWTH`, with a p-value below `MAX_P_VALUE`. */
const MIN_RATE_GROWTH = 1.5
const MAX_P_VALUE = 0.001

type FrequencySample = Pick<Frequency, 'count' | 'runs'>

/** Applies Fisher's exact test, one-sided. */
export function isMoreFrequent(now: FrequencySample, before: FrequencySample): boolean {
  if (now.count * before.runs < MIN_RATE_GROWTH * before.count * now.runs) return false
  const total = now.count + before.count
  let probability = Math.exp(
    logChoose(now.runs, now.count) +
      logChoose(before.runs, before.count) -
      logChoose(now.runs + before.runs, total),
  )
  let pValue = 0
  for (let k = now.count; probability > 0; k++) {
    pValue += probability
    probability *= ((now.runs - k) * (total - k)) / ((k + 1) * (before.runs - total + k + 1))
  }
  return pValue < MAX_P_VALUE
}

function logChoose(n: number, k: number): number {
  let sum = 0
  for (let i = 1; i <= k; i++) sum += Math.log((n - k + i) / i)
  return sum
}
