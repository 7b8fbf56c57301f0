import alea, { type State } from 'seedrandom/lib/alea.js'

/**
 * A named stream of pseudo-random numbers. Each use has its own stream, so drawing from one stream does not affect the others.
 *
 * @example
 * ```ts
 * import { RandomStreams } from 'seedbed/kernel'
 * const streams = new RandomStreams(7)
 * streams.get('dice').int(1, 6) === new RandomStreams(7).get('dice').int(1, 6) // => true
 * ```
 * @public
 */
export class RandomStream {
  /** The number of random values drawn so far, which is also the index of the next one. */
  drawn = 0
  private source: (() => number) | null = null

  /** @param open - creates the source of numbers when the first is drawn, because many streams are never used */
  constructor(
    readonly name: string,
    private readonly open: () => () => number,
  ) {}

  /** Returns the next number in [0, 1). */
  next(): number {
    this.drawn++
    return (this.source ??= this.open())()
  }

  /** Returns the n-th number (from 0) and skips those before it. A stream cannot go back. */
  nth(n: number): number {
    if (n < this.drawn)
      throw new RangeError(`stream "${this.name}" is at ${this.drawn} and cannot go back to ${n}`)
    while (this.drawn < n) this.next()
    return this.next()
  }

  /** Returns a number in [low, high). */
  between(low: number, high: number): number {
    return low + (high - low) * this.next()
  }

  /** Returns an integer from low to high, both included. */
  int(low: number, high: number): number {
    return low + Math.floor((high - low + 1) * this.next())
  }

  /** Returns true with the given probability. */
  chance(probability: number): boolean {
    return this.next() < probability
  }

  /** Returns one of the items. */
  pick<T>(items: readonly T[]): T {
    if (items.length === 0) throw new RangeError(`stream "${this.name}" was asked to pick from an empty list`)
    return items[this.int(0, items.length - 1)]
  }

  /** Returns the items in random order, as a new array (Fisher–Yates). */
  shuffle<T>(items: readonly T[]): T[] {
    const shuffled = [...items]
    for (let i = shuffled.length - 1; i > 0; i--) {
      const j = this.int(0, i)
      const held = shuffled[i]
      shuffled[i] = shuffled[j]!
      shuffled[j] = held
    }
    return shuffled
  }
}

/** Overrides one random number of a seed: the n-th number (from 0) of the named stream. @internal */
export interface Override {
  readonly stream: string
  readonly n: number
  /** The number to use, in [0, 1). */
  readonly value: number
}

/** Wraps or replaces the random number source of the named stream. @internal */
export type Steer = (stream: string, source: () => number) => () => number

/**
 * All random streams of one run. Each is an Alea generator, seeded with the run's seed and the stream's name. Alea's seeding is not linear, so
 * similar names give unrelated streams. Its arithmetic is exact, so all JavaScript engines produce the same numbers.
 * @internal
 */
export class RandomStreams {
  private readonly streams = new Map<string, RandomStream>()
  /** The replacement values for random numbers that have not been drawn yet, by stream name and index. */
  private readonly overrides = new Map<string, Map<number, number>>()

  constructor(
    readonly seed: number,
    private readonly given: readonly Override[] = [],
    private readonly steer?: Steer,
  ) {
    for (const { stream, n, value } of given) {
      const streamOverrides = this.overrides.get(stream) ?? new Map<number, number>()
      this.overrides.set(stream, streamOverrides.set(n, value))
    }
  }

  /** Returns the stream of that name: always the same object. */
  get(name: string): RandomStream {
    let stream = this.streams.get(name)
    if (stream === undefined) {
      stream = this.once(name)
      this.streams.set(name, stream)
    }
    return stream
  }

  /** Like `get`, but returns a fresh random stream and does not cache it. This saves memory when very many streams are each read only once. */
  once(name: string): RandomStream {
    return this.derive(name, () => createGenerator(this.seed, name))
  }

  /** Returns a stream that always yields 0.5, except where a number is overridden. */
  middle(name: string): RandomStream {
    return this.derive(name, () => () => 0.5)
  }

  /** The overrides that have had no effect so far, because the random number that they replace has not been drawn. */
  get unused(): readonly Override[] {
    return this.given.filter(({ stream, n }) => this.overrides.get(stream)!.has(n))
  }

  /** Returns fresh random streams with the same seed and overrides, which produce the same numbers from the start. */
  again(): RandomStreams {
    return new RandomStreams(this.seed, this.given)
  }

  private derive(name: string, open: () => () => number): RandomStream {
    const overrides = this.overrides.get(name)
    const planned = overrides === undefined ? open : () => applyOverrides(open(), overrides)
    const { steer } = this
    return new RandomStream(name, steer === undefined ? planned : () => steer(name, planned()))
  }
}

/** Wraps a random number generator so that its n-th result is `overrides.get(n)`, if present. Used entries are deleted from the map. */
function applyOverrides(source: () => number, overrides: Map<number, number>): () => number {
  let n = 0
  return () => {
    const drawn = source()
    const value = overrides.get(n)
    overrides.delete(n++)
    return value ?? drawn
  }
}

/** Caches the initial generator states of the latest seed. Shrinking runs one seed thousands of times, and hashing stream names takes 4 % of that. */
const cachedStates = new Map<string, State>()
let cachedSeed = -1
/** The maximum number of cached PRNG states. Without a limit, a large cluster would add one for nearly every message. */
const MAX_CACHED_STATES = 1_000

function createGenerator(seed: number, name: string): () => number {
  if (cachedSeed !== seed) cachedStates.clear()
  cachedSeed = seed
  const state = cachedStates.get(name)
  if (state !== undefined) return alea('', { state })
  const generator = alea(`${seed}/${name}`, { state: true })
  if (cachedStates.size < MAX_CACHED_STATES) cachedStates.set(name, generator.state())
  return generator
}
