import type { ErrorCode } from '../service/context.js'
import { shareAcrossCopies } from '../../src/engine/input/copies.js'
import type { CircuitBreakerOptions } from './presets.js'

/** The data of the note `circuit-breaker`, which a breaker emits for each call, result and manual command. @public */
export interface BreakerNote {
  /** The name of the breaker. */
  readonly breaker: string
  /**
   * How the breaker handled a call (`admit`, `probe`, `reject`, `wait`), how it classified a result (`success`, `failure`, `ignored`), or
   * a manual command. `ask` is never emitted.
   */
  readonly event:
    | 'ask'
    | 'admit'
    | 'probe'
    | 'reject'
    | 'wait'
    | 'success'
    | 'failure'
    | 'ignored'
    | 'force-open'
    | 'disable'
    | 'reset'
  /** The state after the event. */
  readonly state: 'closed' | 'open' | 'half-open' | 'forced-open' | 'disabled'
  /** The number of state changes so far, including one that this event caused. */
  readonly era: number
  /** The uptime of the node, ms. */
  readonly at: number
  /** For a result: the era in which its call began. */
  readonly of?: number
  /** For a result: `ok`, or the code of the failure. A thrown error has the code `internal`. */
  readonly code?: ErrorCode | 'ok'
}

/** The facts about a note that checks need in addition to its data. */
export interface NoteDetails {
  /** The identity of the breaker. Names need not be unique. */
  readonly breaker: object
  readonly options: CircuitBreakerOptions
  /** The number of calls that wait for a probe. */
  readonly waiting: number
  readonly isSlow?: boolean
  /** Whether the call threw the timeout error of `env.call`. */
  readonly threwTimeout?: boolean
}

/** The details are stored outside the notes, because the data of a note is part of the run's digest. */
export const noteDetails = shareAcrossCopies('breaker-notes', new WeakMap<BreakerNote, NoteDetails>())
