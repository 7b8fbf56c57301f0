/** The limit that has ended a search without a verdict. */
export interface SearchLimit {
  /** The option that raises it. */
  readonly option: 'steps' | 'memory'
  /** The steps that the search took, or the MB that it had. */
  readonly amount: number
  /** The number of operations in the longest legal order that was found. */
  readonly ordered: number
  readonly operations: number
  readonly advice?: string
}

/** @param formatOption - returns how the user sets an option */
export function describeSearchLimit(
  { option, amount, ordered, operations, advice }: SearchLimit,
  formatOption = (name: string): string => `the option ${name}`,
): string {
  return [
    `no verdict within ${amount} ${option === 'steps' ? 'steps' : 'MB of memory'}`,
    `Allow more with ${formatOption(option)}, or use fewer clients at once`,
    `The longest legal order has ${ordered} of ${operations} operations`,
    ...(advice === undefined ? [] : [advice]),
  ].join('. ')
}
