import { getClusterMetadata } from '../../../engine/kernel/member-state.js'
import { getHosting } from '../../../runs/run/hosting.js'
import type { ScenarioOptions } from '../../../runs/scenario/index.js'

/** Returns whether `--plant` and `--lines` apply to a scenario. It needs processes or a cluster. */
export const canInstrument = (parts: ScenarioOptions): boolean =>
  !getHosting(parts).isIsolated || getClusterMetadata(parts.servers.process) !== undefined
