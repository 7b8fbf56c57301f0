import type { NodeId } from 'seedbed'
import { hashString, mix } from '../../src/engine/kernel/internal.js'

/** Options of `Ring`. @internal */
export interface RingOptions {
  /** The number of points of each node on the ring. The shares of nodes differ by about 1/√virtualNodes. Default: 128. */
  readonly virtualNodes?: number
}

/** A range of the ring whose nodes differ between two rings: clockwise from `after`, exclusive, to `upTo`, inclusive. @internal */
export interface RangeMove {
  readonly after: number
  readonly upTo: number
  /** The preference list on the old ring. */
  readonly from: readonly NodeId[]
  /** The preference list on the new ring. */
  readonly to: readonly NodeId[]
}

interface Point {
  readonly position: number
  readonly node: NodeId
}

/**
 * Consistent hashing (D. Karger et al., 1997) with virtual nodes (G. DeCandia et al., "Dynamo", 2007, §4.2). A key belongs to the
 * nodes that follow it clockwise. A node that joins or leaves moves only its own share of the keys. Rings are immutable; `with`
 * and `without` return new ones.
 *
 * @throws RangeError when `virtualNodes` is not a whole number of at least 1
 *
 * @example
 * ```ts
 * import { Ring } from 'seedbed/protocols/quorum-store'
 * const ring = new Ring({ virtualNodes: 64 }).with('n1').with('n2').with('n3')
 * ring.preferenceList('cart', 2).length // => 2
 * ```
 * @internal
 */
export class Ring {
  readonly virtualNodes: number
  /** The points in clockwise order. At equal positions, the node with the smaller name comes first. */
  private points: readonly Point[] = []
  private names: readonly NodeId[] = []

  constructor({ virtualNodes = 128 }: RingOptions = {}) {
    if (!Number.isInteger(virtualNodes) || virtualNodes < 1)
      throw new RangeError(`virtualNodes is ${virtualNodes}, but must be a whole number from 1`)
    this.virtualNodes = virtualNodes
  }

  /** The nodes on the ring, by name. */
  get nodes(): readonly NodeId[] {
    return this.names
  }

  /** Returns a ring that also contains this node. */
  with(node: NodeId): Ring {
    return this.withAll([node])
  }

  /** Returns a ring that also contains these nodes. */
  withAll(nodes: readonly NodeId[]): Ring {
    const added = [...new Set(nodes)].filter((node) => !this.names.includes(node))
    const points = added.flatMap((node) =>
      Array.from({ length: this.virtualNodes }, (_, i) => ({ position: positionOf(`${node}/${i}`), node })),
    )
    return this.withPoints([...this.points, ...points].sort(clockwise))
  }

  /** Returns a ring without this node. */
  without(node: NodeId): Ring {
    return this.withPoints(this.points.filter((point) => point.node !== node))
  }

  /** Returns the first `n` distinct nodes clockwise from the key, or all nodes if there are fewer. */
  preferenceList(key: string, n: number): readonly NodeId[] {
    return this.nodesFrom(positionOf(key), n)
  }

  /**
   * Returns the ranges whose keys have a different preference list of `n` nodes on the next ring, clockwise. To find the keys to
   * move, call `inRange` for each key.
   */
  moves(next: Ring, n: number): readonly RangeMove[] {
    const bounds = [...new Set([...this.points, ...next.points].map(({ position }) => position))].sort(
      (a, b) => a - b,
    )
    return bounds.flatMap((upTo, i) => {
      const from = this.nodesFrom(upTo, n)
      const to = next.nodesFrom(upTo, n)
      return sameNodes(from, to) ? [] : [{ after: bounds.at(i - 1)!, upTo, from, to }]
    })
  }

  private nodesFrom(position: number, n: number): readonly NodeId[] {
    const { points } = this
    const first = firstFrom(points, position)
    const found = new Set<NodeId>()
    for (let i = 0; i < points.length && found.size < n; i++)
      found.add(points[(first + i) % points.length].node)
    return [...found]
  }

  private withPoints(points: readonly Point[]): Ring {
    const ring = new Ring(this)
    ring.points = points
    ring.names = [...new Set(points.map(({ node }) => node))].sort()
    return ring
  }
}

/** Returns whether the key is in the range. */
export function inRange({ after, upTo }: Pick<RangeMove, 'after' | 'upTo'>, key: string): boolean {
  const position = positionOf(key)
  return after < upTo ? after < position && position <= upTo : after < position || position <= upTo
}

/**
 * Returns the position of a name. It mixes twice more than a hash table needs. Otherwise names that differ only in their last
 * digit would be close together.
 */
function positionOf(name: string): number {
  return mix(mix(hashString(name), 1), 2) >>> 0
}

function clockwise(a: Point, b: Point): number {
  return a.position - b.position || (a.node < b.node ? -1 : 1)
}

/** Returns the index of the first point at or after this position, by binary search. */
function firstFrom(points: readonly Point[], position: number): number {
  let low = 0
  let high = points.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (points[middle].position < position) low = middle + 1
    else high = middle
  }
  return low
}

function sameNodes(a: readonly NodeId[], b: readonly NodeId[]): boolean {
  return a.length === b.length && a.every((node, i) => node === b[i])
}
