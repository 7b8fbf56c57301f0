/** Measures how long members take to load packages. Only a hint on stderr depends on these times. */
import { performance } from 'node:perf_hooks'
import { outsideHandlers } from '../../../engine/kernel/guard/index.js'

/** The time and the share of a test from which loading is worth a hint. */
const MIN_LOADING_MS = 2000
const MIN_LOADING_SHARE = 1 / 3

/** For each running test: the time by specifier, ms. */
const measurements = new Set<Map<string, number>>()

const now = (): number => outsideHandlers(() => performance.now())

export function timeLoading(specifier: string, load: () => void): void {
  const begun = now()
  load()
  const ms = now() - begun
  // The first load also compiles the package, so it does not count.
  for (const times of measurements)
    times.set(specifier, times.has(specifier) ? times.get(specifier)! + ms : 0)
}

/** Starts a measurement. The returned function ends it, and returns the hint, if any. */
export function measureLoading(): () => string | undefined {
  const times = new Map<string, number>()
  const begun = now()
  measurements.add(times)
  return () => {
    measurements.delete(times)
    return formatLoadingHint(times, now() - begun)
  }
}

export function formatLoadingHint(times: ReadonlyMap<string, number>, totalMs: number): string | undefined {
  const sum = [...times.values()].reduce((a, b) => a + b, 0)
  if (sum < Math.max(MIN_LOADING_MS, MIN_LOADING_SHARE * totalMs)) return undefined
  const [[specifier, ms]] = [...times].sort((a, b) => b[1] - a[1])
  const name = specifier.replace(/^[^a-z]+/i, '').replace(/\W+(.?)/g, (_, next: string) => next.toUpperCase())
  const entry = name === specifier ? name : `'${specifier}': ${name}`
  return `loading ${specifier} at each start of a member took ${Math.round((100 * ms) / totalMs)} % of the time. If it keeps no state, share it: import * as ${name} from '${specifier}', and cluster(start, { replace: { ${entry} } })`
}
