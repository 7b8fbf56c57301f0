import {
  InputError,
  invalidValue,
  findSimilarWord,
  rejectUnknownFields,
  unknownWord,
} from '../../../engine/input/index.js'
import type { ClientFactory, NodeId, ProcessFactory } from '../../../engine/kernel/index.js'
import type { Ghosts, WorldProperty, WorldView } from './world-state.js'
import type { TimerLimits } from './local-steps.js'
import { type Gap } from '../../../engine/input/gap.js'

/** The number of times that a timer may expire: a number for each node, a number for the whole world, or both. @public */
export type TimerBudget = number | { readonly each?: number; readonly total?: number }

/** The faults that may happen, and how often. Faults that are not listed do not happen. @public */
export interface WorldBudgets {
  /**
   * The number of messages that may be lost. A message that is never delivered is equivalent to a lost one, so 0 is enough for safety
   * properties.
   */
  readonly loss?: number
  /** The number of times that a delivered message may stay in flight, to be delivered again. */
  readonly duplication?: number
  /** The number of times that servers may crash. A server may restart at any time, with the flushed contents of its disk. */
  readonly crashes?: number
  /** Whether a crash may also happen in the middle of a handler, between two sends, writes or flushes. Default: false. */
  readonly betweenEffects?: boolean
  /**
   * The number of times that each named timer may expire. A name such as `branch/*` limits all timers with that prefix together. An active
   * timer may expire at any time; each timer that is set needs a budget, which may be 0.
   */
  readonly timers?: Readonly<Record<string, TimerBudget>>
}

/** The options of `worldModel`. @public */
export interface WorldModelOptions<G = any> {
  readonly name: string
  /** The servers: nodes n1, n2, … */
  readonly servers: { readonly count: number; readonly process: ProcessFactory }
  /** The clients: nodes c1, c2, …, each with its operations, in order. */
  readonly clients?: {
    readonly process: ProcessFactory | ClientFactory
    readonly operations: readonly (readonly unknown[])[]
    /**
     * The time at which a client starts its next operation: at any time after the last one has ended, or immediately, in the same step.
     * Default: any time.
     */
    readonly pace?: 'any time' | 'at once'
  }
  /**
   * `multiset`: each message in flight is delivered once. `set`: messages stay in flight, and are delivered any number of times. Default:
   * multiset.
   */
  readonly network?: 'multiset' | 'set'
  /**
   * `asynchronous`: a timer may expire before an old message arrives. `synchronous`: every message is faster than any timer, so that timers
   * expire only after all messages have arrived. Messages to nodes that are down, or without any effect, are gone by then. Default:
   * asynchronous.
   */
  readonly timing?: 'asynchronous' | 'synchronous'
  readonly budgets?: WorldBudgets
  /** The possible results in [0, 1) of a draw from a random stream; each is explored. Default: drawing is rejected. */
  readonly random?: readonly number[]
  /** The time that clocks show, ms. Default: reading a clock is rejected. */
  readonly now?: number
  /** Whether the history of client operations is part of each state, so that properties can check it. Default: true. */
  readonly history?: boolean
  readonly ghosts?: Ghosts<G>
  readonly properties: readonly WorldProperty<G>[]
  /**
   * Groups of servers that differ only in their names. No process or ghost variable may compare these names or depend on their order, and
   * the order in which messages are sent must have no effect. Used if symmetry is requested.
   */
  readonly interchangeable?: readonly (readonly NodeId[])[]
  /** Bounds the search: if it returns false, the state is counted, but its successors are not explored. Default: true for all states. */
  readonly within?: (world: WorldView<G>) => boolean
  /** The gaps that are intended, each as `'code:subject'`. Default: none. */
  readonly untested?: readonly string[]
}

/** Validates the options of `worldModel`. @throws InputError naming the field, the value found and the allowed values */
export function checkWorldOptions(options: WorldModelOptions): void {
  checkSpelling(options)
  const { servers, budgets = {}, random = [], timing, network } = options
  if (!(Number.isInteger(servers.count) && servers.count > 0))
    throw invalidValue('servers.count', 'a positive integer', servers.count)
  if (timing === 'synchronous' && network === 'set')
    throw new InputError(
      'timing',
      `"synchronous" requires the network "multiset", because messages stay in flight forever in a "set"`,
    )
  const { loss, duplication, crashes, timers = {} } = budgets
  checkCounts('budgets', { loss, duplication, crashes })
  for (const [name, budget] of Object.entries(timers)) {
    if (typeof budget === 'number') checkCounts('budgets.timers', { [name]: budget })
    else {
      rejectUnknownFields(`budgets.timers.${name}`, budget, { each: true, total: true })
      checkCounts(`budgets.timers.${name}`, budget)
    }
  }
  random.forEach((number, i) => {
    if (!(number >= 0 && number < 1)) throw invalidValue(`random[${i}]`, 'a number in [0, 1)', number)
  })
}

const WORLD_OPTION_KEYS: Record<keyof WorldModelOptions, true> = {
  name: true,
  servers: true,
  clients: true,
  network: true,
  timing: true,
  budgets: true,
  random: true,
  now: true,
  history: true,
  ghosts: true,
  properties: true,
  interchangeable: true,
  within: true,
  untested: true,
}

const BUDGET_KEYS: Record<keyof WorldBudgets, true> = {
  loss: true,
  duplication: true,
  crashes: true,
  betweenEffects: true,
  timers: true,
}

/** Rejects unknown options and values. A typo would omit transitions, and the exploration would pass without them. */
function checkSpelling(options: WorldModelOptions): void {
  rejectUnknownFields('worldModel', options, WORLD_OPTION_KEYS)
  const { budgets = {}, network, timing, clients } = options
  rejectUnknownFields('budgets', budgets, BUDGET_KEYS)
  const choices: [field: string, found: string | undefined, allowed: string[]][] = [
    ['network', network, ['multiset', 'set']],
    ['timing', timing, ['asynchronous', 'synchronous']],
    ['clients.pace', clients?.pace, ['any time', 'at once']],
  ]
  for (const [field, found, allowed] of choices)
    if (found !== undefined && !allowed.includes(found)) throw unknownWord(field, found, allowed)
}

function checkCounts(field: string, counts: Readonly<Record<string, number | undefined>>): void {
  for (const [name, count] of Object.entries(counts))
    if (count !== undefined && !(Number.isInteger(count) && count >= 0))
      throw invalidValue(`${field}.${name}`, 'a non-negative integer', count)
}

/** The positions of the loss, duplication and crash counters in `WorldState.spent`. */
export const LOSS_BUDGET = 0
export const DUPLICATION_BUDGET = 1
export const CRASH_BUDGET = 2
const FIRST_TIMER_BUDGET = 3

/** The limits on losses, duplicates, crashes and timer expirations in a world model. */
export class Budgets {
  readonly betweenEffects: boolean
  readonly timers: TimerLimits
  readonly nothingSpent: readonly number[]
  private readonly limits: readonly number[]
  private readonly known = new Map<string, number>()
  private readonly names: readonly string[]

  constructor({ loss = 0, duplication = 0, crashes = 0, betweenEffects = false, timers = {} }: WorldBudgets) {
    const names = (this.names = Object.keys(timers).sort())
    const each = (name: string): number => {
      const budget = timers[name]
      return typeof budget === 'number' ? budget : (budget.each ?? Infinity)
    }
    const total = (name: string): number => {
      const budget = timers[name]
      return typeof budget === 'number' ? Infinity : (budget.total ?? Infinity)
    }
    this.betweenEffects = betweenEffects
    this.timers = { each: names.map(each), of: (timer) => this.budgetOf(names, timer) }
    this.limits = [loss, duplication, crashes, ...names.map(total)]
    this.nothingSpent = this.limits.map(() => 0)
  }

  /** Returns the position in `WorldState.spent` that counts this timer's firings at all nodes. */
  timer(name: string): number {
    return FIRST_TIMER_BUDGET + this.timers.of(name)
  }

  /**
   * Returns the index of the budget for a timer: an exact name match, or else the longest matching pattern such as `branch/*`; -1 for none.
   */
  private budgetOf(names: readonly string[], timer: string): number {
    let found = this.known.get(timer)
    if (found === undefined) {
      found = names.indexOf(timer)
      names.forEach((name, i) => {
        const begins = name.endsWith('*') && timer.startsWith(name.slice(0, -1))
        if (begins && (found! < 0 || (names[found!] !== timer && name.length > names[found!].length)))
          found = i
      })
      this.known.set(timer, found)
    }
    return found
  }

  /** @throws InputError if a timer budget is unused, while a timer with a similar name has no budget */
  assertNoneMisspelt(): void {
    const used = new Set(this.known.values())
    const without = [...this.known.keys()].filter((timer) => this.known.get(timer) === -1)
    const name = this.names.find((one, i) => !used.has(i) && findSimilarWord(one, without) !== undefined)
    if (name !== undefined)
      throw unknownWord('budgets.timers', name, without, 'a timer that a process has set')
  }

  /** Returns a gap for each timer that was active, and has no budget. */
  listGaps(): Gap[] {
    return [...this.known]
      .filter(([, budget]) => budget === -1)
      .map(([name]) => ({
        code: 'timer-never-fires',
        subject: name,
        message: `the timer "${name}" has no budget, so it never fires. Give it a number in budgets.timers, or 0 to leave it out`,
      }))
  }

  left(spent: readonly number[], budget: number): boolean {
    return spent[budget] < this.limits[budget]
  }

  /** Returns whether this budget has a finite limit for all nodes together. */
  isShared(budget: number): boolean {
    return this.limits[budget] !== Infinity
  }

  /** Returns the usage counters with this budget's counter incremented. Unlimited budgets are not counted. */
  spend(spent: readonly number[], budget: number): readonly number[] {
    if (!this.isShared(budget)) return spent
    return spent.map((count, i) => (i === budget ? count + 1 : count))
  }
}
