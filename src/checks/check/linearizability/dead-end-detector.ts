import type { Lookahead } from '../model.js'
import { ObservationIndex, type Reach } from './observation-index.js'
import type { SearchProblem } from './search-problem.js'
import { ILLEGAL_TRANSITION, type TransitionCache } from './transition-cache.js'

/**
 * Prunes the linearizability search, for models with a `Lookahead`. An *observation* is an operation that depends on the state, such as
 * a read. A *jump* overwrites the state. Operations with equal input and output form a *class*.
 * 1. If the current state cannot lead to the output of a remaining observation, a remaining jump must do so, and must have been invoked
 * before the observation returned. Without such a jump, the search can backtrack at once.
 * 2. A state that can lead to no remaining observation is *spent*. Spent states are merged, because no operation can distinguish them.
 */
export class DeadEndDetector {
  /** One id for all model states that no remaining read could observe. Merging them shrinks the search space. */
  readonly spent: number
  private readonly observations: ObservationIndex
  /** For each group of identical reads, the groups of identical overwrites after which the read's output is possible. */
  private readonly feeders: (number[] | undefined)[] = []
  /** For each state, the groups of identical reads whose output is still possible. */
  private readonly reaches: (Reach | undefined)[] = []
  /** For each group of operations with equal input and output, how many the search has not linearized yet. */
  private readonly remaining: Int32Array
  /** For each group of identical operations, the head of a linked list of the completed ones not yet linearized, in invocation order. */
  private readonly first: Int32Array
  private readonly next: Int32Array
  private readonly previous: Int32Array
  private readonly crashedGroupOf: Int32Array
  private readonly isRemaining = (classId: number): boolean => this.remaining[classId] > 0

  constructor(
    private readonly lookahead: Lookahead,
    private readonly problem: SearchProblem,
    private readonly transitions: TransitionCache,
    private readonly crashedUsed: Int32Array,
  ) {
    const { classes, classOf, crashed, completed } = problem
    this.spent = transitions.numberApart('spent')
    this.observations = new ObservationIndex(lookahead, classes)
    this.remaining = new Int32Array(classes.length)
    this.first = new Int32Array(classes.length).fill(-1)
    this.next = new Int32Array(completed.length).fill(-1)
    this.previous = new Int32Array(completed.length).fill(-1)
    this.crashedGroupOf = new Int32Array(classes.length).fill(-1)
    for (let i = completed.length - 1; i >= 0; i--) {
      const c = classOf[i]
      const successor = this.first[c]
      this.next[i] = successor
      if (successor !== -1) this.previous[successor] = i
      this.first[c] = i
      this.remaining[c]++
    }
    crashed.forEach((group, g) => {
      this.remaining[group.classId] += group.operations.length
      this.crashedGroupOf[group.classId] = g
    })
    this.prepareClasses()
  }

  /** Returns whether pruning the search is worth its setup cost, which is at most the number of distinct reads times distinct overwrites. */
  static isWorthwhile(lookahead: Lookahead, { classes }: SearchProblem): boolean {
    let observations = 0
    let jumps = 0
    for (const { input, output } of classes) {
      if (lookahead.observes(input, output)) observations++
      if (lookahead.jump(input, output) !== undefined) jumps++
    }
    return observations * jumps < 50_000_000
  }

  private prepareClasses(): void {
    const { lookahead, transitions } = this
    const { classes } = this.problem
    const jumps: { classId: number; state: unknown }[] = []
    classes.forEach(({ input, output }, classId) => {
      const observes = lookahead.observes(input, output)
      const state: unknown = lookahead.jump(input, output)
      // An operation whose output is unknown is legal in every state, so it needs no particular write before it.
      if (observes && output !== undefined) this.feeders[classId] = []
      if (state !== undefined) jumps.push({ classId, state })
      if (observes)
        transitions.fix(this.spent, classId, output === undefined ? this.spent : ILLEGAL_TRANSITION)
      else transitions.fix(this.spent, classId, state === undefined ? this.spent : transitions.number(state))
    })
    for (const { classId, state } of jumps) {
      this.observations.reachOf(state).some((goal) => {
        this.feeders[goal]?.push(classId)
        return false
      })
    }
  }

  /** Called when the search appends completed operation `i` to the linearization. */
  place(i: number): void {
    const c = this.problem.classOf[i]
    this.remaining[c]--
    const before = this.previous[i]
    const after = this.next[i]
    if (before === -1) this.first[c] = after
    else this.next[before] = after
    if (after !== -1) this.previous[after] = before
  }

  /** Called when the search backtracks over completed operation `i`. */
  unplace(i: number): void {
    const c = this.problem.classOf[i]
    this.remaining[c]++
    const before = this.previous[i]
    const after = this.next[i]
    if (before === -1) this.first[c] = i
    else this.next[before] = i
    if (after !== -1) this.previous[after] = i
  }

  /** Called when the search linearizes an operation with unknown outcome (`-1`), or backtracks over it (`+1`). */
  crashedChanged(classId: number, by: 1 | -1): void {
    this.remaining[classId] += by
  }

  /** Returns the id `state` unchanged, or the shared id {@link spent} if no remaining read could observe that model state. */
  settle(state: number): number {
    return state !== this.spent && this.reachOf(state).some(this.isRemaining) ? state : this.spent
  }

  /** Returns whether completed operation `i` can still become legal, from `state` or after a remaining overwrite. */
  alive(i: number, state: number): boolean {
    const goal = this.problem.classOf[i]
    const feeders = this.feeders[goal]
    if (feeders === undefined) return true
    if (state !== this.spent && this.reachOf(state).has(goal)) return true
    const rank = this.problem.returnRank[i]
    const invoked = this.problem.invokedBy[rank]
    for (let f = 0; f < feeders.length; f++) {
      const first = this.first[feeders[f]]
      // The write that enables operation `i` must be another operation: a compare-and-set cannot supply its own expected value.
      if (first !== -1 && first < invoked && (first !== i || this.next[first] !== -1)) return true
      const group = this.crashedGroupOf[feeders[f]]
      if (group !== -1) {
        const { operations, availableFrom } = this.problem.crashed[group]
        const used = this.crashedUsed[group]
        if (used < operations.length && availableFrom[used] <= rank) return true
      }
    }
    return false
  }

  /** Called when the transition cache has forgotten states. */
  forget(isKept: (state: number) => boolean): void {
    for (let state = 0; state < this.reaches.length; state++)
      if (!isKept(state)) this.reaches[state] = undefined
  }

  private reachOf(state: number): Reach {
    return (this.reaches[state] ??= this.findReach(state))
  }

  private findReach(state: number): Reach {
    const origin = this.transitions.origins.get(state)
    const extended = origin && this.reaches[origin.before]?.append?.(origin.suffix)
    return extended ?? this.observations.reachOf(this.transitions.states[state])
  }
}
