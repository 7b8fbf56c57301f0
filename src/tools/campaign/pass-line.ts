/** Summarises what a passing campaign has tested. */
import type { CampaignResult } from 'seedbed/search'
import { counted, grouped, type Tally } from '../../runs/run/further/tally.js'
import { effectiveFaults } from '../../runs/scenario/default-checks.js'
import { keptRuns } from '../../runs/search/campaign-result.js'
import { ONE_ROUND, successPercent } from '../../runs/search/check-warnings.js'

/** Returns the summary line of a passing test: about 100 columns with a short test name. `seedbed run` prints the details. */
export function passLine(result: CampaignResult): string {
  const { discarded, virtualMs, tried, runs, situations } = result
  const kept = keptRuns(result)
  const successes = successPercent(result)
  const isShallow = !tried && runs >= ONE_ROUND && situations !== undefined && situations.late > 0
  return [
    `no ${result.passed < kept ? 'new ' : ''}violation in ${counted(kept, 'run')}${discarded ? ` (${discarded} more discarded)` : ''}`,
    `${durationText(virtualMs)} simulated`,
    tried ? furtherFaultsText(tried) : faultsText(result),
    ...(successes === undefined ? [] : [`${successes} % ops ok`]),
    ...(isShallow ? ['try more seeds'] : []),
  ].join(' · ')
}

function durationText(ms: number): string {
  const [size, unit] =
    ms < 2000 ? [1, 'ms'] : ms < 120_000 ? [1000, 's'] : ms < 7_200_000 ? [60_000, 'min'] : [3_600_000, 'h']
  return `${Math.round(ms / size)} ${unit}`
}

function faultsText({ faults }: CampaignResult): string {
  const effective = effectiveFaults(faults)
  return effective === 0 ? 'no fault had an effect' : counted(effective, 'fault')
}

function furtherFaultsText({ singles, listed, pairs, failedAssertions = 0 }: Tally): string {
  return [
    `${singles < listed ? `${grouped(singles)} of ` : ''}${counted(Math.max(singles, listed), 'further fault')}`,
    ...(pairs > 0 ? [counted(pairs, 'pair')] : []),
    ...(failedAssertions > 0 ? [counted(failedAssertions, 'failed assertion')] : []),
  ].join(', ')
}

/** Describes whether the campaign's last seeds still reached new behaviour. */
export function depthText({ runs, situations }: CampaignResult): string {
  if (runs < ONE_ROUND) return 'too few seeds to tell'
  if (situations === undefined) return 'unknown, because the state of programs is not visible'
  const { reached, late, lastNewSeed } = situations
  return late > 0
    ? `the last seeds reached new behaviour (${grouped(late)} of ${grouped(reached)} kinds of steps)`
    : `${counted(reached, 'kind')} of steps, none new since seed ${lastNewSeed}; rare orders may remain`
}
