export { QueueBroker, queueBroker, type QueueConsumer } from './broker.js'
export { type QueuedMessage } from './durable-queue.js'
export { QueueWorker, queueWorker } from './worker.js'
export { ResultStore, resultStore, type ResultStoreOptions } from './result-store.js'
export { jobPublisher, type JobPublisherOptions } from './client.js'
export type {
  QueueBrokerOptions,
  QueueBrokerSettings,
  QueueWorkerOptions,
  QueueWorkerSettings,
} from './options.js'
export type {
  PublisherConfirm,
  QueueDelivery,
  QueuedJob,
  ResultQuery,
  Settlement,
  SettlementOutcome,
  Subscription,
  WorkQueueMessage,
  JobDone,
} from './messages.js'
export { confirmedMessagesKept, jobsDoneOnce, workQueueInvariants } from './invariants.js'
