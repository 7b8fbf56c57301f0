/** The strategies that take seeds of a portfolio only if the servers write to their disks. */
import { defaultFaultModel, type FaultKind } from '../../../engine/faults/index.js'
import { getAllowedKinds } from '../../../engine/faults/nemesis.js'
import { RandomStreams } from '../../../engine/kernel/index.js'
import { getClusterMetadata } from '../../../engine/kernel/member-state.js'
import type { ScenarioOptions } from '../../scenario/index.js'
import { getHosting } from '../hosting.js'
import { getDeferrableNemeses } from '../live-faults.js'
import type { ScenarioInstance } from '../scenario-instance.js'
import { getTrialProfile } from '../trial-run.js'
import { createLiveStrategy } from './live.js'
import { addProbes } from './probing.js'
import type { Strategy } from './strategy.js'

export const blackoutsStrategy: Strategy = { ...createLiveStrategy('blackouts'), needsUsage: true }
export const fileCrashesStrategy: Strategy = { ...createLiveStrategy('file-crashes'), needsUsage: true }

const stuckDiskFaults = createLiveStrategy('stuck-disks')

/** In half of its runs, clients probe when another server has taken over. */
export const stuckDisksStrategy: Strategy = {
  name: 'stuck-disks',
  needsUsage: true,
  plan(seed, site) {
    const plan = stuckDiskFaults.plan(seed, site)
    const probes =
      !getHosting(site.parts).isIsolated && new RandomStreams(seed).get('plan/probes').chance(0.5)
    return probes ? addProbes(plan, site) : plan
  },
}

export const allows = (parts: ScenarioOptions, kind: FaultKind): boolean =>
  (parts.faultModel ?? defaultFaultModel).survives.includes(kind) &&
  getDeferrableNemeses(parts).some(({ options }) => getAllowedKinds(options)?.has(kind) !== false)

const canFailWrites = (parts: ScenarioOptions): boolean =>
  allows(parts, 'disk-full') || allows(parts, 'io-error')

/** Returns whether blackouts can lose a write in a way that other strategies rarely do. They already crash a single server. */
export async function canLoseWrites(subject: ScenarioInstance): Promise<boolean> {
  const { parts } = subject
  const failsWrites = canFailWrites(parts)
  if (!allows(parts, 'crash') && !failsWrites) return false
  const { writers = [] } = await getTrialProfile(subject)
  return writers.some((role) => role.length > 1 || failsWrites || allows(parts, 'disk-slow'))
}

export async function canDamageFiles(subject: ScenarioInstance): Promise<boolean> {
  const { parts } = subject
  const hasFileSystem =
    getHosting(parts).isIsolated || getClusterMetadata(parts.servers.process) !== undefined
  if (!hasFileSystem || (!allows(parts, 'crash') && !canFailWrites(parts))) return false
  return (await getTrialProfile(subject)).fileWriters !== undefined
}

export const canStallAsyncStorage = async (subject: ScenarioInstance): Promise<boolean> =>
  allows(subject.parts, 'disk-slow') && (await getTrialProfile(subject)).asyncWriters !== undefined

/** Returns whether a disk can stall for a server that waits for its writes, and so stops with it. */
export const canStallStorage = async (subject: ScenarioInstance): Promise<boolean> =>
  allows(subject.parts, 'disk-slow') &&
  allows(subject.parts, 'pause') &&
  (await getTrialProfile(subject)).writers !== undefined
