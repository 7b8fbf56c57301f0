/** What checks have tolerated. A run lists it among its reached states, so that a campaign counts it. */
import { formatCount } from '../../engine/input/format-count.js'

export const EXCUSED_PREFIX = 'excused: '

/** Returns a line for each tolerated event, with the number of its runs. */
export const describeExcuses = (reached: Readonly<Record<string, number>>): string[] =>
  Object.entries(reached)
    .filter(([name]) => name.startsWith(EXCUSED_PREFIX))
    .map(([name, runs]) => `in ${formatCount(runs, 'run')}, ${name.slice(EXCUSED_PREFIX.length)}`)
    .sort()
