/** Measures what it costs that each member loads its own packages. Only a hint on stderr depends on these times. */
import { performance } from 'node:perf_hooks'
import { outsideHandlers } from '../../../engine/kernel/guard/index.js'

/** The saving and its share of a test from which a hint is worth reading. A shared package costs a few extra runs, which test for shared state. */
const MIN_SAVING_MS = 2000
const MIN_SAVING_SHARE = 1 / 6
/** The share of the saving from which a package is named. */
const MIN_PACKAGE_SHARE = 1 / 10

/** For each running test: the time by specifier, ms. */
const measurements = new Set<Map<string, number>>()

const now = (): number => outsideHandlers(() => performance.now())

/** Calls `work`, and divides its time among the packages that cause it. */
export function chargePackages(specifiers: readonly string[], work: () => void): void {
  if (specifiers.length === 0 || measurements.size === 0) return work()
  const begun = now()
  work()
  const ms = (now() - begun) / specifiers.length
  // The first load also compiles the package, so it does not count.
  for (const times of measurements)
    for (const name of specifiers) times.set(name, times.has(name) ? times.get(name)! + ms : 0)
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

const sum = (times: readonly (readonly [string, number])[]): number =>
  times.reduce((all, [, ms]) => all + ms, 0)

const toIdentifier = (specifier: string): string =>
  specifier.replace(/^[^a-z]+/i, '').replace(/\W+(.?)/g, (_, next: string) => next.toUpperCase())

export function formatLoadingHint(times: ReadonlyMap<string, number>, totalMs: number): string | undefined {
  const least = MIN_PACKAGE_SHARE * sum([...times])
  const costly = [...times].filter(([, ms]) => ms >= least).sort((a, b) => b[1] - a[1])
  const saving = sum(costly)
  if (saving < Math.max(MIN_SAVING_MS, MIN_SAVING_SHARE * totalMs)) return undefined
  const specifiers = costly.map(([specifier]) => specifier)
  const imports = specifiers.map((one) => `import * as ${toIdentifier(one)} from '${one}'`)
  const entries = specifiers.map((one) =>
    toIdentifier(one) === one ? one : `'${one}': ${toIdentifier(one)}`,
  )
  const [took, total] = [saving, totalMs].map((ms) => Math.round(ms / 1000))
  const [subject, object] = specifiers.length > 1 ? ['they keep', 'them'] : ['it keeps', 'it']
  return `each start of a member loads ${specifiers.join(' and ')} again. If ${subject} no state, share ${object} to save about ${took} of ${total} s, less the extra runs that test for shared state. After the import of seedbed/node, write: ${imports.join('; ')}; cluster(start, { replace: { ${entries.join(', ')} } })`
}
