import type { Plan } from 'seedbed'
import { describePlan } from '../../src/runs/search/shrink/describe-plan.js'
import { PART_LISTS, type PartValues, type PlanPart } from './changes.js'

export interface EditablePart extends PlanPart {
  /** The fields that a user can edit. */
  readonly values: PartValues
}

/** Lists the faults of a plan and its decisions about single messages. */
export const listParts = (plan: Plan): EditablePart[] =>
  PART_LISTS.flatMap((list) =>
    (plan[list] ?? []).map((item: object, index) => {
      const lines = describePlan({ faults: [], operations: [], [list]: [item] })
      const editable = Object.entries(item).filter(
        ([name, value]) => (typeof value === 'number' && name !== 'n') || name === 'node',
      )
      const values = { ...('at' in item && { at: null, until: null }), ...Object.fromEntries(editable) }
      return { list, index, text: lines.find((line) => line !== 'no fault')!, values }
    }),
  )
