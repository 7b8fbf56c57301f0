import type { Comparison } from '../../runs/search/index.js'

/** Returns the sentences that say what the figures of a comparison have measured. */
export function describeMeasures({ sides, within, from }: Comparison): string[] {
  const isJudged = sides.some(({ levels }) => Object.keys(levels).length > 0)
  const hasPartitions = sides.some(({ answered }) => answered.majority ?? answered.minority)
  const hasReads = sides.some(({ reads }) => reads > 0)
  return [
    `With the scenario's faults, before recovery: successes within ${within} ms${hasReads ? ', and stale reads' : ''}.`,
    hasPartitions && 'Only partitions decide what is reached. Operations at their start or end are omitted.',
    isJudged && "With the scenario's faults, including recovery: consistency.",
    sides.some(({ cost }) => cost) &&
      `Without faults, before recovery, seed ${from}: median time, and messages beyond those of an idle run.`,
  ].filter((line) => line !== false)
}
