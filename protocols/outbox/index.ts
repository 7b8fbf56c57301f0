export {
  type Changes,
  type DatabaseEntry,
  OutboxDatabase,
  outboxDatabase,
  type OutboxDatabaseOptions,
  type OutboxRow,
  type Placed,
  type PlaceOrder,
  type RelayRequest,
} from './database.js'
export { ChangeCapture, OutboxRelay, outboxRelay, type OutboxRelayOptions } from './relay.js'
export { Inbox, inbox, type InboxEntry, type OrderPlaced } from './inbox.js'
export {
  type LocalTransaction,
  TransactionProducer,
  transactionProducer,
  type TransactionProducerOptions,
} from './producer.js'
export {
  type BrokerEntry,
  type CheckBack,
  type EndTransaction,
  type HalfMessage,
  type LocalTransactionState,
  type OpenHalf,
  TransactionBroker,
  transactionBroker,
  type TransactionBrokerOptions,
} from './broker.js'
export {
  type AddAnswer,
  Bookie,
  bookie,
  type BookieRecord,
  type BookieRequest,
  type LedgerEntry,
  type ReadAnswer,
} from './bookie.js'
export { LedgerClient, type LogValue } from './ledger-client.js'
export {
  closedLedgersAreComplete,
  confirmedInLedger,
  ledgersHaveOneEnd,
  ledgerSometimes,
  recoveriesFindTheEnd,
} from './ledger-invariants.js'
export { bookiesRemember, fencesHold } from './bookie-invariants.js'
export { checkBacksAreCounted, halvesEnd, reportsAreTrue } from './half-invariants.js'
export {
  LedgerMetadata,
  type MetadataEntry,
  type MetadataRequest,
  type RegisteredDisk,
} from './ledger-metadata.js'
export {
  type Append,
  type Appended,
  LedgerWriter,
  ledgerWriter,
  type LedgerWriterOptions,
} from './ledger-writer.js'
export {
  answersHold,
  committedArrive,
  deliveredOnce,
  deliveriesEnd,
  effectsOnce,
  onlyCommittedArrive,
} from './invariants.js'
export { halfMessageSometimes, outboxSometimes, slotSometimes } from './sometimes.js'
export { outboxMutants } from './mutants.js'
