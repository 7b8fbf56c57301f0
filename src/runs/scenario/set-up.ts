import type { NodeId, ProcessFactory } from '../../engine/kernel/index.js'
import type { SimNode } from '../../engine/kernel/sim-node.js'

/** A program that runs once before all runs, such as a migration. */
export interface SetUpStep {
  /** The option that declares the step, for error messages. */
  readonly field: string
  /** The step's command line, for error messages. */
  readonly command: string
  /** The machine on which the step runs. */
  readonly node: NodeId
  readonly process: ProcessFactory
  /** The step's timeout, ms. */
  readonly within: number
}

/** The result of the set-up steps on one node. */
export interface NodeSetUpResult {
  /** The records on the node's disk, by file. */
  readonly files: ReadonlyMap<string, readonly unknown[]>
  /** The saved state of a server that does not use the simulated disk. */
  readonly saved?: unknown
  /** The commands that the server has refused as not simulated. */
  readonly refusals: readonly string[]
}

/** The result of the set-up steps, by node. */
export type SetUpResults = ReadonlyMap<NodeId, NodeSetUpResult>

/** The setup steps, such as migrations, that produce the initial state of every run. */
export interface SetUp {
  readonly steps: readonly SetUpStep[]
  /** The nodes that do not start while the steps run. */
  readonly stopped: readonly NodeId[]
  /** The placeholder process that a `stopped` node runs while no setup step runs on it. It exits immediately. */
  readonly idle: ProcessFactory
  /** Returns the simulated date at which the setup steps run. It precedes `dates`, the possible start dates of the runs. */
  startBefore(dates: readonly string[]): string
  /** Runs the setup steps for a run's scenario and plan, and returns the resulting state. @throws InputError when a step fails */
  run(subject: object, plan: object): Promise<SetUpResults>
}

/** Tells a server whether setup steps, such as migrations, are running, and what it saved after them. @public */
export interface SetUpState {
  /** Whether the setup steps are running now. */
  readonly isRunning: boolean
  /** The state that the server's `afterSetUp` hook saved when the setup steps had finished, to be restored in each run. */
  readonly saved?: unknown
}

/** The key under which a node's `SetUpState` is stored in its map of attached resources (`SimNode.belongings`). */
const SET_UP_STATE_KEY = 'seedbed/set-up'

export function storeSetUpState({ belongings }: SimNode, state: SetUpState): void {
  belongings.set(SET_UP_STATE_KEY, Object.assign({ release() {} }, state))
}

/** Returns the `SetUpState` that is stored on a node. */
export function getSetUpState(belongings: SimNode['belongings']): SetUpState {
  return (belongings.get(SET_UP_STATE_KEY) as SetUpState | undefined) ?? { isRunning: false }
}
