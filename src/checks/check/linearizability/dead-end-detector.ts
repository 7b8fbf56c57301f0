import type { Lookahead } from '../model.js'
import type { SearchProblem } from './search-problem.js'
import { ILLEGAL_TRANSITION, type TransitionCache } from './register-states.js'

/**
 * Detects dead ends early, for models that describe the changes of their states (see `Lookahead`).
 *
 * It uses two facts. If the current state cannot lead to a remaining observation, a jump must lead to it that is not placed yet and was
 * invoked before the observation returned. Without such a jump, the configuration is a dead end. And if no remaining observation can be
 * reached from a state, the state is *spent*. All spent states count as one, because no operation can distinguish them.
 */
export class DeadEndDetector {
  /** The state id shared by all states from which no remaining observation is reachable. */
  readonly spent: number
  private readonly observing: number[] = []
  /** For each class of reading operations, the classes of overwrites ("jumps") that make its output possible. */
  private readonly feeders: (readonly number[] | undefined)[] = []
  private readonly reachable: (readonly number[])[] = []
  private readonly reachRows: Uint8Array[] = []
  /** For each class of equal operations, the number that the search has not linearized yet. */
  private readonly remaining: Int32Array
  /** For each class, its completed operations that are not placed yet, as a linked list in order of invocation. */
  private readonly first: Int32Array
  private readonly next: Int32Array
  private readonly previous: Int32Array
  private readonly crashedGroupOf: Int32Array

  constructor(
    private readonly lookahead: Lookahead,
    private readonly problem: SearchProblem,
    private readonly transitions: TransitionCache,
    private readonly crashedUsed: Int32Array,
  ) {
    const { classes, classOf, crashed, completed } = problem
    this.spent = transitions.numberApart('spent')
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

  /** Returns whether dead-end detection is worth its setup cost: one step for each pair of an observation and an overwrite. */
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
      if (observes) this.observing.push(classId)
      if (state !== undefined) jumps.push({ classId, state })
      if (observes)
        transitions.fix(this.spent, classId, output === undefined ? this.spent : ILLEGAL_TRANSITION)
      else transitions.fix(this.spent, classId, state === undefined ? this.spent : transitions.number(state))
    })
    for (const goal of this.observing) {
      const { input, output } = classes[goal]
      // An unknown response never causes a dead end.
      if (output === undefined) continue
      this.feeders[goal] = jumps
        .filter(({ state }) => lookahead.reaches(state, input, output))
        .map(({ classId }) => classId)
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

  /** Returns the number of the state, or {@link spent} if no remaining observation can be reached from it. */
  settle(state: number): number {
    if (state === this.spent) return state
    const reachable = this.reachable[state] ?? this.reach(state)
    for (let i = 0; i < reachable.length; i++) if (this.remaining[reachable[i]] > 0) return state
    return this.spent
  }

  /** Returns whether completed operation `i` can still become legal, from `state` or after a remaining overwrite. */
  alive(i: number, state: number): boolean {
    const goal = this.problem.classOf[i]
    const feeders = this.feeders[goal]
    if (feeders === undefined) return true
    if (state !== this.spent) {
      if (this.reachable[state] === undefined) this.reach(state)
      if (this.reachRows[state][goal] === 1) return true
    }
    const rank = this.problem.returnRank[i]
    const invoked = this.problem.invokedBy[rank]
    for (let f = 0; f < feeders.length; f++) {
      const first = this.first[feeders[f]]
      // A successful compare-and-set cannot make its own condition true.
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

  private reach(state: number): readonly number[] {
    const { classes } = this.problem
    const row = new Uint8Array(classes.length)
    const value = this.transitions.states[state]
    const reachable = this.observing.filter((c) =>
      this.lookahead.reaches(value, classes[c].input, classes[c].output),
    )
    for (const c of reachable) row[c] = 1
    this.reachRows[state] = row
    this.reachable[state] = reachable
    return reachable
  }
}
