import { sometimes, type NodeView, type Sometimes } from 'seedbed'
import { readingSometimes } from 'seedbed/protocols/view'
import { listUserServers, serverOn, serversOf } from './invariants/server-on.js'
import { entryAt, lastIndexOf, PerNode } from './invariants/raft-view.js'
import type { Configuration } from './extensions/configuration.js'

/** A server becomes leader after a term that had another leader. */
const leaderChange = readingSometimes('leader change', () => {
  let leader: string | null = null
  return {
    changed(node: NodeView) {
      if (node.id === leader || serverOn(node)?.role !== 'leader') return false
      const changed = leader !== null
      leader = node.id
      return changed
    },
  }
})

/** §5.3: a follower deletes entries that conflict with the leader's. */
const logTruncation = sometimes('log truncation at a follower', (run) => ({
  noted: (_node, kind) => kind === 'log-truncated',
  end: () => listUserServers(run).some(({ truncated }) => truncated),
}))

/**
 * §8: a request that arrived more than once took effect once. For servers without notes, the log must contain its
 * command twice.
 */
const retriedRequest = sometimes('a retried request answered once', (run) => ({
  noted: (_node, kind) => kind === 'retry-recognised',
  end: () => listUserServers(run).some(({ hasRetry }) => hasRetry),
}))

/** Two leaders at once, in two terms. This is legal, and the reason why a leader must not answer reads from memory. */
const twoLeaders = readingSometimes('a leader elected while another of an older term still ran', (run) => {
  const servers = serversOf(run)
  const leading = new PerNode(() => ({ term: -1 }))
  return {
    changed(node: NodeView) {
      const server = serverOn(node)
      if (server?.role !== 'leader') return false
      const leadership = leading.get(node.id)
      if (leadership.term === server.currentTerm) return false
      leadership.term = server.currentTerm
      return servers.some((one) => {
        const other = one.id === node.id ? null : serverOn(one)
        return other?.role === 'leader' && other.currentTerm !== server.currentTerm
      })
    },
  }
})

/** §5.4.2: an entry of an earlier term is committed through a later entry of the current term. */
const indirectCommit = readingSometimes('an entry of an old term committed indirectly', () => {
  const seen = new PerNode(() => ({ term: -1, commitIndex: 0 }))
  return {
    changed(node: NodeView) {
      const server = serverOn(node)
      if (server === null) return false
      const before = seen.get(node.id)
      const { currentTerm, commitIndex, role, log } = server
      const advanced = role === 'leader' && before.term === currentTerm && commitIndex > before.commitIndex
      const old = advanced && (entryAt(log, before.commitIndex + 1)?.term ?? currentTerm) < currentTerm
      before.term = currentTerm
      before.commitIndex = commitIndex
      return old
    },
  }
})

/** States that a campaign of Raft must reach for adequate coverage. @internal */
export const raftSometimes: readonly Sometimes[] = [
  leaderChange,
  logTruncation,
  retriedRequest,
  twoLeaders,
  indirectCommit,
]

/** Dissertation §9.6: a pre-candidate becomes a follower again without incrementing its term. */
const preventedElection = readingSometimes('an election that a pre-vote prevented', () => {
  const asking = new PerNode(() => ({ term: -1 }))
  return {
    changed(node: NodeView) {
      const server = serverOn(node)
      const asked = asking.get(node.id)
      const prevented = server?.role === 'follower' && server.currentTerm === asked.term
      asked.term = server?.role === 'preCandidate' ? server.currentTerm : -1
      return prevented
    },
  }
})

/** Dissertation §6.2: a leader stepped down although it had not heard of a later term. */
const lostQuorum = readingSometimes('a leader that stepped down because it heard no majority', () => {
  const leading = new PerNode(() => ({ term: -1 }))
  return {
    noted({ id }, kind) {
      if (kind === 'leader-removed') leading.get(id).term = -1
      return false
    },
    changed(node: NodeView) {
      const server = serverOn(node)
      const led = leading.get(node.id)
      const steppedDown = server?.role === 'follower' && server.currentTerm === led.term
      led.term = server?.role === 'leader' ? server.currentTerm : -1
      return steppedDown
    },
  }
})

/** A leader with its state for each follower. */
interface LeaderState {
  readonly nextIndex: Readonly<Record<string, number>>
  /** The followers whose log is known to match, and which get messages without waiting for responses. */
  readonly inFlight: Readonly<Record<string, unknown>>
}

/** The end of §5.3: after one rejection, the leader goes back more than one entry. */
const fastBacktrack = readingSometimes('a leader that went back several entries at once', () => {
  const before = new PerNode(() => ({ term: -1, probed: new Map<string, number>() }))
  return {
    changed(node: NodeView) {
      const server = serverOn(node)
      if (server?.role !== 'leader') return false
      const { nextIndex, inFlight } = node.process as Partial<LeaderState>
      // User-written servers keep this state in other fields.
      if (nextIndex === undefined || inFlight === undefined) return false
      const seen = before.get(node.id)
      const far =
        seen.term === server.currentTerm && [...seen.probed].some(([id, next]) => nextIndex[id] + 1 < next)
      seen.term = server.currentTerm
      seen.probed = new Map(Object.entries(nextIndex).filter(([id]) => !(id in inFlight)))
      return far
    },
  }
})

/** States that a campaign with pre-vote, check quorum and fast backtracking must reach. @internal */
export const electionSometimes: readonly Sometimes[] = [preventedElection, lostQuorum, fastBacktrack]

/** States that a campaign with membership changes must reach. @internal */
export const membershipSometimes: readonly Sometimes[] = [
  sometimes('a leader that had removed itself', () => ({
    noted: (_node, kind) => kind === 'leader-removed',
  })),
  sometimes('a configuration that went with the entry that a later leader removed', () => ({
    noted({ process }, kind, data: { from: number }) {
      const { configurationIndex = 0 } = (process ?? {}) as { configurationIndex?: number }
      return kind === 'log-truncated' && data.from <= configurationIndex
    },
  })),
  sometimes('a learner that became a voter', () => {
    let learners: readonly string[] = []
    return {
      noted(_node, kind, data: Configuration) {
        if (kind !== 'configuration') return false
        const promoted = data.voters.some((id) => learners.includes(id))
        learners = data.learners
        return promoted
      },
    }
  }),
]

/** States that a campaign with joint configurations must reach as well. @internal */
export const jointSometimes: readonly Sometimes[] = [
  sometimes('a joint configuration that another leader had to leave', () => {
    let entered = Infinity
    return {
      noted(_node, kind, data: { term: number; outgoing?: unknown }) {
        if (kind === 'configuration' && data.outgoing !== undefined) entered = data.term
        return kind === 'left-joint' && entered < data.term
      },
    }
  }),
]

/** Dissertation §6.4: a server knows the index of a read before it has applied that index. */
const waitingRead = readingSometimes('a read that had to wait until its server had applied enough', () => ({
  noted: (_node, kind) => kind === 'read-waited',
}))

/** Dissertation §6.4: at the start of its term a leader does not know what is committed. */
const readBeforeFirstCommit = readingSometimes(
  'a read that had to wait for the first commitment of a new leader',
  () => ({
    changed(node: NodeView) {
      const reads = (node.process as { reads?: { index: number }[] } | null)?.reads ?? []
      const server = serverOn(node)
      return server?.role === 'leader' && reads.length > 0 && reads.every(({ index }) => index < 0)
    },
  }),
)

/** States that a campaign with reads that bypass the log must reach. @internal */
export const readSometimes: readonly Sometimes[] = [waitingRead, readBeforeFirstCommit]

/** States that a campaign with leases must reach. @internal */
export const leaseSometimes: readonly Sometimes[] = [
  leaderChange,
  twoLeaders,
  readingSometimes('a read answered under a lease', () => ({
    noted: (_node, kind) => kind === 'read-under-lease',
  })),
]

/** States that a campaign with expiring sessions must reach. @internal */
export const sessionSometimes: readonly Sometimes[] = [
  sometimes('a command refused because its session had expired', () => ({
    kinds: ['session-expired'],
    noted: () => true,
  })),
]

/** Dissertation §5.3: a follower that is far behind gets a snapshot in place of entries. */
const installedSnapshot = sometimes('a snapshot installed', () => ({
  noted: (_node, kind) => kind === 'snapshot-installed',
}))

/** A follower installs a snapshot after a leader change has interrupted an earlier transfer. */
const interruptedSnapshot = sometimes('a snapshot installed after a change of leaders cut one off', () => {
  const begun = new PerNode(() => ({ term: Infinity }))
  return {
    noted({ id }, kind, data: { term: number }) {
      const receiving = begun.get(id)
      if (kind === 'snapshot-begun') receiving.term = Math.min(receiving.term, data.term)
      if (kind !== 'snapshot-installed') return false
      const interrupted = receiving.term < data.term
      receiving.term = Infinity
      return interrupted
    },
  }
})

/** States that a campaign with snapshots must reach. @internal */
export const snapshotSometimes: readonly Sometimes[] = [installedSnapshot, interruptedSnapshot]

/** States that a campaign with leadership transfers, pipelining and parallel writes must reach. @internal */
export const streamingSometimes: readonly Sometimes[] = [
  readingSometimes('a leader that another had told to lead', () => {
    const told = new PerNode(() => ({ term: -1 }))
    return {
      noted({ id }, kind, data: { term: number }) {
        if (kind === 'told-to-lead') told.get(id).term = data.term + 1
        return kind === 'leader-elected' && told.get(id).term === data.term
      },
    }
  }),
  readingSometimes('a message of a pipeline lost, and those after it refused', () => ({
    noted: (_node, kind) => kind === 'pipeline-broken',
  })),
  readingSometimes('an entry committed before its leader had written it', () => ({
    noted: (_node, kind) => kind === 'committed-before-own-write',
  })),
  readingSometimes('several commands in one write', () => {
    const before = new PerNode(() => ({ term: -1, lastIndex: 0 }))
    return {
      changed(node: NodeView) {
        const server = serverOn(node)
        if (server?.role !== 'leader') return false
        const seen = before.get(node.id)
        const lastIndex = lastIndexOf(server.log)
        const several = seen.term === server.currentTerm && lastIndex > seen.lastIndex + 1
        seen.term = server.currentTerm
        seen.lastIndex = lastIndex
        return several
      },
    }
  }),
]
