import type { TraceEvent } from '../../../engine/trace/index.js'
import type { ProcessSnapshot } from '../../../engine/trace/process-log.js'
import type { Change } from './changes.js'
import type { Write } from './disk-contents.js'
import type { LogEntry } from './log-entries.js'

/** A message between two steps. For a program, it is a whole request or answer, and not a segment. */
export interface Message {
  readonly sender: TraceStep | undefined
  readonly to: string
  /** Its type. For a program, its whole text. */
  readonly name: string
  readonly content?: unknown
  readonly isOfProgram: boolean
  /** Whether it is the reply to a call, or data from the server of a connection. */
  readonly isAnswer: boolean
  readonly isCall?: boolean
  /** The connection of a program's message. */
  readonly connection?: string
  /** Whether it is only the first part of a write. */
  readonly isSplit?: boolean
  /** Whether it only closes a connection. */
  readonly isClosing?: boolean
  /** How it has arrived, if this is not the first or only copy. */
  readonly repeat?: 'duplicate' | 'TCP retransmission' | undefined
  /** The reply to a call. */
  reply?: Message
  readonly sentAt: number
  /** The event of its arrival or its loss. Absent if the run ended first. */
  arrival?: TraceEvent
  receiver?: TraceStep | undefined
}

/** One call of a process: what reached it, what it changed, and what it sent. A fault is a step without a process. */
export interface TraceStep {
  /** The event with which it begins. */
  readonly event: TraceEvent
  /** The step that sent its message or set its timer. */
  readonly cause: TraceStep | undefined
  /** The step of the same node before it. */
  readonly previous: TraceStep | undefined
  /** The step in which a client began the operation that has caused it. */
  operation: TraceStep | undefined
  /** The number of operations that are under way. */
  readonly open: number
  /** The first step of the operation that it ends. */
  ends?: TraceStep | undefined
  readonly received: Message | undefined
  changes: readonly Change[]
  /** The fields of its process after it, if it has changed them. */
  fields?: ProcessSnapshot['fields']
  readonly writes: Write[]
  /** Its calls of `env` that have ended with an error, such as `writes log (refused: the disk is full)`. */
  refusals?: readonly string[]
  /** Notes, and the outcomes of operations. */
  readonly results: TraceEvent[]
  readonly logs: LogEntry[]
  readonly sent: Message[]
  /** The hosts that its program has looked up in vain for the first time. */
  unknownHosts?: readonly string[]
  /** The step whose queued callback it runs. That step has no row if it has done nothing else. */
  resumes?: TraceStep
  /** Whether a later step runs a callback that it has queued. */
  isResumed?: true
  /** The node to which TCP has sent a segment again. */
  retransmitsTo?: string | undefined
  /** Whether its node went down while it was still busy with the step. */
  readonly isUnfinished?: boolean
  /** The further nodes whose disks get the same fault at the same time. */
  otherNodes?: readonly string[]
}
