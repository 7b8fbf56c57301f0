import * as v from 'valibot'
import {
  InputError,
  invalidValue,
  isObject,
  toSchemaError,
  formatValue,
  unknownWord,
} from '../input/index.js'
import { validateCustomFault } from './custom/custom-fault.js'
import type { FaultDefinition } from './custom/definition.js'
import { PLAN_FAULT_KINDS, getFaultSpec, type Fault, type FaultKind } from './fault.js'
import { assertPlanSize } from './plan-limits.js'

/** The schema of one fault, by its kind. Unknown fields are rejected. */
const FAULT_SCHEMAS = Object.fromEntries(
  PLAN_FAULT_KINDS.map((kind) => [
    kind,
    v.strictObject({ fault: v.literal(kind), ...getFaultSpec(kind).fields }),
  ]),
) as unknown as Record<FaultKind, v.GenericSchema<unknown, Fault>>

/** Returns the names of the fields that a fault of a kind may have. */
export function listFieldNames(kind: FaultKind): string[] {
  return ['fault', ...Object.keys(getFaultSpec(kind).fields)]
}

/** The nodes, duration and custom fault kinds that a fault plan is validated against. @public */
export interface PlanBounds {
  /** All nodes of the run. */
  readonly nodes: readonly string[]
  /** The time during which faults are injected, ms. */
  readonly duration: number
  /** The scenario's custom fault definitions, with their `nodes` already resolved to node ids. Default: none. */
  readonly customFaults?: readonly FaultDefinition[]
}

/**
 * Reads faults from plain data, such as a failure file or a hand-written plan.
 *
 * @throws InputError naming the field, what was found, and what is allowed.
 * @public
 */
export function validateFaults(data: unknown, bounds: PlanBounds, field = 'faults'): readonly Fault[] {
  if (!Array.isArray(data)) throw invalidValue(field, 'an array of faults', data)
  assertPlanSize(data, field)
  return data.map((item, index) => validateFault(item, bounds, `${field}[${index}]`))
}

/**
 * Returns a function that does the same as `validateFaults`, and checks the fields of each object only once. Use it for many plans that share
 * faults that never change.
 */
export function createCachedValidator(): (faults: readonly Fault[], bounds: PlanBounds) => readonly Fault[] {
  const known = new WeakMap<Fault, Fault>()
  return (faults, bounds) => {
    assertPlanSize(faults, 'faults')
    return faults.map((given, index) => {
      let fault = known.get(given)
      if (fault !== undefined && isWithinBounds(fault, bounds)) return fault
      fault = validateFault(given, bounds, `faults[${index}]`)
      if (fault.fault !== 'custom') known.set(given, fault)
      return fault
    })
  }
}

/** Like `validateFaults`, but skips schema validation for faults that seedbed generated itself. Custom faults are still fully validated. */
export const validateDrawnFaults = (faults: readonly Fault[], bounds: PlanBounds): readonly Fault[] =>
  faults.map((fault, index) =>
    fault.fault === 'custom' || fault.fault === 'setting' || !isWithinBounds(fault, bounds)
      ? validateFault(fault, bounds, `faults[${index}]`)
      : normalizeFault(fault, bounds),
  )

/** Validates the kind and the fields of a fault, which needs no scenario. @throws InputError as `validateFaults` does */
export function parseFault(given: unknown, field: string): Fault {
  // Faults created with `at(…)` have non-enumerable builder methods, such as `until()`. The copy drops these.
  const data = isObject(given) ? { ...given } : given
  const kind = (data as { fault?: unknown } | null)?.fault
  if (kind === undefined)
    throw new InputError(
      `${field}.fault`,
      invalidValue(
        field,
        'an object with the field "fault"',
        given,
        "In a scenario, write nemesis({ only: ['crash'] }) or at(100).crash('n1').",
      ).message,
      '',
    )
  if (!PLAN_FAULT_KINDS.includes(kind as FaultKind))
    throw unknownWord(`${field}.fault`, kind, PLAN_FAULT_KINDS, 'a fault')
  const result = v.safeParse(FAULT_SCHEMAS[kind as FaultKind], data)
  if (!result.success)
    throw toSchemaError(FAULT_SCHEMAS[kind as FaultKind], result.issues[0], {
      field,
      whole: `the fault "${kind as string}"`,
      parts: { rule: 'a rule' },
    })
  return result.output
}

/** Validates one fault. @throws InputError as `validateFaults` does */
export function validateFault(given: unknown, bounds: PlanBounds, field: string): Fault {
  const kind = (given as { fault?: unknown } | null)?.fault
  if (bounds.customFaults?.some((definition) => definition.kind === kind))
    throw new InputError(
      `${field}.fault`,
      `${formatValue(kind)} is a custom fault: write at(ms).fault(definition, values), or "fault": "custom", "kind": ${formatValue(kind)} in a file`,
    )
  const fault = parseFault(given, field)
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
  const conflict = getFaultSpec(fault.fault).findConflict?.(fault)
  if (conflict !== undefined) throw new InputError(`${field}.${conflict[0]}`, conflict[1])
  const unknown = findUnknownNode(fault, bounds)
  if (unknown !== undefined)
    throw unknownWord(`${field}.${unknown[0]}`, unknown[1], bounds.nodes, 'a node of this run')
  if (fault.fault === 'custom') return validateCustomFault(fault, bounds.customFaults, field)
  // Drop undefined fields, so that the fault stays equal to itself after a round trip through JSON.
  if (!Object.values(fault).includes(undefined)) return fault
  return Object.fromEntries(
    Object.entries(fault).filter(([, value]) => value !== undefined),
  ) as unknown as Fault
}

/** Copies a fault that is known to be valid, with its fields in schema order. It gives the same result as `validateFault`, only faster. */
export function normalizeFault(fault: Fault, bounds: PlanBounds): Fault {
  const copy: Record<string, unknown> = { fault: fault.fault }
  for (const field in getFaultSpec(fault.fault).fields) {
    const value: unknown = Reflect.get(fault, field)
    if (Array.isArray(value)) copy[field] = copyNestedArray(value)
    // For a nested object, fall back to the schema parser, which also puts the nested fields in order.
    else if (isObject(value)) return validateFault(fault, bounds, 'faults')
    else if (value !== undefined) copy[field] = value
  }
  return copy as unknown as Fault
}

const copyNestedArray = (list: readonly unknown[]): unknown[] =>
  list.map((item) => (Array.isArray(item) ? copyNestedArray(item) : item))

/** Returns whether a fault starts within the run, ends after it starts, and names only existing nodes. */
const isWithinBounds = (fault: Fault, bounds: PlanBounds): boolean =>
  fault.at <= bounds.duration &&
  (fault.until === undefined || fault.until > fault.at) &&
  findUnknownNode(fault, bounds) === undefined

/** Caches `bounds.nodes` as a set, because the plan of a large cluster may contain a million node names. */
const nodeSets = new WeakMap<PlanBounds, ReadonlySet<string>>()

type UnknownNode = [path: string, id: string] | undefined

/** Returns the first node id in a fault that does not exist in the run, with the path of the field that contains it. */
function findUnknownNode(fault: Fault, bounds: PlanBounds): UnknownNode {
  let nodes = nodeSets.get(bounds)
  if (nodes?.size !== bounds.nodes.length) nodeSets.set(bounds, (nodes = new Set(bounds.nodes)))
  const at = (path: string, id: string | undefined): UnknownNode =>
    id === undefined || nodes.has(id) ? undefined : [path, id]
  const among = (path: string, ids: readonly string[] = []): UnknownNode => {
    const i = ids.findIndex((id) => !nodes.has(id))
    return i === -1 ? undefined : [`${path}[${i}]`, ids[i]]
  }
  if ('node' in fault)
    return at('node', fault.node) ?? ('client' in fault ? at('client', fault.client) : undefined)
  if ('groups' in fault) return fault.groups.map((group, i) => among(`groups[${i}]`, group)).find(Boolean)
  if (fault.fault === 'rule') return at('rule.from', fault.rule.from) ?? at('rule.to', fault.rule.to)
  return among('from', fault.from) ?? among('to', fault.to)
}
