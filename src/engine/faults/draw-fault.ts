import type { NodeId, RandomStream } from '../kernel/index.js'
import { type Fault, type FaultKind, getFaultSpec } from './fault.js'
import type { FaultProfile } from './profile.js'
import { InputError, unknownWord } from '../input/index.js'
import { type NamedNodes, listNodeNames, resolveNodeName, excludeNodes } from './named-nodes.js'
import { drawPartition } from './kinds/partitions.js'

/** The nodes that a run's faults may target. */
export interface FaultTargets {
  readonly servers: readonly string[]
  readonly clients: readonly string[]
}

/** Generates a random fault of one kind. A few kinds yield several faults: a torn write comes with a crash. */
export function drawFault(
  random: RandomStream,
  kind: FaultKind,
  targets: FaultTargets,
  span: { readonly at: number; readonly until: number },
  profile: Pick<FaultProfile, 'shapes'>,
): readonly Fault[] {
  const { servers, clients } = targets
  const node = random.pick(servers)
  const direction = drawDirection(random, servers)
  const amount = random.next()
  const drawn = { span, node, direction, amount, servers, clients, shapes: profile.shapes }
  return getFaultSpec(kind).draw(random, drawn as never) as readonly Fault[]
}

/** Draws the direction of a link fault. Half of these faults affect all links; the others affect links from or to some servers. */
function drawDirection(random: RandomStream, servers: readonly string[]): { from?: string[]; to?: string[] } {
  const some = random.shuffle(servers).slice(0, random.int(1, servers.length))
  const way = random.int(0, 3)
  return way === 0 ? { from: some } : way === 1 ? { to: some } : {}
}

/** The options of a nemesis that select its target nodes. */
interface TargetOptions {
  readonly nodes?: readonly string[] | undefined
  readonly spare?: readonly string[] | undefined
}

/** The nodes that a nemesis targets, and the nodes at the other ends of their links. */
interface TargetSelection {
  readonly servers: readonly NodeId[]
  readonly clients: readonly NodeId[]
  /** All nodes whose links faults may affect: those not listed in the nemesis option `spare`. */
  readonly reach: readonly NodeId[]
  /** Whether the nemesis option `spare` protects any node from faults. */
  readonly spares: boolean
  /** Whether every server is either a fault target or explicitly protected by the nemesis option `spare`. */
  readonly everyServer: boolean
}

/**
 * Resolves the nemesis options `nodes` (include) and `spare` (exclude) to the nodes that faults target. Default: all servers.
 *
 * @throws InputError for an unknown name, and if no node is left
 */
export function selectTargets({ nodes, spare = [] }: TargetOptions, site: NamedNodes): TargetSelection {
  const named = (option: string, words: readonly string[]): Set<NodeId> =>
    new Set(
      words.flatMap((word, i) => {
        const found = resolveNodeName(word, site)
        if (found !== undefined) return found
        throw unknownWord(`nemesis.${option}[${i}]`, word, listNodeNames(site), 'a node or group of this run')
      }),
    )
  const spared = named('spare', spare)
  const chosen = nodes === undefined ? new Set(site.servers) : named('nodes', nodes)
  const left = (of: readonly NodeId[]): NodeId[] => of.filter((id) => chosen.has(id) && !spared.has(id))
  const servers = left(site.servers)
  const clients = left(site.clients)
  if (servers.length + clients.length === 0)
    throw new InputError(
      'nemesis.spare',
      `it spares every node that faults could target (${[...chosen].join(', ')}); name fewer, or choose others in nemesis.nodes`,
    )
  const reach = [...site.servers, ...site.clients].filter((id) => !spared.has(id))
  const everyServer = site.servers.every((id) => chosen.has(id) || spared.has(id))
  return { servers, clients, reach, spares: spared.size > 0, everyServer }
}

/**
 * Like `drawFault`, but targets only the selected nodes, their links and their connections. Nodes in the option `spare` keep intact links.
 */
export function drawFaultOnTargets(
  random: RandomStream,
  kind: FaultKind,
  choice: TargetSelection,
  span: { readonly at: number; readonly until: number },
  profile: FaultProfile,
): readonly Fault[] {
  if (kind === 'partition') return drawTargetPartition(random, choice, span, profile)
  const servers = [...choice.servers, ...choice.clients]
  return drawFault(random, kind, { servers, clients: [] }, span, profile).flatMap((fault) =>
    restrictToTargetLinks(random, servers, choice, fault),
  )
}

/** Draws a partition between target nodes and the others. If all servers are targets, it may also partition the servers, in any shape. */
function drawTargetPartition(
  random: RandomStream,
  { servers, clients, reach, everyServer }: TargetSelection,
  span: { readonly at: number; readonly until: number },
  { shapes }: FaultProfile,
): Fault[] {
  const shape = random.pick(shapes)
  const chosen = [...servers, ...clients]
  if (everyServer && servers.length > 1 && (clients.length === 0 || random.chance(0.5))) {
    const allClients = excludeNodes(reach, servers)
    return drawPartition(random, shape, servers, allClients, span)
  }
  const cutOff = random.shuffle(chosen).slice(0, random.int(1, chosen.length))
  const rest = excludeNodes(reach, cutOff)
  if (rest.length === 0) return []
  const oneWay = shape === 'one-way' && { oneWay: true }
  return [
    { ...span, fault: 'partition', shape: oneWay ? shape : 'custom', groups: [cutOff, rest], ...oneWay },
  ]
}

/** Limits a link fault to links that begin or end at a target node, and that do not touch a node protected by the option `spare`. */
function restrictToTargetLinks(
  random: RandomStream,
  chosen: readonly string[],
  { reach, spares }: TargetSelection,
  fault: Fault,
): Fault[] {
  if ('node' in fault || fault.fault === 'partition' || fault.fault === 'setting') return [fault]
  if (fault.fault === 'rule') {
    const { from } = fault.rule
    const others = reach.filter((id) => id !== from)
    if (!spares) return [fault]
    return others.length === 0 ? [] : [{ ...fault, rule: { ...fault.rule, to: random.pick(others) } }]
  }
  const { from, to } = fault
  const ends = {
    from: from ?? (to === undefined ? chosen : spares ? reach : undefined),
    to: to ?? (spares ? reach : undefined),
  }
  const isWhole = ends.from?.length === 1 && ends.to?.length === 1 && ends.from[0] === ends.to[0]
  if (isWhole) return []
  return [{ ...fault, ...(ends.from && { from: ends.from }), ...(ends.to && { to: ends.to }) }]
}
