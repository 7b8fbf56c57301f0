import type { NodeId } from 'seedbed'
import type { Json } from 'seedbed/protocols/state-machines'

/**
 * The kind of a step. A `compensatable` step can be undone. The `pivot` decides: before it a saga can be aborted, after it the
 * saga must be completed. A `retriable` step comes after the pivot and succeeds if it is repeated often enough (C. Richardson,
 * "Microservices Patterns", 2018, §4.3).
 * @internal
 */
export type StepKind = 'compensatable' | 'pivot' | 'retriable'

/** One local transaction of a saga, Tᵢ. Its compensation Cᵢ undoes the action. @internal */
export interface SagaStep<A = Json> {
  readonly participant: NodeId
  readonly kind: StepKind
  readonly action: A
}

/** Requests a saga. A repeated request refers to the same saga. @internal */
export interface Start<A = Json> {
  readonly type: 'start'
  /** A unique ID, chosen by the client. */
  readonly saga: string
  readonly steps: readonly SagaStep<A>[]
}

/** The outcome of a saga: all steps are done, or all finished steps have been undone. @internal */
export type SagaOutcome = 'completed' | 'compensated'

/** Requests a step or its compensation. The message may arrive twice, late, or before earlier ones. @internal */
export interface StepRequest<A = Json> {
  readonly type: 'act' | 'compensate'
  readonly saga: string
  readonly step: number
  readonly kind: StepKind
  readonly action: A
}

/** Whether the step is now done, or compensated. @internal */
export interface StepReply {
  readonly done: boolean
}

/** Reads the state of a participant, which may be in the middle of a saga. @internal */
export interface Read {
  readonly type: 'read'
}

/** The state of a participant, with the number of its records. @internal */
export interface ReadReply {
  readonly state: Json
  readonly version: number
}

/** An event of a choreographed saga. It contains the whole saga, so each participant knows the next one. @internal */
export interface SagaEvent<A = Json> {
  /** Carry out this step, undo this step, or end the saga as completed. */
  readonly type: 'advance' | 'retreat' | 'completed'
  readonly saga: string
  readonly step: number
  readonly steps: readonly SagaStep<A>[]
}

/** All requests in orchestrated sagas. @internal */
export type OrchestratedMessage<A = Json> = Start<A> | StepRequest<A> | Read

/** All requests in choreographed sagas. @internal */
export type ChoreographedMessage<A = Json> = Start<A> | SagaEvent<A> | Read

export { unanswered } from '../common/unanswered.js'
