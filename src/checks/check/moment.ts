import type { NodeView, RunView } from './check.js'

/** A node whose process is running. @public */
export interface LiveNode<P = any> extends NodeView<P> {
  readonly process: P
}

/** A fact that a process has recorded with `env.note`. @public */
export interface Note {
  readonly node: NodeView
  readonly kind: string
  readonly data: any
}

/** The argument of a predicate such as that of `always`: the nodes after an event, and the event's `env.note` calls. @public */
export interface Moment<P = any> {
  /**
   * The running nodes, in a fixed order. For liveness checks in the recovery phase, these are the recovered servers and the
   * clients.
   */
  readonly nodes: readonly LiveNode<P>[]
  /** The facts that processes recorded with `env.note` during the last event, in order. */
  readonly notes: readonly Note[]
  /** Virtual time, ms. */
  readonly now: number
}

/** Returns whether a condition holds after an event. A falsy value counts as false. @public */
export type Predicate<P = any> = (moment: Moment<P>) => boolean

const NO_NOTES: readonly Note[] = []

/**
 * Builds the `Moment` that the predicates of `always`, `eventually` and similar checks get after each event. `env.note` calls are
 * buffered until the event ends, so that a predicate never sees a process in the middle of a handler.
 */
export class PredicateInputBuilder<P> {
  private live: LiveNode<P>[] = []
  private readonly running = new Set<NodeView>()
  private notes: Note[] = []
  private fair = false

  /** @param whole - whether to ignore servers that stay partitioned in the recovery phase, because they need not make progress */
  constructor(
    private readonly run: RunView,
    private readonly whole: boolean,
  ) {}

  noted(node: NodeView, kind: string, data: unknown): void {
    if (this.counts(node)) this.notes.push({ node, kind, data })
  }

  /** Returns the running nodes, `env.note` calls and time that a user's predicate sees after `node` has handled an event. */
  after(node: NodeView): Moment<P> {
    // The array of running nodes is rebuilt only when a node starts or goes down, which is rare.
    if (this.running.has(node) !== (node.process !== null)) this.listLive()
    return this.now()
  }

  /** Returns the running nodes, `env.note` calls and time that a user's predicate sees now, between two events. */
  now(): Moment<P> {
    if (!this.fair && this.run.fairPhase !== undefined) {
      this.fair = true
      this.listLive()
    }
    const notes = this.notes.length === 0 ? NO_NOTES : this.notes
    if (notes !== NO_NOTES) this.notes = []
    const moment = { nodes: this.live, notes, now: this.run.now() }
    return this.run.examiner?.show(moment) ?? moment
  }

  /** Returns whether the check sees this node's events. In the recovery phase, liveness checks ignore servers that stay partitioned. */
  counts({ id, role }: NodeView): boolean {
    const { fairPhase } = this.run
    return !this.whole || fairPhase === undefined || role !== 'server' || fairPhase.core.includes(id)
  }

  private listLive(): void {
    const up = this.run.nodes.filter((node): node is LiveNode<P> => node.process !== null)
    this.running.clear()
    for (const node of up) this.running.add(node)
    this.live = up.filter((node) => this.counts(node))
  }
}
