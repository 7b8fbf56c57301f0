import type { Env, ProcessFactory } from 'seedbed'
import { readyFactory } from '../common/ready-factory.js'
import { NEIGHBOUR_RULES, AlignedTask, type Neighbours } from './aligned-task.js'
import type { StreamElement } from './task.js'

/** The number of records by key. @internal */
export type Counts = Readonly<Record<string, number>>

/** Counts the records of each key. @public */
export class StreamCounter extends AlignedTask<Counts> {
  protected counts: Record<string, number> = {}

  protected override setState(counts: Counts | null): void {
    this.counts = { ...counts }
  }

  protected override state(): Counts {
    return { ...this.counts }
  }

  protected override handle(element: StreamElement): void {
    if (element.type !== 'record') return
    const { record } = element
    const count = (this.counts[record.key] ?? 0) + 1
    this.counts[record.key] = count
    this.emit({ type: 'record', record, count })
  }
}

/** Creates a task that counts records. @public */
export const streamCounter = readyFactory(
  'streamCounter',
  (neighbours: Neighbours, counter: typeof StreamCounter = StreamCounter): ProcessFactory =>
    (env: Env) =>
      new counter(env, neighbours),
  { options: NEIGHBOUR_RULES },
)
