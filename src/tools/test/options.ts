import { flag, optional, whole } from '../../runs/run/check-options.js'
import { OPTIONS_OF_TESTS } from '../campaign/declared-options.js'

/** The options that both `assertPasses` and `simTest` have. */
export const OPTIONS_OF_RUNNERS = {
  ...OPTIONS_OF_TESTS,
  budget: whole(1, 1e9),
  store: flag,
  lines: flag,
  report: optional('true, false or a file path', (found) => ['boolean', 'string'].includes(typeof found)),
  source: flag,
  timeout: optional(
    'a non-negative number of milliseconds',
    (found) => typeof found === 'number' && found >= 0,
  ),
}
