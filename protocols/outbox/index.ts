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
export { Inbox, inbox, type OrderPlaced } from './inbox.js'
export { TransactionProducer, transactionProducer, type TransactionProducerOptions } from './producer.js'
export {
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
  type BookieRequest,
  type LedgerEntry,
  type ReadAnswer,
} from './bookie.js'
export { LedgerMetadata, type MetadataRequest } from './ledger-metadata.js'
export {
  type Append,
  type Appended,
  LedgerWriter,
  ledgerWriter,
  type LedgerWriterOptions,
} from './ledger-writer.js'
export { effectsOnce, onlyCommittedArrive } from './invariants.js'
