/**
 * Decides what a shard answers for. It reports the findings and routes of its own batches. It also runs a batch of another shard if its report depends on that
 * batch, so that the reports of all shards add up to that of the whole search.
 */
import type { Shard } from '../../runs/search/index.js'
import { byCause } from './candidates.js'
import { meet } from './judge/schedules.js'
import type { RouteShare } from './result.js'
import type { Searched } from './runner.js'
import type { Survey } from './survey.js'
import { WORK } from './trials/http.js'

export class Part {
  constructor(
    private readonly shard: Shard,
    private readonly accepted: readonly string[],
  ) {}

  /** Returns the position of its nth batch. */
  batchAt(n: number): number {
    return this.shard.index - 1 + n * this.shard.count
  }

  owns(batch: number): boolean {
    return batch % this.shard.count === this.shard.index - 1
  }

  /** Returns the routes that have changed data in the walk, and belong to batches that pass a test. */
  writersIn({ batches, writers }: Survey, passes: (batch: number) => boolean): Set<string> {
    return new Set(
      batches
        .flatMap(({ routes }, batch) => (passes(batch) ? routes : []))
        .filter((route) => writers.has(route)),
    )
  }

  /** Returns the accepted ids that this shard must find or report as unused. Each id belongs to the first batch that it names. */
  acceptedIn(survey: Survey): string[] {
    return this.accepted.filter((id) => this.owns(batchesNamedIn(id, survey)[0] ?? 0))
  }

  /** Returns the batches that may have an unused id, or the cause of a new finding. There, that finding may have another id, and be accepted. */
  related(searched: readonly Searched[]): number[] {
    const [{ survey }] = searched
    const candidates = searched.flatMap((one) => one.candidates)
    const fresh = byCause(candidates.filter(({ isShown }) => isShown))
      .filter((same) => !same.some(({ ids }) => ids.some((id) => this.accepted.includes(id))))
      .flatMap((same) => same.find(({ batch }) => this.owns(batch)) ?? [])
    const named = this.acceptedIn(survey)
      .filter((id) => !candidates.some(({ ids }) => ids.includes(id)))
      .flatMap((id) => batchesNamedIn(id, survey))
    return [...survey.batches.keys()].filter(
      (batch) =>
        named.includes(batch) ||
        fresh.some(({ tables }) => tables === undefined || meet(tables, survey.batches[batch].tables)),
    )
  }

  /**
   * Returns whether the whole search would have raced too few routes if every shard had lost as many as this one. Otherwise, all shards together cannot lose too many.
   *
   * @param share - counts the routes of batches that have not run as raced
   */
  mayBeTooFew(survey: Survey, { raced, writing, notRaced }: RouteShare): boolean {
    const own = this.writersIn(survey, (batch) => this.owns(batch))
    const lost = notRaced.filter(({ route }) => own.has(route)).length
    const others = Math.min(this.shard.count, survey.batches.length) - 1
    const fewest = raced - lost * others
    // If too few are raced even without these losses, the verdict depends only on whether each route is accepted.
    return fewest <= 0 ? lost > 0 : 2 * fewest < writing && 2 * (raced + lost) >= writing
  }
}

function batchesNamedIn(id: string, { batches, formerNames }: Survey): number[] {
  if (id.includes(` ${WORK} on `)) return [...batches.keys()].filter((batch) => batches[batch].hasWork)
  const isNamed = (route: string): boolean =>
    [route, formerNames.get(route) ?? route].some((name) => `${id} `.includes(` ${name} `))
  return [...batches.keys()].filter((batch) => batches[batch].routes.some(isNamed))
}
