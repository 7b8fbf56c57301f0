/**
 * Converts the times in a plan. Planned faults and requests start after the story (test script), so the simulation counts from the script's
 * end, while users see absolute times.
 */
import { type Fault, validateFaults } from '../../../engine/faults/index.js'
import { roundToThousandths } from '../../../engine/faults/kinds/kind.js'
import { InputError, invalidValue } from '../../../engine/input/index.js'
import type { ScenarioOptions } from '../../scenario/index.js'
import { getPlanBounds } from '../../scenario/node-ids.js'
import { mapOperationTimes } from '../pending-operations.js'
import { getPlanFields, type Plan, createPlan } from '../plan.js'

/** Shifts a time. A non-numeric value is returned unchanged, so that plan validation can report it. */
const shiftTime = (time: number, ms: number): number =>
  typeof time === 'number' ? roundToThousandths(time + ms) : time

/** Returns the fault delayed by `ms`. A `setting` entry is unchanged, because it is a configuration value for the whole run. */
export function shiftFault(fault: Fault, ms: number): Fault {
  if (ms === 0 || (fault as Fault | null)?.at === undefined || fault.fault === 'setting') return fault
  return {
    ...fault,
    at: shiftTime(fault.at, ms),
    ...(typeof fault.until === 'number' && { until: shiftTime(fault.until, ms) }),
  }
}

/** Returns the plan with all faults and operations, and its end, delayed by `ms`. */
export function shiftPlan(plan: Plan, ms: number): Plan {
  if (ms === 0) return plan
  const { storyEnd = 0, ...fields } = getPlanFields(plan)
  return createPlan({
    ...fields,
    faults: fields.faults.map((fault) => shiftFault(fault, ms)),
    operations: mapOperationTimes(fields.operations, (at) => shiftTime(at, ms)),
    ...(fields.duration !== undefined && { duration: shiftTime(fields.duration, ms) }),
    ...(storyEnd + ms > 0 && { storyEnd: storyEnd + ms }),
  })
}

/** Returns a plan whose times count from the end of the test script. @throws InputError if it has an earlier time */
export function toStoryRelativeTimes(plan: Plan, parts: ScenarioOptions): Plan {
  const { story } = parts
  const { storyEnd } = plan
  if (story === undefined) readFurtherFaults(plan, parts)
  if (story === undefined) return plan
  assertFaultsInRun(plan, parts)
  if (storyEnd === undefined) return plan
  for (const list of ['faults', 'operations'] as const) {
    const items: readonly ({ readonly at: number; readonly fault?: string } | null)[] = plan[list]
    const i = items.findIndex((one) => one !== null && one.at < storyEnd && one.fault !== 'setting')
    if (i !== -1)
      throw invalidValue(
        `plan.${list}[${i}].at`,
        `a time after the story, ${storyEnd} ms or more`,
        items[i]!.at,
      )
  }
  return shiftPlan(plan, -storyEnd)
}

/** @throws InputError if a fault begins after the time that follows the story. The general error would name times that users never see */
function assertFaultsInRun({ faults, storyEnd = 0, duration: end }: Plan, parts: ScenarioOptions): void {
  const duration = end === undefined ? parts.duration : shiftTime(end, -storyEnd)
  const i = Array.isArray(faults)
    ? faults.findIndex((one: Fault | null) => one !== null && shiftTime(one?.at, -storyEnd) > duration)
    : -1
  if (i === -1) return
  throw new InputError(
    `plan.faults[${i}].at`,
    `this fault begins ${shiftTime(faults[i].at, -storyEnd)} ms after the story, but faults end ${duration} ms after it. ` +
      'List a fault during the story in plan.furtherFaults, or give the story the option handOver',
  )
}

/** Validates and returns the faults that a plan injects while the test script is still running. @throws InputError */
export function readFurtherFaults({ furtherFaults }: Plan, parts: ScenarioOptions): readonly Fault[] {
  const field = 'plan.furtherFaults'
  if (furtherFaults === undefined) return []
  if (parts.story === undefined)
    throw new InputError(field, 'the scenario has no story; list these in plan.faults')
  const faults = validateFaults(furtherFaults, { ...getPlanBounds(parts), duration: Infinity }, field)
  const i = faults.findIndex(({ fault }) => fault === 'setting')
  if (i !== -1)
    throw new InputError(
      `${field}[${i}]`,
      'a value for setting() applies to a whole run, so it cannot be injected later; list it in plan.faults',
    )
  return faults
}

/** The time at which a test script ended, in integer ms, and whether the run continued afterwards. */
export interface StoryEnd {
  readonly at: number
  readonly isComplete: boolean
}

/** Converts a plan to absolute times. If the run ended during the test script, keeps only the plan entries that could have affected it. */
export function toAbsoluteTimes(
  plan: Plan,
  { at, isComplete }: StoryEnd,
  { duration }: ScenarioOptions,
): Plan {
  const whole = { duration, ...getPlanFields(plan) }
  if (isComplete) return shiftPlan(createPlan(whole), at)
  const { faults, schedule: _, delays: __, losses: ___, ...rest } = whole
  return shiftPlan({ ...rest, faults: faults.filter(({ fault }) => fault === 'setting'), operations: [] }, at)
}
