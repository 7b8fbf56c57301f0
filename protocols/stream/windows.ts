import type { Env, NodeId, ProcessFactory } from 'seedbed'
import { finiteTime, positiveTime } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { readyFactory } from '../common/ready-factory.js'
import { NEIGHBOUR_RULES, AlignedTask, type Neighbours } from './aligned-task.js'
import { StreamSource } from './source.js'
import type { StreamElement, Watermark } from './task.js'

/** Options of `timedSource`. Times in ms. @public */
export interface TimedSourceOptions {
  readonly output: NodeId
  /** How much later than others a record may arrive. Default: 100. */
  readonly outOfOrderness?: number
  /** A source without records does not hold up the others after this time. Default: 1000. */
  readonly idleTimeout?: number
}

/** A source that reports the progress of event time by watermarks, with a bound for late records (`BoundedOutOfOrdernessWatermarks`). @public */
export class TimedSource extends StreamSource {
  /** The latest time of a record so far. */
  private latest = 0

  constructor(
    env: Env,
    protected readonly options: Required<TimedSourceOptions>,
  ) {
    super(env, options.output)
  }

  protected override restore(position: number | null): 'restored' {
    this.latest = Math.max(0, ...this.records.slice(0, position ?? 0).map(({ time }) => time!))
    return super.restore(position)
  }

  protected override read(): void {
    const before = this.position
    super.read()
    for (const { time } of this.records.slice(before, this.position))
      this.latest = Math.max(this.latest, time!)
    if (this.position > before) this.emit({ type: 'watermark', time: this.watermark(), isIdle: false })
    this.env.setTimer('idle', this.options.idleTimeout)
  }

  timeout(): void {
    this.becomeIdle()
  }

  protected becomeIdle(): void {
    this.emit({ type: 'watermark', time: this.watermark(), isIdle: true })
  }

  /** Records with the lowest punctual time may still follow, so the watermark is lower. */
  protected watermark(): number {
    return this.lowestPunctualTime() - 1
  }

  protected lowestPunctualTime(): number {
    return this.latest - this.options.outOfOrderness
  }
}

/** Creates a source with watermarks. @public */
export const timedSource = readyFactory(
  'timedSource',
  (options: TimedSourceOptions, source: typeof TimedSource = TimedSource): ProcessFactory => {
    const filled = { outOfOrderness: 100, idleTimeout: 1_000, ...options }
    return (env: Env) => new source(env, filled)
  },
  {
    options: {
      output: rule.required(rule.string),
      outOfOrderness: finiteTime,
      idleTimeout: positiveTime,
    },
  },
)

/** The state of `StreamWindows`. @internal */
export interface WindowsState {
  readonly watermark: number
  readonly inputs: Readonly<Record<NodeId, Watermark>>
  /** By window that has not ended: the number of its records. */
  readonly counts: Readonly<Record<number, number>>
}

/** Counts the records of each window of event time. When the watermark passes the end of a window, it emits the count, and drops later records. @public */
export class StreamWindows extends AlignedTask<WindowsState> {
  protected watermark = -1
  protected inputs: Record<NodeId, Watermark> = {}
  protected counts: Record<number, number> = {}

  constructor(
    env: Env,
    protected readonly options: WindowsOptions,
  ) {
    super(env, options)
  }

  protected override setState(state: WindowsState | null): void {
    this.watermark = state?.watermark ?? -1
    this.inputs = { ...state?.inputs }
    this.counts = { ...state?.counts }
  }

  protected override state(): WindowsState {
    return { watermark: this.watermark, inputs: { ...this.inputs }, counts: { ...this.counts } }
  }

  protected override handle(element: StreamElement, from: NodeId): void {
    if (element.type === 'record') return this.count(element.record.time!)
    if (element.type !== 'watermark') return
    this.inputs[from] = { time: element.time, isIdle: element.isIdle }
    this.advance()
  }

  protected count(time: number): void {
    const window = Math.floor(time / this.options.size)
    if (!this.isOver(window)) this.counts[window] = (this.counts[window] ?? 0) + 1
  }

  private isOver(window: number): boolean {
    return (window + 1) * this.options.size - 1 <= this.watermark
  }

  /** The slowest active input determines the watermark, which never decreases. */
  private advance(): void {
    const inputs = this.neighbours.inputs.map((input) => this.inputs[input] ?? { time: -1, isIdle: false })
    const active = inputs.filter(({ isIdle }) => !isIdle).map(({ time }) => time)
    const time = active.length > 0 ? Math.min(...active) : Math.max(...inputs.map((input) => input.time))
    this.watermark = Math.max(this.watermark, time)
    for (const [window, count] of Object.entries(this.counts)) {
      if (!this.isOver(Number(window))) continue
      delete this.counts[Number(window)]
      this.emit({ type: 'record', record: { id: `window-${window}`, key: window }, count })
    }
  }
}

/** Options of `streamWindows`. @public */
export interface WindowsOptions extends Neighbours {
  /** The length of a window, ms. */
  readonly size: number
}

/** Creates a task that counts the records of each window. @public */
export const streamWindows = readyFactory(
  'streamWindows',
  (options: WindowsOptions, windows: typeof StreamWindows = StreamWindows): ProcessFactory =>
    (env: Env) =>
      new windows(env, options),
  { options: { ...NEIGHBOUR_RULES, size: rule.required(positiveTime) } },
)
