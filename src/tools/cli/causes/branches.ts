import type { BranchCoverage } from './coverage.js'

/** A function, or a part of one, that only some runs have executed. */
export interface Branch {
  /** Such as `orders.js:41 in recover`. */
  readonly place: string
  /** 1 for each run that has executed it, else 0. */
  readonly ran: Uint8Array
  /** The number of these runs. */
  readonly runs: number
}

/** Lists the branches that some runs executed and others did not. Branches executed by the same set of runs are listed once. */
export function listDistinctBranches(batches: readonly BranchCoverage[]): Branch[] {
  const runs = batches.flatMap((batch) => batch.runs)
  const functions: BranchCoverage['places'] = {}
  for (const { places } of batches)
    for (const [key, found] of Object.entries(places)) functions[key] = { ...functions[key], ...found }
  const distinct = new Map<string, Branch>()
  for (const [key, places] of Object.entries(functions))
    for (const [offset, place] of Object.entries(places)) {
      const contains = ([start, end]: readonly [number, number]): boolean =>
        start <= Number(offset) && Number(offset) < end
      const ran = Uint8Array.from(runs, (calls) => Number(key in calls && !calls[key].some(contains)))
      const count = ran.reduce((sum, one) => sum + one, 0)
      const pattern = ran.join('')
      if (count > 0 && count < runs.length && !distinct.has(pattern))
        distinct.set(pattern, { place, ran, runs: count })
    }
  return [...distinct.values()]
}
