import { withCode } from '../../engine/input/index.js'
import type { SimNode } from '../../engine/kernel/index.js'
import type { ScenarioOptions } from '../scenario/index.js'
import type { Plan } from './plan.js'
import type { RunResult } from './run-result.js'
import type { Monitors } from './monitors.js'

/** Returns the date at which programs see a run begin, if the plan or the scenario contains one. */
export function getStartDate(parts: ScenarioOptions, plan: Plan): string | undefined {
  const startDate = plan.startDate ?? parts.startDate
  return typeof startDate === 'string' ? startDate : undefined
}

/** Returns the facts about hosted programs that the result of a run contains. Time zones matter only if the run has a start date. */
export function collectProgramInfo(
  nodes: readonly SimNode[],
  startDate: string | undefined,
): Pick<RunResult, 'startDate' | 'timeZones' | 'longTimers' | 'loadedModules'> & Pick<Plan, 'nodeDefaults'> {
  const timeZones: Record<string, string> = {}
  const longTimers: Record<string, boolean> = {}
  let loadedModules = 0
  let nodeDefaults: Plan['nodeDefaults']
  for (const { id, lastEnv, incarnation } of nodes) {
    const { timeZone, longTimers: own = [], loadedModules: ofStart = 0 } = lastEnv?.host ?? {}
    nodeDefaults ??= lastEnv?.host?.nodeDefaults
    loadedModules += incarnation * ofStart
    if (timeZone !== undefined) timeZones[id] = timeZone
    for (const [timer, fired] of own) longTimers[`${timer} of ${id}`] = fired
  }
  return {
    ...(startDate !== undefined && { startDate, timeZones }),
    ...(Object.keys(longTimers).length > 0 && { longTimers }),
    ...(loadedModules > 0 && { loadedModules }),
    ...(nodeDefaults && { nodeDefaults }),
  }
}

/** Returns whether a run used real installed servers. If one behaved nondeterministically, `doubted` replaces the violations, which would not replay. */
export function assessRealServers(
  nodes: readonly SimNode[],
  { violations, storyWarnings: ofStory }: Monitors,
): {
  readonly hasRealServers: boolean
  readonly doubted?: Pick<RunResult, 'violations' | 'undecided'>
} {
  const all = nodes.flatMap(({ belongings }) => [...belongings.values()])
  const inaccuracies = all.flatMap((one) => one.$inaccuracy ?? [])
  const replayWarnings = inaccuracies.map((text) => withCode('persist-cannot-replay', text))
  for (const warning of [...replayWarnings, ...all.flatMap((one) => one.$warning ?? [])])
    ofStory.doubts.add(warning)
  const [reason] = [
    ...all.flatMap((one) => one.doubt?.() ?? []),
    ...violations.flatMap(({ check }) =>
      inaccuracies.map((text) => `${check} has failed, perhaps only because ${text}`),
    ),
  ]
  const hasRealServers = all.some(({ hasRealFiles }) => hasRealFiles)
  return { hasRealServers, ...(reason !== undefined && { doubted: { violations: [], undecided: [reason] } }) }
}

/** Names the source of an error. For a hosted program, it names only the node, because the author wrote no handlers. */
export const describeThrower = ({ id, lastEnv }: SimNode): string =>
  lastEnv?.host ? id : `a handler of ${id}`
