/**
 * Finds `nemesis()` options that have no effect in a scenario. These are warnings rather than errors, because scenario variants with
 * different fault models or node counts may share one nemesis.
 */
import { formatValue, appendWarningCode } from '../input/index.js'
import { RandomStreams } from '../kernel/index.js'
import { isFaultDefinition } from './custom/definition.js'
import { type FaultKind, hasField, getFaultSpec } from './fault.js'
import { resolveFaultKinds } from './fault-model.js'
import { resolveNodeName } from './named-nodes.js'
import {
  getAllowedKinds,
  nemesis,
  type NemesisOptions,
  type NemesisSite,
  KINDS_DRAWN_WITH_CRASH,
} from './nemesis.js'

type NemesisSetup = Omit<NemesisSite, 'random' | 'duration'>
type FaultSelector = NonNullable<NemesisOptions['only']>[number]

/** How many random fault plans to sample before warning that a fault kind never occurs. A possible kind is in at least half of all plans. */
const SAMPLED_PLAN_COUNT = 40

/** Returns a warning for each nemesis option, or array entry, that has no effect. */
export function listNemesisWarnings(options: NemesisOptions, site: NemesisSetup): string[] {
  const { only = [], most } = options
  if (most === 0) return []
  return [
    ...only
      .filter((entry) => !isFaultEverGenerated(entry, options, site))
      .map((entry) =>
        appendWarningCode(
          'fault-never-drawn',
          `nemesis.only: ${formatEntry(entry)} is never drawn, ${explainNeverGenerated(entry, options, site)}`,
        ),
      ),
    ...listSparedTargetWarnings(options, site),
    ...listRestartWarnings(options, site),
  ]
}

const formatEntry = (entry: FaultSelector): string =>
  formatValue(isFaultDefinition(entry) ? entry.kind : entry)

/** Returns whether a fault listed in `nemesis({ only })` is ever generated. Sampling plans avoids duplicating the nemesis's rules here. */
function isFaultEverGenerated(entry: FaultSelector, options: NemesisOptions, site: NemesisSetup): boolean {
  const draw = nemesis({ ...options, only: [entry], most: 2 })
  const random = new RandomStreams(0).get('plan/faults')
  const nodes = [...site.servers, ...site.clients]
  const usage = { pairs: [[nodes, nodes] as const], roundTrip: 1 }
  const sampled = { ...site, random, usage, duration: 10_000, evenly: true }
  for (let i = 0; i < SAMPLED_PLAN_COUNT; i++) if (draw(sampled).length > 0) return true
  return false
}

function explainNeverGenerated(entry: FaultSelector, options: NemesisOptions, site: NemesisSetup): string {
  const noNodes = 'because it applies to none of the chosen nodes. Check `nodes` and `spare`, or remove it'
  if (isFaultDefinition(entry)) return noNodes
  const named = [...resolveFaultKinds('nemesis.only', [entry])]
  const kinds = named.filter((kind) => site.model.survives.includes(kind))
  if (kinds.length === 0)
    return `because the fault model lacks it. Add it to \`faultModel\`, as in onlyFaults(${formatValue(entry)}, …), or remove it`
  const stops = kinds.some(
    (kind) => getFaultSpec(kind).stopsNode !== undefined || KINDS_DRAWN_WITH_CRASH.includes(kind),
  )
  if (stops && (options.mostDown === 0 || site.model.mostDown === 0))
    return 'because `mostDown` is 0. Raise that, or remove it'
  return kinds.every((kind) => getFaultSpec(kind).losesNode)
    ? 'because a majority of the servers and one client must survive. Add nodes, or write the fault with `at`'
    : noNodes
}

function listSparedTargetWarnings({ nodes = [], spare = [] }: NemesisOptions, site: NemesisSetup): string[] {
  const spared = spare.flatMap((name) => resolveNodeName(name, site) ?? [])
  const isSpared = (ids: readonly string[] = []): boolean =>
    ids.length > 0 && ids.every((id) => spared.includes(id))
  return nodes
    .filter((name) => isSpared(resolveNodeName(name, site)))
    .map((name) =>
      appendWarningCode(
        'target-spared',
        `nemesis.nodes: no fault targets ${formatValue(name)}, because nemesis.spare includes it`,
      ),
    )
}

function listRestartWarnings(options: NemesisOptions, { model }: NemesisSetup): string[] {
  if (options.restartAfter === undefined) return []
  const only = getAllowedKinds(options)
  const kinds = model.survives.filter((kind) => only?.has(kind) ?? true)
  const restarts = (kind: FaultKind): boolean =>
    hasField(kind, 'restartAfter') ||
    (KINDS_DRAWN_WITH_CRASH.includes(kind) && model.survives.includes('crash'))
  return kinds.some(restarts)
    ? []
    : [
        appendWarningCode(
          'restart-after-unused',
          'nemesis.restartAfter has no effect, because this nemesis draws no fault that takes it, such as "crash"',
        ),
      ]
}
