import type { Env, ProcessFactory } from 'seedbed'
import { ask } from '../service/remote.js'
import { readyFactory } from '../common/ready-factory.js'
import type { Result, ResultsRequest } from './results.js'
import { type StreamElement, Task } from './task.js'

/** A transaction that is prepared, and must be committed when its checkpoint is complete. @internal */
export interface PendingCommit {
  readonly checkpoint: number
  readonly transaction: string
}

/**
 * Writes the results between two barriers in one transaction, and commits it in two phases, named as in `TwoPhaseCommitSinkFunction` of Flink. The transaction is prepared before
 * the checkpoint, and committed after it.
 * @public
 */
export class StreamSink extends Task<readonly PendingCommit[]> {
  protected results: Result[] = []
  protected pending: PendingCommit[] = []

  constructor(env: Env) {
    super(env, null)
  }

  /** The job may have failed between the two phases. The checkpoint is complete, so its transactions must be committed. */
  protected override async restore(pending: readonly PendingCommit[] | null): Promise<'restored' | null> {
    const { attempt } = this
    this.results = []
    this.pending = [...(pending ?? [])]
    await this.commit(this.pending)
    return this.pending.length === 0 && attempt === this.attempt ? 'restored' : null
  }

  protected override process(element: StreamElement): void | Promise<void> {
    if (element.type === 'barrier') return this.preCommit(element.checkpoint)
    if (element.type === 'record') this.results.push({ ...element.record, count: element.count! })
  }

  protected async preCommit(checkpoint: number): Promise<void> {
    const { attempt } = this
    const transaction = `${attempt}.${checkpoint}`
    const results = this.results.splice(0)
    const isPrepared = await this.request({ type: 'prepare', transaction, results })
    if (attempt !== this.attempt) return
    if (!isPrepared) return this.fail()
    this.pending.push({ checkpoint, transaction })
    this.snapshot(checkpoint, [...this.pending])
  }

  protected override checkpointComplete(checkpoint: number): Promise<void> {
    return this.commit(this.pending.filter((one) => this.isCovered(one.checkpoint, checkpoint)))
  }

  /** Notifications may be lost, so each one is also valid for all earlier checkpoints. */
  protected isCovered(checkpoint: number, notified: number): boolean {
    return checkpoint <= notified
  }

  /** Commits transactions in their order. The next notification repeats a commit that has failed. */
  private async commit(transactions: readonly PendingCommit[]): Promise<void> {
    const { attempt } = this
    for (const one of transactions) {
      const isCommitted = await this.request({ type: 'commit', transaction: one.transaction })
      if (attempt !== this.attempt || !isCommitted) return
      this.pending = this.pending.filter((other) => other !== one)
    }
  }

  private async request(request: ResultsRequest): Promise<boolean> {
    return (await ask(this.env, 'results', request, 50)) === 'done'
  }
}

/** Creates a task that writes to `results`. @public */
export const streamSink = readyFactory(
  'streamSink',
  (_options: object = {}, sink: typeof StreamSink = StreamSink): ProcessFactory =>
    (env: Env) =>
      new sink(env),
  { options: {} },
)
