import { defaultFaultModel, type FaultKind } from '../../../engine/faults/index.js'
import { getAllowedKinds } from '../../../engine/faults/nemesis.js'
import { getDeferrableNemeses } from '../live-faults.js'
import type { ScenarioInstance } from '../scenario-instance.js'
import { getTrialProfile } from '../trial-run.js'
import { createLiveStrategy } from './live.js'
import type { Strategy } from './strategy.js'

export const blackoutsStrategy: Strategy = { ...createLiveStrategy('blackouts'), needsUsage: true }

/** The values of `seed % 20` that `blackouts` may take. In each block, one of them keeps its strategy, so that none disappears. */
const POSITIONS = [3, 4, 5, 6]

function isBlackoutSeed(seed: number): boolean {
  const block = Math.floor(seed / 20)
  const index = POSITIONS.indexOf(seed % 20)
  return block > 0 && index >= 0 && index !== block % POSITIONS.length
}

/** Returns whether blackouts can lose a write in a way that other strategies rarely do. They already crash a single server. */
async function canLoseWrites(subject: ScenarioInstance): Promise<boolean> {
  const { parts } = subject
  const allows = (kind: FaultKind): boolean =>
    (parts.faultModel ?? defaultFaultModel).survives.includes(kind) &&
    getDeferrableNemeses(parts).some(({ options }) => getAllowedKinds(options)?.has(kind) !== false)
  if (!allows('crash') && !allows('disk-full')) return false
  const { writers = [] } = await getTrialProfile(subject)
  return writers.some((role) => role.length > 1 || allows('disk-full') || allows('disk-slow'))
}

/** Returns a portfolio that gives three of every 20 seeds to `blackouts`, from seed 20 on. If no server writes, it is the same as `base`. */
export function withBlackouts(base: Strategy): Strategy {
  const ifServersWrite: Strategy = {
    ...blackoutsStrategy,
    prepare: async (subject) => ((await canLoseWrites(subject)) ? {} : { instead: base }),
  }
  const member = (seed: number): Strategy => (isBlackoutSeed(seed) ? ifServersWrite : base.member!(seed))
  return { ...base, name: 'portfolio', member, plan: (seed, site) => member(seed).plan(seed, site) }
}
