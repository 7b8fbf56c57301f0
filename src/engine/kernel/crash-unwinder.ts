import { NONE } from './observer.js'
import { RandomStreams } from './random.js'

/** The number of caught crash errors after which the code is assumed to be a retry loop. */
const MAX_CONSECUTIVE_THROWS = 32
/** The number of `env` calls after which they throw again, because some loops end only with an error. */
const THROW_CYCLE_LENGTH = 100_000

/**
 * Unwinds a handler that has caught its node's crash signal. JavaScript cannot stop such code from outside. Each `env` call throws again,
 * which unwinds most handlers. A retry loop ends only with success, so later calls seem to succeed and have no effect. The same applies to
 * code that uses `env` outside of its handlers, whose first error has violated `determinism`.
 */
export class CrashUnwinder {
  /** A random stream for crashed code. It does not affect the run. */
  readonly random = new RandomStreams(0).get('crashed')
  private event = NONE
  private uses = 0

  /** Counts a use of the environment during an event, and returns whether it must throw. */
  throwsIn(event: number): boolean {
    if (event !== this.event) this.uses = 0
    this.event = event
    return this.uses++ % THROW_CYCLE_LENGTH < MAX_CONSECUTIVE_THROWS
  }
}

/** Returns a promise that never settles. A shared one would keep all code that awaits it in memory. */
export function waitForever(): Promise<never> {
  return new Promise(() => undefined)
}
