import type { RandomStream } from '../../../../engine/kernel/index.js'
import type { DraftMutation } from './mutations.js'

/** A bandit arm: plan mutations that are applied together, with their recent gain and cost. */
export interface BanditArm {
  readonly moves: readonly DraftMutation[]
  gain: number
  work: number
}

/** The initial gain and work of each bandit arm, so that all arms are tried. */
const BANDIT_PRIOR = { gain: 0.02, work: 3_000 }
/** The factor by which each attempt discounts earlier results. Different mutations become effective as the plan shrinks. */
const REWARD_DECAY = 0.997

/** A multi-armed bandit that picks plan mutations in proportion to how much they have recently shrunk the plan per unit of CPU cost. */
export class MutationBandit {
  private readonly arms: readonly BanditArm[]

  constructor(choices: readonly (readonly DraftMutation[])[]) {
    this.arms = choices.map((moves) => ({ moves, gain: 0, work: 0 }))
  }

  pick(random: RandomStream): BanditArm {
    const weights = this.arms.map(({ gain, work }) => (gain + BANDIT_PRIOR.gain) / (work + BANDIT_PRIOR.work))
    let left = random.next() * weights.reduce((a, b) => a + b)
    return this.arms.find((_, i) => (left -= weights[i]) < 0) ?? this.arms[0]
  }

  reward(arm: BanditArm, gain: number, work: number): void {
    for (const other of this.arms) {
      other.gain *= REWARD_DECAY
      other.work *= REWARD_DECAY
    }
    arm.gain += Math.max(0, gain)
    arm.work += work
  }
}
