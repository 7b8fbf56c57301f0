export { type RmState, TCommit, type TCommitAction, type TCommitState } from './tcommit.js'
export { TwoPhase, type TwoPhaseAction, TwoPhaseCrashes, type TwoPhaseCrashesState } from './two-phase.js'
export { tcommitSpec, twoPhaseCrashes, twoPhaseSpec } from './variants.js'
