import * as v from 'valibot'
import { InputError } from '../../input/index.js'
import type { RandomStream } from '../../kernel/index.js'
import { isHosting } from '../../kernel/process.js'
import { nodeIdSchema, NODE_FAULT_FIELDS, type FaultSpec, type NodeFaultBase } from './kind.js'
import { restartIfAllowed } from './site.js'

/**
 * A second instance of a node runs with the same code and the same name, and its own disk. Nodes in the first group communicate only with
 * the first instance, and nodes in the second group only with its twin. All others communicate with both.
 */
export interface TwinsFault extends NodeFaultBase {
  readonly fault: 'twins'
  readonly groups: readonly [first: readonly string[], second: readonly string[]]
}

const nodeGroupSchema = v.array(nodeIdSchema, 'an array of node names')

export const twinsSpec: FaultSpec<TwinsFault> = {
  fields: {
    ...NODE_FAULT_FIELDS,
    groups: v.tuple([nodeGroupSchema, nodeGroupSchema], 'two arrays of node names'),
  },
  describe({ node, groups: [first, second] }) {
    const sides = [first, second].map((ids) => (ids.length === 0 ? '-' : ids.join(' ')))
    const split = first.length + second.length === 0 ? '' : `: ${sides.join(' | ')}`
    return `run a twin of ${node}${split}`
  },
  draw: (random, { span, node, servers }) =>
    drawTwins(random, { node, servers, ...span, every: [1, Math.max(1, span.until - span.at)] }),
  inject(site, { node: id, groups: [first, second] }, touch) {
    const { world } = site
    const node = world.nodeNamed(id)
    if (isHosting(node.factory))
      throw new InputError('faults', `"twins" needs a process written against Env, and ${id} runs a program`)
    const twin = node.twin!
    const end = world.traffic.twins.begin({
      node,
      groups: [new Set(first), new Set(second)],
      onMessage: () => touch.touched++,
    })
    restartIfAllowed(site, twin)
    return () => {
      if (!end()) world.killProcess(twin, 'the end of the fault "twins"')
    }
  },
  simpler: shrinkTwins,
  isNew: true,
}

/** Yields shrink candidates of a `twins` fault, in which all peers, or one more peer, reach both instances of the duplicated node. */
function* shrinkTwins(fault: TwinsFault): Iterable<TwinsFault> {
  const { groups } = fault
  if (groups.flat().length > 1) yield { ...fault, groups: [[], []] }
  for (const id of new Set(groups.flat())) {
    const [first, second] = groups.map((group) => group.filter((other) => other !== id))
    yield { ...fault, groups: [first, second] }
  }
}

/** Generates consecutive `twins` faults, which run a node twice. Each one divides the other servers anew between the two instances. */
export function drawTwins(
  random: RandomStream,
  options: {
    readonly node: string
    readonly servers: readonly string[]
    readonly at: number
    readonly until: number
    /** The shortest and the longest time until the peers are divided anew between the node's two instances, ms. */
    readonly every: readonly [least: number, most: number]
  },
): TwinsFault[] {
  const { node, servers, until, every } = options
  const others = servers.filter((id) => id !== node)
  const faults: TwinsFault[] = []
  for (let at = options.at; at < until;) {
    const end = Math.min(until, at + random.int(...every))
    const groups: [string[], string[]] = [[], []]
    // Index 2 (a chance of one in five) puts the server in neither group, so that it reaches both instances of the node.
    for (const id of others) groups[Math.floor(2.5 * random.next())]?.push(id)
    faults.push({ at, until: end, fault: 'twins', node, groups })
    at = end
  }
  return faults
}
