import type { Operation } from '../../history/operation.js'
import { findTies } from '../../history/ties.js'
import { callModelStep, type Model } from '../model.js'
import type { Observations } from './observations.js'

/** The assumptions of one search for an order. */
export interface Assumptions {
  /** The order in which responses list the operations that they observe. Default: any. */
  readonly listing?: 'oldest-first' | 'newest-first'
  /** Whether unobserved operations of one shape may have different effects. By default, the first ones are used. */
  readonly areDistinct?: boolean
  /** Whether unobserved operations may have to take effect earlier than just before the response that needs them. */
  readonly areEarly?: boolean
}

/** Operations that may come next, and the state after them. */
interface Move {
  readonly operations: readonly Operation[]
  readonly state: unknown
}

/**
 * Looks for a linearization in which unanswered operations take effect only where a response needs them. After k unanswered appends, the
 * general search tries up to k! orders. Here, those that a response observes take effect in the order that it shows. The others have no
 * effect, unless the model rejects a response: then as few as possible take effect just before it.
 *
 * The search stores no states, and gives up after `budget` calls of the model. No order means only that it found none.
 *
 * @param operations - a history without failed operations, in order of invocation
 */
export function followObservedOrder(
  operations: readonly Operation[],
  model: Model,
  observations: Observations,
  assumptions: Assumptions,
  budget: number,
): { readonly order?: Operation[]; readonly steps: number } {
  const search = new ObservedOrderSearch(operations, model, observations, assumptions, budget)
  const order = search.run()
  return { steps: search.steps, ...(order && { order }) }
}

class ObservedOrderSearch {
  steps = 0
  private readonly placed = new Set<Operation>()
  /** The completed operations, in order of completion. The *frontier* is the number of these that are all placed. */
  private readonly answered: readonly Operation[]
  /** For each observed operation, those that must take effect before it. */
  private readonly earlier = new Map<Operation, Set<Operation>>()
  /** The time by which an observed operation must have taken effect, because it or a later one had completed. */
  private readonly deadlines = new Map<Operation, number>()
  /** The placed operations as responses observe them: the first ones of each group. */
  private readonly shown = new Set<Operation>()
  private readonly ties: ReadonlyMap<Operation, Operation>
  /** For each frontier, the operations that have been invoked and have not completed before it. */
  private readonly running: (readonly Operation[])[] = []
  private readonly notInvoked: Operation[]

  constructor(
    operations: readonly Operation[],
    private readonly model: Model,
    private readonly observations: Observations,
    private readonly assumptions: Assumptions,
    private readonly budget: number,
  ) {
    this.answered = operations
      .filter(({ outcome }) => outcome === 'ok')
      .sort((a, b) => a.completed! - b.completed!)
    this.notInvoked = operations
      .filter(({ outcome, input }) => outcome === 'ok' || !model.pure?.(input, undefined))
      .reverse()
    this.ties = findTies(operations)
    this.requireObservedOrder()
    for (const operation of this.answered) {
      const due = [...(observations.observed.get(operation) ?? [])]
      if (!observations.groups.has(operation)) due.push(operation)
      for (const one of due) {
        if (this.deadlines.has(one)) continue
        this.deadlines.set(one, operation.completed!)
        for (const before of this.earlier.get(one) ?? []) due.push(before)
      }
    }
  }

  run(): Operation[] | undefined {
    const { answered, placed } = this
    if (answered.length === 0) return []
    const path = [
      { frontier: 0, moves: this.listMoves(this.model.init(), 0), last: [] as Move['operations'] },
    ]
    for (let at = path.at(-1); at && this.steps < this.budget; at = path.at(-1)) {
      const { done, value: move } = at.moves.next()
      if (done) {
        for (const operation of path.pop()!.last) this.undo(operation)
        continue
      }
      for (const operation of move.operations) {
        this.shown.add(this.getObserved(operation))
        placed.add(operation)
      }
      let { frontier } = at
      while (placed.has(answered[frontier])) frontier++
      if (frontier === answered.length) return [...placed]
      path.push({ frontier, moves: this.listMoves(move.state, frontier), last: move.operations })
    }
    return undefined
  }

  private undo(operation: Operation): void {
    this.placed.delete(operation)
    this.shown.delete(
      this.observations.groups.get(operation)?.findLast((one) => this.shown.has(one)) ?? operation,
    )
  }

  /** Returns the operation of its group for which an operation stands if it is placed now. */
  private getObserved(operation: Operation): Operation {
    return this.observations.groups.get(operation)?.find((one) => !this.shown.has(one)) ?? operation
  }

  private isReady(operation: Operation, running: readonly Operation[]): boolean {
    const { placed, ties } = this
    const isShown = (one: Operation): boolean => this.shown.has(one)
    return (
      !placed.has(operation) &&
      !(operation.isBounded && running.some((other) => placed.has(other) && isOverAt(operation, other))) &&
      (!ties.has(operation) || placed.has(ties.get(operation)!)) &&
      [...(this.earlier.get(this.getObserved(operation)) ?? [])].every(isShown) &&
      (this.observations.observed.get(operation) ?? []).every(isShown)
    )
  }

  /** Returns Infinity for an operation that has no response, and that none observes. */
  private getDeadline(operation: Operation): number {
    const observed = this.deadlines.get(this.getObserved(operation))
    const isBound = operation.outcome === 'ok' || (operation.isBounded && observed !== undefined)
    return Math.min(observed ?? Infinity, isBound ? operation.completed! : Infinity)
  }

  /** Lists what may follow the placed operations: reads first, then the most urgent writes, and then unobserved operations. */
  private *listMoves(state: unknown, frontier: number): Generator<Move, void> {
    const running = this.listRunning(frontier)
    const ready = running.filter((one) => this.isReady(one, running))
    const rank = (one: Operation): number =>
      one.outcome !== 'ok' ? 2 : Number(this.observations.isObservable(one))
    const due = ready
      .filter((one) => this.getDeadline(one) < Infinity)
      .sort(
        (a, b) =>
          Math.sign(rank(a)) - Math.sign(rank(b)) ||
          this.getDeadline(a) - this.getDeadline(b) ||
          rank(a) - rank(b),
      )
    const rejected: Operation[] = []
    for (const operation of due) {
      const after = this.step(state, operation)
      if (after === undefined) rejected.push(operation)
      else yield { operations: [operation], state: after }
      // Delaying a legal read never helps.
      if (after === state && rank(operation) === 0) return
    }
    const next = this.assumptions.areEarly ? due : rejected
    const unobserved = ready.filter((one) => this.getDeadline(one) === Infinity)
    if (next.length > 0) yield* this.listRepairs(state, unobserved, next)
  }

  /** Lists the sets of unobserved operations after which the model accepts one of `next`, the smallest first. */
  private *listRepairs(
    state: unknown,
    unobserved: readonly Operation[],
    next: readonly Operation[],
  ): Generator<Move, void> {
    const shapes = unobserved.map((one, i) =>
      this.assumptions.areDistinct ? i : this.observations.getShape(one),
    )
    const twins = shapes.map((shape, i) => (i === 0 ? -1 : shapes.lastIndexOf(shape, i - 1)))
    const sets = [{ chosen: [] as number[], state }]
    for (let set = sets.shift(); set; set = sets.shift())
      for (let i = (set.chosen.at(-1) ?? -1) + 1; i < unobserved.length && this.steps < this.budget; i++) {
        if (twins[i] !== -1 && !set.chosen.includes(twins[i])) continue
        const after = this.step(set.state, unobserved[i])
        if (after === undefined || after === set.state) continue
        const chosen = [...set.chosen, i]
        sets.push({ chosen, state: after })
        for (const operation of next) {
          const last = this.step(after, operation)
          if (last !== undefined)
            yield { operations: [...chosen.map((at) => unobserved[at]), operation], state: last }
        }
      }
  }

  private step(state: unknown, { input, output, outcome }: Operation): unknown {
    this.steps++
    return callModelStep(this.model, state, input, outcome === 'ok' ? output : undefined)
  }

  private listRunning(frontier: number): readonly Operation[] {
    const { running, answered, notInvoked } = this
    for (let k = running.length; k <= frontier; k++) {
      const open = (running[k - 1] ?? []).filter(
        (one) => one !== answered[k - 1] && !isOverAt(one, answered[k - 1]),
      )
      while ((notInvoked.at(-1)?.invoked ?? Infinity) <= answered[k].completed!) open.push(notInvoked.pop()!)
      running.push(open)
    }
    return running[frontier]
  }

  private requireObservedOrder(): void {
    const { observations, assumptions } = this
    const chains =
      assumptions.listing === 'oldest-first'
        ? [...observations.lists, ...observations.listSuccessions()]
        : assumptions.listing === 'newest-first'
          ? observations.lists.map((list) => list.toReversed())
          : []
    for (const chain of chains) for (let i = 1; i < chain.length; i++) this.require(chain[i - 1], chain[i])
  }

  private require(before: Operation, after: Operation): void {
    this.earlier.set(after, (this.earlier.get(after) ?? new Set<Operation>()).add(before))
  }
}

/** Returns whether strict linearizability forbids an operation to take effect after `other`. */
const isOverAt = ({ isBounded, completed }: Operation, other: Operation): boolean =>
  isBounded === true && completed! < other.invoked
