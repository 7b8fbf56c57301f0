import type { HostEnv, NodeId } from '../../engine/kernel/index.js'

/** The key among the belongings of the first node. */
const KEY = 'maelstrom/start-up'

/** The time within which nodes start, ms. More than ten nodes get 2 ms each. */
const SPREAD = 20

/** The time for which Maelstrom waits for the answer to `init`, ms. Nodes and clients wait no longer than this for other nodes. */
const PATIENCE = 10_000

/**
 * The start of a run, which its nodes and clients share. Maelstrom launches all nodes in parallel, and sends `init` to each. It sends `topology` when all
 * have answered, and requests after that.
 */
export class StartUp {
  /** Whether nodes start at different times, and wait for each other. Undefined until the first client has started. */
  isStaggered: boolean | undefined
  /** The time within which all nodes start, ms. A waiting node or client checks the others at this interval. */
  readonly spread: number
  private readonly delays = new Map<NodeId, number>()
  /** The number of first messages that each node has answered. A node is removed when it is ready or has gone down. */
  private readonly answers = new Map<NodeId, number>()

  private constructor(env: HostEnv, nodes: readonly NodeId[]) {
    this.spread = Math.max(SPREAD, 2 * nodes.length)
    const random = env.random('start-up')
    // Each node has its own millisecond, because that is the resolution of `Date.now()`.
    const slots = random.shuffle(Array.from({ length: this.spread }, (_, ms) => ms))
    nodes.forEach((node, i) => {
      this.delays.set(node, (1000 * slots[i] + random.int(1, 999)) / 1000)
    })
  }

  /** Returns the start-up of the run. */
  static of(env: HostEnv, nodes: readonly NodeId[]): StartUp {
    const belongings = env.belongingsOf(nodes[0])
    const startUp = (belongings.get(KEY) as StartUp | undefined) ?? new StartUp(env, nodes)
    belongings.set(KEY, startUp)
    if (env.id === env.nodes('client')[0]) startUp.isStaggered = !env.legacy.has('equal-starts')
    return startUp
  }

  /** Returns the time that a node takes to start, ms. It is the same after a crash, because several nodes may restart together. */
  delayOf(node: NodeId): number {
    return this.isStaggered === false ? 0 : this.delays.get(node)!
  }

  join(node: NodeId): void {
    this.answers.set(node, 0)
  }

  answered(node: NodeId): void {
    const before = this.answers.get(node)
    if (before !== undefined) this.answers.set(node, before + 1)
  }

  /** Stops the others from waiting for a node. It has answered all its first messages, or it has gone down and may never return. */
  leave(node: NodeId): void {
    this.answers.delete(node)
  }

  /**
   * Returns whether some node has answered fewer than `count` of its first messages, so that the next message must wait.
   *
   * @param waited - the time for which the caller has waited, ms
   */
  holdsBack(count: number, waited: number): boolean {
    if (waited >= PATIENCE) this.answers.clear()
    return this.isStaggered !== false && [...this.answers.values()].some((answers) => answers < count)
  }

  release(): void {
    this.answers.clear()
  }
}
