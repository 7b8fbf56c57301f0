/** Finds faults whose `type` has matched no message in a whole campaign. Such a fault has tested nothing. */
import type { TypeFilters } from '../../engine/faults/injector.js'
import type { Gap } from '../../engine/input/gap.js'
import { MESSAGE_TYPE_FIELDS } from '../../engine/kernel/label.js'

const MAX_LISTED_TYPES = 8

export function addTypeFilters(sum: TypeFilters | undefined, more: TypeFilters): TypeFilters {
  const merged = { ...sum }
  for (const [filter, others] of Object.entries(more)) {
    const before = merged[filter] ?? []
    merged[filter] =
      before === true || others === true
        ? true
        : [...new Set([...before, ...others])].sort().slice(0, MAX_LISTED_TYPES)
  }
  return merged
}

export const findUnmatchedTypes = (filters: TypeFilters = {}): Gap[] =>
  Object.entries(filters).flatMap(([filter, others]) => {
    if (others === true) return []
    const fields = filter.startsWith('rule ') ? 'type' : MESSAGE_TYPE_FIELDS.join(', ')
    const cause =
      others.length === 0
        ? 'No message with a type was sent on its links while it lasted'
        : `The messages on its links had types such as ${others.map((type) => JSON.stringify(type)).join(', ')}`
    const message = `the fault ${filter} matched no message in any run. ${cause}. Correct its type, which it reads from these top-level fields: ${fields}`
    return {
      code: 'fault-matches-nothing',
      subject: JSON.parse(filter.slice(filter.indexOf('"'))) as string,
      message,
    }
  })
