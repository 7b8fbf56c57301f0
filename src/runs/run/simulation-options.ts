import type { Steer, Watch } from '../../engine/kernel/index.js'
import type { StateWindow, Trace } from '../../engine/trace/index.js'
import type { RunSite } from './fair-phase.js'
import type { OnStep } from './inspection.js'
import type { Beginning } from '../../services/runs/set-up.js'

/** Takes control of the random numbers of one simulation, for shrinking. `now` returns the virtual time, ms. */
export type Steering = (now: () => number) => Steer

/** The data to keep in addition to the verdict, and whether faults may exceed the fault model. */
export interface SimulationOptions {
  readonly trace: boolean
  readonly events?: boolean | undefined
  readonly onStep?: OnStep | undefined
  readonly traceAround?: readonly number[]
  readonly states?: StateWindow
  readonly decisions: boolean
  readonly coverage: boolean
  readonly situations: boolean
  readonly outsideModel: boolean
  readonly watch: Watch
  readonly quiet: boolean
  readonly placesOfCalls: boolean
  /** Whether to find out what programs wait for at the end. This takes a stack trace for each promise. */
  readonly findsWaiting: boolean
  /** Whether to observe what programs depend on. */
  readonly surveys?: boolean | undefined
  readonly steering?: Steering | undefined
  /** Called before the run, and before each repetition that the guard needs. */
  readonly observe?: ((site: RunSite, trace: Trace | null) => void) | undefined
  /** The result of the scenario's set-up steps. */
  readonly beginning?: Beginning | undefined
}
