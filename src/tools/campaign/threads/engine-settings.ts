/** Settings of the JavaScript engine that save CPU time. They were measured with Node 20, so flags of later versions are left as they are. */

function setFlags(...flags: string[]): void {
  if (!process.versions.node.startsWith('20.')) return
  for (const flag of flags) process.getBuiltinModule('node:v8').setFlagsFromString(flag)
}

/**
 * Lets the engine wait about nine times longer before it optimises a function. This saves a sixth of the CPU time of a single run. Use it only
 * for short work: the runs of a long campaign become 6 % slower.
 */
export const optimiseLater = (): void => setFlags('--interrupt-budget=600000')

/** Halves the work of the engine's own threads in a long campaign of a protocol. Other cores are better used for more seeds. */
export const saveBackgroundWork = (): void =>
  setFlags('--max-inlined-bytecode-size-cumulative=250', '--no-parallel-scavenge')

/** The limits of threads that run seeds. Most objects live until their run ends, so with more room they die before they are copied. */
export const resourceLimits = { maxYoungGenerationSizeMb: 192 }

/** The largest number of worker threads. */
export const MOST_WORKERS = 256
