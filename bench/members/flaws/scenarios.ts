// Six flaws of bench/search/flaws as ordinary classes. The workload, the faults, the duration and the checks are those of each original.
import { cluster, type ClusterMember, memberClient } from 'seedbed/node'
import { callers, type Scenario, scenario, type Servers } from 'seedbed'
import { type Flaw, flaws } from '../../search/flaws/index.js'
import { OrSet } from './or-set.js'
import { Acceptor, Appender, CasProposer } from './paxos.js'
import { Raft } from './raft.js'
import { QuorumReplica } from './read-repair.js'

const ACCEPTORS = ['n1', 'n2', 'n3']

/** The proposers of the originals are clients. Here they are members with another role, so they can crash too. */
function paxos(startProposer: (member: ClusterMember) => object, acceptPromises: boolean): Servers {
  const acceptors = cluster(
    ({ store, onCall }) => {
      const acceptor = new Acceptor(store, acceptPromises)
      onCall(acceptor.serve.bind(acceptor))
      return acceptor
    },
    { names: ACCEPTORS },
  )
  return cluster(startProposer, { names: ['p1', 'p2', 'p3'], beside: acceptors })
}

const readRepair = (fixed: boolean): Servers =>
  cluster(
    (member) => {
      const replica = new QuorumReplica(member, fixed)
      member.onCall(replica.serve.bind(replica))
      return replica
    },
    { quorum: 2 },
  )

const orSet = (fixed: boolean): Servers =>
  cluster(
    (member) => {
      const replica = new OrSet(member, fixed)
      member.onCall(replica.update.bind(replica))
      member.onMessage(replica.receive.bind(replica))
      return replica
    },
    { quorum: 2 },
  )

const raft = (flaw: 'latevote' | 'figure8', fixed: boolean): Servers =>
  cluster(
    (member) => {
      const server = new Raft(member, flaw, fixed)
      member.onMessage(server.receive.bind(server))
      return server
    },
    {
      quorum: 2,
      view: ({ role, term, log, commitIndex }) => ({ role, term, last: log.length, commitIndex }),
    },
  )

export interface Port {
  readonly original: Flaw
  /** It has the parameter `fixed`. */
  readonly ported: Scenario
}

/** @param call - the method that clients call. Default: the clients of the original stay */
function port(name: string, serversOf: (fixed: boolean) => Servers, call?: string): Port {
  const original = flaws.find((flaw) => flaw.name === name)!
  const { clients, faults, duration, checks } = original.scenario.options(original.parameters)
  const ported = scenario({
    name,
    parameters: { fixed: false },
    build: ({ fixed }) => ({
      servers: serversOf(fixed),
      clients:
        call === undefined
          ? clients!
          : callers(memberClient({ call, at: 'any' }), { workload: clients!.workload }),
      faults: faults!,
      duration,
      checks,
    }),
  })
  return { original, ported }
}

export const ports: readonly Port[] = [
  port('accept2', (fixed) => paxos((member) => new Appender(member, ACCEPTORS), fixed), 'append'),
  port('retry', (fixed) => paxos((member) => new CasProposer(member, ACCEPTORS, fixed), true), 'execute'),
  port('monotonic', readRepair),
  port('orswot', orSet),
  port('latevote', (fixed) => raft('latevote', fixed)),
  port('figure8', (fixed) => raft('figure8', fixed)),
]
