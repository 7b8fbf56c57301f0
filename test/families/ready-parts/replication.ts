import { abdRegister } from 'seedbed/protocols/abd-register'
import { Records } from 'seedbed/protocols/atomic-commit'
import { hotStuff, tendermint } from 'seedbed/protocols/byzantine'
import { chainClient, chainReplication } from 'seedbed/protocols/chain-replication'
import { commitWait, commitWaitTransactions } from 'seedbed/protocols/commit-wait'
import { timestampAccountsClient } from '../../../protocols/commit-wait/transactions/client.js'
import { detectorServer } from 'seedbed/protocols/failure-detection'
import { fastPaxosRegisters } from 'seedbed/protocols/fast-paxos'
import { account, causalBroadcast, gossipClient, replicas } from 'seedbed/protocols/gossip'
import { paxosCommit } from 'seedbed/protocols/paxos-commit'
import { primaryBackup } from 'seedbed/protocols/primary-backup'
import { miner } from 'seedbed/protocols/proof-of-work'
import { cartClient, quorumClient, quorumStore, siblingsStore } from 'seedbed/protocols/quorum-store'
import { driver, replicaSet } from 'seedbed/protocols/replica-set'
import { kv } from 'seedbed/protocols/state-machines'
import { threePhaseCommit } from 'seedbed/protocols/three-phase-commit'
import { zab } from 'seedbed/protocols/zab'
import { zookeeper, zookeeperStore } from 'seedbed/protocols/zookeeper'
import { zookeeperLock } from '../../../protocols/zookeeper/lock-client.js'
import * as ready from 'seedbed/scenarios'

export const factories = {
  abdRegister: { make: abdRegister, required: {}, optional: 'resend' },
  hotStuff: { make: hotStuff, required: {}, optional: 'timeout' },
  tendermint: { make: tendermint, required: {}, optional: 'propose' },
  chainClient: { make: chainClient, required: {}, optional: 'timeout' },
  chainReplication: { make: chainReplication, required: { stateMachine: kv }, optional: 'silence' },
  commitWait: { make: commitWait, required: {}, optional: 'bound' },
  commitWaitTransactions: { make: commitWaitTransactions, required: {}, optional: 'patience' },
  timestampAccountsClient: { make: timestampAccountsClient, required: { opening: 10 } },
  detectorServer: { make: detectorServer, required: {}, optional: 'interval' },
  fastPaxosRegisters: { make: fastPaxosRegisters, required: {}, optional: 'retry' },
  causalBroadcast: { make: causalBroadcast, required: {}, optional: 'rumours' },
  gossipClient: { make: gossipClient, required: {}, optional: 'timeout' },
  replicas: { make: replicas, required: { type: account }, optional: 'rumours' },
  paxosCommit: { make: paxosCommit, required: { resource: () => new Records() }, optional: 'takeover' },
  primaryBackup: { make: primaryBackup, required: { stateMachine: kv }, optional: 'silence' },
  miner: { make: miner, required: {}, optional: 'interval' },
  cartClient: { make: cartClient, required: {}, optional: 'retry' },
  quorumClient: { make: quorumClient, required: {}, optional: 'timeout' },
  quorumStore: { make: quorumStore, required: {}, optional: 'readRepair' },
  siblingsStore: { make: siblingsStore, required: {}, optional: 'readRepair' },
  driver: { make: driver, required: {} },
  replicaSet: { make: replicaSet, required: {}, optional: 'heartbeat' },
  threePhaseCommit: {
    make: threePhaseCommit,
    required: { resource: () => new Records() },
    optional: 'bound',
  },
  zab: { make: zab, required: { stateMachine: kv }, optional: 'tickTime' },
  zookeeper: { make: zookeeper, required: {}, optional: 'tickTime' },
  zookeeperLock: { make: zookeeperLock, required: { storage: 'storage' }, optional: 'timeout' },
  zookeeperStore: { make: zookeeperStore, required: {}, optional: 'timeout' },
}

export const clients = {
  BlockClient: {
    scenario: ready.bftIdleServers,
    acceptsAnything: 'the chain does not interpret transactions',
  },
  chainClient: { scenario: ready.craq },
  CommitWaitClient: { scenario: ready.commitWait },
  timestampAccountsClient: { scenario: ready.commitWaitTransfers },
  DetectorClient: { scenario: ready.heartbeats },
  gossipClient: { scenario: ready.broadcast },
  Merchant: { scenario: ready.chainDoubleSpend, acceptsAnything: 'any value identifies a coin' },
  quorumClient: { scenario: ready.quorumStore },
  cartClient: { scenario: ready.quorumStoreSiblings },
  driver: { scenario: ready.replicaSetRollback },
  zookeeperStore: { scenario: ready.zookeeper },
  zookeeperLock: { scenario: ready.zookeeperLock },
}
