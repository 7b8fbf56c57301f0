import * as tasks from './tasks.js'
import { serve } from './thread.js'

serve(tasks)
