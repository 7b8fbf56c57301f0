import type { CampaignResult, Traffic } from 'seedbed/search'
import { describeSkipped } from '../../runs/scenario/index.js'
import { smokeWarnings } from './smoke-test.js'

/** Returns sentences about servers without requests, and about runs that ended in errors. */
export function trafficWarnings(traffic: Traffic | undefined): string[] {
  const { unreached = [], endedInErrors = 0 } = traffic ?? {}
  const runs = `${endedInErrors} ${endedInErrors === 1 ? 'run' : 'runs'}`
  const inErrors = `${runs} ended with a status from 500 on for every client; visitors with \`mustSucceed: true\` require a recovery`
  return [
    ...(unreached.length > 0 ? [`no request reached ${unreached.join(', ')}`] : []),
    ...(endedInErrors > 0 ? [inErrors] : []),
  ]
}

/** Returns sentences about possible mistakes in checks that leave the verdict unchanged. */
export const checkWarnings = ({ unknownFields = [], doubts = [] }: CampaignResult): string[] => [
  ...unknownFields.flatMap(({ message, isBlind }) => (isBlind ? [] : message)),
  ...doubts,
]

/**
 * Returns sentences about what a campaign of the library tests little or not at all.
 *
 * @param name - the subject of the sentences
 * @param ofSource - the warnings of its source, which lack a subject
 */
export function warningsOf(name: string, result: CampaignResult, ofSource: Iterable<string>): string[] {
  const { skippedRules, traffic, smokeTest } = result
  return [
    ...[...(skippedRules ? [`skips ${describeSkipped(skippedRules)}`] : []), ...ofSource].map(
      (text) => `"${name}" ${text}`,
    ),
    ...[...trafficWarnings(traffic), ...smokeWarnings(smokeTest), ...checkWarnings(result)].map(
      (text) => `"${name}": ${text}`,
    ),
  ]
}
