import { finiteInteger, finiteTime, positiveTime } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { withInputErrors } from '../common/ready-factory.js'
import { readOptions } from '../common/read-options.js'
import type { FailureDetectorClass, FixedTimeoutOptions, PhiAccrualOptions } from './failure-detector.js'
import { FixedTimeout, PhiAccrual } from './heartbeats.js'
import { type SwimOptions, swimSettings } from './swim/messages.js'
import { Swim } from './swim/swim.js'

type Options = FixedTimeoutOptions & PhiAccrualOptions & SwimOptions

const COMMON = { watches: rule.array, onChange: rule.func }
const HEARTBEATS = { ...COMMON, tells: rule.array, interval: positiveTime, look: positiveTime }
const FIXED: rule.OptionRules<FixedTimeoutOptions> = { ...HEARTBEATS, timeout: positiveTime }
const PHI: rule.OptionRules<PhiAccrualOptions> = {
  ...HEARTBEATS,
  threshold: rule.numberWhere('a positive number', (value) => value > 0 && value < Infinity),
  samples: finiteInteger(2),
  minDeviation: positiveTime,
  pause: finiteTime,
}
const SWIM: rule.OptionRules<SwimOptions> = {
  ...COMMON,
  probeInterval: positiveTime,
  probeTimeout: positiveTime,
  gossipInterval: positiveTime,
  syncInterval: positiveTime,
  gossipToDead: finiteTime,
  indirectProbes: finiteInteger(0),
  suspicionMultiplier: finiteInteger(1),
  longestSuspicion: finiteInteger(1),
  gossipTo: finiteInteger(1),
  resendMultiplier: finiteInteger(1),
  longestPeriod: finiteInteger(1),
}

const RULES = new Map<FailureDetectorClass, object>([
  [FixedTimeout, FIXED],
  [PhiAccrual, PHI],
  [Swim, SWIM],
])

/** A variant can replace the detector and keep the options, so each detector accepts the options of the others. */
const ALL_NAMES = Object.fromEntries(
  Object.keys({ ...FIXED, ...PHI, ...SWIM }).map((name) => [name, rule.anything]),
) as rule.OptionRules<Options>

export const isReadyDetector = (detector: FailureDetectorClass): boolean => RULES.has(detector)

/** Validates the options of `detectorServer` by the rules of its detector. */
export function readDetectorOptions(given: Options, detector: FailureDetectorClass): Options {
  const [base, rules] =
    [...RULES].find(([ready]) => detector === ready || detector.prototype instanceof ready) ?? []
  const options = readOptions('detectorServer', given, { ...ALL_NAMES, ...rules }, detector !== base)
  if (detector === Swim) withInputErrors('detectorServer', () => swimSettings(options))
  return options
}
