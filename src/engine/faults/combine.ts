import { invalidValue, shareAcrossCopies } from '../input/index.js'
import type { Written } from './at.js'
import type { FaultDefinition } from './custom/definition.js'
import type { Fault } from './fault.js'
import type { SettingFault } from './kinds/settings.js'
import { limitServersDown, limitPermanentLosses } from './most-down.js'
import { listNodeNames, resolveFaultNodes, type NamedNodes } from './named-nodes.js'
import type { Nemesis } from './nemesis.js'
import { assertPlanSize } from './plan-limits.js'
import { validateFault } from './validate.js'

/** An entry in a scenario's `faults`: a nemesis (random fault generator) or a hand-written fault. @public */
export type FaultSource = Nemesis | Fault | Written

/**
 * Validates hand-written faults, and resolves their group and role names to node ids.
 *
 * @param nodes - the nodes of the run, and the kinds of faults that its scenario defines
 * @param duration - the time during which faults are injected, ms
 * @throws InputError naming the field, what was found, and what is allowed
 * @public
 */
export function readFaults(
  faults: unknown,
  nodes: NamedNodes & { readonly customFaults?: readonly FaultDefinition[] },
  duration: number,
): readonly Fault[] {
  if (!Array.isArray(faults)) throw invalidValue('faults', 'an array of faults', faults)
  assertPlanSize(faults, 'faults')
  // Group names are not yet resolved to node ids, so each custom fault's allowed targets (`nodes`) are checked later, when the run begins.
  const customFaults = (nodes.customFaults ?? []).map(({ nodes: _, ...definition }) => definition)
  const bounds = { nodes: listNodeNames(nodes), duration, customFaults }
  const read = faults.flatMap((fault: unknown, i) =>
    typeof fault === 'function' ? [] : validateFault(fault, bounds, `faults[${i}]`),
  )
  return resolveFaultNodes(read, nodes)
}

/** Strips the builder methods `until()` and `lasting()` from faults created with `at(…)`. A user-defined nemesis may return such faults. */
export function toPlainFaults(faults: readonly Fault[]): readonly Fault[] {
  return faults.map((fault) => (typeof fault.until === 'function' ? { ...fault } : fault))
}

const combinedNemesisParts = shareAcrossCopies(
  'combined-faults',
  new WeakMap<object, readonly FaultSource[]>(),
)

/** Flattens a scenario's `faults` option into individual nemeses and hand-written faults, unwrapping the results of `combine()`. */
export function listFaultSources(faults: FaultSource | readonly FaultSource[] = []): FaultSource[] {
  return [faults]
    .flat()
    .flatMap((one) => combinedNemesisParts.get(one)?.flatMap((part) => listFaultSources(part)) ?? one)
}

/** Returns the entries of a scenario's `faults` that pin a configuration value which the seed would otherwise choose. */
export const listSettingFaults = (faults?: FaultSource | readonly FaultSource[]): SettingFault[] =>
  listFaultSources(faults).filter((one): one is SettingFault => 'fault' in one && one.fault === 'setting')

/**
 * Combines several nemeses and hand-written faults into one nemesis. Each nemesis draws its own faults. A drawn fault is omitted if it
 * would leave too few servers permanently, or if more servers would be down at once than the smallest `mostDown` of the nemeses allows.
 * @public
 */
export function combine(sources: readonly FaultSource[]): Nemesis {
  const nemeses = sources.filter((source) => typeof source === 'function')
  const limits = nemeses.flatMap(({ mostDown }) => mostDown ?? [])
  const keepsQuorum = nemeses.every((one) => one.keepsQuorum === true)
  const draw: Nemesis = (site) => {
    const { servers, duration, model } = site
    const written = readFaults(sources, site, duration)
    const drawn = nemeses.flatMap((one) => toPlainFaults(one(site)))
    const survivors = keepsQuorum ? site : { ...site, quorum: undefined }
    const kept = limitServersDown(
      limitPermanentLosses(drawn, survivors, written),
      model.mostDown,
      servers,
      written,
    )
    return [...written, ...kept].sort((a, b) => a.at - b.at)
  }
  combinedNemesisParts.set(draw, sources)
  return Object.assign(draw, {
    mixes: nemeses.length === sources.length && nemeses.every(({ mixes }) => mixes === true),
    keepsQuorum,
    open: nemeses.flatMap(({ open = [] }) => open),
    builtIn: nemeses.flatMap(({ builtIn = [] }) => builtIn),
    choosesNodes: nemeses.some(({ choosesNodes }) => choosesNodes === true),
    ...(limits.length > 0 && { mostDown: Math.min(...limits) }),
  })
}
