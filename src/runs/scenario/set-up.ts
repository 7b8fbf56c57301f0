import type { NodeId, ProcessFactory, SimNode } from '../../engine/kernel/index.js'

/** A program that runs once before all runs, such as a migration. */
export interface SetUpStep {
  /** The option that declares it, for errors. */
  readonly field: string
  /** Its command, for errors. */
  readonly command: string
  /** The machine on which it runs. */
  readonly node: NodeId
  readonly process: ProcessFactory
  /** The time within which it must end, ms. */
  readonly within: number
}

/** The result of the set-up steps on one node. */
export interface Prepared {
  /** The records of its disk, by file. */
  readonly files: ReadonlyMap<string, readonly unknown[]>
  /** The state of a server that does not keep it on the simulated disk. */
  readonly saved?: unknown
}

/** The result of the set-up steps, by node. */
export type Beginning = ReadonlyMap<NodeId, Prepared>

/** The steps from whose result every run begins. */
export interface SetUp {
  readonly steps: readonly SetUpStep[]
  /** The nodes that do not start while the steps run. */
  readonly stopped: readonly NodeId[]
  /** The process of these nodes between steps. It ends at once. */
  readonly idle: ProcessFactory
  /** Returns the date at which the steps begin, for runs that begin at these dates. */
  startBefore(dates: readonly string[]): string
  /** Returns the state after the steps, for the subject and the plan of a run. @throws InputError when a step fails */
  run(subject: object, plan: object): Promise<Beginning>
}

/** The state of the set-up steps, for a server. @public */
export interface SetUpState {
  /** Whether the steps are running now. */
  readonly isRunning: boolean
  /** The value that the server has returned from `afterSetUp`. */
  readonly saved?: unknown
}

/** The name of the `SetUpState` among the belongings of a node. */
const SET_UP = 'seedbed/set-up'

export function giveSetUpState({ belongings }: SimNode, state: SetUpState): void {
  belongings.set(SET_UP, Object.assign({ release() {} }, state))
}

/** Returns the state of the set-up steps among the belongings of a node. */
export function setUpStateIn(belongings: SimNode['belongings']): SetUpState {
  return (belongings.get(SET_UP) as SetUpState | undefined) ?? { isRunning: false }
}
