/** The tasks of the worker threads of commands, by name. Campaigns have their own. */
import { serveTasks } from '../campaign/threads/thread.js'
import * as tasks from './threads/tasks.js'

// `--causes` loads this file in processes.
export { recordCoverage } from './causes/coverage.js'

serveTasks(tasks)
