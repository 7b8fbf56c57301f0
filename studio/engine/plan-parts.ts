import type { Plan } from 'seedbed'
import { describeFault } from '../../src/engine/faults/describe-fault.js'
import { toOrdinal } from '../../src/engine/faults/kinds/links.js'
import { PART_LISTS, type PartValues, type PlanPart } from './changes.js'

export interface EditablePart extends PlanPart {
  /** The fields that a user can edit. */
  readonly values: PartValues
}

type Item = NonNullable<Plan[PlanPart['list']]>[number]

function describeItem(item: Item): string {
  if ('fault' in item) return describeFault(item)
  if ('stream' in item) return `the ${toOrdinal(item.n + 1)} random value of ${item.stream} is ${item.value}`
  const way = `from ${item.link.replace('>', ' to ')}`
  if ('after' in item) return `split a TCP write ${way}, after byte ${item.after}`
  return `the ${toOrdinal(item.n + 1)} message ${way} ${'ms' in item ? `takes ${item.ms} ms more` : 'is lost'}`
}

/** Lists the faults of a plan and its decisions about single messages. */
export const listParts = (plan: Plan): EditablePart[] =>
  PART_LISTS.flatMap((list) =>
    (plan[list] ?? []).map((item: Item, index) => {
      const editable = Object.entries(item).filter(
        ([name, value]) => (typeof value === 'number' && name !== 'n') || name === 'node',
      )
      const values = { ...('at' in item && { at: null, until: null }), ...Object.fromEntries(editable) }
      return { list, index, text: describeItem(item), values }
    }),
  )
