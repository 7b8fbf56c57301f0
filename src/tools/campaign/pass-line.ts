/** Summarises what a passing campaign has tested. */
import type { CampaignResult } from 'seedbed/search'
import { formatDuration } from '../../engine/input/short-text.js'
import { formatCount, formatThousands } from '../../engine/input/format-count.js'
import { type ExtraFaultCounts } from '../../runs/run/further/extra-fault-counts.js'
import { countEffectiveFaults } from '../../runs/scenario/default-checks.js'
import { countKeptRuns } from '../../runs/search/campaign-result.js'
import { PORTFOLIO_CYCLE_SEEDS, getSuccessPercent } from '../../runs/search/check-warnings.js'

/** Returns the summary line of a passing test: about 100 columns with a short test name. `seedbed run` prints the details. */
export function formatPassSummary(result: CampaignResult): string {
  const { discarded, virtualMs, tried, runs, situations } = result
  const kept = countKeptRuns(result)
  const successes = getSuccessPercent(result)
  const isShallow = !tried && runs >= PORTFOLIO_CYCLE_SEEDS && situations !== undefined && situations.late > 0
  return [
    `no ${result.passed < kept ? 'new ' : ''}violation in ${formatCount(kept, 'run')}${discarded ? ` (${discarded} more discarded)` : ''}`,
    `${formatDuration(virtualMs)} simulated`,
    tried ? formatAdditionalFaults(tried) : formatFaultCount(result),
    ...(successes === undefined ? [] : [`${successes} % ops ok`]),
    ...(isShallow ? ['try more seeds'] : []),
  ].join(' · ')
}

function formatFaultCount({ faults }: CampaignResult): string {
  const effective = countEffectiveFaults(faults)
  return effective === 0 ? 'no fault had an effect' : formatCount(effective, 'fault')
}

function formatAdditionalFaults({ singles, listed, pairs, failedAssertions = 0 }: ExtraFaultCounts): string {
  return [
    `${singles < listed ? `${formatThousands(singles)} of ` : ''}${formatCount(Math.max(singles, listed), 'further fault')}`,
    ...(pairs > 0 ? [formatCount(pairs, 'pair')] : []),
    ...(failedAssertions > 0 ? [formatCount(failedAssertions, 'failed assertion')] : []),
  ].join(', ')
}

/** Describes whether the campaign's last seeds still reached new behaviour. */
export function describeSearchDepth({ runs, situations }: CampaignResult): string {
  if (runs < PORTFOLIO_CYCLE_SEEDS) return 'too few seeds to tell'
  if (situations === undefined) return 'unknown, because the state of programs is not visible'
  const { reached, late, lastNewSeed } = situations
  return late > 0
    ? `the last seeds reached new behaviour (${formatThousands(late)} of ${formatThousands(reached)} kinds of steps)`
    : `${formatCount(reached, 'kind')} of steps, none new since seed ${lastNewSeed}; rare orders may remain`
}
