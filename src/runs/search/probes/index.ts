/**
 * Probes are extra runs that find mistakes in a scenario or its checks. Each probe returns its findings. Other folders import only this file.
 */

// Does a run depend on more than its seed?
export { afresh, confirmFailures, outlives, runAlone, runFromSnapshot, type RunAlone } from './confirm.js'
export type { Divergence } from './divergence.js'
export { Repetition } from './repeat.js'
export { verifyRun, type Verification, type VerifyOptions } from './verify-run.js'

// Do nodes share a variable?
export { findDrawnValue } from './drawn-values.js'
export { SHARED_STATE_CHECK } from './sharing.js'

// Can each check fail, and does it read fields that exist?
export { examineChecks } from './examine/examine-checks.js'

// Does a cluster without `quorum` recover with a bare majority?
export { testMajorities } from './majorities.js'
