import { MessageChannel } from 'node:worker_threads'
import type { Attempt } from '../../races/candidates.js'
import type { RacesProgress } from '../../races/result.js'
import type { Confirmed, Runners, Searched } from '../../races/runner.js'
import type { Watch } from '../../races/search.js'
import { formatOverdueMessage } from '../../../tools/cli/supervised/supervision.js'
import { startThreads, type ThreadPool } from '../../../tools/cli/threads/pool.js'
import { readOverdueMs } from '../../../tools/cli/threads/watch.js'
import { stepOf } from './progress.js'
import type { BatchTask, ConfirmTask, RacesSubject } from './worker-tasks.js'
import type { ServiceTasks } from '../worker.js'

const WHERE = '`--workers 1` shows its position'

/** Runs the simulations of a search in worker threads. */
export class RaceThreads implements Runners {
  private readonly threads: ThreadPool<ServiceTasks>
  private readonly aborted = new Int32Array(new SharedArrayBuffer(4))
  private readonly patience = readOverdueMs()

  constructor(
    readonly size: number,
    private readonly subject: RacesSubject,
  ) {
    this.threads = startThreads(size, () => WHERE, 'cli/services-worker.js')
  }

  async search(batch: number, watch: Watch): Promise<Searched> {
    const { port1: localPort, port2: port } = new MessageChannel()
    let waiting = this.watch('starting the service')
    localPort.on('message', (state: RacesProgress) => {
      clearTimeout(waiting)
      waiting = this.watch(stepOf(state))
      watch.onProgress(state)
      if (watch.isAborted()) Atomics.store(this.aborted, 0, 1)
    })
    const task: BatchTask = { ...this.subject, batch, port, aborted: this.aborted }
    try {
      return await this.threads.ask('searchBatch', task, { transfer: [port] })
    } finally {
      localPort.removeAllListeners('message').close()
      clearTimeout(waiting)
    }
  }

  confirm(attempts: readonly Attempt[]): Promise<Confirmed | string> {
    const task: ConfirmTask = { ...this.subject, attempts }
    const waiting = this.watch('confirming a finding')
    return this.threads.ask('confirmRace', task).finally(() => clearTimeout(waiting))
  }

  dismiss(): Promise<void> {
    return this.threads.destroy()
  }

  /** Reports a step that does not end. */
  private watch(step: string): NodeJS.Timeout {
    return setTimeout(
      () => process.stderr.write(formatOverdueMessage(step, this.patience, WHERE)),
      this.patience,
    ).unref()
  }
}
