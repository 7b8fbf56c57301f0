/** Finds `nemesis()` options that have no effect in a scenario. They are only warnings, because a variant may have another fault model or fewer nodes. */
import { shown, withCode } from '../input/index.js'
import { RandomStreams } from '../kernel/index.js'
import { isDefinition } from './custom/definition.js'
import { type FaultKind, hasField, recordOf } from './fault.js'
import { kindsNamed } from './fault-model.js'
import { nodesNamed } from './named-nodes.js'
import { builtInKindsOf, nemesis, type NemesisOptions, type NemesisSite, WITH_CRASH } from './nemesis.js'

type Site = Omit<NemesisSite, 'random' | 'duration'>
type Entry = NonNullable<NemesisOptions['only']>[number]

/** The number of plans to sample before a fault is reported as never drawn. A fault that can be drawn is in at least half of the plans. */
const SAMPLES = 40

/** Returns a warning for each nemesis option, or array entry, that has no effect. */
export function ignoredByNemesis(options: NemesisOptions, site: Site): string[] {
  const { only = [], most } = options
  if (most === 0) return []
  return [
    ...only
      .filter((entry) => !isDrawn(entry, options, site))
      .map((entry) =>
        withCode(
          'fault-never-drawn',
          `nemesis.only: ${nameOf(entry)} is never drawn, ${whyNotDrawn(entry, options, site)}`,
        ),
      ),
    ...ignoredNodes(options, site),
    ...ignoredRestart(options, site),
  ]
}

const nameOf = (entry: Entry): string => shown(isDefinition(entry) ? entry.kind : entry)

/** Returns whether an entry of `only` is ever drawn. It samples the nemesis, so that the rules for drawing are not duplicated here. */
function isDrawn(entry: Entry, options: NemesisOptions, site: Site): boolean {
  const draw = nemesis({ ...options, only: [entry], most: 2 })
  const random = new RandomStreams(0).get('plan/faults')
  const nodes = [...site.servers, ...site.clients]
  const usage = { pairs: [[nodes, nodes] as const], roundTrip: 1 }
  const sampled = { ...site, random, usage, duration: 10_000, evenly: true }
  for (let i = 0; i < SAMPLES; i++) if (draw(sampled).length > 0) return true
  return false
}

function whyNotDrawn(entry: Entry, options: NemesisOptions, site: Site): string {
  const noNodes = 'because it applies to none of the chosen nodes. Check `nodes` and `spare`, or remove it'
  if (isDefinition(entry)) return noNodes
  const named = [...kindsNamed('nemesis.only', [entry])]
  const kinds = named.filter((kind) => site.model.survives.includes(kind))
  if (kinds.length === 0)
    return `because the fault model lacks it. Add it to \`faultModel\`, as in onlyFaults(${shown(entry)}, …), or remove it`
  const stops = kinds.some((kind) => recordOf(kind).stopsNode !== undefined || WITH_CRASH.includes(kind))
  if (stops && (options.mostDown === 0 || site.model.mostDown === 0))
    return 'because `mostDown` is 0. Raise that, or remove it'
  return kinds.every((kind) => recordOf(kind).losesNode)
    ? 'because a majority of the servers and one client must survive. Add nodes, or write the fault with `at`'
    : noNodes
}

function ignoredNodes({ nodes = [], spare = [] }: NemesisOptions, site: Site): string[] {
  const spared = spare.flatMap((name) => nodesNamed(name, site) ?? [])
  const isSpared = (ids: readonly string[] = []): boolean =>
    ids.length > 0 && ids.every((id) => spared.includes(id))
  return nodes
    .filter((name) => isSpared(nodesNamed(name, site)))
    .map((name) =>
      withCode(
        'target-spared',
        `nemesis.nodes: no fault targets ${shown(name)}, because nemesis.spare includes it`,
      ),
    )
}

function ignoredRestart(options: NemesisOptions, { model }: Site): string[] {
  if (options.restartAfter === undefined) return []
  const only = builtInKindsOf(options)
  const kinds = model.survives.filter((kind) => only?.has(kind) ?? true)
  const restarts = (kind: FaultKind): boolean =>
    hasField(kind, 'restartAfter') || (WITH_CRASH.includes(kind) && model.survives.includes('crash'))
  return kinds.some(restarts)
    ? []
    : [
        withCode(
          'restart-after-unused',
          'nemesis.restartAfter has no effect, because this nemesis draws no fault that takes it, such as "crash"',
        ),
      ]
}
