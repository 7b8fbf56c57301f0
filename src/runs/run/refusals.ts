/** The commands and features that servers have refused as not simulated. A program may hide these errors, so each is a gap. */
import type { Gap } from '../../engine/input/gap.js'
import { maskValues } from './failure-id.js'

/** The maximum number of refusals that are kept if they differ only in numbers and quoted values. */
const MAX_VARIANTS = 5

/** Returns the union of lists of refusals. It is sorted, so that the order of runs does not matter. */
export function mergeRefusals(...lists: (readonly string[] | undefined)[]): string[] {
  const counts = new Map<string, number>()
  return [...new Set(lists.flatMap((list) => list ?? []))].sort().filter((refusal) => {
    const kind = maskValues(refusal)
    const count = (counts.get(kind) ?? 0) + 1
    counts.set(kind, count)
    return count <= MAX_VARIANTS
  })
}

const MAX_SUBJECT_LENGTH = 60

export const listRefusalGaps = (refusals: readonly string[] = []): Gap[] =>
  refusals.map((refusal) => ({
    code: 'not-simulated',
    subject: maskValues(refusal.replace(/^\S+ has refused /, ''))
      .slice(0, MAX_SUBJECT_LENGTH)
      .trim(),
    message: `${refusal} as not simulated, so the programs may have skipped code that runs with a real server. Avoid this feature in the test; see "Limits" on the server's page`,
  }))
