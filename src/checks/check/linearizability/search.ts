import type { Operation } from '../../history/operation.js'
import { DeadEndDetector } from './dead-end-detector.js'
import type { SearchProblem } from './search-problem.js'
import { MemoryPolicy } from './memory-policy.js'
import { RegisterStates } from './register-states.js'
import { ILLEGAL_TRANSITION, TransitionCache } from './transition-cache.js'
import type { Decision } from './result.js'
import { VisitedConfigurations } from './visited.js'

/**
 * Checks linearizability by a depth-first search over operation orders that remembers visited configurations (Wing and Gong 1993, Lowe
 * 2017). Returns `unknown` after `budget` steps. A step appends one operation to the candidate order.
 *
 * It forgets configurations and states to stay within `memory` bytes, and returns `unknown` if it then makes no progress.
 */
export function searchLinearization(problem: SearchProblem, budget: number, memory: number): Decision {
  return new LinearizationSearch(problem, new MemoryPolicy(memory)).run(budget)
}

class LinearizationSearch {
  private readonly n: number
  private readonly transitions: TransitionCache | RegisterStates
  private readonly cache: TransitionCache | undefined
  private readonly foresight: DeadEndDetector | RegisterStates | undefined
  private readonly visited: VisitedConfigurations
  private readonly placed: Uint8Array
  private readonly mask: Int32Array
  private readonly crashedUsed: Int32Array
  /** The completed operations that are not linearized yet, in order of invocation: a doubly linked list whose head is index `n`. */
  private readonly next: Int32Array
  private readonly previous: Int32Array
  private frontier = 0
  private state: number
  private steps = 0
  /** The number of further operations with unknown outcome that may be placed. */
  private effectsLeft: number

  // The candidate linearization, as a stack of "moves". Completed operation i is stored as i. An operation with unknown outcome is stored
  // as -1 - g, where g is its index in `problem.crashed`.
  private depth = 0
  private readonly moves: Int32Array
  private readonly stateBefore: Int32Array
  private readonly frontierBefore: Int32Array
  private readonly forced: Uint8Array

  private furthest = -1
  private readonly furthestMoves: number[] = []
  /**
   * The length of the common prefix of the current order and the best one so far (`furthestMoves`). Saving a new best order copies only
   * the rest, which avoids quadratic time on long histories.
   */
  private shared = 0

  /** The configurations of the current order up to this depth may have been forgotten. */
  private forgottenDepth = -1

  constructor(
    private readonly problem: SearchProblem,
    private readonly memory: MemoryPolicy,
  ) {
    const n = (this.n = problem.completed.length)
    const { model, classes, crashed } = problem
    let capacity = n + 1
    for (const { operations } of crashed) capacity += operations.length
    this.effectsLeft = problem.maxEffects ?? capacity
    this.placed = new Uint8Array(n)
    this.mask = new Int32Array((problem.slots + 31) >>> 5)
    this.crashedUsed = new Int32Array(crashed.length)
    this.visited = new VisitedConfigurations(this.mask.length, this.crashedUsed)
    this.next = new Int32Array(n + 1)
    this.previous = new Int32Array(n + 1)
    for (let i = 0; i <= n; i++) {
      this.next[i] = i === n ? 0 : i + 1
      this.previous[i] = i === 0 ? n : i - 1
    }
    this.moves = new Int32Array(capacity)
    this.stateBefore = new Int32Array(capacity)
    this.frontierBefore = new Int32Array(capacity)
    this.forced = new Uint8Array(capacity)
    if (problem.register) {
      const states = new RegisterStates(problem.register, problem, this.crashedUsed)
      this.transitions = this.foresight = states
      this.state = states.initial
      return
    }
    const transitions = (this.transitions = this.cache = new TransitionCache(model, classes))
    if (model.lookahead && DeadEndDetector.isWorthwhile(model.lookahead, problem)) {
      this.foresight = new DeadEndDetector(model.lookahead, problem, transitions, this.crashedUsed)
    }
    this.state = transitions.number(model.init())
    if (this.foresight) this.state = this.foresight.settle(this.state)
  }

  run(budget: number): Decision {
    const { n, foresight } = this
    if (foresight) {
      // Fails before searching if some read returned a value that neither the initial state nor any timely write can explain.
      for (let i = 0; i < n; i++) if (!foresight.alive(i, this.state)) return this.refuted(i)
    }
    let entering = true
    let cursor = 0
    for (;;) {
      if (entering) {
        this.takeForced()
        if (this.frontier === n) {
          const { problem } = this
          const moves = this.moves.slice(0, this.depth)
          return { verdict: 'ok', steps: this.spent, order: () => decodeLinearization(problem, moves) }
        }
        if (this.spent > budget) return this.giveUp(false)
        if (!this.makeRoom(this.depth)) return this.giveUp(true)
        entering = false
        cursor =
          this.dead() || !this.visited.add(this.frontier, this.state, this.mask)
            ? NO_MOVES_LEFT
            : this.next[n]
      }
      const after = this.advance(cursor)
      if (after) {
        entering = true
        continue
      }
      this.noteFurthest()
      if (this.depth <= this.forgottenDepth) {
        this.visited.add(this.frontier, this.state, this.mask)
        this.forgottenDepth = this.depth - 1
      }
      // Backtracks to the last real choice. Read-only operations since then were linearized without branching, so they are just undone.
      while (this.depth > 0 && this.forced[this.depth - 1] === 1) this.undo()
      if (this.depth === 0) return this.refuted(this.problem.returned[this.furthest])
      const move = this.undo()
      cursor = move >= 0 ? this.next[move] : n + 1 - move
      if (!this.recomputeStates()) return this.giveUp(true)
    }
  }

  private giveUp(isOutOfMemory: boolean): Decision {
    this.noteFurthest()
    return {
      verdict: 'unknown',
      steps: this.spent,
      order: this.furthestOrder(),
      ...(isOutOfMemory && { isOutOfMemory }),
    }
  }

  /**
   * Forgets about half of the stored data if the memory is full. Returns false if the search should end instead.
   *
   * @param depth - the position of `this.state` in the current order
   */
  private makeRoom(depth: number): boolean {
    const { cache, visited, memory, stateBefore } = this
    memory.track(this.frontier)
    cache?.touch(this.state)
    const bytes = visited.bytes + (cache?.bytes ?? 0)
    if (bytes <= memory.limit) return true
    const action = memory.decide(this.steps)
    if (action !== 'forget') return action === 'continue'
    const share = memory.limit / 2 / bytes
    const isKept = cache?.forget(cache.bytes * share, this.selectCheckpoints(cache, depth)) ?? (() => true)
    if (this.foresight instanceof DeadEndDetector) this.foresight.forget(isKept)
    visited.forget(visited.bytes * share, isKept)
    for (let at = 0; at <= this.depth; at++) if (!isKept(stateBefore[at])) stateBefore[at] = FORGOTTEN_STATE
    this.forgottenDepth = this.depth
    return true
  }

  /** Returns the states that must be kept: the last two, and evenly spaced ones from which the others can be computed again. */
  private selectCheckpoints(cache: TransitionCache, depth: number): Set<number> {
    const { stateBefore } = this
    for (let stride = MIN_CHECKPOINT_DISTANCE; ; stride *= 2) {
      const states = new Set<number>()
      for (let at = 0; at < depth; at += stride)
        if (stateBefore[at] !== FORGOTTEN_STATE) states.add(stateBefore[at])
      let bytes = 0
      for (const state of states) bytes += cache.sizeOf(state)
      if (bytes <= this.memory.limit / 8 || stride >= depth)
        return states.add(this.state).add(stateBefore[Math.max(0, depth - 1)])
    }
  }

  /** Computes the last two states of the current order again if they were forgotten. Returns false if that is not possible. */
  private recomputeStates(): boolean {
    const { problem, stateBefore, depth } = this
    let at = Math.max(0, depth - 1)
    if (this.state !== FORGOTTEN_STATE && stateBefore[at] !== FORGOTTEN_STATE) return true
    while (stateBefore[at] === FORGOTTEN_STATE) at--
    while (at < depth) {
      const move = this.moves[at]
      this.state = this.transitions.step(
        stateBefore[at],
        move >= 0 ? problem.classOf[move] : problem.crashed[-1 - move].classId,
      )
      // This happens if the model has different states with the same identity.
      if (this.state === ILLEGAL_TRANSITION) return false
      stateBefore[++at] = this.state
      this.steps++
      if (!this.makeRoom(at)) return false
    }
    return true
  }

  /**
   * Appends the first legal operation at or after `cursor` to the candidate order. Cursors below `n` are completed operations, and
   * `n + 1 + g` is group g of those with unknown outcome.
   */
  private advance(cursor: number): boolean {
    if (cursor === NO_MOVES_LEFT) return false
    const { n, problem, transitions, state } = this
    const { crashed } = problem
    if (cursor <= n) {
      const invoked = problem.invokedBy[this.frontier]
      let i = cursor
      for (; i < invoked; i = this.next[i]) {
        if (this.isWaiting(problem.tiedTo[i]) || this.twinFirst(i, invoked)) continue
        const after = transitions.step(state, problem.classOf[i])
        if (after !== ILLEGAL_TRANSITION && !this.makesCrashedUseless(problem.classOf[i], after)) {
          this.place(i, after, 0)
          return true
        }
      }
      cursor = n + 1
    }
    for (let g = cursor - n - 1; g < crashed.length && this.effectsLeft > 0; g++) {
      const group = crashed[g]
      // The groups are sorted by their first invocation.
      if (group.availableFrom[0] > this.frontier) break
      const used = this.crashedUsed[g]
      if (used === group.operations.length || group.availableFrom[used] > this.frontier) continue
      if (group.tiedTo.length > 0 && this.countReady(g) <= used) continue
      const after = transitions.step(state, group.classId)
      // Skips an unanswered operation that would not change the state here, so that it stays available later in the order.
      if (after === ILLEGAL_TRANSITION || after === state || this.makesCrashedUseless(group.classId, after))
        continue
      this.placeCrashed(g, after)
      return true
    }
    return false
  }

  /**
   * Returns whether the next operation (`classId`) makes the unanswered operation just before it redundant, as when a write overwrites it.
   * Such a branch can be pruned, because the search also tries the order without the unanswered operation.
   */
  private makesCrashedUseless(classId: number, after: number): boolean {
    const last = this.depth - 1
    return (
      last >= 0 && this.moves[last] < 0 && this.transitions.step(this.stateBefore[last], classId) === after
    )
  }

  /** Counts the operations of a group with unknown outcome that have been invoked, and wait for no other. */
  private countReady(g: number): number {
    const { tiedTo, availableFrom } = this.problem.crashed[g]
    return tiedTo.filter((before, i) => availableFrom[i] <= this.frontier && !this.isWaiting(before)).length
  }

  /** Returns whether an operation has to wait for the completed operation `tiedTo` of its process. */
  private isWaiting(tiedTo: number): boolean {
    return tiedTo !== -1 && this.placed[tiedTo] === 0
  }

  /**
   * Returns whether an operation with the same input and output as `i`, but an earlier return, could also be linearized now. The search
   * then skips `i`, because taking the earlier one first is never worse.
   */
  private twinFirst(i: number, invoked: number): boolean {
    const { twinBefore, returnRank } = this.problem
    for (let j = twinBefore[i]; j !== -1 && returnRank[j] >= this.frontier; j = twinBefore[j])
      if (j < invoked && this.placed[j] === 0) return true
    return false
  }

  /** Linearizes all read-only operations that are legal now, because delaying them never helps. */
  private takeForced(): void {
    const { problem, transitions, n } = this
    const { classes, classOf, invokedBy, tiedTo } = problem
    for (let i = this.next[n]; i < n && i < invokedBy[this.frontier]; i = this.next[i]) {
      if (this.isWaiting(tiedTo[i])) continue
      if (classes[classOf[i]].pure && transitions.step(this.state, classOf[i]) === this.state) {
        this.place(i, this.state, 1)
        if (this.frontier === n) return
      }
    }
  }

  private dead(): boolean {
    const { foresight, n, state } = this
    if (!foresight) return false
    const invoked = this.problem.invokedBy[this.frontier]
    for (let i = this.next[n]; i < invoked; i = this.next[i]) if (!foresight.alive(i, state)) return true
    return false
  }

  private place(i: number, after: number, forced: 0 | 1): void {
    const { problem, n } = this
    const { returned, returnRank, slot } = problem
    this.push(i, forced)
    this.placed[i] = 1
    this.next[this.previous[i]] = this.next[i]
    this.previous[this.next[i]] = this.previous[i]
    this.foresight?.place(i)
    if (returnRank[i] === this.frontier) {
      let k = this.frontier + 1
      for (; k < n && this.placed[returned[k]] === 1; k++) this.flip(slot[returned[k]])
      this.frontier = k
    } else this.flip(slot[i])
    this.state = this.foresight ? this.foresight.settle(after) : after
  }

  private placeCrashed(g: number, after: number): void {
    this.push(-1 - g, 0)
    this.crashedUsed[g]++
    this.effectsLeft--
    this.visited.useCrashed(g)
    this.foresight?.crashedChanged(this.problem.crashed[g].classId, -1)
    this.state = this.foresight ? this.foresight.settle(after) : after
  }

  /** The search steps used so far. Each comparison in the table of visited search states counts as a sixteenth of a step. */
  private get spent(): number {
    return this.steps + (this.visited.compared >>> 4)
  }

  private push(move: number, forced: 0 | 1): void {
    const { depth } = this
    this.moves[depth] = move
    this.stateBefore[depth] = this.state
    this.frontierBefore[depth] = this.frontier
    this.forced[depth] = forced
    this.depth++
    this.steps++
  }

  private undo(): number {
    const depth = --this.depth
    if (depth < this.shared) this.shared = depth
    const move = this.moves[depth]
    this.state = this.stateBefore[depth]
    if (move < 0) {
      const g = -1 - move
      this.crashedUsed[g]--
      this.effectsLeft++
      this.visited.undoCrashed()
      this.foresight?.crashedChanged(this.problem.crashed[g].classId, 1)
      return move
    }
    const { returned, slot } = this.problem
    const before = this.frontierBefore[depth]
    if (this.problem.returnRank[move] === before) {
      for (let k = before + 1; k < this.frontier; k++) this.flip(slot[returned[k]])
    } else this.flip(slot[move])
    this.frontier = before
    this.foresight?.unplace(move)
    this.next[this.previous[move]] = move
    this.previous[this.next[move]] = move
    this.placed[move] = 0
    return move
  }

  private flip(slot: number): void {
    this.mask[slot >>> 5] ^= 1 << (slot & 31)
  }

  private noteFurthest(): void {
    if (this.frontier <= this.furthest) return
    this.furthest = this.frontier
    this.furthestMoves.length = this.shared
    while (this.shared < this.depth) this.furthestMoves.push(this.moves[this.shared++])
  }

  /** Returns the longest legal order that was found. It is constructed only on request. */
  private furthestOrder(): () => Operation[] {
    const { problem, furthestMoves } = this
    return () => decodeLinearization(problem, furthestMoves)
  }

  /** Returns the violation for the completed operation `blocked`, whose response no linearization allows. */
  private refuted(blocked: number): Decision {
    const { completed, crashed } = this.problem
    const until = completed[blocked].completed!
    // Operations invoked after the impossible response cannot have influenced it, so they are left out of the conflict.
    const conflict = completed.filter(({ invoked }) => invoked <= until)
    for (const { operations } of crashed)
      for (const operation of operations) if (operation.invoked <= until) conflict.push(operation)
    conflict.sort((a, b) => a.id - b.id)
    return { verdict: 'violation', steps: this.spent, order: this.furthestOrder(), conflict }
  }
}

/** Converts the search's stack to a linearization. An entry i ≥ 0 is `completed[i]`; -1 - g is the next unanswered operation of group g. */
function decodeLinearization({ completed, crashed }: SearchProblem, moves: ArrayLike<number>): Operation[] {
  const used = new Int32Array(crashed.length)
  return Array.from(moves, (move) =>
    move >= 0 ? completed[move] : crashed[-1 - move].operations[used[-1 - move]++],
  )
}

const NO_MOVES_LEFT = -1
const FORGOTTEN_STATE = -2
const MIN_CHECKPOINT_DISTANCE = 16
