/** The tasks of the worker threads of `races` and `go test`, by name. */
import { serveTasks } from '../../tools/campaign/threads/thread.js'
import { shrink } from '../../tools/cli/threads/tasks.js'
import { runGoTest } from './go/worker-tasks.js'
import { confirmRace, searchBatch } from './races/worker-tasks.js'

const tasks = { shrink, confirmRace, searchBatch, runGoTest }
export type ServiceTasks = typeof tasks

serveTasks(tasks)
