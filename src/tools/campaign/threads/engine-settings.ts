/** V8 settings that save CPU time. They were measured with Node 20, so later versions keep their default flags. */

function setV8Flags(...flags: string[]): void {
  if (!process.versions.node.startsWith('20.')) return
  for (const flag of flags) process.getBuiltinModule('node:v8').setFlagsFromString(flag)
}

/**
 * Makes V8 wait about nine times longer before it optimises a function. This saves a sixth of the CPU time of a single run. Use it only
 * for short work: the runs of a long campaign become 6 % slower.
 */
export const delayV8Optimisation = (): void => setV8Flags('--interrupt-budget=600000')

/** Halves the work of V8's background threads in a long protocol campaign. The other cores are better used for more seeds. */
export const reduceV8BackgroundWork = (): void =>
  setV8Flags('--max-inlined-bytecode-size-cumulative=250', '--no-parallel-scavenge')

/**
 * Returns the heap limits of worker threads. Most objects live until their run ends, so a larger young generation avoids copying them. In a
 * small heap it must be small too: V8 collects the whole heap all the time if the young objects might not fit into the rest.
 */
export function getResourceLimits(): { maxYoungGenerationSizeMb: number } {
  const heapMb = process.getBuiltinModule('node:v8').getHeapStatistics().heap_size_limit / 2 ** 20
  return { maxYoungGenerationSizeMb: heapMb < 512 ? 48 : 192 }
}

/** The largest number of worker threads. */
export const MAX_WORKERS = 256
