import { cacheClient, cacheServer, originStore } from 'seedbed/protocols/cache'
import { dataNode, fileClient, nameNode } from 'seedbed/protocols/file-system'
import { fencedStorage, leaseLeader, leaseServer, lockCell, lockClient } from 'seedbed/protocols/locks'
import {
  controllerManager,
  kubelet,
  orchestratorApi,
  orchestratorStore,
} from 'seedbed/protocols/orchestrator'
import { databaseOperator } from '../../../protocols/orchestrator/database-operator.js'
import { proxyClient } from '../../../protocols/orchestrator/client.js'
import {
  bookie,
  inbox,
  ledgerWriter,
  outboxDatabase,
  outboxRelay,
  transactionBroker,
  transactionProducer,
} from 'seedbed/protocols/outbox'
import { partitionClient, partitionedLog } from 'seedbed/protocols/partitioned-log'
import { choreographedSaga, orchestratedSaga, sagaClient, units } from 'seedbed/protocols/saga'
import { shardClient, shards, transferClient } from 'seedbed/protocols/shards'
import {
  checkpointCoordinator,
  streamCounter,
  streamResults,
  streamSink,
  streamSource,
  streamWindows,
  timedSource,
} from 'seedbed/protocols/stream'
import { stock, tcc, tccClient } from 'seedbed/protocols/tcc'
import { jobPublisher, queueBroker, queueWorker, resultStore } from 'seedbed/protocols/work-queue'
import { ingestServer, meterDevice } from 'seedbed/scenarios/devices'
import { frontServer, paymentServer, stockServer } from 'seedbed/scenarios/flash-sale'
import { masterServer, storageServer, workerServer } from 'seedbed/scenarios/map-reduce'
import { edgeServer, siteServer } from 'seedbed/scenarios/page-cache'
import { mailServer, terminalServer, trackingServer } from 'seedbed/scenarios/parcels'
import { sagaShop, tccShop } from 'seedbed/scenarios/shop'
import { exchangeServer, orderRouter } from 'seedbed/scenarios/trading'
import { kv } from 'seedbed/protocols/state-machines'
import {
  bank,
  cachedStoreLateFill,
  fileSystemDeadWriter,
  leaseLock,
  ledgerFencing,
  orchestratorRollingUpdate,
  partitionedLogElections,
  sagaOrders,
  shardMovedBack,
  shardedBank,
  tccBookings,
  workQueueStalled,
} from 'seedbed/scenarios'

export const factories = {
  cacheServer: { make: cacheServer, required: {}, optional: 'replica' },
  cacheClient: { make: cacheClient, required: {}, optional: 'timeout' },
  originStore: { make: originStore, required: {}, optional: 'commitTime' },
  fileClient: { make: fileClient, required: {} },
  dataNode: { make: dataNode, required: {} },
  nameNode: { make: nameNode, required: { dataNodes: ['data-1', 'data-2'] }, optional: 'deadAfter' },
  fencedStorage: { make: fencedStorage, required: {}, optional: 'fencing' },
  leaseLeader: { make: leaseLeader, required: {}, optional: 'drafts' },
  leaseServer: { make: leaseServer, required: {}, optional: 'longestTtl' },
  lockClient: { make: lockClient, required: {}, optional: 'drafts' },
  lockCell: { make: lockCell, required: {}, optional: 'sessionTimeout' },
  orchestratorApi: { make: orchestratorApi, required: {}, optional: 'webhook' },
  proxyClient: { make: proxyClient, required: { app: 'web' }, optional: 'timeout' },
  controllerManager: { make: controllerManager, required: {}, optional: 'firstRead' },
  databaseOperator: { make: databaseOperator, required: {}, optional: 'firstRead' },
  kubelet: { make: kubelet, required: {}, optional: 'storage' },
  orchestratorStore: { make: orchestratorStore, required: {}, optional: 'manifests' },
  bookie: { make: bookie, required: {} },
  transactionBroker: { make: transactionBroker, required: {}, optional: 'checkMax' },
  outboxDatabase: { make: outboxDatabase, required: {}, optional: 'transaction' },
  inbox: { make: inbox, required: {} },
  ledgerWriter: {
    make: ledgerWriter,
    required: { bookies: ['bookie-1'], ackQuorum: 1 },
    optional: 'timeout',
  },
  transactionProducer: { make: transactionProducer, required: {}, optional: 'timeout' },
  outboxRelay: { make: outboxRelay, required: {}, optional: 'timeout' },
  partitionClient: { make: partitionClient, required: {}, optional: 'reset' },
  partitionedLog: { make: partitionedLog, required: {}, optional: 'deleteRetention' },
  sagaClient: { make: sagaClient, required: {}, optional: 'attempts' },
  orchestratedSaga: { make: orchestratedSaga, required: { resource: () => units(10) }, optional: 'retry' },
  choreographedSaga: { make: choreographedSaga, required: { resource: () => units(10) }, optional: 'retry' },
  shardClient: { make: shardClient, required: {}, optional: 'timeout' },
  shards: { make: shards, required: { stateMachine: kv }, optional: 'pace', servers: 9 },
  transferClient: { make: transferClient, required: {}, optional: 'holdsLast' },
  checkpointCoordinator: {
    make: checkpointCoordinator,
    required: { sources: ['source'], others: ['sink'] },
    optional: 'interval',
  },
  streamCounter: { make: streamCounter, required: { inputs: ['source'], output: 'sink' } },
  streamResults: { make: streamResults, required: {}, optional: 'transactionTimeout' },
  streamSink: { make: streamSink, required: {} },
  streamSource: { make: streamSource, required: { output: 'sink' } },
  timedSource: { make: timedSource, required: { output: 'sink' }, optional: 'idleTimeout' },
  streamWindows: { make: streamWindows, required: { inputs: ['source'], output: 'sink', size: 100 } },
  tccClient: { make: tccClient, required: {}, optional: 'attempts' },
  tcc: { make: tcc, required: { resource: () => stock(10) }, optional: 'retry' },
  queueBroker: { make: queueBroker, required: {}, optional: 'ackTimeout' },
  jobPublisher: { make: jobPublisher, required: {}, optional: 'patience' },
  resultStore: { make: resultStore, required: {}, optional: 'idempotent' },
  queueWorker: { make: queueWorker, required: {}, optional: 'failsAt' },
  meterDevice: { make: meterDevice, required: {} },
  ingestServer: { make: ingestServer, required: {} },
  paymentServer: { make: paymentServer, required: {} },
  stockServer: { make: stockServer, required: { pieces: 10, hold: 100 } },
  frontServer: { make: frontServer, required: {} },
  masterServer: { make: masterServer, required: {} },
  storageServer: { make: storageServer, required: {} },
  workerServer: { make: workerServer, required: {} },
  edgeServer: { make: edgeServer, required: { from: 'site' }, optional: 'ttl' },
  siteServer: { make: siteServer, required: {}, optional: 'serviceTime' },
  mailServer: { make: mailServer, required: {} },
  terminalServer: { make: terminalServer, required: {} },
  trackingServer: { make: trackingServer, required: {} },
  sagaShop: { make: sagaShop, required: {} },
  tccShop: { make: tccShop, required: {} },
  exchangeServer: { make: exchangeServer, required: {} },
  orderRouter: { make: orderRouter, required: {}, optional: 'cap' },
}

export const clients = {
  cacheClient: { scenario: cachedStoreLateFill },
  fileClient: { scenario: fileSystemDeadWriter },
  lockClient: { scenario: leaseLock },
  LedgerClient: { scenario: ledgerFencing },
  partitionClient: { scenario: partitionedLogElections },
  sagaClient: { scenario: sagaOrders },
  shardClient: { scenario: shardMovedBack },
  transferClient: { scenario: shardedBank },
  tccClient: { scenario: tccBookings },
  jobPublisher: { scenario: workQueueStalled },
  teller: { scenario: bank },
  proxyClient: {
    scenario: orchestratorRollingUpdate,
    acceptsAnything: 'an operation has no input: each one is a request to a pod',
  },
}
