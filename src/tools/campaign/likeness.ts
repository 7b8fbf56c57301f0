/** Tells whether a scenario that another thread has loaded is the one that a test was given. Its source text cannot, because test runners compile it. */
import { OuterState } from '../../runs/search/verify/outer-state.js'
import type { Code } from './code.js'

/** Returns the declared parts of a scenario as a text. */
export function outlineOf({ scenario, parameters }: Code): string {
  const { servers, clients, duration, checks, sometimes = [] } = scenario.options(parameters)
  const names = [...checks, ...sometimes].map(({ name }) => name)
  return JSON.stringify([scenario.name, scenario.parameters, servers.count, clients?.count, duration, names])
}

/** The values that a scenario's functions can reach, by the names of their variables and fields. */
export type Settings = ReadonlyMap<string, readonly unknown[]>

/** Returns the current settings; undefined if the host cannot determine them. */
export function settingsOf({ scenario, parameters }: Code): Settings | undefined {
  // The state of the scenario itself is that before its first campaign.
  const values = OuterState.of({ ...scenario }, parameters)?.values()
  const settings = new Map<string, unknown[]>()
  for (const [name, value] of values ?? []) settings.set(name, [...new Set(settings.get(name)).add(value)])
  return values && settings
}

/** Returns a name that has other values in two threads. Compilers add and rename variables, so only names in both count. */
export function differingSetting(here: Settings, there: Settings): string | undefined {
  const isWithin = (some: readonly unknown[], all: readonly unknown[]): boolean =>
    some.every((value) => all.includes(value))
  for (const [name, values] of here) {
    const others = there.get(name) ?? []
    if (!isWithin(values, others) && !isWithin(others, values)) return name
  }
  return undefined
}
