import type { Latency } from './sampler.js'

/** An impairment of a link. Rates are probabilities for each message; times are in ms. @public */
export type Trouble =
  /** All messages are lost. */
  | { readonly kind: 'cut' }
  /** Messages are lost; with `type`, only those of this type. */
  | { readonly kind: 'loss'; readonly rate: number; readonly type?: string | undefined }
  /** Messages arrive twice. Each copy has its own latency. */
  | { readonly kind: 'duplicate'; readonly rate: number }
  /** Messages are delayed by up to `by` ms, so that later messages overtake them, even on FIFO links. */
  | {
      readonly kind: 'reorder'
      readonly rate: number
      readonly by: number
      readonly type?: string | undefined
    }
  /** Each message gets additional latency from the distribution `extra`. */
  | { readonly kind: 'latency'; readonly extra: Latency }
  /** Messages queue up, because the link has this limited bandwidth. */
  | { readonly kind: 'bandwidth'; readonly bytesPerSecond: number }
  /** Messages wait at the link until the impairment has ended, and then arrive. */
  | { readonly kind: 'clog' }
  /** Messages are damaged. A network with checksums discards them. */
  | { readonly kind: 'corrupt'; readonly rate: number }
  /** The sender repeats one of its old messages (byzantine). */
  | { readonly kind: 'replay'; readonly rate: number }
  /** The sender changes the content of its messages and gives them a correct checksum (byzantine). */
  | { readonly kind: 'equivocate'; readonly rate: number }
  /** Messages that match a `PacketRule` are delivered, delayed, dropped or held, according to its `action`. */
  | { readonly kind: 'rule'; readonly rule: PacketRule }

/** An active link impairment, and the number of messages that it has affected. @public */
export interface Condition {
  readonly trouble: Trouble
  touched: number
  /** If the impairment is a `PacketRule`: the number of messages that have matched it so far. */
  matched?: number
  /** If the impairment selects a type: true once a message has had it, and until then the other types on its links. @internal */
  typeMatch?: true | Set<string>
}

/** A rule for single messages, for tests that need exact control. A message must match all given fields. @public */
export interface PacketRule {
  readonly from?: string
  readonly to?: string
  /** The message's `type`. */
  readonly type?: string
  /** Limits the rule to the n-th message that matches the other fields, counted from 1. */
  readonly nth?: number
  /** `hold` keeps the message until the rule ends. `delay` adds `ms`. `deliver` exempts the message from later rules. */
  readonly action: 'deliver' | 'delay' | 'drop' | 'hold'
  /** The extra delay if `action` is `delay`, ms. */
  readonly ms?: number
}

const MAX_RECORDED_TYPES = 100

/** Returns whether a message has the type that an impairment selects, and records the result. */
export function matchType(condition: Condition, selected: string, type: unknown): boolean {
  if (type === selected) return (condition.typeMatch = true)
  const others = (condition.typeMatch ??= new Set())
  if (others !== true && typeof type === 'string' && others.size < MAX_RECORDED_TYPES) others.add(type)
  return false
}

/** A pair of nodes: no message gets from the first to the second. @public */
export type Cut = readonly [from: string, to: string]

/**
 * Returns the links that a partition cuts. Two nodes can communicate if a group contains both. Nodes without a group can communicate with
 * all others. Groups may overlap: a bridge is a node in two groups, and a majority ring has as many groups as nodes.
 *
 * @param oneWay - cut only the messages from the first group to the others, not those in the other direction
 *
 * @example
 * ```ts
 * import { cutsOf } from 'seedbed/network'
 * cutsOf([['n1'], ['n2', 'n3']]).length // => 4
 * cutsOf([['n1'], ['n2']], true) // => [['n1', 'n2']]
 * ```
 * @public
 */
export function cutsOf(groups: readonly (readonly string[])[], oneWay = false): Cut[] {
  const { from, to, spares } = getPartitionEndpoints(groups, oneWay)
  return from.flatMap((a) => to.filter((b) => !spares(a, b)).map((b): Cut => [a, b]))
}

/** Returns the senders and receivers of the links that a partition may cut, and a predicate for the links that stay intact. */
export function getPartitionEndpoints(
  groups: readonly (readonly string[])[],
  oneWay = false,
): { from: string[]; to: string[]; spares: (from: string, to: string) => boolean } {
  /** For each node, the indexes of the partition groups that contain it, in ascending order. */
  const groupsOf = new Map<string, number[]>()
  groups.forEach((group, i) => {
    for (const member of group) if (!groupsOf.get(member)?.push(i)) groupsOf.set(member, [i])
  })
  const to = [...groupsOf.keys()]
  const from = oneWay ? to.filter((id) => groupsOf.get(id)![0] === 0) : to
  return { from, to, spares: (a, b) => hasCommonItem(groupsOf.get(a)!, groupsOf.get(b)!) }
}

/** Returns whether two ascending lists have a common number. */
function hasCommonItem(one: readonly number[], other: readonly number[]): boolean {
  for (let i = 0, j = 0; i < one.length && j < other.length;) {
    if (one[i] === other[j]) return true
    if (one[i] < other[j]) i++
    else j++
  }
  return false
}
