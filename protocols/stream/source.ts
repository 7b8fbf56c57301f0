import type { Env, NodeId, ProcessFactory } from 'seedbed'
import { Journal } from 'seedbed/protocols/journal'
import * as rule from '../common/option-rules.js'
import { readyFactory } from '../common/ready-factory.js'
import { type Restore, type StreamRecord, Task } from './task.js'

/** A request of a producer. @internal */
export interface AppendRecord {
  readonly type: 'append'
  readonly record: StreamRecord
}

/** A partition of a log on disk, and the task that reads it. Its state is its position in the log. @public */
export class StreamSource extends Task<number> {
  protected readonly records: StreamRecord[] = []
  protected position = 0
  /** The last checkpoint of this attempt. */
  private checkpoint = 0
  protected readonly log: Journal<StreamRecord>

  constructor(env: Env, output: NodeId) {
    super(env, output)
    this.log = new Journal(env.disk, 'input', (record) => this.records.push(record))
  }

  override start(): void | Promise<void> {
    this.log.open()
    return super.start()
  }

  override serve(request: Restore<number> | AppendRecord): unknown {
    return request.type === 'append' ? this.append(request.record) : super.serve(request)
  }

  private append(record: StreamRecord): 'stored' {
    // The request may arrive twice.
    if (!this.records.some(({ id }) => id === record.id)) this.log.commit(record)
    this.read()
    return 'stored'
  }

  protected override restore(position: number | null): 'restored' {
    this.position = position ?? 0
    this.checkpoint = 0
    this.read()
    return 'restored'
  }

  protected read(): void {
    if (this.attempt === 0) return
    while (this.position < this.records.length)
      this.emit({ type: 'record', record: this.records[this.position++] })
  }

  protected override insertBarrier(checkpoint: number): void {
    // The trigger may arrive twice.
    if (checkpoint <= this.checkpoint) return
    this.checkpoint = checkpoint
    this.snapshot(checkpoint, this.position)
    this.emit({ type: 'barrier', checkpoint })
  }
}

/** Creates a source whose records go to `output`. @public */
export const streamSource = readyFactory(
  'streamSource',
  ({ output }: { readonly output: NodeId }, source: typeof StreamSource = StreamSource): ProcessFactory =>
    (env: Env) =>
      new source(env, output),
  { options: { output: rule.required(rule.string) } },
)
