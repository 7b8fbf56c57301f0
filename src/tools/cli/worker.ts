/** The entry point of the commands' worker threads. Campaigns use a separate worker. */
import { serveTasks } from '../campaign/threads/thread.js'
import * as tasks from './threads/tasks.js'

// `--causes` loads this file in child processes, and calls this export.
export { recordCoverage } from './causes/coverage.js'

serveTasks(tasks)
