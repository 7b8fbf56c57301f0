import type { Env, NodeId, Process, ProcessFactory } from 'seedbed'
import { Journal } from 'seedbed/protocols/journal'
import { ask } from '../service/remote.js'
import { positiveTime } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { readyFactory } from '../common/ready-factory.js'
import type { CoordinatorMessage, Restore, TaskMessage } from './task.js'

/** The states of all tasks at one barrier. @internal */
export interface Checkpoint {
  readonly checkpoint: number
  readonly states: Readonly<Record<NodeId, unknown>>
}

/** Options of `checkpointCoordinator`. Times in ms. @public */
export interface CoordinatorOptions {
  readonly sources: readonly NodeId[]
  /** All other tasks, the last one first. */
  readonly others: readonly NodeId[]
  /** The time between two checkpoints. A checkpoint that takes longer has failed. Default: 200. */
  readonly interval?: number
}

/** An entry of the coordinator's log: the begin of an attempt, or a complete checkpoint. @internal */
export type CoordinatorEntry = { readonly attempt: number } | Checkpoint

/**
 * Takes checkpoints of a job, and restarts it from the last one when a task has failed (P. Carbone et al., "Lightweight Asynchronous
 * Snapshots for Distributed Dataflows", 2015).
 * @public
 */
export class CheckpointCoordinator implements Process<CoordinatorMessage> {
  protected attempt = 0
  protected last: Checkpoint = { checkpoint: 0, states: {} }
  /** The states that belong to the checkpoint under way. */
  private states: Record<NodeId, unknown> = {}
  private failed = false
  private wake: () => void = () => {}
  protected readonly log: Journal<CoordinatorEntry>

  constructor(
    protected readonly env: Env,
    protected readonly options: Required<CoordinatorOptions>,
  ) {
    this.log = new Journal(env.disk, 'checkpoints', (entry) => {
      if ('attempt' in entry) this.attempt = entry.attempt
      else this.last = entry
    })
  }

  async start(): Promise<void> {
    this.log.open()
    for (;;) {
      this.log.commit({ attempt: this.attempt + 1 })
      this.failed = false
      if (await this.restore()) while (!this.failed && (await this.takeCheckpoint()));
    }
  }

  /** Restores all tasks, the sources last, so that each one is ready when its first element arrives. */
  protected async restore(): Promise<boolean> {
    const { attempt, options, last } = this
    for (const task of [...options.others, ...options.sources]) {
      const request: Restore = { type: 'restore', attempt, state: last.states[task] ?? null }
      if ((await ask(this.env, task, request, options.interval)) !== 'restored') return false
    }
    return true
  }

  /** Returns false if the job must be restarted. */
  protected async takeCheckpoint(): Promise<boolean> {
    const { env, options } = this
    const checkpoint = this.last.checkpoint + 1
    this.states = {}
    for (const source of options.sources)
      this.send(source, { type: 'trigger', checkpoint, attempt: this.attempt })
    await Promise.race([env.sleep(options.interval), new Promise<void>((resolve) => (this.wake = resolve))])
    return !this.failed && this.last.checkpoint === checkpoint
  }

  // Code that waits goes on after an async handler.
  async receive(message: CoordinatorMessage, from: NodeId): Promise<void> {
    if (message.type === 'snapshot') return this.collect(message, from)
    if (message.attempt !== 0 && message.attempt !== this.attempt) return
    this.failed = true
    this.wake()
  }

  private collect(
    { attempt, checkpoint, state }: CoordinatorMessage & { type: 'snapshot' },
    from: NodeId,
  ): void {
    if (attempt !== this.attempt || checkpoint !== this.last.checkpoint + 1) return
    this.states[from] = state
    const tasks = [...this.options.sources, ...this.options.others]
    if (!tasks.every((task) => task in this.states)) return
    this.log.commit({ checkpoint, states: this.states })
    for (const task of tasks) this.send(task, { type: 'complete', checkpoint, attempt })
  }

  private send(task: NodeId, message: TaskMessage): void {
    this.env.send(task, message)
  }
}

/** Creates the coordinator of a job. @public */
export const checkpointCoordinator = readyFactory(
  'checkpointCoordinator',
  (
    options: CoordinatorOptions,
    coordinator: typeof CheckpointCoordinator = CheckpointCoordinator,
  ): ProcessFactory => {
    const filled = { interval: 200, ...options }
    return (env: Env) => new coordinator(env, filled)
  },
  {
    options: {
      sources: rule.required(rule.array),
      others: rule.required(rule.array),
      interval: positiveTime,
    },
  },
)
