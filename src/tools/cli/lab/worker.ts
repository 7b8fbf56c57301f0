/**
 * The process that grades one solution. A worker thread runs it, while the main thread enforces the memory and CPU limits. CPU
 * time depends on the machine, so exceeding it leaves a property ungraded.
 */
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads'
import { overdueAfter } from '../threads/watch.js'
import type { JudgeTask, Message } from './judging.js'

/** The limit of the heap. The whole process may use twice as much, for example in typed arrays. */
const MEMORY_MB = 512

/** The interval at which memory and CPU usage are measured. */
const PAUSE = 50

const TOO_BIG = `the solution needs more than ${MEMORY_MB} MB of memory`

function supervise(task: JudgeTask): void {
  const send = (message: Message): void => void process.send!(message)
  const worker = new Worker(new URL(import.meta.url), {
    workerData: task,
    resourceLimits: { maxOldGenerationSizeMb: MEMORY_MB },
  })
  let since = process.cpuUsage()
  worker.on('message', (message: Message) => {
    since = process.cpuUsage()
    send(message)
  })
  // The simulation catches the errors of a solution, so any other one comes from the lab, from seedbed or from the machine.
  worker.on('error', (error: NodeJS.ErrnoException | null) =>
    send(
      error?.code === 'ERR_WORKER_OUT_OF_MEMORY'
        ? { stopped: TOO_BIG }
        : { unjudged: `the grader has failed: ${String(error)}` },
    ),
  )
  worker.on('exit', () => send({ stopped: 'the solution waits for something that can never happen' }))
  const most = overdueAfter()
  setInterval(() => {
    const { user, system } = process.cpuUsage(since)
    if (process.memoryUsage.rss() > 2 * MEMORY_MB * 2 ** 20) send({ stopped: TOO_BIG })
    else if (user + system > most * 1000)
      send({
        unjudged: `it needs more than ${most / 1000} s of CPU time on this machine; SEEDBED_PATIENCE sets this limit in ms`,
      })
  }, PAUSE)
  // `process.exit` would wait for a thread that may never return.
  process.on('disconnect', () => process.kill(process.pid, 'SIGKILL'))
}

if (isMainThread) process.once('message', supervise)
else {
  const { work } = await import('./work.js')
  await work(workerData as JudgeTask, (message) => parentPort!.postMessage(message))
}
