import * as rule from '../common/option-rules.js'

/** The rule for the option `byzantine`. */
export const serverClasses: rule.OptionRule = {
  expected: 'an object with a class for each Byzantine server, such as { n4: MyLiar }',
  accepts: (value) =>
    rule.object.accepts(value) &&
    Object.values(value as object).every(
      (one) => one === undefined || one === null || typeof one === 'function',
    ),
}

/** Returns how many servers must be connected so that more than two thirds of all are both connected and honest. */
export function getByzantineQuorum(
  count: number,
  { byzantine = {} }: { readonly byzantine?: object },
): number {
  const liars = Object.values(byzantine).filter((one) => typeof one === 'function').length
  return Math.min(count, count - Math.floor((count - 1) / 3) + liars)
}
