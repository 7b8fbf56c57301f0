import { positiveTime, finiteInteger } from './number-limits.js'

/** The rules for the options that `zab` and `zookeeper` share. */
export const ZAB_RULES = {
  tickTime: positiveTime,
  initLimit: finiteInteger(1),
  syncLimit: finiteInteger(1),
  finalizeWait: positiveTime,
  snapshotThreshold: finiteInteger(0),
  receiveWindow: finiteInteger(0),
}
