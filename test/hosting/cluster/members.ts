// Runs clusters whose members a function starts.
import { expect } from 'vitest'
import { at, run, scenario, type ScenarioOptions } from 'seedbed'
import { cluster, type ClusterMember } from 'seedbed/node'

type Parts = Partial<ScenarioOptions>
export type Start = (member: ClusterMember) => unknown

export const of = (servers: ScenarioOptions['servers'], parts: Parts = {}) =>
  scenario({ name: 'members', servers, duration: 1000, checks: [], ...parts })
export const ran = (servers: ScenarioOptions['servers'], parts?: Parts, seed = 0) =>
  run(of(servers, parts), { seed, trace: true, quiet: true })

/** Returns the data of all notes of a run that passes. */
export async function notesOf(servers: ScenarioOptions['servers'], parts?: Parts, seed = 0): Promise<any[]> {
  const { trace, violations, undecided } = await ran(servers, parts, seed)
  expect([...violations, ...undecided]).toEqual([])
  return [...trace!].flatMap(({ kind, payload }: any) =>
    kind === 'note' && !payload.kind.startsWith('seedbed/') ? [payload.data] : [],
  )
}
export const alone = (start: Start) => cluster(start, { count: 1 })
export const restart = (node = 'n1', time = 500) => ({ faults: [at(time).crash(node).lasting(10)] })
