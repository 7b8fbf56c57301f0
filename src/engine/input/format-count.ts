/** Formats an integer with thousands separators, in the same way in every locale. */
export const formatThousands = (count: number): string => String(count).replace(/\B(?=(\d{3})+$)/g, ',')

/** Formats a count with its noun: `1 operation`, `3,412 operations`. */
export const formatCount = (count: number, noun: string): string =>
  `${formatThousands(count)} ${noun}${count === 1 ? '' : 's'}`

/** Formats a number with at most three significant digits. */
export const formatThreeDigits = (value: number): string => String(Number(value.toPrecision(3)))
