/** The numbers of further faults that have been tried. @internal */
export interface Tally {
  readonly steps: number
  /** The number of single further faults that the steps have. */
  readonly listed: number
  /** The number of those that have run. */
  readonly singles: number
  readonly pairs: number
}

export const sumOf = (a: Tally | undefined, b: Tally): Tally =>
  a === undefined
    ? b
    : {
        steps: a.steps + b.steps,
        listed: a.listed + b.listed,
        singles: a.singles + b.singles,
        pairs: a.pairs + b.pairs,
      }

export const grouped = (n: number): string => String(n).replace(/\B(?=(\d{3})+$)/g, ',')

export const counted = (n: number, word: string): string => `${grouped(n)} ${word}${n === 1 ? '' : 's'}`

/** Returns words such as `each of 214 further faults at its 23 steps` and `1,200 pairs of faults`. */
export function wordsOf({ steps, listed, singles, pairs }: Tally): string[] {
  const some = singles === listed ? 'each' : grouped(singles)
  return [
    `${some} of ${counted(listed, 'further fault')} at its ${counted(steps, 'step')}`,
    ...(pairs === 0 ? [] : [`${counted(pairs, 'pair')} of faults`]),
  ]
}

/** Describes the pass of a story. */
export const describeTried = (tried: Tally, seeds: number): string =>
  `passes with ${wordsOf(tried).join(' and ')}, in ${counted(seeds, 'seed')}`
