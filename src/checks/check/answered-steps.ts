import { sameValue, showValue } from './values.js'

type AnyStep = readonly unknown[]

/** Returns whether a value is an array of transaction steps, such as `[['r', 'x', 1]]`. */
export function areSteps(value: unknown): value is readonly AnyStep[] {
  return Array.isArray(value) && value.every((step) => Array.isArray(step) && typeof step[0] === 'string')
}

/** Returns whether a response step repeats its request step. A read also carries the value read. */
function repeats([f, key, value]: AnyStep, answer: AnyStep): boolean {
  return (
    answer[0] === f &&
    sameValue(answer[1], key) &&
    (f === 'r' ? answer.length > 2 : sameValue(answer[2], value))
  )
}

/** Describes how a transaction's response differs from its request, to follow the words `operation 3`. Returns undefined if they match. */
export function misfitOfSteps(
  asked: readonly AnyStep[],
  answer: unknown,
  fits: (asked: AnyStep, answer: AnyStep) => boolean = repeats,
): string | undefined {
  if (!areSteps(answer) || answer.length !== asked.length)
    return `asked ${showValue(asked)} and was answered ${showValue(answer)}; expected one step for each step of the request`
  const at = asked.findIndex((step, i) => !fits(step, answer[i]))
  if (at === -1) return undefined
  return `asked ${showValue(asked[at])} in step ${at + 1} and was answered ${showValue(answer[at])}; expected the same step, with its result if it has one`
}
