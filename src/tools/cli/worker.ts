/** The tasks of the worker threads of commands, by name. Campaigns have their own. */
import { serve } from '../campaign/threads/thread.js'
import { runGoTest } from '../../services/cli/go/worker-tasks.js'
import { confirmRace, searchBatch } from '../../services/cli/races/worker-tasks.js'
import * as ofScenarios from './threads/tasks.js'

// `--causes` loads this file in processes.
export { recordCoverage } from './causes/coverage.js'

export const tasks = { ...ofScenarios, confirmRace, searchBatch, runGoTest }
export type Tasks = typeof tasks

serve(tasks)
