import * as tasks from './tasks.js'
import { serveTasks } from './thread.js'

serveTasks(tasks)
