import { type Check, recovers } from '../../checks/check/index.js'
import { rejectUnknownFields, unknownWord, invalidValue } from '../../engine/input/index.js'
import { MaelstromNode } from './node.js'
import type { ClientEnv, HostEnv, NodeId, ProcessFactory } from '../../engine/kernel/index.js'
import { readFileSync } from 'node:fs'
import { type FaultModel, onlyFaults } from '../../engine/faults/index.js'
import { callers, type Clients, type Servers, services } from '../../runs/scenario/index.js'
import { isGo } from '../go/load.js'
import { callersFolder, located } from '../../tools/system/callers-folder.js'
import { type ProgramOptions } from '../machine/options.js'
import { type Running } from '../machine/program.js'
import { optionsOfPrograms, withRuntime } from '../programs/options.js'
import { type Asked, MaelstromClient, type WorkloadSpec } from './client.js'
import { type Body } from './messages.js'
import { servicesByName } from './services.js'
import { hasBegun, workloads } from './workloads.js'
import { hosting } from '../plug-in.js'

/** The workload of the clients, by Maelstrom's names. @public */
export type MaelstromWorkload = keyof typeof workloads

/** A service that programs can use: a key-value store or a timestamp oracle, by Maelstrom's names. @public */
export type MaelstromService = keyof typeof servicesByName

/** The topology of the nodes in the workload `broadcast`, by Maelstrom's names. @public */
export type MaelstromTopology = keyof typeof shapes

/** Options of `maelstrom`, and options for each program. @public */
export interface MaelstromOptions extends ProgramOptions {
  /** The workload of the clients. It also determines the checks. */
  readonly workload: MaelstromWorkload
  /**
   * The number of nodes, like `--node-count`: n0, n1, … Or their names, like `--nodes`: `['n1', 'n2', 'n3']`. Default: 5.
   */
  readonly nodes?: number | readonly NodeId[]
  /** The services that the program uses. Each runs on a node with its name. Default: none. */
  readonly services?: readonly MaelstromService[]
  /** The number of clients. Each sends its requests to one node. Default: the number of nodes. */
  readonly clients?: number
  /** The number of requests that each client sends, at random times. Default: 20. */
  readonly requests?: number
  /** The maximum time for an answer, ms. Default: 5000. */
  readonly timeout?: number
  /** The time that nodes have to agree after the faults, ms, in workloads that check only final reads. Default: 10,000. */
  readonly settle?: number
  /** The topology of the nodes in the workload `broadcast`. Default: `grid`. */
  readonly topology?: MaelstromTopology
}

const known: Record<keyof MaelstromOptions, true> = {
  ...optionsOfPrograms,
  workload: true,
  nodes: true,
  services: true,
  clients: true,
  requests: true,
  timeout: true,
  settle: true,
  topology: true,
}

/** The parts of a scenario that `maelstrom` makes. @public */
export interface MaelstromParts {
  readonly servers: Servers
  readonly clients: Clients
  readonly checks: readonly Check[]
  readonly faultModel: FaultModel
}

/** The faults that Maelstrom injects. It does not crash nodes: most programs for it keep their data in memory. */
const faultModel = onlyFaults('latency', 'loss', 'partition')

/**
 * Runs an unchanged program for Maelstrom on several nodes. Such a program reads messages from standard input and writes messages to standard output. Returns
 * the servers, clients and checks of a scenario.
 *
 * By default, the program must survive partitions and lost or delayed messages. For more faults, set `faultModel` after these parts.
 *
 * @param file - CommonJS, an ES module, TypeScript, or a Go package. A path is relative to the calling file
 * @throws InputError when the file, workload or service does not exist, or an option is unknown
 *
 * @example
 * ```typescript
 * import { nemesis, scenario, seconds } from 'seedbed'
 * import { maelstrom } from 'seedbed/node'
 *
 * export default scenario({
 *   name: 'gossip',
 *   ...maelstrom('./gossip.js', { workload: 'broadcast', nodes: 5 }),
 *   faults: nemesis({ only: ['partition', 'loss', 'latency'] }),
 *   duration: seconds(20),
 * })
 * ```
 * @public
 */
export function maelstrom(file: string | URL, options: MaelstromOptions): MaelstromParts {
  rejectUnknownFields('maelstrom', options, known)
  const { workload, timeout = 5000, settle = 10_000 } = options
  assertNumbers(options)
  const asked: WorkloadSpec = named(workloads, workload, 'workload', 'a workload')
  const running = withRuntime('maelstrom', {
    ...options,
    replaceFrom: callersFolder(),
    file: located('maelstrom', file, callersFolder()),
  })
  const ids = namesOf(running)
  return {
    servers: serversOf(asked, running, ids),
    clients: clientsOf(asked, { ...options, timeout, settle }, ids),
    checks: [
      hasBegun,
      ...asked.checks,
      // Final reads begin only after `settle`.
      ...(asked.agreesInTheEnd ? [recovers({ within: 4 * (timeout + settle) })] : []),
    ],
    faultModel,
  }
}

/**
 * Returns the names of the nodes. Released versions counted from n1. A program that was written for these names and mentions the last one, which no longer
 * exists, keeps them.
 */
function namesOf({ nodes = 5, file }: MaelstromOptions & { readonly file: string }): readonly NodeId[] {
  if (typeof nodes !== 'number') return nodes
  const source = isGo(file) ? '' : readFileSync(file, 'utf8')
  const mentions = (name: NodeId): boolean => new RegExp(`['"\`]${name}['"\`]`).test(source)
  const first = mentions(`n${nodes}`) && !mentions('n0') ? 1 : 0
  return Array.from({ length: nodes }, (_, i) => `n${first + i}`)
}

export function serversOf(
  { hasTopology }: WorkloadSpec,
  running: MaelstromOptions & Running,
  ids: readonly NodeId[],
): Servers {
  const { services: used = [], topology = 'grid' } = running
  const topologyMessage: Body = { type: 'topology', topology: neighbours(ids, topology) }
  const program = hosting((env: HostEnv) => {
    const init: Body = { type: 'init', node_id: env.id, node_ids: ids }
    return new MaelstromNode(env, running, ids, hasTopology ? [init, topologyMessage] : [init])
  })
  const processes: Record<string, ProcessFactory> = {}
  for (const id of ids) processes[id] = program
  for (const name of used) processes[name] = named(servicesByName, name, 'services', 'a service')
  // Plans of earlier versions count from n1. Their last node is replaced by n0.
  const last = `n${ids.length}`
  return { ...services(processes), ...(!ids.includes(last) && { groups: { [last]: ids[0] } }) }
}

type Times = Required<Pick<MaelstromOptions, 'timeout' | 'settle'>>

function clientsOf(
  workload: WorkloadSpec,
  options: MaelstromOptions & Times,
  ids: readonly NodeId[],
): Clients {
  const { clients: count = ids.length, requests = 20, timeout, settle } = options
  const { request, agreesInTheEnd } = workload
  const client = (env: ClientEnv<Body>) => {
    const node = ids[(Number(env.id.slice(1)) - 1) % ids.length]
    // Requests that are open when the faults end are answered or time out first. Then the nodes have their time to agree.
    return new MaelstromClient(env, { workload, nodes: ids, node, timeout, settle: timeout + settle })
  }
  const clients = callers(client, { count, requests, request })
  if (!agreesInTheEnd) return clients
  return { ...clients, workload: { ...clients.workload, probe: (): Asked => ({ f: 'final-read' }) } }
}

function assertNumbers({
  nodes = 1,
  clients = 1,
  requests = 1,
  timeout = 1,
  settle = 1,
}: MaelstromOptions): void {
  if (Array.isArray(nodes)) assertNames('maelstrom.nodes', nodes)
  else assertCount('nodes', nodes)
  assertCount('clients', clients)
  assertCount('requests', requests)
  for (const [field, value] of Object.entries({ timeout, settle }))
    if (!(value > 0 && value < Infinity))
      throw invalidValue(`maelstrom.${field}`, 'a positive number of milliseconds', value)
}

function assertCount(field: string, value: unknown): void {
  if (!Number.isInteger(value) || (value as number) < 1)
    throw invalidValue(`maelstrom.${field}`, 'a positive integer', value)
}

/** Checks names of nodes. Clients are c1, c2, … */
export function assertNames(field: string, names: readonly unknown[]): void {
  const isName = (name: unknown): boolean => typeof name === 'string' && /^(?!c\d+$)[\w.-]+$/.test(name)
  if (names.length === 0 || !names.every(isName) || new Set(names).size < names.length)
    throw invalidValue(field, 'an array of different names, such as ["n1", "n2"]', names)
}

function named<T extends object, K extends keyof T & string>(
  all: T,
  name: K,
  field: string,
  what: string,
): T[K] {
  if (Object.hasOwn(all, name)) return all[name]
  throw unknownWord(`maelstrom.${field}`, name, Object.keys(all), `${what} of Maelstrom's`)
}

/** The neighbours of each node. */
type Neighbours = Readonly<Record<NodeId, readonly NodeId[]>>

/** @throws InputError when the topology does not exist */
export function neighbours(nodes: readonly NodeId[], shape: MaelstromTopology): Neighbours {
  if (!Object.hasOwn(shapes, shape))
    throw unknownWord('maelstrom.topology', shape, Object.keys(shapes), 'a topology')
  const touch = shapes[shape]
  return Object.fromEntries(nodes.map((node, a) => [node, nodes.filter((_, b) => touch(a, b, nodes.length))]))
}

/** Returns whether two nodes are neighbours, by their indexes in the list. */
type Shape = (a: number, b: number, count: number) => boolean

/** Returns a tree in which each node has at most `children` children. */
const tree =
  (children: number): Shape =>
  (a, b) =>
    a !== b && Math.floor((Math.max(a, b) - 1) / children) === Math.min(a, b)

/** The topologies by name. */
export const shapes = {
  /** A grid that is as square as possible. Neighbours are above, below, left and right. */
  grid: (a: number, b: number, count: number) => {
    const width = Math.ceil(Math.sqrt(count))
    const rows = Math.floor(a / width) - Math.floor(b / width)
    const columns = (a % width) - (b % width)
    return Math.abs(rows) + Math.abs(columns) === 1
  },
  line: (a: number, b: number) => Math.abs(a - b) === 1,
  tree: tree(2),
  tree2: tree(2),
  tree3: tree(3),
  tree4: tree(4),
  /** All nodes are neighbours. */
  total: (a: number, b: number) => a !== b,
}
