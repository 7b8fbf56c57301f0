import type { Outcome } from '../../../checks/history/index.js'
import { CRASH_SIGNAL } from '../../../engine/kernel/host-env.js'

/** The start or the end of a client operation, recorded while a handler runs. */
export type ClientEvent =
  | { readonly kind: 'invoke'; readonly input: unknown }
  | { readonly kind: 'end'; readonly outcome: Outcome; readonly output: unknown }

/** A fact that a process recorded with `env.note`, for checks to read. @public */
export interface Note {
  readonly kind: string
  readonly data: unknown
}

/** The handling of one event at one node, and its results. */
export class HandlerExecution {
  readonly sent: { readonly to: string; readonly message: unknown }[] = []
  readonly notes: Note[] = []
  readonly clientEvents: ClientEvent[] = []
  /** The number of effects: sends, writes and flushes. */
  effects = 0
  /** For each random draw so far, the index of the chosen value. Draws beyond `choices` get the first value. */
  readonly taken: number[] = []
  /** The error for something that model checking does not support, such as `env.sleep`. It is stored because the handler may catch it. */
  refusal: Error | null = null
  crashed = false

  constructor(
    readonly timers: Set<string>,
    public disk: DiskContents,
    public open: boolean,
    private readonly choices: readonly number[],
    /** The number of effects after which the node crashes. */
    private readonly fuse: number,
  ) {}

  effect(): void {
    this.effects++
    if (this.effects < this.fuse) return
    this.crashed = true
    throw CRASH_SIGNAL
  }

  /** Whether a crash or an unsupported call has ended the step. The handler may have caught the error and still be running. */
  get isOver(): boolean {
    return this.crashed || this.refusal !== null
  }

  /** Returns which of the configured `random` values the handler's next random draw gets, as an index. */
  choose(): number {
    const choice = this.choices[this.taken.length] ?? 0
    this.taken.push(choice)
    return choice
  }

  refuse(error: Error): never {
    this.refusal ??= error
    throw error
  }
}

/** Files by name, each an array of records. Immutable. */
type RecordsByFile = Readonly<Record<string, readonly unknown[]>>

/**
 * The disk in a state: the contents that the process sees, and the contents that would survive a crash. After a flush both are the same
 * object.
 */
export interface DiskContents {
  readonly seen: RecordsByFile
  readonly safe: RecordsByFile
}

const NO_FILES: RecordsByFile = Object.freeze({})

export const EMPTY_DISK: DiskContents = Object.freeze({ seen: NO_FILES, safe: NO_FILES })
