import type { RacesOptions } from 'seedbed/races'

/**
 * Returns options that end a search after its first suspect, which is still confirmed. A search without a suspect runs to its end.
 *
 * @param tasks - the least number of tasks to carry out. A search begins with one for each route that writes
 */
export function untilFound(tasks = 0): RacesOptions {
  const controller = new AbortController()
  return {
    signal: controller.signal,
    onProgress({ suspects, done }) {
      // The task that is reported here still runs.
      if (suspects > 0 && done + 1 >= tasks) controller.abort()
    },
  }
}
