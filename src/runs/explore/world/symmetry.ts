import { type NodeId, RandomStream } from '../../../engine/kernel/index.js'
import { PlainStyleError } from '../plain-style-error.js'
import {
  addEntry,
  addField,
  clearEntries,
  createEmptyLike,
  type Fields,
  isCollection,
  isEnumerable,
  isTypedArray,
  listEntries,
  listFields,
} from './object-parts.js'
import type { WorldStateTables } from './world-space.js'
import { InputError, formatValue, unknownWord } from '../../../engine/input/index.js'
import { getLocalStateFields } from './local-steps.js'
import type { LocalState } from './local-state.js'
import { encodeStateKey, type WorldState } from './world-state.js'
import { MAP_ENTRY_BYTES } from '../../../checks/check/memory-budget.js'

/** Replaces the names of nodes in values. */
class NodeNamePermuter {
  private readonly known = new WeakMap<object, object>()

  constructor(
    private readonly space: WorldStateTables,
    private readonly names: ReadonlyMap<NodeId, NodeId>,
  ) {}

  /** Returns a copy of plain data, such as a message, with permuted node names. The copy is frozen like the original. */
  of<T>(value: T): T {
    if (typeof value !== 'object' || value === null) return this.leaf(value) as T
    if (isTypedArray(value)) return value
    let renamed = this.known.get(value)
    if (renamed === undefined) {
      renamed = createEmptyLike(value)
      for (const key of listFields(value))
        addField(
          renamed,
          this.leaf(key) as PropertyKey,
          this.of((value as Fields)[key]),
          isEnumerable(value, key),
        )
      Object.freeze(renamed)
      this.space.snapshots.isImmutable(renamed)
      this.known.set(value, renamed)
    }
    return renamed as T
  }

  /** Converts a process snapshot of the node `from` to the equivalent snapshot of the node `to`. */
  process<T extends object | null>(snapshot: T, from: number, to: number): T {
    if (snapshot === null) return snapshot
    const { sites, snapshots } = this.space
    const one = sites[from].env
    const other = sites[to].env
    const given = new Map<unknown, unknown>([
      [one, other],
      [one.disk, other.disk],
    ])
    const live = snapshots.materialise(snapshot)
    this.rename(live, given, new Set(), sites[from].id)
    return snapshots.take(live, sites[to].id)
  }

  /** Replaces node names within a mutable object, in place. */
  private rename(value: object, given: ReadonlyMap<unknown, unknown>, seen: Set<object>, node: NodeId): void {
    if (seen.has(value)) return
    seen.add(value)
    const part = (item: unknown): unknown => {
      if (given.has(item)) return given.get(item)
      if (typeof item !== 'object' || item === null) return this.leaf(item)
      if (item instanceof RandomStream)
        throw new PlainStyleError(
          node,
          'it keeps a random stream, which belongs to one node; ask env.random each time',
        )
      if (this.space.snapshots.isConstant(item)) return item
      if (this.space.snapshots.knowsImmutable(item)) return this.of(item)
      this.rename(item, given, seen, node)
      return item
    }
    if (isCollection(value)) {
      const entries = listEntries(value).map(([key, item]) => [part(key), part(item)] as const)
      clearEntries(value)
      for (const [key, item] of entries) addEntry(value, key, item)
    }
    const keys = listFields(value)
    const fields = keys.map(
      (key) => [this.leaf(key), part((value as Fields)[key]), isEnumerable(value, key)] as const,
    )
    // Two keys may swap their node names, so delete all old keys before adding the new ones.
    for (const key of keys) if (this.names.has(key as string)) Reflect.deleteProperty(value, key)
    for (const [key, item, enumerable] of fields) addField(value, key as PropertyKey, item, enumerable)
  }

  private leaf(value: unknown): unknown {
    return typeof value === 'string' ? this.name(value) : value
  }

  private name(text: string): string {
    return this.names.get(text) ?? text
  }
}

/** The maximum number of server permutations that symmetry reduction tries per state. More would cost more time than they save. */
const MAX_PERMUTATIONS = 720

/** One permutation of the nodes, and the values that it has already renamed. */
interface Permutation {
  /** The new index of each node's state. */
  readonly to: readonly number[]
  readonly values: NodeNamePermuter
  readonly locals: Map<LocalState, LocalState>
  readonly messages: Map<number, number>
}

/**
 * Finds one representative for all states that differ only in the names of interchangeable servers: the state with the lowest key. Every
 * string that equals a name counts as that name, whether in a field, in a message or as a key.
 */
export class SymmetryReducer {
  private readonly permutations: readonly Permutation[]

  /** @throws InputError if the groups do not consist of servers of this world, each in one group */
  constructor(
    private readonly space: WorldStateTables,
    groups: readonly (readonly NodeId[])[],
    betweenEffects: boolean,
  ) {
    validateSymmetryGroups(space, groups, betweenEffects)
    this.permutations = listRenamings(groups).map((names) => {
      const index = (id: NodeId): number => space.sites.findIndex((site) => site.id === id)
      return {
        to: space.sites.map(({ id }) => index(names.get(id) ?? id)),
        values: new NodeNamePermuter(space, names),
        locals: new Map(),
        messages: new Map(),
      }
    })
  }

  get isNeeded(): boolean {
    return this.permutations.length > 0
  }

  canonical(state: WorldState): WorldState {
    let lowest = state
    let key = encodeStateKey(state)
    for (const permutation of this.permutations) {
      const renamed = this.renamed(state, permutation)
      const renamedKey = encodeStateKey(renamed)
      if (renamedKey >= key) continue
      lowest = renamed
      key = renamedKey
    }
    return lowest
  }

  private renamed(
    { nodes, flight, history, ghosts, spent }: WorldState,
    permutation: Permutation,
  ): WorldState {
    const { space } = this
    const renamed = nodes.slice()
    for (const local of nodes) renamed[permutation.to[local.node]] = this.local(local, permutation)
    const { values } = permutation
    return {
      nodes: renamed,
      flight: flight.map((message) => this.message(message, permutation)).sort((a, b) => a - b),
      history: space.histories.of(values.of(history.operations)),
      ghosts: space.ghosts.of(values.of(ghosts.value)),
      spent,
    }
  }

  private local(local: LocalState, { to, values, locals }: Permutation): LocalState {
    let renamed = locals.get(local)
    if (renamed === undefined) {
      const node = to[local.node]
      const { seen, safe } = local.disk
      const renamedSafe = values.of(safe)
      renamed = this.space.steps.intern({
        ...getLocalStateFields(local),
        node,
        process: values.process(local.process, local.node, node),
        disk: { seen: seen === safe ? renamedSafe : values.of(seen), safe: renamedSafe },
      })
      locals.set(local, renamed)
      this.space.keys.countEntry('', MAP_ENTRY_BYTES)
    }
    return renamed
  }

  private message(index: number, { to, values, messages }: Permutation): number {
    let renamed = messages.get(index)
    if (renamed === undefined) {
      const { from, to: receiver, message } = this.space.messages.all[index]
      renamed = this.space.messages.number(to[from], to[receiver], values.of(message))
      messages.set(index, renamed)
      this.space.keys.countEntry('', MAP_ENTRY_BYTES)
    }
    return renamed
  }
}

function validateSymmetryGroups(
  { sites }: WorldStateTables,
  groups: readonly (readonly NodeId[])[],
  betweenEffects: boolean,
): void {
  const field = 'interchangeable'
  const servers = sites.filter(({ role }) => role === 'server').map(({ id }) => id)
  const seen = new Set<NodeId>()
  for (const id of groups.flat()) {
    if (!servers.includes(id)) throw unknownWord(field, id, servers, 'a server of this world')
    if (seen.has(id)) throw new InputError(field, `${formatValue(id)} is named twice`)
    seen.add(id)
  }
  if (seen.size === 0) return
  if (betweenEffects)
    throw new InputError(
      field,
      'with crashes between effects, the order of sends makes the servers distinguishable: set betweenEffects to false',
    )
  const ways = groups.reduce((product, { length }) => product * factorial(length), 1)
  if (ways > MAX_PERMUTATIONS)
    throw new InputError(
      field,
      `there are ${ways} ways to rename these servers; ${MAX_PERMUTATIONS} are allowed at most`,
    )
}

const factorial = (n: number): number => (n <= 1 ? 1 : n * factorial(n - 1))

/** Returns all permutations within the groups, except the one that changes nothing. */
function listRenamings(groups: readonly (readonly NodeId[])[]): ReadonlyMap<NodeId, NodeId>[] {
  let ways: ReadonlyMap<NodeId, NodeId>[] = [new Map()]
  for (const group of groups) {
    const orders = listPermutations(group)
    ways = ways.flatMap((names) =>
      orders.map((order) => new Map([...names, ...group.map((id, i) => [id, order[i]] as const)])),
    )
  }
  return ways.filter((names) => [...names].some(([from, to]) => from !== to))
}

function listPermutations(ids: readonly NodeId[]): (readonly NodeId[])[] {
  if (ids.length <= 1) return [ids]
  return ids.flatMap((first) =>
    listPermutations(ids.filter((id) => id !== first)).map((rest) => [first, ...rest]),
  )
}
