import * as v from 'valibot'
import { InputError, schemaError, shown, unknownWord } from '../input/index.js'
import { validateCustomFault } from './custom/custom-fault.js'
import type { FaultDefinition } from './custom/definition.js'
import { plannedKinds, recordOf, type Fault, type FaultKind } from './fault.js'
import { refuseTooMany } from './plan-limits.js'

/** The schema of one fault, by its kind. Unknown fields are rejected. */
const schemas = Object.fromEntries(
  plannedKinds.map((kind) => [kind, v.strictObject({ fault: v.literal(kind), ...recordOf(kind).fields })]),
) as unknown as Record<FaultKind, v.GenericSchema<unknown, Fault>>

/** Returns the names of the fields that a fault of a kind may have. */
export function fieldsOf(kind: FaultKind): string[] {
  return ['fault', ...Object.keys(recordOf(kind).fields)]
}

/** The limits of a valid plan. @public */
export interface PlanBounds {
  /** All nodes of the run. */
  readonly nodes: readonly string[]
  /** The time during which faults strike, ms. */
  readonly duration: number
  /** The kinds of faults that the scenario defines, with ids in their `nodes`. Default: none. */
  readonly customFaults?: readonly FaultDefinition[]
}

/**
 * Reads faults from plain data, such as a failure file or a hand-written plan.
 *
 * @throws InputError naming the field, what was found, and what is allowed.
 * @public
 */
export function validateFaults(data: unknown, bounds: PlanBounds, field = 'faults'): readonly Fault[] {
  if (!Array.isArray(data)) throw new InputError(field, `${shown(data)} is not a list of faults`)
  refuseTooMany(data, field)
  return data.map((item, index) => validateFault(item, bounds, `${field}[${index}]`))
}

/** Reads one fault. @throws InputError as `validateFaults` does */
export function validateFault(given: unknown, bounds: PlanBounds, field: string): Fault {
  // Faults that were written with `at` have methods. The copy contains only their data.
  const data = isObject(given) ? { ...given } : given
  const kind = (data as { fault?: unknown } | null)?.fault
  if (bounds.customFaults?.some((definition) => definition.kind === kind))
    throw new InputError(
      `${field}.fault`,
      `${shown(kind)} is a custom fault: write at(ms).fault(definition, values), or "fault": "custom", "kind": ${shown(kind)} in a file`,
    )
  if (!plannedKinds.includes(kind as FaultKind))
    throw unknownWord(`${field}.fault`, kind, plannedKinds, 'a fault')
  const result = v.safeParse(schemas[kind as FaultKind], data)
  if (!result.success)
    throw schemaError(schemas[kind as FaultKind], result.issues[0], {
      field,
      whole: `the fault "${kind as string}"`,
      parts: { rule: 'a rule' },
    })
  const fault = result.output
  if (fault.at > bounds.duration) {
    throw new InputError(
      `${field}.at`,
      `${fault.at} ms is after the end of the run, at ${bounds.duration} ms`,
    )
  }
  if (fault.until !== undefined && fault.until <= fault.at) {
    throw new InputError(
      `${field}.until`,
      `${fault.until} ms is not after the fault's beginning, at ${fault.at} ms`,
    )
  }
  for (const [path, id] of nodesIn(fault)) {
    if (!bounds.nodes.includes(id))
      throw unknownWord(`${field}.${path}`, id, bounds.nodes, 'a node of this run')
  }
  if (fault.fault === 'custom') return validateCustomFault(fault, bounds.customFaults, field)
  // In a file, a field with the value undefined does not exist, so the result omits such fields.
  if (!Object.values(fault).includes(undefined)) return fault
  return Object.fromEntries(
    Object.entries(fault).filter(([, value]) => value !== undefined),
  ) as unknown as Fault
}

/** Returns the same as `validateFault` for a fault that is known to be valid. A run may draw hundreds of these. */
export function normalized(fault: Fault, bounds: PlanBounds): Fault {
  const copy: Record<string, unknown> = { fault: fault.fault }
  for (const field in recordOf(fault.fault).fields) {
    const value: unknown = Reflect.get(fault, field)
    if (Array.isArray(value)) copy[field] = copyOfList(value)
    // Only the schema knows the order of nested fields.
    else if (isObject(value)) return validateFault(fault, bounds, 'faults')
    else if (value !== undefined) copy[field] = value
  }
  return copy as unknown as Fault
}

const copyOfList = (list: readonly unknown[]): unknown[] =>
  list.map((item) => (Array.isArray(item) ? copyOfList(item) : item))

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null
}

function* nodesIn(fault: Fault): Iterable<[path: string, id: string]> {
  if ('node' in fault) yield ['node', fault.node]
  if ('client' in fault && fault.client !== undefined) yield ['client', fault.client]
  if ('groups' in fault) {
    for (const [i, group] of fault.groups.entries())
      for (const [j, id] of group.entries()) yield [`groups[${i}][${j}]`, id]
  } else if (fault.fault === 'rule') {
    if (fault.rule.from !== undefined) yield ['rule.from', fault.rule.from]
    if (fault.rule.to !== undefined) yield ['rule.to', fault.rule.to]
  } else if (!('node' in fault)) {
    for (const [i, id] of (fault.from ?? []).entries()) yield [`from[${i}]`, id]
    for (const [i, id] of (fault.to ?? []).entries()) yield [`to[${i}]`, id]
  }
}
