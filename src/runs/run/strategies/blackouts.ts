import { defaultFaultModel } from '../../../engine/faults/index.js'
import { getAllowedKinds } from '../../../engine/faults/nemesis.js'
import type { ScenarioOptions } from '../../scenario/index.js'
import { getDeferrableNemeses } from '../live-faults.js'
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

/** Returns whether the scenario allows a fault that can lose a write. */
function canLoseWrites(parts: ScenarioOptions): boolean {
  const { survives } = parts.faultModel ?? defaultFaultModel
  return getDeferrableNemeses(parts).some(({ options }) =>
    (['crash', 'disk-full'] as const).some(
      (kind) => survives.includes(kind) && getAllowedKinds(options)?.has(kind) !== false,
    ),
  )
}

/** Returns a portfolio that gives three of every 20 seeds to `blackouts`, from seed 20 on. If no server writes, it is the same as `base`. */
export function withBlackouts(base: Strategy): Strategy {
  const ifServersWrite: Strategy = {
    ...blackoutsStrategy,
    prepare: async (subject) =>
      canLoseWrites(subject.parts) && (await getTrialProfile(subject)).writers ? {} : { instead: base },
  }
  const member = (seed: number): Strategy => (isBlackoutSeed(seed) ? ifServersWrite : base.member!(seed))
  return { ...base, name: 'portfolio', member, plan: (seed, site) => member(seed).plan(seed, site) }
}
