import { NONE } from './observer.js'
import { RandomStreams } from './random.js'

/** How many `env` calls of a crashed process throw in a row. After that, it is assumed to be in a retry loop, and its calls seem to succeed. */
const MAX_CONSECUTIVE_THROWS = 32
/** After this many `env` calls by a crashed process, the calls start to throw again, because some loops exit only on an error. */
const ENV_CALLS_BEFORE_RETHROW = 100_000

/**
 * Stops a handler that keeps running after its node has crashed, because it caught the crash exception. At first, each `env` call throws
 * again, which unwinds most handlers. A retry loop exits only on success, so later calls seem to succeed but do nothing. Code that uses
 * `env` outside of its handlers is stopped in the same way, after its first use was reported as a `determinism` violation.
 */
export class CrashUnwinder {
  /** The dummy stream that `env.random` returns to a handler that keeps running after its node has crashed. It does not affect the run. */
  readonly random = new RandomStreams(0).get('crashed')
  private event = NONE
  private uses = 0

  /** Counts an `env` call by a crashed process during an event, and returns whether the call must throw rather than do nothing. */
  throwsIn(event: number): boolean {
    if (event !== this.event) this.uses = 0
    this.event = event
    return this.uses++ % ENV_CALLS_BEFORE_RETHROW < MAX_CONSECUTIVE_THROWS
  }
}

/** Returns a promise that never settles. A shared one would keep all code that awaits it in memory. */
export function waitForever(): Promise<never> {
  return new Promise(() => undefined)
}
