/**
 * The process that grades one solution. A worker thread runs it, while the main thread enforces the memory and CPU limits. CPU
 * time depends on the machine, so its limit begins again after many events, and exceeding it leaves a property ungraded.
 */
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads'
import { readOverdueMs } from '../threads/watch.js'
import type { GradingTask, GraderMessage } from './judging.js'

/** The limit of the heap. The whole process may use twice as much, for example in typed arrays. */
const MAX_HEAP_MB = 512

/** The interval at which memory and CPU usage are measured. */
const USAGE_POLL_MS = 50

const OUT_OF_MEMORY_MESSAGE = `the solution needs more than ${MAX_HEAP_MB} MB of memory`

function supervise(task: GradingTask): void {
  const send = (message: GraderMessage): void => void process.send!(message)
  const worker = new Worker(new URL(import.meta.url), {
    workerData: task,
    resourceLimits: { maxOldGenerationSizeMb: MAX_HEAP_MB },
  })
  let since = process.cpuUsage()
  worker.on('message', (message: GraderMessage) => {
    since = process.cpuUsage()
    send(message)
  })
  // The simulation catches the errors of a solution, so any other one comes from the lab, from seedbed or from the machine.
  worker.on('error', (error: NodeJS.ErrnoException | null) =>
    send(
      error?.code === 'ERR_WORKER_OUT_OF_MEMORY'
        ? { stopped: OUT_OF_MEMORY_MESSAGE }
        : { unjudged: `the grader has failed: ${String(error)}` },
    ),
  )
  worker.on('exit', () => send({ stopped: 'the solution waits for something that can never happen' }))
  const most = readOverdueMs()
  setInterval(() => {
    const { user, system } = process.cpuUsage(since)
    if (process.memoryUsage.rss() > 2 * MAX_HEAP_MB * 2 ** 20) send({ stopped: OUT_OF_MEMORY_MESSAGE })
    else if (user + system > most * 1000)
      send({
        unjudged: `it needs more than ${most / 1000} s of CPU time on this machine; SEEDBED_PATIENCE sets this limit in ms`,
      })
  }, USAGE_POLL_MS)
  // `process.exit` would wait for a thread that may never return.
  process.on('disconnect', () => process.kill(process.pid, 'SIGKILL'))
}

if (isMainThread) process.once('message', supervise)
else {
  const { runGradingTask } = await import('./work.js')
  await runGradingTask(workerData as GradingTask, (message) => parentPort!.postMessage(message))
}
