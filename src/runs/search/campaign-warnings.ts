/** Assembles the warnings that the CLI, the test adapters and the fast-check properties print. Each warning ends with its code. */
import { appendWarningCode } from '../../engine/input/index.js'
import type { RunResult, SmokeResult } from '../run/run-result.js'
import { type ErrorExit, formatExitWarning, listExits } from '../run/error-exits.js'
import { formatRefusalWarnings } from '../run/refusals.js'
import type { Traffic } from '../run/traffic.js'
import { type CampaignResult } from './campaign-result.js'
import { listViewWarnings } from './cluster-warnings.js'

/**
 * Returns the warnings that both `seedbed run` and tests print for a campaign.
 *
 * @param isMaelstrom - whether it is a Maelstrom workload, whose built-in checks replace the smoke test
 */
export function collectCampaignWarnings(result: CampaignResult, isMaelstrom = false): string[] {
  const { traffic, smokeTest, exits = [] } = result
  if (isMaelstrom) return collectTrafficWarnings(traffic)
  return [
    ...collectTrafficWarnings(traffic),
    ...collectSmokeWarnings(smokeTest, exits),
    ...exits.map(formatExitWarning),
    ...formatRefusalWarnings(result.refusals),
    ...listViewWarnings(result),
    ...(result.unknownFields ?? []),
    ...(result.doubts ?? []),
  ]
}

/**
 * Returns the warnings of a test or of `judgeCampaign`.
 *
 * @param name - the name of the test or scenario, with which each warning begins
 * @param ofSource - warnings from loading the scenario. Each continues the sentence that begins with `name`
 */
export function collectTestWarnings(
  name: string,
  result: CampaignResult,
  ofSource: Iterable<string>,
): string[] {
  return [
    ...[...ofSource].map((text) => `"${name}" ${text}`),
    ...collectCampaignWarnings(result).map((text) => `"${name}": ${text}`),
  ]
}

/** Returns the warnings of a single run. */
export const collectRunWarnings = (run: RunResult): string[] => [
  ...listExits(run).map(formatExitWarning),
  ...formatRefusalWarnings(run.refusals),
  ...(run.doubts ?? []),
]

/** Returns warnings about servers that received no request, and about runs that ended with server errors. */
export function collectTrafficWarnings(traffic: Traffic | undefined): string[] {
  const { unreached = [], endedInErrors = 0 } = traffic ?? {}
  const runs = `${endedInErrors} ${endedInErrors === 1 ? 'run' : 'runs'}`
  const inErrors = `${runs} ended with a 5xx status for every client. To require a recovery, set \`mustSucceed: true\` on the visitors`
  return [
    ...(unreached.length > 0
      ? [appendWarningCode('unreached-server', `no request reached ${unreached.join(', ')}`)]
      : []),
    ...(endedInErrors > 0 ? [appendWarningCode('ended-with-server-errors', inErrors)] : []),
  ]
}

/** Returns the smoke test's warnings, or a warning that the smoke test was skipped. It omits exits at the lines in `reported`. */
export function collectSmokeWarnings(
  smokeTest: SmokeResult | undefined,
  reported: readonly ErrorExit[] = [],
): string[] {
  if (smokeTest?.verdict === 'skipped')
    return [
      appendWarningCode(
        'smoke-test-skipped',
        'the smoke test is skipped, so programs that do nothing may pass',
      ),
    ]
  const { warnings = [], exitWarnings = [], exits = [] } = smokeTest ?? {}
  return [
    ...warnings
      .filter((text) => !exitWarnings.includes(text))
      .map((text) => appendWarningCode('smoke-test', `without faults, ${text}`)),
    ...exits.filter(({ where }) => !reported.some((one) => one.where === where)).map(formatExitWarning),
  ]
}
