import { InputError, invalidValue, unknownWord } from '../../input/index.js'
import type { NodeId, RandomStream } from '../../kernel/index.js'
import type { CustomFault } from '../kinds/custom.js'
import { drawLogUniform } from '../kinds/kind.js'
import { type NamedNodes, listNodeNames, resolveNodeName } from '../named-nodes.js'
import {
  createCustomFault,
  getFaultDefinition,
  type FaultDefinition,
  listFaultFields,
  hasDuration,
} from './definition.js'
import { drawValue, describeExpectedValue, shrinkFieldValue } from './fields.js'

/**
 * Resolves the group and role names in each definition's `nodes` to node ids.
 *
 * @param field - the option name to show in error messages
 * @throws InputError for an unknown name
 */
export function resolveDefinitionNodes(
  definitions: readonly FaultDefinition[],
  named: NamedNodes,
  field = 'customFaults',
): readonly FaultDefinition[] {
  return definitions.map((definition, i) => {
    const nodes = definition.nodes?.flatMap((name) => {
      const ids = resolveNodeName(name, named)
      if (ids !== undefined) return ids
      throw unknownWord(`${field}[${i}].nodes`, name, listNodeNames(named), 'a node or group of this run')
    })
    return nodes === undefined ? definition : { ...definition, nodes: [...new Set(nodes)] }
  })
}

/**
 * Validates a custom fault against its definition. Returns a copy with the definition's description and field order.
 *
 * @param definitions - the scenario's custom fault definitions, with their `nodes` already resolved to node ids
 * @throws InputError naming the field, what was found, and what is allowed
 */
export function validateCustomFault(
  fault: CustomFault,
  definitions: readonly FaultDefinition[] | undefined,
  field: string,
): CustomFault {
  const { kind, node, at, until, fields = {} } = fault
  const definition = getFaultDefinition(`${field}.kind`, kind, definitions)
  if (definition.nodes?.includes(node) === false)
    throw unknownWord(`${field}.node`, node, definition.nodes, `a node that "${kind}" can target`)
  if (until !== undefined && !hasDuration(definition))
    throw new InputError(
      `${field}.until`,
      `"${kind}" has no duration: its definition has no \`end\` or \`causes\``,
    )
  const entries = listFaultFields(definition)
  const names = entries.map(([name]) => name)
  const unknown = Object.keys(fields).find((name) => !names.includes(name))
  if (unknown !== undefined && names.length === 0)
    throw new InputError(`${field}.fields.${unknown}`, `the fault "${kind}" has no fields`)
  if (unknown !== undefined)
    throw unknownWord(`${field}.fields.${unknown}`, unknown, names, `a field of the fault "${kind}"`)
  for (const [name, allowed] of entries) {
    const expected = describeExpectedValue(fields[name], allowed)
    if (expected !== undefined) throw invalidValue(`${field}.fields.${name}`, expected, fields[name])
  }
  const ordered = Object.fromEntries(names.map((name) => [name, fields[name]]))
  return { at, ...(until !== undefined && { until }), ...createCustomFault(definition, node, ordered) }
}

/** The default maximum number of faults per custom kind and run. */
const DEFAULT_FAULTS_PER_KIND = 3

/** The constraints for drawing a run's custom faults. */
interface CustomFaultLimits {
  readonly targets: readonly NodeId[]
  /** The time during which faults are injected, ms. */
  readonly duration: number
  /** The nemesis's maximum number of faults per run. */
  readonly most: number
}

/** Draws a run's faults of one custom kind. Faults that have a duration last from 0.5 % to 25 % of the run. */
export function drawCustomFaults(
  random: RandomStream,
  definition: FaultDefinition,
  { targets, duration, most }: CustomFaultLimits,
): CustomFault[] {
  const faults: CustomFault[] = []
  const count =
    targets.length === 0
      ? 0
      : random.int(0, Math.min(definition.most ?? DEFAULT_FAULTS_PER_KIND, Math.floor(most)))
  for (let i = 0; i < count; i++) {
    const at = Math.round(duration * random.between(0.01, 0.95))
    const length = Math.max(1, Math.round(drawLogUniform(random, duration / 200, duration / 4)))
    const until = Math.min(at + length, Math.round(duration * 0.98))
    const node = random.pick(targets)
    const values = listFaultFields(definition).map(
      ([name, field]) => [name, drawValue(random, field)] as const,
    )
    const data = createCustomFault(definition, node, Object.fromEntries(values))
    if (until > at) faults.push({ at, ...(hasDuration(definition) && { until }), ...data })
  }
  return faults
}

/** Yields copies of a fault in which one field has a simpler value. */
export function* shrinkCustomFields(
  fault: CustomFault,
  definitions: readonly FaultDefinition[],
): Iterable<CustomFault> {
  const { fields = {} } = fault
  for (const [name, field] of listFaultFields(getFaultDefinition('faults', fault.kind, definitions)))
    for (const value of shrinkFieldValue(fields[name], field))
      yield { ...fault, fields: { ...fields, [name]: value } }
}
