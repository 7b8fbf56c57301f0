import type { Fault, PlanBounds } from '../../engine/faults/index.js'
import type { Steer } from '../../engine/kernel/index.js'
import type { StateWindow, Trace, TraceEvent } from '../../engine/trace/index.js'
import type { SetUpResults } from '../scenario/set-up.js'
import type { RecoveryLoadOptions } from './recovery-load.js'
import type { RunComponents } from './recovery-phase.js'
import type { GlobalsUse } from '../../engine/kernel/member-state.js'

/** Takes control of the random numbers of one simulation, for shrinking. `now` returns the virtual time, ms. */
export type RandomSteering = (now: () => number) => Steer

/** Called just before a process handles an event. */
export type OnStep = (event: TraceEvent, process: object | null) => void

/** The data to keep in addition to the verdict, and whether faults may exceed the fault model. `RunOptions` describes the public fields. */
export interface SimulationOptions {
  readonly trace?: boolean
  /** Whether to record only the events, which costs far less than a full trace. */
  readonly events?: boolean
  /** Called before each event, and requires a trace. With this callback, the run is never repeated for diagnostics. */
  readonly onStep?: OnStep | undefined
  readonly traceAround?: readonly number[]
  readonly states?: StateWindow
  readonly decisions?: boolean
  readonly coverage?: boolean
  readonly situations?: boolean
  readonly outsideModel?: boolean
  readonly quiet?: boolean
  /** Whether to record the line of each call. Default: true with `onStep`, and if a second run would cost more. */
  readonly placesOfCalls?: boolean
  /** Whether errors of handlers have stack traces, and those of `serve` are counted by their lines. Default: true. */
  readonly stacks?: boolean
  /** Whether messages and records are frozen and hashed. Default: true. */
  readonly seals?: boolean
  /** Replaces `validateFaults`, for faults that need less than a full validation. */
  readonly readFaults?: (faults: readonly Fault[], bounds: PlanBounds) => readonly Fault[]
  /** A keyword that tells the hosting plug-in what to observe in its programs. */
  readonly observes?: string
  readonly steering?: RandomSteering
  /** The requests that clients keep sending after the faults. */
  readonly load?: RecoveryLoadOptions | undefined
  readonly globalsUse?: GlobalsUse
  /** The names of checks to skip. The recovery phase keeps its length. */
  readonly ignoredChecks?: readonly string[]
  /** Called before the run, and before each repetition. */
  readonly observe?: (site: RunComponents, trace: Trace | null) => void
  /** The result of the scenario's set-up steps. */
  readonly beginning?: SetUpResults
}
