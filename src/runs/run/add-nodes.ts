import type { Fault } from '../../engine/faults/index.js'
import type { RandomStreams } from '../../engine/kernel/index.js'
import { toMillis } from '../../engine/kernel/time.js'
import { twinOf } from '../../engine/kernel/twins.js'
import type { World } from '../../engine/kernel/world.js'
import { samplerOf } from '../../engine/network/index.js'
import { SimulatedDisk } from '../../engine/storage/index.js'
import { clientIds, type ScenarioOptions, serverIds } from '../scenario/index.js'
import { addRefusal } from '../scenario/node-refusals.js'
import { storeSetUpState, type SetUpResults } from '../scenario/set-up.js'
import { GLOBALS_ISOLATION_KEY } from '../../engine/kernel/member-state.js'
import type { SimulationOptions } from './simulation-options.js'

/**
 * Adds the servers and clients of a scenario to the simulation. Returns their disks.
 *
 * @param faults - determine which nodes get a twin (a second instance with the same name). A scripted test may ask for a twin at any time,
 * so there all servers get one if the fault model allows twins
 */
export function addNodes(
  world: World,
  streams: RandomStreams,
  parts: ScenarioOptions,
  faults: readonly Fault[],
  beginning: SetUpResults | undefined,
): Map<string, SimulatedDisk> {
  const doubled = new Set(faults.flatMap((fault) => (fault.fault === 'twins' ? fault.node : [])))
  if (parts.story && parts.faultModel?.survives.includes('twins'))
    for (const id of serverIds(parts)) doubled.add(id)
  const disks = new Map<string, SimulatedDisk>()
  const diskOf = (id: string): SimulatedDisk => {
    const sampler = parts.disk?.flush && samplerOf(parts.disk.flush)
    const flush = sampler && (() => toMillis(sampler(streams.get(`disk/${id}/flush`).next())))
    const disk = new SimulatedDisk(streams.get(`disk/${id}`), flush)
    disks.set(id, disk)
    return disk
  }
  const add = (id: string, role: string, process: ScenarioOptions['servers']['process']): void => {
    const node = world.addNode(id, role, process, diskOf(id))
    const prepared = beginning?.get(id)
    if (prepared !== undefined) {
      disks.get(id)!.fill(prepared.files)
      storeSetUpState(node, { isRunning: false, saved: prepared.saved })
      for (const refusal of prepared.refusals) addRefusal(node.belongings, refusal)
    }
    if (doubled.has(id)) world.addTwin(id, diskOf(twinOf(id)))
  }
  for (const id of serverIds(parts)) add(id, 'server', parts.servers.process)
  if (parts.clients) for (const id of clientIds(parts)) add(id, 'client', parts.clients.process)
  return disks
}

/** Returns whether a scenario excludes `partial-write`, and so relies on ext4's protection of renames. */
function excludesPartialWrites(parts: ScenarioOptions): boolean {
  const { faults } = parts.story?.replaced ?? parts
  const nemeses = typeof faults === 'function' ? (faults.builtIn ?? []) : []
  return (
    parts.faultModel?.survives.includes('partial-write') === false ||
    (nemeses.length > 0 &&
      nemeses.every(({ except = [] }) => except.includes('partial-write') || except.includes('disks')))
  )
}

/** Gives the disks the model of files with which the plan was made. */
export function applyFileModel(
  disks: Iterable<SimulatedDisk>,
  { nodeDefaults, legacy }: World,
  parts: ScenarioOptions,
): void {
  const protectsRenames =
    !legacy.has('unprotected-renames') && (nodeDefaults?.protectsRenames ?? excludesPartialWrites(parts))
  for (const { fileSystem: files } of disks) {
    files.protectsRenames = protectsRenames
    files.isSimple = legacy.has('simple-files')
  }
}

export function attachGlobalsTracking(world: World, { globalsUse }: SimulationOptions): void {
  if (globalsUse === undefined) return
  const afterBatch = (): void => globalsUse.afterBatch?.()
  world.afterBatch = afterBatch
  for (const node of world.nodes)
    node.belongings.set(GLOBALS_ISOLATION_KEY, Object.assign(globalsUse, { release() {} }))
}
