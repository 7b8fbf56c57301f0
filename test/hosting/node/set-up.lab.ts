import { type Check, run, type RunResult, type Scenario, scenario, type Servers } from 'seedbed'

/** Returns a scenario, and a function that runs a seed and returns what the program `app` exports as `seen`. */
export function watching(servers: Servers): {
  readonly watched: Scenario
  readonly seen: (seed: number) => Promise<{ readonly seen: any; readonly result: RunResult }>
} {
  let seen: unknown
  const reads: Check = {
    name: 'reads',
    monitor: () => ({
      changed({ id, process }) {
        if (id === 'app') seen = (process as { exports?: { seen?: unknown } } | null)?.exports?.seen ?? seen
        return undefined
      },
    }),
  }
  const watched = scenario({ name: 'set-up', servers, duration: 1000, checks: [reads] })
  return {
    watched,
    async seen(seed) {
      seen = undefined
      const result = await run(watched, { seed })
      return { seen, result }
    },
  }
}
