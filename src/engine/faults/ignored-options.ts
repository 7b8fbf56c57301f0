/** Finds `nemesis()` options that have no effect in a scenario. */
import { formatValue, InputError } from '../input/index.js'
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

/** How many random fault plans to sample before deciding that a fault kind never occurs. A possible kind is in at least half of all plans. */
const SAMPLED_PLAN_COUNT = 40

/** @throws InputError for a nemesis option, or an entry of one, that has no effect */
export function rejectIneffectiveNemesis(options: NemesisOptions, site: NemesisSetup): void {
  const { only = [], most } = options
  if (most === 0) return
  const entry = only.find((one) => !isFaultEverGenerated(one, options, site))
  if (entry !== undefined)
    throw new InputError(
      'nemesis.only',
      `${formatEntry(entry)} is never drawn, ${explainNeverGenerated(entry, options, site)}`,
    )
  rejectSparedTargets(options, site)
  rejectUnusedRestart(options, site)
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

function rejectSparedTargets({ nodes = [], spare = [] }: NemesisOptions, site: NemesisSetup): void {
  const spared = spare.flatMap((name) => resolveNodeName(name, site) ?? [])
  const isSpared = (ids: readonly string[] = []): boolean =>
    ids.length > 0 && ids.every((id) => spared.includes(id))
  const name = nodes.find((one) => isSpared(resolveNodeName(one, site)))
  if (name !== undefined)
    throw new InputError(
      'nemesis.nodes',
      `no fault targets ${formatValue(name)}, because nemesis.spare includes it. Remove the name, or narrow spare`,
    )
}

function rejectUnusedRestart(options: NemesisOptions, { model }: NemesisSetup): void {
  if (options.restartAfter === undefined) return
  const only = getAllowedKinds(options)
  const kinds = model.survives.filter((kind) => only?.has(kind) ?? true)
  const restarts = (kind: FaultKind): boolean =>
    hasField(kind, 'restartAfter') ||
    (KINDS_DRAWN_WITH_CRASH.includes(kind) && model.survives.includes('crash'))
  if (!kinds.some(restarts))
    throw new InputError(
      'nemesis.restartAfter',
      'it has no effect, because this nemesis draws no fault that takes it. Allow a fault such as "crash", or remove the option',
    )
}
