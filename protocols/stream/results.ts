import type { Env, Process, ProcessFactory } from 'seedbed'
import { Journal } from 'seedbed/protocols/journal'
import { positiveTime } from '../common/number-limits.js'
import { readyFactory } from '../common/ready-factory.js'
import type { StreamRecord } from './task.js'

/** A record with the number of records of its key so far. @internal */
export interface Result extends StreamRecord {
  readonly count: number
}

/** A transaction. It is committed as a whole. @internal */
export interface ResultsTransaction {
  readonly transaction: string
  readonly results: readonly Result[]
}

/** The requests of a sink. They may arrive twice. @internal */
export type ResultsRequest =
  | ({ readonly type: 'prepare' } & ResultsTransaction)
  | { readonly type: 'commit'; readonly transaction: string }

/** A log with transactions, such as a topic of Kafka. Readers see only committed results. @internal */
export class StreamResults implements Process<ResultsRequest> {
  protected readonly prepared = new Map<string, ResultsTransaction>()
  protected readonly committed = new Set<string>()
  private readonly preparations: Journal<ResultsTransaction>
  private readonly output: Journal<ResultsTransaction>

  constructor(
    protected readonly env: Env,
    /** A prepared transaction is aborted after this time, ms. */
    protected readonly transactionTimeout: number,
  ) {
    this.preparations = new Journal(env.disk, 'prepared', (one) => this.prepared.set(one.transaction, one))
    this.output = new Journal(env.disk, 'results', ({ transaction }) => this.committed.add(transaction))
  }

  start(): void {
    this.preparations.open()
    this.output.open()
    for (const transaction of this.prepared.keys()) this.expire(transaction)
  }

  serve(request: ResultsRequest): 'done' | 'expired' {
    const { type, transaction } = request
    if (this.committed.has(transaction)) return 'done'
    if (type === 'prepare') {
      if (!this.prepared.has(transaction)) this.preparations.commit({ transaction, results: request.results })
      this.expire(transaction)
      return 'done'
    }
    const prepared = this.prepared.get(transaction)
    if (prepared === undefined) return 'expired'
    this.output.commit(prepared)
    return 'done'
  }

  private expire(transaction: string): void {
    this.env.setTimer(transaction, this.transactionTimeout)
  }

  timeout(transaction: string): void {
    this.prepared.delete(transaction)
  }
}

/** Creates a log for the results of a job. @public */
export const streamResults = readyFactory(
  'streamResults',
  (
    { transactionTimeout = 900_000 }: { readonly transactionTimeout?: number } = {},
    results: typeof StreamResults = StreamResults,
  ): ProcessFactory =>
    (env: Env) =>
      new results(env, transactionTimeout),
  { options: { transactionTimeout: positiveTime } },
)
