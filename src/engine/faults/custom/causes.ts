import { InputError, invalidArgument, findThrowLocation, appendLocation } from '../../input/index.js'
import { type Fault, getFaultSpec } from '../fault.js'
import type { CustomFault } from '../kinds/custom.js'
import { type NamedNodes, listNodeNames, resolveFaultNodes } from '../named-nodes.js'
import { validateFault } from '../validate.js'
import type { FaultDefinition, FaultValues } from './definition.js'

/** The fault kinds that a custom fault's `causes` must not return: they would outlast the custom fault, or must be known before the run. */
const FORBIDDEN_CAUSED_KINDS: ReadonlySet<string> = new Set(['twins', 'setting', 'custom'])

/** Returns a custom fault's node and field values, in the form that the definition's callbacks receive. */
export const getFaultValues = ({ node, fields }: CustomFault): FaultValues<any> =>
  Object.freeze({ ...fields, node }) as FaultValues<any>

/**
 * Returns the built-in faults that a custom fault causes, with absolute times. None lasts longer than the custom fault.
 *
 * @param limitsDowntime - whether the fault model limits how many servers are down at once (`mostDown`)
 * @throws InputError if `causes` throws, gives two different results, or returns an invalid fault
 */
export function expandCausedFaults(
  fault: CustomFault,
  definition: FaultDefinition,
  nodes: NamedNodes,
  limitsDowntime: boolean,
): readonly Fault[] {
  if (definition.causes === undefined) return []
  const field = `${fault.kind}.causes`
  const bounds = { nodes: listNodeNames(nodes), duration: Infinity }
  const read = (): Fault[] =>
    runCausesCallback(field, () => definition.causes!(getFaultValues(fault), nodes)).map((one, i) => {
      assertCausableKind(`${field}[${i}]`, one, limitsDowntime)
      return validateFault(one, bounds, `${field}[${i}]`)
    })
  const caused = read()
  if (JSON.stringify(caused) !== JSON.stringify(read()))
    throw new InputError(
      field,
      'two calls for the same fault returned different faults; use only its node and its fields, and declare random values in `fields`',
    )
  const end = fault.until ?? Infinity
  return resolveFaultNodes(caused, nodes).flatMap((one): Fault[] => {
    const at = fault.at + one.at
    const until = Math.min(fault.at + (one.until ?? Infinity), end)
    return at >= end ? [] : [{ ...one, at, ...(until < Infinity && { until }) }]
  })
}

function runCausesCallback(field: string, causes: () => unknown): readonly unknown[] {
  let result: unknown
  try {
    result = causes()
  } catch (error) {
    throw new InputError(field, appendLocation(`it threw ${String(error)}`, findThrowLocation(error)))
  }
  if (Array.isArray(result)) return result
  throw invalidArgument(
    field,
    'the return value',
    'an array of faults, such as [at(0).slow(node, 5)]',
    result,
  )
}

/** Validates a fault returned by a definition's `causes`. Rejects forbidden kinds, and those that bypass the limits on stopped servers. */
function assertCausableKind(field: string, data: unknown, limitsDowntime: boolean): void {
  const kind = (data as Partial<Fault> | null)?.fault
  if (typeof kind !== 'string') return
  const { losesNode, stopsNode } = (getFaultSpec(kind) as ReturnType<typeof getFaultSpec> | undefined) ?? {}
  if (FORBIDDEN_CAUSED_KINDS.has(kind) || losesNode)
    throw new InputError(
      field,
      `a custom fault cannot cause "${kind}"; list it in the faults of the scenario`,
    )
  if (stopsNode && limitsDowntime)
    throw new InputError(
      field,
      `"${kind}" stops its node, and mostDown cannot count faults that a custom fault causes; remove mostDown, or list "${kind}" in the faults of the scenario`,
    )
}
