import { type Override, RandomStreams } from '../../../../engine/kernel/index.js'
import type { Plan } from '../../../run/index.js'
import { minimise } from '../minimise.js'
import { findFirstMatch, mapLazily, type LookaheadPredicate } from '../lookahead.js'
import { isLatencyStream } from './tape.js'

/** How many seeds are searched for one that produces random values close to those pinned in a plan. Each costs about 1 % of a short run. */
const COMPARED_SEEDS = 3_000
/** The maximum number of rounds in the search for a seed that needs few pinned random values. Each round minimises them for one seed. */
const MAX_ROUNDS = 8
/** How many of the best-matching seeds each round runs, to see whether one fails without pinning any seed-dependent random value. */
const SEEDS_PER_ROUND = 30
/** The maximum number of pinned random values that are used to rank seeds. A seed is unlikely to come close to more than this many. */
const MAX_COMPARED_OVERRIDES = 16

/**
 * Searches for a seed with which a plan needs few overridden random values. Each round finds the overrides that one seed needs. The next round takes the
 * seed whose own values are closest to all overrides needed so far.
 *
 * @param plan - a failing plan that overrides all relevant random values
 * @param fails - returns whether a plan fails in the same way; false when the budget is spent
 * @param isOver - returns whether the budget is spent
 */
export async function replaceOverridesWithSeed(
  plan: Plan,
  fails: LookaheadPredicate<Plan>,
  isOver: () => boolean,
): Promise<Plan> {
  const fewest = async (base: Plan, all: readonly Override[]): Promise<readonly Override[]> =>
    minimise(
      all,
      (overrides, upcoming) =>
        fails(
          { ...base, overrides },
          mapLazily(upcoming, (next) => ({ ...base, overrides: next })),
        ),
      () => !isOver(),
    )
  const all = plan.overrides!.toSorted((a, b) => (a.stream < b.stream ? -1 : Number(a.stream > b.stream)))
  let needed = await fewest(plan, all)
  let best = { ...plan, overrides: needed }
  // Latencies default to their median here (`plan.calm`), so no seed can replace a pinned latency. Handle those separately.
  const latencies = needed.filter(({ stream }) => isLatencyStream(stream))
  const seeded = all.filter(({ stream }) => !isLatencyStream(stream))
  const seeds = new SeedRanking()
  for (let turn = 1; turn < MAX_ROUNDS && best.overrides.length > latencies.length && !isOver(); turn++) {
    seeds.add(needed.filter(({ stream }) => !isLatencyStream(stream)))
    const nearest = seeds.take(SEEDS_PER_ROUND)
    const matching = await findFirstMatch(
      nearest.map((chanceOf): Plan => ({ ...plan, chanceOf, overrides: latencies })),
      fails,
    )
    if (matching !== undefined) return matching
    const base = { ...plan, chanceOf: nearest[0] }
    needed = []
    for (const start of [seeds.compared, seeded]) {
      const overrides = [...start, ...latencies]
      if (!(await fails({ ...base, overrides }, []))) continue
      needed = await fewest(base, overrides)
      if (needed.length < best.overrides.length) best = { ...base, overrides: needed }
      break
    }
  }
  return best
}

/** Ranks seeds by how close their random values are to the values that a plan pins (its overrides). */
class SeedRanking {
  /** For each pinned random value, its squared difference from the value that each seed would produce, indexed by seed. */
  private readonly distances = new Map<Override, readonly number[]>()
  /** Each seed's total squared difference from the pinned random values. `take` removes the seeds that it returns. */
  private readonly sums = new Map(Array.from({ length: COMPARED_SEEDS }, (_, seed) => [seed, 0]))

  get compared(): readonly Override[] {
    return [...this.distances.keys()]
  }

  /** Adds pinned random values by which seeds are ranked. Adding a value again increases its weight. */
  add(overrides: readonly Override[]): void {
    for (const override of overrides) {
      if (!this.distances.has(override) && this.distances.size >= MAX_COMPARED_OVERRIDES) continue
      const distances = this.distances.get(override) ?? computeSeedDistances(override)
      this.distances.set(override, distances)
      for (const [seed, sum] of this.sums) this.sums.set(seed, sum + distances[seed])
    }
  }

  /** Returns the nearest seeds that have not been returned before. */
  take(count: number): number[] {
    const nearest = [...this.sums].sort((a, b) => a[1] - b[1]).slice(0, count)
    for (const [seed] of nearest) this.sums.delete(seed)
    return nearest.map(([seed]) => seed)
  }
}

function computeSeedDistances({ stream, n, value }: Override): number[] {
  return Array.from({ length: COMPARED_SEEDS }, (_, seed) => {
    const distance = new RandomStreams(seed).get(stream).nth(n) - value
    return distance * distance
  })
}
