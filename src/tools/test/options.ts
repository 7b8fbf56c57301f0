import { booleanRule, optionalRule, integerRule } from '../../runs/run/option-rules.js'
import { SHARED_OPTION_RULES } from '../campaign/declared-options.js'

/** The options that both `assertPasses` and `simTest` have. */
export const TEST_OPTION_RULES = {
  ...SHARED_OPTION_RULES,
  budget: integerRule(1, 1e9),
  store: booleanRule,
  lines: booleanRule,
  report: optionalRule('true, false or a file path', (found) => ['boolean', 'string'].includes(typeof found)),
  source: booleanRule,
  timeout: optionalRule(
    'a non-negative number of milliseconds',
    (found) => typeof found === 'number' && found >= 0,
  ),
}
