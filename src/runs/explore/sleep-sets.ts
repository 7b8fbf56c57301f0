import { interpretAsBoolean } from '../../checks/check/return-values.js'
import { readModelResult } from './model-validation.js'
import { getActionKey } from './model-paths.js'
import type { Model, StateKey } from './model.js'
import { GrowableInt32Array } from './state-tables.js'

/** A set of actions, as indexes into `SleepSets.actions`. */
export type ActionIndexes = readonly number[]

/** The empty sleep set. It is always sound, so it is used when a set's actions no longer apply, as after symmetry reduction. */
export const EMPTY_SLEEP_SET: ActionIndexes = []

/** The estimated memory of a Map entry with its array, and of each number in the array, in bytes. */
const BYTES_PER_SET = 96
const BYTES_PER_ACTION = 8

/**
 * Sleep sets contain the actions that a state can skip, because another order of the same actions leads to the same states. Each state has
 * its own set. If a state is found again with a smaller set, the actions that are no longer in it are explored as well. No state is missed,
 * in any order of exploration.
 *
 * P. Godefroid, _Partial-Order Methods for the Verification of Concurrent Systems_, 1996, chapter 5.
 */
export class SleepSets<State, Action> {
  private readonly numbers = new Map<StateKey, number>()
  private readonly actions: Action[] = []
  /** The sleep sets that are not empty, by state. */
  private readonly asleep = new Map<number, ActionIndexes>()
  /** For each state that must be expanded again, the actions that were skipped earlier but have since left its sleep set. */
  private readonly again = new Map<number, Set<number>>()
  /** 1 for each state that has been expanded. */
  private readonly expanded = new GrowableInt32Array()
  /** The sleep set of the current state, followed by the actions taken from it in this expansion. */
  private sleeping: number[] = []
  private slept = 0
  private todo: ReadonlySet<number> | undefined
  /** For each action, the number (`round`) of the last state expansion that offered it. Detects an action offered twice by one state. */
  private readonly seen: number[] = []
  private round = 0
  private kept = 0

  constructor(private readonly model: Model<State, Action>) {}

  /** Starts to expand a state. The following calls of `take` refer to this state. */
  enter(index: number): void {
    this.sleeping = [...(this.asleep.get(index) ?? EMPTY_SLEEP_SET)]
    this.slept = this.sleeping.length
    this.todo = this.again.get(index)
    this.again.delete(index)
    this.expanded.set(index, 1)
    this.round++
  }

  /** Returns the sleep set of the state to which an action leads; undefined if the action can be skipped. */
  take(action: Action): ActionIndexes | undefined {
    const taken = this.numberOf(action)
    if (this.seen[taken] === this.round)
      throw new TypeError(
        `the model "${this.model.name}" takes the action ${String(getActionKey(this.model, action))} twice from one state: reduction needs actions that lead to one state each`,
      )
    this.seen[taken] = this.round
    if (this.todo !== undefined && !this.todo.has(taken)) return undefined
    for (let i = 0; i < this.slept; i++) if (this.sleeping[i] === taken) return undefined
    const passed = this.sleeping.filter((other) => this.commutes(this.actions[other], action))
    this.sleeping.push(taken)
    return passed
  }

  private commutes(one: Action, other: Action): boolean {
    const answer: unknown = this.model.independent!(one, other)
    return typeof answer === 'boolean'
      ? answer
      : readModelResult(`independent of the model ${this.model.name}`, () => interpretAsBoolean(answer))
  }

  /** Adds a new state with its sleep set. */
  begin(index: number, passed: ActionIndexes): void {
    this.keep(index, passed)
  }

  /** Handles a state that was found again. Returns whether it must be explored again. */
  revisit(index: number, passed: ActionIndexes): boolean {
    const before = this.asleep.get(index)
    if (before === undefined) return false
    const woken = before.filter((action) => !passed.includes(action))
    if (woken.length === 0) return false
    this.keep(
      index,
      before.filter((action) => passed.includes(action)),
    )
    if (this.expanded.get(index) !== 1) return false
    const pending = this.again.get(index)
    if (pending === undefined) this.again.set(index, new Set(woken))
    else for (const action of woken) pending.add(action)
    return pending === undefined
  }

  /** Returns an action's index, and assigns one if the action is new. */
  numberOf(action: Action): number {
    const key = getActionKey(this.model, action)
    let number = this.numbers.get(key)
    if (number === undefined) {
      number = this.actions.push(action) - 1
      this.numbers.set(key, number)
    }
    return number
  }

  /** The estimated memory of the sets, in bytes. */
  get bytes(): number {
    return (
      (this.asleep.size + 2 * this.actions.length + 2 * this.again.size) * BYTES_PER_SET +
      this.kept * BYTES_PER_ACTION +
      this.expanded.bytes
    )
  }

  private keep(index: number, actions: ActionIndexes): void {
    this.kept += actions.length - (this.asleep.get(index)?.length ?? 0)
    // The copy has no spare capacity.
    if (actions.length > 0) this.asleep.set(index, actions.slice())
    else this.asleep.delete(index)
  }
}
