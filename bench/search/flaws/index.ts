import type { Parameters, Scenario } from 'seedbed'
import bookkeeper, { fence } from './bookkeeper.js'
import casPaxos, { retry } from './cas-paxos.js'
import cassandra, { ballot } from './cassandra.js'
import clientTable, { table } from './client-table.js'
import diskless, { amnesia } from './diskless.js'
import epaxos, { deps } from './epaxos.js'
import kafka, { diverge } from './kafka.js'
import lateVote, { latevote } from './late-vote.js'
import orSet, { orswot } from './or-set.js'
import paxos, { accept } from './paxos.js'
import paxosCalls, { accept2 } from './paxos-calls.js'
import percolator, { rollback } from './percolator.js'
import preVote, { prevote } from './pre-vote.js'
import type { Proof } from './proof.js'
import raft, { figure8, lease, membership, purged, session, stuck } from './raft.js'
import raftCalls, { figure8b } from './raft-calls.js'
import readIndex, { readindex } from './read-index.js'
import readRepair, { monotonic } from './read-repair.js'
import riak, { doomstone } from './riak.js'
import vsr, { recovery, transfer } from './vsr.js'
import vsrCalls, { recovery2 } from './vsr-calls.js'
import zab, { epoch } from './zab.js'

/** A published flaw of a protocol. Its scenario has the parameters `bug` and `fixed`; `fixed: true` is the repair. */
export interface Flaw {
  readonly name: string
  readonly protocol: string
  readonly source: string
  readonly scenario: Scenario
  readonly parameters: Parameters
  /** Whether the program was written before or after the default search was tuned. */
  readonly written: 'before tuning' | 'after tuning'
  readonly proof: Proof
}

type Row = [name: string, protocol: string, Scenario, Proof, Flaw['written'], source: string]

const rows: readonly Row[] = [
  ['stuck', 'Raft', raft, stuck, 'before tuning', 'scylladb/scylladb#9552'],
  ['purged', 'Raft', raft, purged, 'before tuning', 'databendlabs/openraft#511'],
  ['figure8', 'Raft', raft, figure8, 'before tuning', 'The Raft paper, figure 8'],
  ['membership', 'Raft', raft, membership, 'before tuning', 'Ongaro on raft-dev, July 2015'],
  ['lease', 'Raft', raft, lease, 'before tuning', "A misreading of Ongaro's dissertation, section 6.4.1"],
  ['session', 'Raft', raft, session, 'before tuning', "Ongaro's dissertation, section 6.3"],
  ['accept', 'Paxos', paxos, accept, 'before tuning', 'Brooker, "The Bug in Paxos Made Simple", 2021'],
  ['transfer', 'VSR', vsr, transfer, 'before tuning', 'Vanlightly, "VR Revisited - State Transfer"'],
  ['recovery', 'VSR', vsr, recovery, 'before tuning', 'Michael, Ports, Sharma and Szekeres, DISC 2017'],
  ['epoch', 'Zab', zab, epoch, 'before tuning', 'ZOOKEEPER-4643'],
  ['readindex', 'Raft', readIndex, readindex, 'before tuning', 'etcd-io/etcd#7331'],
  ['diverge', 'Kafka', kafka, diverge, 'before tuning', 'KIP-279, KAFKA-6361'],
  ['prevote', 'Raft', preVote, prevote, 'after tuning', 'etcd-io/etcd#8243'],
  ['ballot', 'Paxos', cassandra, ballot, 'after tuning', 'CASSANDRA-6023'],
  ['table', 'VSR', clientTable, table, 'after tuning', 'UWSysLab/tapir#16'],
  ['latevote', 'Raft', lateVote, latevote, 'after tuning', 'ktoso/akka-raft#46'],
  ['accept2', 'Paxos', paxosCalls, accept2, 'before tuning', 'As `accept`; clients propose, with calls'],
  ['recovery2', 'VSR', vsrCalls, recovery2, 'before tuning', 'As `recovery`; with calls and ticks'],
  ['figure8b', 'Raft', raftCalls, figure8b, 'before tuning', 'As `figure8`; five servers, calls and ticks'],
  ['fence', 'BookKeeper', bookkeeper, fence, 'before tuning', 'apache/bookkeeper#2614'],
  ['monotonic', 'Quorums', readRepair, monotonic, 'before tuning', 'CASSANDRA-2494'],
  ['rollback', 'Percolator', percolator, rollback, 'before tuning', 'tikv/tikv#7364'],
  ['retry', 'CASPaxos', casPaxos, retry, 'before tuning', 'CASSANDRA-6013'],
  ['deps', 'EPaxos', epaxos, deps, 'after tuning', 'Sutra, "On the correctness of Egalitarian Paxos"'],
  ['doomstone', 'Riak', riak, doomstone, 'after tuning', 'basho/riak_kv#679, basho/riak_kv#1094'],
  ['orswot', 'CRDT', orSet, orswot, 'after tuning', 'basho/riak_dt#82'],
  [
    'amnesia',
    'Quorums',
    diskless,
    amnesia,
    'before tuning',
    'Michael, Ports, Sharma and Szekeres, DISC 2017',
  ],
]

/** The flaws of the benchmark. To add one, write a file with its scenario and its proof, and add a row above. */
export const flaws: readonly Flaw[] = rows.map(([name, protocol, scenario, proof, written, source]) => ({
  name,
  protocol,
  source,
  scenario,
  parameters: { ...scenario.parameters, bug: name },
  written,
  proof,
}))
