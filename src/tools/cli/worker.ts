/** The tasks of worker threads, by name. */
import { sharePulse } from '../campaign/threads/pulse.js'

export {
  huntMutant,
  probe,
  recordSeed,
  runFirst,
  runSeedsInWorker,
  shrinkFailureInWorker,
} from '../campaign/threads/tasks.js'
export { confirmRace, searchBatch } from './races/worker-tasks.js'
export { runGoTest } from './go/worker-tasks.js'
export { recordCoverage } from './causes/coverage.js'

sharePulse()
