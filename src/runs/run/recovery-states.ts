/** Describes the clients and servers of a system that has not recovered. */
import type { RecoveryRequest, ServerState } from '../../checks/check/index.js'
import type { HistoryRecorder } from '../../checks/history/index.js'
import type { Injector } from '../../engine/faults/index.js'
import { findThrowLocation } from '../../engine/input/index.js'
import { getNodeState, isReportedLeader } from '../../engine/kernel/member-state.js'
import { toMillis } from '../../engine/kernel/time.js'
import type { World } from '../../engine/kernel/world.js'
import { type ScenarioOptions, serverIds } from '../scenario/index.js'

interface Site {
  readonly world: World
  readonly parts: ScenarioOptions
  readonly injector: Injector
  readonly history: HistoryRecorder
}

/**
 * Returns a client's last operation, for the report. The history lists client `c1` as `c1.1`, `c1.2`, … after operations with unknown
 * outcome, so that suffix is ignored.
 */
export function describeLastRequest(
  { world, history }: Site,
  id: string,
  from: number,
): Omit<RecoveryRequest, 'client' | 'asked'> {
  const attempts = history
    .operations()
    .filter(({ process, completed = from }) => completed >= from && String(process).split('.')[0] === id)
  const operation = attempts.at(-1)
  const error: unknown = attempts.findLast(
    ({ outcome, output }) => outcome !== 'ok' && output !== undefined,
  )?.output
  const node = world.nodeNamed(id)
  const contacted = world.nodes[node.contacted]?.id
  const hasReturned = node.ignoredResult && operation !== undefined && operation.outcome === undefined
  return {
    ...(operation && { operation, attempts: attempts.length }),
    ...(error !== undefined && { error }),
    ...(contacted !== undefined && { contacted }),
    ...(hasReturned && { returned: { place: findThrowLocation(node.firstRequest)?.place } }),
  }
}

export function listServerStates({ parts, world, injector }: Site, core: readonly string[]): ServerState[] {
  return serverIds(parts).map((id) => {
    const { up, process, env, stopped } = world.nodeNamed(id)
    const isRemoved = injector.removed.includes(id)
    const state = {
      id,
      up,
      inCore: core.includes(id),
      leads: isReportedLeader(getNodeState({ process, env })),
      ...(isRemoved && { isRemoved }),
    }
    return up || stopped === null ? state : { ...state, stopped: stopped.why, since: toMillis(stopped.at) }
  })
}
