/** Detects when a single event blocks a thread for minutes. The simulator itself can stop an endless loop only in instrumented code. */
import { getEnvironmentData, setEnvironmentData, type Worker } from 'node:worker_threads'
import { realInterval } from '../../system/real-interval.js'
import { advise } from '../../files/advise.js'

export const HEARTBEAT_KEY = 'seedbed.pulse'
/** The default of `SEEDBED_EVENT_TIMEOUT`, ms. */
const DEFAULT_EVENT_TIMEOUT_MS = 300_000
/** The number of progress polls per event timeout. Counting polls instead of time keeps a suspended process from timing out. */
export const POLLS_PER_TIMEOUT = 10

/** Returns the wall-clock timeout for a single event, ms. */
export function getEventTimeout(): number {
  const asked = Number(process.env.SEEDBED_EVENT_TIMEOUT)
  return asked >= 1 ? asked : DEFAULT_EVENT_TIMEOUT_MS
}

/** Returns the message for an event timeout. The caller prepends the seed. */
export const describeEventTimeout = (timeout: number): string =>
  `gets no verdict, because one event has not ended after ${timeout / 1000} s (SEEDBED_EVENT_TIMEOUT). Look for an endless loop or a regular expression that backtracks`

interface HeartbeatBuffers {
  /** The number of threads that have claimed a slot in `pulses`. */
  readonly taken: Int32Array
  /** Shared memory with two numbers per thread: its count of simulated events, and its current seed plus 1 (0 while no simulation runs). */
  readonly pulses: Float64Array
}

/**
 * Monitors the progress of the threads that are started next. Returns a function that stops monitoring.
 *
 * @param blocked - called once if a thread is blocked, with the seed and the start of an error message
 */
export function watchHeartbeats(threads: number, blocked: (seed: number, text: string) => void): () => void {
  const timeout = getEventTimeout()
  const pulses = new Float64Array(new SharedArrayBuffer(16 * threads))
  setEnvironmentData(HEARTBEAT_KEY, {
    taken: new Int32Array(new SharedArrayBuffer(4)),
    pulses,
  } satisfies HeartbeatBuffers)
  const seen = Array.from({ length: threads }, () => ({ events: 0, checks: 0 }))
  const stop = realInterval(() => {
    for (const [i, last] of seen.entries()) {
      const events = pulses[2 * i]
      const seed = pulses[2 * i + 1] - 1
      last.checks = seed >= 0 && events === last.events ? last.checks + 1 : 0
      last.events = events
      if (last.checks < POLLS_PER_TIMEOUT) continue
      stop()
      return blocked(seed, `seed ${seed} ${describeEventTimeout(timeout)}`)
    }
  }, timeout / POLLS_PER_TIMEOUT)
  return stop
}

/** Publishes this thread's event counter to the parent thread. */
export function shareHeartbeat(): void {
  const shared = getEnvironmentData(HEARTBEAT_KEY) as HeartbeatBuffers | undefined
  if (shared === undefined) return
  const at = 2 * Atomics.add(shared.taken, 0, 1)
  Object.defineProperty(globalThis, Symbol.for(HEARTBEAT_KEY), { value: shared.pulses.subarray(at, at + 2) })
}

/** Terminates blocked threads. It retries, because Node loses a termination request that arrives during a promise hook. */
export async function terminateThreads(
  threads: readonly (Pick<Worker, 'terminate'> & Partial<Worker>)[],
): Promise<void> {
  // Each call of `terminate` adds a listener.
  for (const thread of threads) thread.setMaxListeners?.(0)
  const end = (): Promise<unknown> => Promise.all(threads.map((thread) => thread.terminate()))
  const stop = realInterval(() => void end(), 20)
  await end()
  stop()
}

/** Returns advice on finding an endless event, for tests and commands that have no option `--seed`. */
export const describeHowToLocate = (seed: number | 'SEED'): string =>
  `if FILE exports the scenario, \`${advise.run('FILE', { seed })}\` shows its position`
