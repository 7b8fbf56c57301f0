/** Maps the `machineModel` of a plan to the behaviour of clocks, disks and threads, so that a stored failure replays as it was recorded. */

/** The `machineModel` of new plans. Releases up to 1.6.0 have model 1, and do not record it. */
export const MACHINE_MODEL = 2

/** The first model with each behaviour. */
const FIRST_MODELS = {
  /** A running timer follows a change of its clock's rate. Otherwise it keeps the rate at which it was set. */
  timersFollowClock: 2,
  /** Asynchronous work occupies one thread while it waits for the disk. Otherwise it occupies none, and its flush stops the node. */
  waitsInThreads: 2,
  /** A write to a file cannot survive a crash that comes during an earlier flush of its thread. */
  ordersWritesAfterFlushes: 2,
  /** A file may keep its new length after the flush of an append has failed. */
  leavesZeros: 2,
  /** LevelDB rejects all writes after a failed flush. */
  stopsLevelAfterFailedFlush: 2,
  /** Stalls of asynchronous storage end with the faults, and time limits begin after the grace period of `stop`. */
  endsLingeringEffects: 2,
}

export class MachineModel {
  /** Whether the run has depended on the version. Its plan must then record it. */
  isUsed = false

  constructor(readonly version: number) {}

  has(behaviour: keyof typeof FIRST_MODELS): boolean {
    this.isUsed = true
    return this.version >= FIRST_MODELS[behaviour]
  }
}

/** Returns the version with which a plan was made. @param ofNewPlan - the version if the plan has not been run yet */
export const chooseMachineModel = (
  recorded: { readonly machineModel?: number } | undefined,
  ofNewPlan = MACHINE_MODEL,
): number => (recorded === undefined ? ofNewPlan : (recorded.machineModel ?? 1))
