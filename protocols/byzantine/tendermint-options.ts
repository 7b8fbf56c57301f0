import { finiteTime, positiveTime } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'

/** Options of `tendermint`, ms. The defaults are those of CometBFT. @public */
export interface TendermintOptions {
  /** The time to wait for a proposal in round 0. Default: 3000. */
  readonly propose?: number
  /** The time to wait for more prevotes or precommits in round 0. Default: 1000. */
  readonly vote?: number
  /** The additional time in each later round. Default: 500. */
  readonly delta?: number
  /** The time between a commit and the next height. Default: 1000. */
  readonly commit?: number
  /** The time without a commit after which a server forwards all messages that it has. Default: 5000. */
  readonly forward?: number
  /** Whether servers begin the next height while no transaction waits. Default: true. */
  readonly emptyBlocks?: boolean
}

export const TENDERMINT_RULES: rule.OptionRules<TendermintOptions> = {
  propose: finiteTime,
  vote: finiteTime,
  delta: finiteTime,
  commit: finiteTime,
  forward: positiveTime,
  emptyBlocks: rule.boolean,
}

/** The timeouts of CometBFT (config.go). */
export const cometBft: Required<TendermintOptions> = {
  propose: 3_000,
  vote: 1_000,
  delta: 500,
  commit: 1_000,
  forward: 5_000,
  emptyBlocks: true,
}
