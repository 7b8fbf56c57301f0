import {
  RegisterEffect,
  type SearchProblem,
  type RegisterClassifier,
  UNOBSERVED_VALUE,
} from './search-problem.js'
import { ILLEGAL_TRANSITION } from './transition-cache.js'

/**
 * Computes state transitions and prunes the linearizability search for a register. It is a faster replacement for the generic
 * `TransitionCache` and `DeadEndDetector`. A state is the numeric id of the register's value, or `UNOBSERVED_VALUE` once no remaining
 * read or compare-and-set refers to that value.
 */
export class RegisterStates {
  /** For each register value, the number of reads and compare-and-sets that test for it and are not linearized yet. */
  private readonly comparisons: Int32Array
  /** For each register value, the head of a linked list of its completed writes that are not linearized yet, in invocation order. */
  private readonly first: Int32Array
  private readonly next: Int32Array
  private readonly previous: Int32Array
  /** For each register value, the unanswered operations that may have written it, as indexes into `SearchProblem.crashed`. */
  private readonly crashedLeaving = new Map<number, number[]>()

  constructor(
    private readonly classes: RegisterClassifier,
    private readonly problem: SearchProblem,
    private readonly crashedUsed: Int32Array,
  ) {
    const { classOf, completed, crashed } = problem
    const { compared, left, values } = classes
    this.comparisons = new Int32Array(values)
    this.first = new Int32Array(values).fill(-1)
    this.next = new Int32Array(completed.length).fill(-1)
    this.previous = new Int32Array(completed.length).fill(-1)
    for (let i = completed.length - 1; i >= 0; i--) {
      this.comparisons[compared[classOf[i]]]++
      this.link(i, left[classOf[i]])
    }
    crashed.forEach(({ classId, operations }, group) => {
      this.comparisons[compared[classId]] += operations.length
      const leaving = this.crashedLeaving.get(left[classId])
      if (leaving) leaving.push(group)
      else this.crashedLeaving.set(left[classId], [group])
    })
  }

  get initial(): number {
    return this.settle(this.classes.initial)
  }

  /** Returns the register's value id after an operation, or `ILLEGAL_TRANSITION`. `classId` identifies the operation's input and output. */
  step(state: number, classId: number): number {
    const compared = this.classes.compared[classId]
    switch (this.classes.effects[classId]) {
      case RegisterEffect.Nothing:
        return state
      case RegisterEffect.Read:
        return state === compared ? state : ILLEGAL_TRANSITION
      case RegisterEffect.Write:
        return this.classes.left[classId]
      case RegisterEffect.Swapped:
        return state === compared ? this.classes.left[classId] : ILLEGAL_TRANSITION
      case RegisterEffect.Refused:
        return state === compared ? ILLEGAL_TRANSITION : state
      case RegisterEffect.PerhapsSwapped:
        return state === compared ? this.classes.left[classId] : state
    }
  }

  settle(state: number): number {
    return state !== UNOBSERVED_VALUE && this.comparisons[state] > 0 ? state : UNOBSERVED_VALUE
  }

  /**
   * Returns whether completed operation `i` can still find the value that it needs: the register holds it, or a remaining write can supply
   * it in time.
   */
  alive(i: number, state: number): boolean {
    const classId = this.problem.classOf[i]
    const effect = this.classes.effects[classId]
    if (effect !== RegisterEffect.Read && effect !== RegisterEffect.Swapped) return true
    const needed = this.classes.compared[classId]
    if (state === needed) return true
    const rank = this.problem.returnRank[i]
    const first = this.first[needed]
    // The write of the needed value must be another operation than `i`: a compare-and-set cannot supply its own expected value.
    if (first !== -1 && first < this.problem.invokedBy[rank] && (first !== i || this.next[first] !== -1))
      return true
    const groups = this.crashedLeaving.get(needed)
    return groups !== undefined && groups.some((group) => this.isAvailable(group, rank))
  }

  /** Called when the search appends completed operation `i` to the linearization. */
  place(i: number): void {
    const classId = this.problem.classOf[i]
    this.comparisons[this.classes.compared[classId]]--
    const value = this.classes.left[classId]
    if (value === UNOBSERVED_VALUE) return
    const before = this.previous[i]
    const after = this.next[i]
    if (before === -1) this.first[value] = after
    else this.next[before] = after
    if (after !== -1) this.previous[after] = before
  }

  /** Called when the search backtracks over completed operation `i`. */
  unplace(i: number): void {
    const classId = this.problem.classOf[i]
    this.comparisons[this.classes.compared[classId]]++
    const value = this.classes.left[classId]
    if (value === UNOBSERVED_VALUE) return
    const before = this.previous[i]
    const after = this.next[i]
    if (before === -1) this.first[value] = i
    else this.next[before] = i
    if (after !== -1) this.previous[after] = i
  }

  /** Called when the search linearizes an operation with unknown outcome (`-1`), or backtracks over it (`+1`). */
  crashedChanged(classId: number, by: 1 | -1): void {
    this.comparisons[this.classes.compared[classId]] += by
  }

  private link(i: number, value: number): void {
    if (value === UNOBSERVED_VALUE) return
    const successor = this.first[value]
    this.next[i] = successor
    if (successor !== -1) this.previous[successor] = i
    this.first[value] = i
  }

  private isAvailable(group: number, rank: number): boolean {
    const { operations, availableFrom } = this.problem.crashed[group]
    const used = this.crashedUsed[group]
    return used < operations.length && availableFrom[used] <= rank
  }
}
