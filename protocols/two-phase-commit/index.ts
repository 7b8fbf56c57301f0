export { twoPhaseCommit } from './two-phase-commit.js'
export { TwoPhaseCoordinator } from './coordinator.js'
export { type ParticipantSettings, TwoPhaseParticipant } from './participant.js'
export type {
  CommitMessage,
  CoordinatorRecord,
  TwoPhaseMessage,
  TwoPhaseOptions,
  TwoPhaseSettings,
  VoteMessage,
} from './messages.js'
export {
  acknowledges,
  type ForgetfulCoordinator,
  PresumedAbort,
  PresumedCommit,
  PresumedNothing,
} from './presumptions.js'
export { type XaCode, type XaRecord, type XaState, type Xid } from './xa/codes.js'
export { XaResourceManager } from './xa/xa-resource-manager.js'
