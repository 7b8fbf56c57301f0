import type { ClientEvent, DiskContents, Note } from './handler-execution.js'

/** The result of an event at a node. */
export interface NodeEventOutcome {
  readonly node: LocalState
  /** The messages that the handler sent, in order, as indexes into `MessageTable.all`. */
  readonly sent: readonly number[]
  readonly clientEvents: readonly ClientEvent[]
  readonly notes: readonly Note[]
  /** The number of sends, writes and flushes that the handler made before its node crashed; absent if it did not crash. */
  readonly crashedAfter?: number
}

/** The state of one node. */
export interface LocalStateFields {
  /** The index of the node. */
  readonly node: number
  /** The process, which is never modified; null while the node is down. */
  readonly process: object | null
  /** The timers that are set and may expire, sorted by name. */
  readonly timers: readonly string[]
  /** For each entry of `budgets.timers`, how often its timers have fired at this node. */
  readonly fired: readonly number[]
  readonly disk: DiskContents
  /** The number of operations that this node has started, if it is a client. */
  readonly asked: number
  /** Whether the client has an operation in progress. */
  readonly open: boolean
  /** The uncaught error of a handler. The node stays down permanently. */
  readonly failure: string | null
}

/**
 * A state of one node. It is stored once, even if many states of the world contain it. The result of a handler depends only on this state
 * and the event, so each result is computed once and stored.
 */
export class LocalState implements LocalStateFields {
  declare readonly node: number
  declare readonly process: object | null
  declare readonly timers: readonly string[]
  declare readonly fired: readonly number[]
  declare readonly disk: DiskContents
  declare readonly asked: number
  declare readonly open: boolean
  declare readonly failure: string | null
  /** Caches the outcomes of each event in this state, by event key. */
  readonly outcomes = new Map<string, readonly NodeEventOutcome[]>()

  constructor(
    readonly index: number,
    content: LocalStateFields,
  ) {
    Object.assign(this, content)
  }

  get up(): boolean {
    return this.process !== null
  }
}
