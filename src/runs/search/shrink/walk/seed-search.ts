import { type Override, RandomStreams } from '../../../../engine/kernel/index.js'
import type { Plan } from '../../../run/index.js'
import { minimise } from '../minimise.js'
import { findFirstMatch, mapLazily, type LookaheadPredicate } from '../lookahead.js'
import { isLatencyStream } from './tape.js'

/** The number of seeds whose random values are compared with the overrides. A comparison costs about a hundredth of a short run. */
const COMPARED_SEEDS = 3_000
/** The number of seeds for which overrides are minimised. */
const MAX_ROUNDS = 8
/** The number of seeds that each round tries without any override. */
const SEEDS_PER_ROUND = 30
/** The maximum number of overrides that seeds are compared with. No seed approximates more values than this. */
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
  // With `plan.calm`, latencies do not depend on the seed.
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

/** Ranks seeds by how close their random values are to a set of overrides. */
class SeedRanking {
  /** The squared distance of each seed from each override. */
  private readonly distances = new Map<Override, readonly number[]>()
  /** The sum of the distances, by seed, for the seeds that have not been taken. */
  private readonly sums = new Map(Array.from({ length: COMPARED_SEEDS }, (_, seed) => [seed, 0]))

  get compared(): readonly Override[] {
    return [...this.distances.keys()]
  }

  /** Adds overrides to the comparison. One that is added again counts more. */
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
