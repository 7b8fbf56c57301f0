import { actingTurn } from '../../engine/kernel/active-turn.js'
import { addressOf, type Frame, parseReport } from './internals.js'
import type { GoModule } from './module.js'
import { ownFrame, tracebackOf } from './panics.js'

/** The steps that a program may take before it has to ask for more. */
const BATCH = 100_000
/** The steps that a system call costs: one that reads the clock, yields or polls, and one that uses a file, a socket or a stream. */
const SYSTEM_CALL = { light: 400, heavy: 3_000 }
const LIGHT =
  /^(clock_time_get|sched_yield|poll_oneoff|random_get|points_to_examine|delay_at|delay_at_line|goroutine_ends)$/
/** The most lines between the head of a loop and its first call, if the head is to be named. */
const NEAR = 4
/** The part of the limit, after it, in which each step is examined to find the loop. */
const EXAMINED = 0.005

/** The most steps that are examined at the end of a budget. */
const EXAMINED_OF_BUDGET = 1e6

/** A limit for the steps of a whole run, which replaces the limit between two waits. */
export interface Budget {
  readonly steps: number
  /** The steps of all processes before each was last idle. */
  earlier: number
  /** @param loop - the place of a loop, if the program has not been idle for half of its steps */
  exhausted(loop: readonly Frame[] | undefined): never
}

/** The code that has run after the limit. */
interface Examined {
  /** The places, by function. */
  readonly places: Map<number, Set<number>>
  /** The return addresses of calls. */
  readonly calls: Set<number>
  /** The count at which the program is stopped. */
  readonly until: number
}

/**
 * Counts the steps of a Go program since it was last idle, and stops it if they are too many. The count can span events, because virtual
 * time passes for a program that yields or reads the clock in a loop.
 */
export class GoSteps {
  private spent = 0
  private granted = 0
  private examined: Examined | undefined

  /** @param caller - returns the return address of the function that has just been called */
  constructor(
    private readonly module: GoModule,
    private readonly caller: () => number,
    private readonly budget?: Budget,
  ) {}

  waited(): void {
    if (this.budget) this.budget.earlier += this.spent
    this.spent = 0
    this.examined = undefined
  }

  /** Returns the function that counts a system call with this name. */
  counterOf(name: string): () => void {
    const cost = LIGHT.test(name) ? SYSTEM_CALL.light : SYSTEM_CALL.heavy
    return () => void (this.spent += cost)
  }

  /** Returns the number of steps that the program may take next, or stops it. */
  readonly refill = (position: number, place: number): number => {
    const { steps } = actingTurn()!
    const { budget } = this
    const window = budget ? EXAMINED_OF_BUDGET : Math.ceil(steps.limit * EXAMINED)
    this.spent += this.granted
    if (this.spent <= (budget ? budget.steps - budget.earlier : steps.limit))
      return (this.granted = Math.min(BATCH, window))
    if (budget && this.spent < budget.earlier) budget.exhausted(undefined)
    const { places, calls, until } = (this.examined ??= {
      places: new Map<number, Set<number>>(),
      calls: new Set<number>(),
      until: this.spent + window,
    })
    if (this.spent > until) {
      const loop = this.loopAmong(places, calls)
      budget?.exhausted(loop)
      steps.stop(loop.map(({ name, file, line }) => `    at ${name} (${file}:${line}:1)`))
    }
    if (!places.has(position)) places.set(position, new Set())
    places.get(position)!.add(place)
    if (place === 0) calls.add(this.caller())
    return (this.granted = 1)
  }

  /** Returns the first line that repeats in the function that runs but is never called. If that is one of Go's own, it returns a line that it calls. */
  private loopAmong(places: ReadonlyMap<number, ReadonlySet<number>>, calls: ReadonlySet<number>): Frame[] {
    const { module } = this
    if (!module.hasOverlay) return []
    const framesAt = (addresses: number[]): Frame[] => parseReport(tracebackOf(module, addresses)).frames
    const all = [...places.keys()].sort((a, b) => a - b)
    for (const functions of [all.filter((one) => !places.get(one)!.has(0)), all]) {
      const [own] = ownFrame(module, framesAt(functions.map((one) => addressOf(one, 0))))
      if (own === undefined) continue
      // Inlined functions have other names.
      const linesAt = (addresses: number[]): Frame[] =>
        framesAt(addresses)
          .filter(({ name }) => name === own.name)
          .sort((a, b) => a.line - b.line)
      const jumps = linesAt(
        functions.flatMap((one) => [...places.get(one)!].map((place) => addressOf(one, place))),
      )
      const call = linesAt([...calls].filter(Boolean)).at(0)
      // The target of a jump may have the line of unrelated code. The line of a call is exact.
      const isNear = ({ line }: Frame): boolean =>
        call === undefined || (line <= call.line && line >= call.line - NEAR)
      return [jumps.find(isNear) ?? call ?? own]
    }
    return []
  }
}
