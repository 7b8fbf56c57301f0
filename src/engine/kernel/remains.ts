import { NONE } from './observer.js'
import { RandomStreams } from './random.js'

/** The number of errors after which code is taken for a retry loop. */
const ERRORS = 32
/** The number of uses after which the errors begin again, because some loops end only with an error. */
const PERIOD = 100_000

/**
 * Ends the code of a process that has caught the error of its crash. JavaScript cannot stop such code from outside. Each use of its environment
 * throws again, which unwinds most handlers. A retry loop ends only with success, so later uses seem to succeed and have no effect.
 * The same holds for code that acts outside of its handlers, whose first error has violated `determinism`.
 */
export class Remains {
  /** A stream that is no part of the run. */
  readonly random = new RandomStreams(0).get('crashed')
  private event = NONE
  private uses = 0

  /** Counts a use of the environment during an event, and returns whether it must throw. */
  throwsIn(event: number): boolean {
    if (event !== this.event) this.uses = 0
    this.event = event
    return this.uses++ % PERIOD < ERRORS
  }
}

/** Returns a promise that never settles. A shared one would keep all code that awaits it in memory. */
export function forever(): Promise<never> {
  return new Promise(() => undefined)
}
