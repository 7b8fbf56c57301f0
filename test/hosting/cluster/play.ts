import { type Check, run, scenario, type ScenarioOptions } from 'seedbed'

type Servers = ScenarioOptions['servers']
type Faults = NonNullable<ScenarioOptions['faults']>
type Parts = Partial<ScenarioOptions>

export const scenarioOf = (servers: Servers, faults: Faults = [], parts: Parts = {}) =>
  scenario({ name: 'lifecycle', servers, faults, duration: 2000, checks: [], ...parts })

/** Runs one seed, and adds the notes of the kind `log` to its result. */
export async function play(
  servers: Servers,
  faults: Faults,
  { checks = [], seed = 1, ...parts }: Parts & { seed?: number } = {},
) {
  const log: string[] = []
  const monitor: Check['monitor'] = () => ({
    noted: ({ id }, kind, text: string) => void (kind === 'log' && log.push(`${id} ${text}`)),
  })
  const logging = scenarioOf(servers, faults, { ...parts, checks: [...checks, { name: 'log', monitor }] })
  return { ...(await run(logging, { seed, quiet: true })), log }
}
