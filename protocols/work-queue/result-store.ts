import type { Env, NodeId, Process, Makes, ProcessFactory } from 'seedbed'
import { kv, type Json } from 'seedbed/protocols/state-machines'
import * as rule from '../common/option-rules.js'
import { readyFactory } from '../common/ready-factory.js'
import type { QueuedJob, ResultQuery } from './messages.js'

/** Options of `resultStore`. @public */
export interface ResultStoreOptions {
  /** Whether it recognizes finished jobs and does not repeat them. Default: true. */
  readonly idempotent?: boolean
}

/** The data that jobs change: a key-value store on one disk. @public */
export class ResultStore implements Process<QueuedJob | ResultQuery> {
  protected readonly values = kv()
  /** The result of each job. */
  protected readonly results = new Map<string, Json>()

  constructor(
    protected readonly env: Env,
    protected readonly settings: Required<ResultStoreOptions>,
  ) {}

  start(): void {
    for (const effect of this.env.disk.recover<QueuedJob>('effects')) this.apply(effect)
  }

  serve(request: QueuedJob | ResultQuery, worker: NodeId): Json {
    if (!('job' in request)) return this.values.apply(request.command)
    const { job } = request
    if (this.results.has(job)) {
      this.env.note('done-before', { job })
      if (this.settings.idempotent) return this.results.get(job)!
    }
    return this.carryOut(request, worker)
  }

  /** Carries out a job. Its effect and its ID are one record, so that no crash can separate them. */
  protected carryOut({ job, client, command }: QueuedJob, worker: NodeId): Json {
    this.env.disk.append('effects', { job, client, command })
    this.env.disk.flush()
    this.env.note('effect', { job, worker })
    return this.apply({ job, client, command })
  }

  protected apply({ job, command }: QueuedJob): Json {
    const result = this.values.apply(command)
    this.results.set(job, result)
    return result
  }
}

/**
 * Creates the result store, in which workers write.
 *
 * @example
 * ```ts
 * import { resultStore } from 'seedbed/protocols/work-queue'
 * const store = resultStore({ idempotent: false })
 * ```
 * @public
 */
export const resultStore = readyFactory(
  'resultStore',
  (
    options: ResultStoreOptions = {},
    store: typeof ResultStore = ResultStore,
  ): ProcessFactory & Makes<ResultStore> =>
    (env: Env) =>
      new store(env, { idempotent: true, ...options }),
  { options: { idempotent: rule.boolean } },
)
