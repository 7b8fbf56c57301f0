import {
  InputError,
  invalidValue,
  rejectUnknownFields,
  shareAcrossCopies,
  formatValue,
} from '../input/index.js'
import type { RandomStream } from '../kernel/index.js'
import { drawCustomFaults, resolveDefinitionNodes } from './custom/custom-fault.js'
import { getFaultDefinition, type FaultDefinition, isFaultDefinition } from './custom/definition.js'
import { selectTargets, drawFault, drawFaultOnTargets, type FaultTargets } from './draw-fault.js'
import {
  familyOf,
  faultKinds,
  hasField,
  getFaultSpec,
  type Fault,
  type FaultFamily,
  type FaultKind,
} from './fault.js'
import { resolveFaultKinds, validateMostDown, type FaultModel } from './fault-model.js'
import { findTooManyDown, limitPermanentLosses } from './most-down.js'
import type { NamedNodes } from './named-nodes.js'
import { limitShift, scaleDrift } from './kinds/clocks.js'
import { drawLogUniform } from './kinds/kind.js'
import { drawProfile, drawUniformFaultProfile } from './profile.js'
import { isCuttingUsedLink, drawPartitionOfUsedLinks, type LinkUsage } from './link-usage.js'
import type { ClusterRole } from '../kernel/member-state.js'

/** Generates the faults of a run from its seed. @public */
export interface Nemesis {
  (site: NemesisSite): readonly Fault[]
  /**
   * Whether the generated faults are independent of each other, so that single faults may be omitted, moved, or copied to the plan of another
   * seed. Default: false.
   */
  readonly mixes?: boolean
  /** Whether the nemesis targets specific nodes or groups. If so, shrinking does not move its faults to other nodes. Default: false. */
  readonly choosesNodes?: boolean
  /** The largest number of servers that may be down at once in the whole plan. Default: the limit of the fault model. */
  readonly mostDown?: number
  /** Whether the nemesis keeps `servers.quorum` servers available for recovery. Otherwise it keeps only a majority. @internal */
  readonly keepsQuorum?: boolean
  /** Whether this is a single `nemesis()` without options. Only then may some seeds replace its faults by a predefined outage pattern. @internal */
  readonly isPlain?: boolean
  /** The `nemesis()` calls within this one whose faults may be generated during the run instead of in advance. @internal */
  readonly open?: readonly DeferrableNemesis[]
  /** The options of each `nemesis()` call that this nemesis consists of. @internal */
  readonly builtIn?: readonly NemesisOptions[]
}

/** A `nemesis()` whose faults may be generated during the run, because its fault limit (`most`) is unset or above 24. @internal */
export interface DeferrableNemesis {
  readonly options: NemesisOptions
}

/** The argument of a nemesis: the run's nodes, duration, fault model and random numbers. @public */
export interface NemesisSite extends NamedNodes {
  /** The number of servers that recovery needs. Undefined if the scenario has no liveness check. @internal */
  readonly quorum?: number | undefined
  /** The server roles of a scenario that was defined with `cluster()`. @internal */
  readonly clusterRoles?: readonly ClusterRole[] | undefined
  readonly random: RandomStream
  /** The time during which faults are injected, ms. */
  readonly duration: number
  readonly model: FaultModel
  /** The kinds of faults that the scenario defines. Default: none. */
  readonly customFaults?: readonly FaultDefinition[]
  /** Returns a random stream for one kind of fault. Default: `random` for all kinds. */
  readonly streamOf?: (kind: FaultKind) => RandomStream
  /** Whether all fault families are equally likely. Otherwise each run draws its own weights. Default: false. */
  readonly evenly?: boolean
  /** A nemesis that must not generate its built-in faults in advance, because they will be generated during the run. @internal */
  readonly leftOut?: DeferrableNemesis
  /** The traffic measured in a trial run, so that partitions can cut links that are in use. @internal */
  readonly usage?: LinkUsage | undefined
}

/** Options of `nemesis`, the random fault generator. @public */
export interface NemesisOptions {
  /**
   * The kinds and families to use, as far as the fault model contains them. Torn writes, partial writes and `io-error` also cause the crash that
   * reveals them, if the model has crashes. A custom fault is given by its definition. Default: all faults of the model, and all custom faults.
   */
  readonly only?: readonly (FaultKind | FaultFamily | FaultDefinition)[]
  /** The fault kinds and families to exclude, in the same format as `only`. Default: none. */
  readonly except?: readonly (FaultKind | FaultFamily | FaultDefinition)[]
  /**
   * Skips all random faults until this time in ms, or until this predicate first returns true. It receives the state that each cluster member
   * exposes (its view), or else each server's process: `(views) => views.some(({ role }) => role === 'leader')`. Default: 0.
   */
  readonly after?: number | ((states: any[]) => boolean)
  /**
   * The maximum number of faults in one run. With 24 or fewer, independent faults are generated before the run, whatever the search strategy.
   * Default: 24 if the faults are generated before the run, and 500 if they are generated during it.
   */
  readonly most?: number
  /**
   * The nodes that faults target: ids, the scenario's group names, `server` for all servers, `client` for all clients. Link faults affect
   * messages from or to these nodes, and partitions cut them off. Default: all servers.
   */
  readonly nodes?: readonly string[]
  /** Nodes that no fault affects, named as in `nodes`. They stay up, and their links stay intact. Default: none. */
  readonly spare?: readonly string[]
  /**
   * The largest number of servers that are down at once: crashed, killed, paused, or stopped by a full or damaged disk. Default: any
   * number.
   */
  readonly mostDown?: number
  /** The downtime of a crashed node, ms; 0 restarts it immediately. Default: until its fault ends, at a time drawn for each crash. */
  readonly restartAfter?: number
}

const NEMESIS_OPTION_KEYS: Record<keyof NemesisOptions, true> = {
  only: true,
  except: true,
  after: true,
  most: true,
  nodes: true,
  spare: true,
  mostDown: true,
  restartAfter: true,
}

/** The default maximum number of faults that are generated before a run starts. */
const DEFAULT_MAX_FAULTS = 24

const builtInNemeses = shareAcrossCopies('built-in-nemeses', new WeakSet<object>())

/** Returns whether a scenario's `faults` is a built-in `nemesis()`. A user-defined nemesis may draw invalid faults. */
export const isBuiltInNemesis = (faults: unknown): boolean => builtInNemeses.has(faults as object)

/** The wildcard node names: `server` means all servers, and `client` all clients. */
const ROLE_NAMES: readonly string[] = ['server', 'client']

/**
 * Creates a nemesis: a random fault generator. It first draws the weights of the fault kinds from the seed, and then the faults. A majority
 * of the servers is always able to recover. So are `servers.quorum` servers if the scenario checks liveness, unless `only` names a fault such
 * as `kill`. Apart from that, any fault may be injected at any time, even into all servers at once, unless `mostDown` limits it.
 *
 * @throws InputError for an unknown option, an invalid value, or an unknown fault
 *
 * @example
 * ```ts
 * import { nemesis } from 'seedbed/faults'
 * nemesis({ only: ['crash', 'partition'], most: 10, spare: ['n1'], mostDown: 2 })
 * ```
 * @public
 */
export function nemesis(options: NemesisOptions = {}): Nemesis {
  validateOptions(options)
  const { most = DEFAULT_MAX_FAULTS, nodes, spare, mostDown, restartAfter } = options
  const only = getAllowedKinds(options)
  const chosen = nodes === undefined && spare === undefined ? undefined : { nodes, spare }
  const choosesNodes = [...(nodes ?? []), ...(spare ?? [])].some((name) => !ROLE_NAMES.includes(name))
  const open: DeferrableNemesis = { options }
  // A user who explicitly lists a permanent fault such as `kill` in `only` gets it, even if too few servers remain for a quorum.
  const keepsQuorum = ![...(only ?? [])].some(
    (kind) => getFaultSpec(kind).losesNode && options.only?.includes(kind),
  )
  const drawBuiltIn = (site: NemesisSite): Fault[] => {
    const { random, duration, model, servers, clients, evenly = false } = site
    const choice = chosen && selectTargets(chosen, site)
    const all = model.survives.filter((kind) => only === undefined || only.has(kind))
    if (all.length === 0 || site.leftOut === open) return []
    const kinds = all.filter((kind) => !getFaultSpec(kind).isNew)
    const profile = (evenly ? drawUniformFaultProfile : drawProfile)(random, kinds, duration, most)
    const whole = { servers, clients: choice === undefined ? [] : clients }
    const expendable = drawKillableNodes(random, choice ?? whole, whole)
    const limit = Math.min(mostDown ?? Infinity, model.mostDown ?? Infinity)
    /** The parts of each fault. A swizzle has several. */
    let drawnFaults: Fault[][] = []
    const add = (random: RandomStream, kind: FaultKind): void => {
      const begin = Math.round(duration * random.between(0.01, 0.95))
      const length = Math.max(1, Math.round(profile.length * drawLogUniform(random, 0.3, 3)))
      const span = { at: begin, until: Math.min(begin + length, Math.round(duration * 0.98)) }
      if (span.until <= span.at) return
      const lasts = getFaultSpec(kind).losesNode === true
      if (lasts && expendable.servers.length + expendable.clients.length === 0) return
      const drawn =
        choice === undefined
          ? drawFault(random, kind, lasts ? expendable : { servers, clients }, span, profile)
          : drawFaultOnTargets(random, kind, lasts ? { ...choice, ...expendable } : choice, span, profile)
      const within = (kind === 'partition' ? movePartitionToUsedLinks(drawn, span, options, site) : drawn)
        .filter(({ fault }) => model.survives.includes(fault))
        .map((fault) => limitShift(scaleDrift(fault, model.mostDrift), model.mostOffset))
        .map((fault) => (restartAfter === undefined ? fault : applyRestartAfter(fault, restartAfter)))
      if (
        limit < Infinity &&
        findTooManyDown([...drawnFaults.flat(), ...within], limit, servers) !== undefined
      )
        return
      if (within.length > 0) drawnFaults.push(within)
    }
    if (kinds.length > 0)
      for (let i = 0; i < profile.count; i++) add(random, drawWeightedKind(random, profile.weights))
    for (const kind of all.filter((one) => !kinds.includes(one))) {
      const own = site.streamOf?.(kind) ?? random
      for (let left = own.int(0, Math.min(3, most)); left > 0; left--) add(own, kind)
    }
    if (drawnFaults.length > (options.most ?? Infinity))
      drawnFaults = random.shuffle(drawnFaults).slice(0, most)
    const faults = drawnFaults.flat()
    return keepsQuorum ? [...limitPermanentLosses(faults, site)] : faults
  }
  const draw: Nemesis = (site) =>
    [...drawBuiltIn(site), ...drawCustom(options, site), ...drawWorstCaseClockDrifts(options, site)].sort(
      (a, b) => a.at - b.at,
    )
  builtInNemeses.add(draw)
  return Object.assign(draw, {
    mixes: true,
    isPlain: Object.keys(options).length === 0,
    keepsQuorum,
    builtIn: [options],
    ...((options.most ?? Infinity) > DEFAULT_MAX_FAULTS && { open: [open] }),
    ...(choosesNodes && { choosesNodes }),
    ...(mostDown !== undefined && { mostDown }),
  })
}

/** The probability of keeping a partition that cuts only idle links. Some are kept, because another fault may bring such a link into use. */
const IDLE_PARTITION_SHARE = 0.05

/** Replaces a random partition that cuts only idle links by one that cuts links with traffic. */
function movePartitionToUsedLinks(
  drawn: readonly Fault[],
  span: { readonly at: number; readonly until: number },
  options: NemesisOptions,
  site: NemesisSite,
): readonly Fault[] {
  const { usage, random } = site
  if (usage === undefined || drawn.some((one) => one.fault === 'partition' && isCuttingUsedLink(usage, one)))
    return drawn
  if (random.chance(IDLE_PARTITION_SHARE)) return drawn
  const { servers, clients, reach } = selectTargets(options, site)
  return drawPartitionOfUsedLinks(random, usage, { targets: [...servers, ...clients], reach }, span)
}

/** The disk faults that only take effect in a crash, so that a nemesis generates a crash with each. */
export const KINDS_DRAWN_WITH_CRASH: readonly FaultKind[] = ['torn-write', 'partial-write', 'io-error']

/** Returns the built-in kinds that `only` and `except` allow; undefined without these options. @throws InputError for an unknown name */
export function getAllowedKinds(options: NemesisOptions): ReadonlySet<FaultKind> | undefined {
  const [only, except] = (['only', 'except'] as const).map((option) => {
    const given = options[option]
    const names = Array.isArray(given) ? given.filter((name) => !isFaultDefinition(name)) : given
    return names && resolveFaultKinds(`nemesis.${option}`, names as readonly string[])
  })
  if (except === undefined) return only
  const causesCrash = (kind: FaultKind): boolean => kind === 'flap' || KINDS_DRAWN_WITH_CRASH.includes(kind)
  const isExcluded = (kind: FaultKind): boolean =>
    except.has(kind) || options.except!.includes(familyOf(kind)) || (except.has('crash') && causesCrash(kind))
  return new Set([...(only ?? faultKinds)].filter((kind) => !isExcluded(kind)))
}

/** In half of the runs, makes each target's clock drift at the fault model's maximum rate throughout: the worst case for, say, a lease. */
function drawWorstCaseClockDrifts(options: NemesisOptions, site: NemesisSite): Fault[] {
  const { mostDrift, survives } = site.model
  if (mostDrift === undefined || !survives.includes('clock-drift')) return []
  if (options.most !== undefined || getAllowedKinds(options)?.has('clock-drift') === false) return []
  const random = site.streamOf?.('clock-drift') ?? site.random
  const { servers, clients } = selectTargets(options, site)
  return (random.chance(0.5) ? [...servers, ...clients] : []).map((node) => {
    const rate = 1 + random.pick([-mostDrift, mostDrift])
    return { at: 0, until: site.duration, fault: 'clock-drift', node, rate }
  })
}

/** Draws a run's custom faults, each kind from its own random stream. The fault generators in `live` never draw custom faults. */
function drawCustom(options: NemesisOptions, site: NemesisSite): Fault[] {
  const { customFaults = [], duration } = site
  const only = options.only
    ?.filter(isFaultDefinition)
    .map(({ kind }) => getFaultDefinition('nemesis.only', kind, customFaults).kind)
  if (customFaults.length === 0) return []
  const { servers, clients, reach } = selectTargets(options, site)
  const chosen = [...servers, ...clients]
  return resolveDefinitionNodes(customFaults, site).flatMap((definition) => {
    const { kind, nodes } = definition
    if (only?.includes(kind) === false) return []
    if (options.except?.some((one) => isFaultDefinition(one) && one.kind === kind)) return []
    const allowed = nodes === undefined || options.nodes !== undefined ? chosen : reach
    const targets = allowed.filter((id) => nodes?.includes(id) ?? true)
    const random = site.streamOf?.(`custom/${kind}` as FaultKind) ?? site.random
    return drawCustomFaults(random, definition, { targets, duration, most: options.most ?? Infinity })
  })
}

function validateOptions(options: NemesisOptions): void {
  const kind = faultKinds.find(
    (name) => Object.hasOwn(Object(options) as object, name) && !(name in NEMESIS_OPTION_KEYS),
  )
  if (kind !== undefined)
    throw new InputError(
      'nemesis',
      `"${kind}" is a kind of fault, not an option. Select it with only: ['${kind}'], or schedule it with at(…)`,
    )
  rejectUnknownFields('nemesis', options, NEMESIS_OPTION_KEYS)
  const { most = DEFAULT_MAX_FAULTS, nodes = [], spare = [], mostDown, restartAfter } = options
  const { after = 0 } = options
  if (typeof after !== 'function' && !(Number.isFinite(after) && after >= 0))
    throw invalidValue(
      'nemesis.after',
      "a non-negative number of milliseconds, or a predicate on the servers' states",
      after,
    )
  if (!(most >= 0)) throw invalidValue('nemesis.most', 'a non-negative number of faults', most)
  if (mostDown !== undefined) validateMostDown('nemesis.mostDown', mostDown)
  if (restartAfter !== undefined && !(Number.isFinite(restartAfter) && restartAfter >= 0))
    throw invalidValue(
      'nemesis.restartAfter',
      'a non-negative number of milliseconds',
      restartAfter,
      'For crashes without a restart, list the fault "kill" in nemesis.only.',
    )
  for (const [option, names] of Object.entries({ nodes, spare }))
    if (!Array.isArray(names) || (names.length === 0 && options.nodes === names))
      throw invalidValue(`nemesis.${option}`, 'an array of node names, such as ["n1", "client"]', names)
  for (const [i, name] of spare.entries())
    if (nodes.includes(name))
      throw new InputError(
        `nemesis.spare[${i}]`,
        `${formatValue(name)} is in nemesis.nodes too; a node is either chosen or spared`,
      )
}

/** Draws the nodes that faults may take out permanently. A majority of all servers and one client always remain. */
function drawKillableNodes(random: RandomStream, among: FaultTargets, all: FaultTargets): FaultTargets {
  return {
    servers: random.shuffle(among.servers).slice(0, Math.floor((all.servers.length - 1) / 2)),
    clients: random.shuffle(among.clients).slice(0, Math.max(0, all.clients.length - 1)),
  }
}

/** Gives a crash-like fault a fixed downtime instead of an end time. A crash that waits for sends or writes keeps its end time too. */
export function applyRestartAfter(fault: Fault, restartAfter: number): Fault {
  if (!hasField(fault.fault, 'restartAfter')) return fault
  if ('afterEffects' in fault && fault.afterEffects !== undefined) return { ...fault, restartAfter }
  const { until: _, ...rest } = fault
  return { ...rest, restartAfter } as Fault
}

function drawWeightedKind(random: RandomStream, weights: ReadonlyMap<FaultKind, number>): FaultKind {
  let total = 0
  for (const weight of weights.values()) total += weight
  let left = total * random.next()
  let chosen: FaultKind | undefined
  for (const [kind, weight] of weights) {
    chosen = kind
    left -= weight
    if (left < 0) break
  }
  return chosen!
}
