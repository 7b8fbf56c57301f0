export { choreographedSaga, orchestratedSaga } from './saga.js'
export { SagaOrchestrator, type StepResult, type SagaCourse } from './orchestrator.js'
export { OrchestratedParticipant, type StepRecord, type StepStatus } from './participant.js'
export { ChoreographedParticipant, type Acknowledgement, type OutboxRecord } from './choreography.js'
export { units, type SagaResource } from './resource.js'
export { type SagaOptions, type SagaSettings } from './options.js'
export { sagaClient, type SagaClientOptions, type SagaInput } from './client.js'
export type {
  ChoreographedMessage,
  OrchestratedMessage,
  ReadReply,
  SagaEvent,
  SagaOutcome,
  Start,
  StepReply,
  StepRequest,
} from './messages.js'
export { choreographedInvariants, orchestratedInvariants } from './invariants/index.js'
