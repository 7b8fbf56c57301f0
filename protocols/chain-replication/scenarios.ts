import { kvWorkload, linearizable, nemesis, recovers, seconds, uniform } from 'seedbed'
import { kv as kvModel } from 'seedbed/check'
import {
  everyoneTakesPart,
  headAnswersRetries,
  viewsFollowPings,
} from '../primary-backup/invariants/views.js'
import { everyKindAnswered } from '../replicated-log/progress.js'
import { kv } from 'seedbed/protocols/state-machines'
import {
  chainClient,
  chainReplication as servers,
  chainReplicationInvariants,
  type ChainReplicationSettings,
} from './index.js'
import { chainReplicationSometimes, craqSometimes } from './sometimes.js'
import { readsUnderLease } from './invariants.js'
import { lateMessages, together } from '../common/faults.js'
import { ownScenario } from '../common/own-scenario.js'
import { serversReturn } from '../common/fault-models.js'

/** Answers of the tail that arrive when the client has already asked again. */
const lateVersions = lateMessages({ type: 'version', by: [50, 300], every: [100, 500] })

/** The parameters for `--set`. */
interface Chain {
  readonly reads: ChainReplicationSettings['reads']
  readonly chain: number
  readonly clients: number
  readonly keys: number
  readonly operations: number
  readonly seconds: number
}

const store = (name: string, summary: string, parameters: Chain) =>
  ownScenario({
    name,
    summary,
    parameters: { ...parameters },
    choices: { reads: ['tail', 'anywhere'] },
    shrinks: { clients: 1 },
    build: ({ reads, chain, clients, keys, operations, seconds: length }) => ({
      servers: {
        count: 1 + chain,
        process: servers({ stateMachine: kv, reads }),
        groups: { master: 'n1' },
      },
      clients: {
        count: clients,
        process: chainClient({ reads, retry: [60, 120], timeout: 1_000 }),
        workload: kvWorkload({ keys, operations }),
      },
      network: { latency: uniform(1, 10) },
      faults: reads === 'anywhere' ? together(nemesis(), lateVersions) : nemesis(),
      // A master that never comes back cannot change the chain, and a server that forgets flushed data may lose
      // acknowledged writes.
      faultModel: serversReturn,
      duration: seconds(length),
      checks: [
        ...chainReplicationInvariants,
        readsUnderLease(),
        viewsFollowPings(),
        linearizable(kvModel()),
        everyoneTakesPart,
        headAnswersRetries,
        recovers({ within: seconds(5) }),
        everyKindAnswered,
      ],
      sometimes: reads === 'anywhere' ? craqSometimes : chainReplicationSometimes,
    }),
  })

/** A store on a chain of servers, under every fault that chain replication claims to survive. @public */
export const chainReplication = store(
  'chain-replication',
  'a key-value store on a chain: writes enter at the head, and the tail answers',
  { reads: 'tail', chain: 3, clients: 4, keys: 3, operations: 60, seconds: 10 },
)

/**
 * The same with reads at every server, and with more operations on fewer keys, so that reads and writes overlap.
 * @public
 */
export const craq = store(
  'craq',
  'the same chain, read at every server (CRAQ): the tail settles what is dirty',
  {
    reads: 'anywhere',
    chain: 3,
    clients: 4,
    keys: 2,
    operations: 60,
    seconds: 5,
  },
)

/** All scenarios of chain replication. */
export const chainReplicationScenarios = [chainReplication, craq] as const
