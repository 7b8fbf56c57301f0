export { threePhaseCommit, ThreePhaseCoordinator, ThreePhaseParticipant } from './three-phase-commit.js'
export type {
  ThirdPhaseMessage,
  ThreePhaseMessage,
  ThreePhaseOptions,
  ThreePhaseSettings,
} from './messages.js'
