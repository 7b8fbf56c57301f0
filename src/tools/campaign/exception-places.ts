import type { Violation } from 'seedbed'
import type { Frequency } from '../files/accepted.js'

/** The number of seeds that show that an assertion always expects one value. */
const MIN_SEEDS = 3
const MAX_VALUES = 100

interface Observations {
  readonly seeds: Set<number>
  readonly expected: Set<string | undefined>
}

/**
 * The source lines that throw one known exception. Many assertions have the same message, and an edit moves their lines. So assertions are
 * distinguished by the number of lines, and by the values that they expect.
 */
export class ExceptionPlaces {
  private readonly places = new Map<string, Observations>()

  add({ place, origin }: Violation, seed: number): void {
    if (place === undefined) return
    const { seeds, expected }: Observations = this.places.get(place) ?? {
      seeds: new Set(),
      expected: new Set(),
    }
    this.places.set(place, { seeds, expected })
    if (seeds.size < MIN_SEEDS) seeds.add(seed)
    // An undefined value stands for any value.
    expected.add(expected.size < MAX_VALUES ? origin?.expected : undefined)
  }

  /** Returns the data for the file of accepted causes. */
  summarize(): Frequency['places'] {
    const entries = [...this.places.keys()].sort().map((place) => {
      const { seeds, expected } = this.places.get(place)!
      return [
        place,
        seeds.size === MIN_SEEDS && expected.size === 1 ? ([...expected][0] ?? null) : null,
      ] as const
    })
    return entries.length === 0 ? undefined : Object.fromEntries(entries)
  }

  /** Describes the evidence that another line throws than those that were accepted. Returns undefined if there is none. */
  describeNewPlace(accepted: NonNullable<Frequency['places']>): string | undefined {
    const before = Object.keys(accepted)
    const now = [...this.places.keys()].sort()
    if (now.length > before.length) return `now occurs at ${now.join(', ')}, but only at ${before.join(', ')}`
    const values = Object.values(accepted)
    if (values.includes(null)) return undefined
    const other = now.find((place) => {
      const { seeds, expected } = this.places.get(place)!
      const isOther = !expected.has(undefined) && !values.some((value) => expected.has(value!))
      return isOther && (seeds.size === MIN_SEEDS || !before.includes(place))
    })
    return other && `now comes from another assertion, at ${other}. It expected ${values.join(' or ')}`
  }
}
