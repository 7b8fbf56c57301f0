import { actingTurn } from '../../../engine/kernel/index.js'
import { addressOf, type Frame, parseReport } from './internals.js'
import type { GoModule } from './module.js'
import { ownFrame, tracebackOf } from './panics.js'

/** The steps that a program may take before it has to ask for more. */
const BATCH = 100_000
/** The steps that a system call costs. */
const SYSTEM_CALL = 400
/** The part of the limit, after it, in which each step is examined to find the loop. */
const EXAMINED = 0.005

/**
 * Counts the steps of a Go program since it was last idle, and stops it if they are too many. The count can span events, because virtual
 * time passes for a program that yields or reads the clock in a loop.
 */
export class GoSteps {
  private spent = 0
  private granted = 0
  /** The places that have run after the limit, by function, and the count at which the program is stopped. */
  private examined: { readonly places: Map<number, Set<number>>; readonly until: number } | undefined

  constructor(private readonly module: GoModule) {}

  waited(): void {
    this.spent = 0
    this.examined = undefined
  }

  called(): void {
    this.spent += SYSTEM_CALL
  }

  /** Returns the number of steps that the program may take next, or stops it. */
  readonly refill = (position: number, place: number): number => {
    const { steps } = actingTurn()!
    const window = Math.ceil(steps.limit * EXAMINED)
    this.spent += this.granted
    if (this.spent <= steps.limit) return (this.granted = Math.min(BATCH, window))
    const { places, until } = (this.examined ??= {
      places: new Map<number, Set<number>>(),
      until: this.spent + window,
    })
    if (this.spent > until)
      steps.stop(this.loopAmong(places).map(({ name, file, line }) => `    at ${name} (${file}:${line}:1)`))
    if (!places.has(position)) places.set(position, new Set())
    places.get(position)!.add(place)
    return (this.granted = 1)
  }

  /** Returns the first line that repeats in the function that runs but is never called. If that is one of Go's own, it returns a line that it calls. */
  private loopAmong(places: ReadonlyMap<number, ReadonlySet<number>>): Frame[] {
    const { module } = this
    if (!module.hasOverlay) return []
    const framesAt = (addresses: number[]): Frame[] => parseReport(tracebackOf(module, addresses)).frames
    const all = [...places.keys()].sort((a, b) => a - b)
    for (const functions of [all.filter((one) => !places.get(one)!.has(0)), all]) {
      const [own] = ownFrame(module, framesAt(functions.map((one) => addressOf(one, 0))))
      if (own === undefined) continue
      const frames = framesAt(
        functions.flatMap((one) => [...places.get(one)!].map((place) => addressOf(one, place))),
      )
      // Inlined functions have other names.
      const [first = own] = frames.filter(({ name }) => name === own.name).sort((a, b) => a.line - b.line)
      return [first]
    }
    return []
  }
}
