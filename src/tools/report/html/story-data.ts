import type { StateTimeline, Span } from './states.js'
import type { FaultBar, Mark, MessageTuple, MessageText, OperationBar } from './story-events.js'

/** Data that the page does not contain, with its time. */
export interface OmittedRange {
  readonly from: number
  readonly to: number
  /** A label such as `3,412 messages`. */
  readonly what: string
}

/** A note or log line of a node, as an array to keep pages small. */
export type NoteTuple = readonly [at: number, node: number, text: string]

/** One step on the way to the violation, or an event of a run that passed. */
export interface ReportStep {
  readonly at: number
  readonly nodes: readonly string[]
  readonly trigger: string
  readonly change?: string
  /** Its source line, such as `raft.ts:86`. */
  readonly source?: string | undefined
  /** The step's first event id for each of `nodes`. A fault has one id and no node. Absent for a row without a step. */
  readonly ids?: readonly number[] | undefined
  readonly isViolating?: boolean | undefined
  /** Whether it leads directly to the violation. */
  readonly isOnChain?: boolean | undefined
  /** Its number in the list and in the diagram. Only the most important steps have one. */
  readonly number?: number
}

/** An edge of the causal chain: a wait on lane `from` between `since` and `sent`, then a message to lane `to`. A timer has only the wait. */
export type ChainLink = readonly [since: number, from: number, sent: number, to: number, arrived: number]

/** The serializable data for a run's space-time diagram. Long lists use indexes instead of names. */
export interface DiagramData {
  /** The nodes, each with a lane, from top to bottom. */
  readonly nodes: readonly string[]
  /** The end of the run, in ms of virtual time. */
  readonly end: number
  readonly messages: readonly MessageTuple[]
  /** The number of each message on its link, as in the `losses` and `delays` of a plan. Pages of reports omit it. */
  readonly numbers?: readonly number[]
  readonly texts: readonly MessageText[]
  /** The names of the message types. Each message has an index into this array. */
  readonly types: readonly string[]
  readonly spans: readonly Span[]
  readonly marks: readonly Mark[]
  readonly faults: readonly FaultBar[]
  readonly operations: readonly OperationBar[]
  /** The number of operations in the run. If there are very many, `operations` contains only those nearest to the shown time. */
  readonly asked: number
  /** Notes and log lines. `linesLeft` is the number of those omitted from a long run. */
  readonly lines: readonly NoteTuple[]
  readonly linesLeft: number
  /** The fields of processes, if they were recorded. */
  readonly states?: StateTimeline
  /** The parts of the run that the page omits, with their times. */
  readonly missing: readonly OmittedRange[]
  readonly violation?: {
    readonly check: string
    readonly message: string
    readonly at: number
    readonly node?: string
  }
  /** The steps that led to the violation, in chronological order. */
  readonly steps: readonly ReportStep[]
  /** A notice that says how many steps are omitted from `steps`. */
  readonly omitted?: string
  /** The messages and waits that lead directly to the violation. */
  readonly chain: readonly ChainLink[]
  /** The indexes of the messages of the chain and of the numbered steps. */
  readonly decisive: readonly number[]
  /** The time from which on clients send requests that only test whether the system has recovered, in ms. */
  readonly recovery?: number
  /** The command that writes a page with another part of a long run. */
  readonly command?: string
  /** The time that is selected first, in ms. */
  readonly moment: number
  /** The period that is shown first, in ms. */
  readonly focus: readonly [from: number, to: number]
}
