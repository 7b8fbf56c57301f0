import { decideVerdict } from '../../engine/input/gap.js'

const HISTORY_VERDICTS = { pass: 'ok', fail: 'violation', undecided: 'unknown' } as const

/** Applies the rule of all verdicts, in the words of the history checkers. */
export const decideHistoryVerdict = (
  hasViolation: boolean,
  hasGap: boolean,
): 'ok' | 'violation' | 'unknown' => HISTORY_VERDICTS[decideVerdict(hasViolation, hasGap)]
