import { type NodeView, invariant, type Check, type MessageView } from 'seedbed'
import { replicatedLogInvariants } from 'seedbed/protocols/replicated-log'
import { PerNode } from '../replicated-log/progress.js'
import type { Phase } from './follower.js'
import { compareBy } from '../common/compare-by.js'
import { type History, NO_ZXID, showZxid, type Transaction, type Zxid } from './history.js'
import type { ServerState, ZabMessage } from './messages.js'
import type { ChannelEnd } from './channel.js'
import { guarantee } from '../common/kinds.js'

const compareZxids = compareBy<Zxid>('epoch', 'counter')

/** The state that the invariants read. @internal */
export interface ZabView {
  readonly state: ServerState
  readonly phase: Phase
  readonly acceptedEpoch: number
  readonly currentEpoch: number
  readonly history: Pick<History, 'length' | 'start' | 'at' | 'zxidAt'>
  readonly delivered: number
}

/** Returns the server on a node while it runs. */
export function serverOn(node: NodeView): ZabView | null {
  return node.role === 'server' ? (node.process as ZabView | null) : null
}

/** Returns whether a server leads its epoch: a quorum has promised to ignore earlier leaders. */
export function leadsEpoch({ state, phase }: ZabView): boolean {
  return state === 'leading' && (phase === 'synchronization' || phase === 'broadcast')
}

/**
 * A history variable: the transactions that each server has delivered since the last call. It does not repeat those in
 * a snapshot.
 */
class Deliveries {
  private readonly seen = new PerNode(() => ({ incarnation: 0, upTo: 0 }))

  /**
   * Calls `look` for each transaction that this server has newly delivered, with its index, until it returns an error
   * message.
   */
  each(
    node: NodeView,
    look: (transaction: Transaction, index: number) => string | undefined,
  ): string | undefined {
    const server = serverOn(node)
    if (server === null) return undefined
    const seen = this.seen.get(node.id)
    if (seen.incarnation !== node.incarnation) {
      seen.incarnation = node.incarnation
      seen.upTo = 0
    }
    seen.upTo = Math.max(seen.upTo, server.history.start)
    while (seen.upTo < server.delivered) {
      const index = ++seen.upTo
      const transaction = server.history.at(index)
      const found = transaction && look(transaction, index)
      if (found !== undefined) return found
    }
    return undefined
  }
}

/**
 * Checks that neither epoch of a server ever decreases, not even after a restart: the promised one, and that of the
 * adopted history.
 * @internal
 */
export const epochsKept = guarantee(
  invariant('epochs-kept', () => {
    const seen = new PerNode(() => ({ acceptedEpoch: 0, currentEpoch: 0 }))
    return (node): string | void => {
      const server = serverOn(node)
      if (server === null) return
      const before = seen.get(node.id)
      for (const name of ['acceptedEpoch', 'currentEpoch'] as const) {
        if (server[name] < before[name])
          return `the ${name} of ${node.id} was ${before[name]}, and is ${server[name]} now`
        before[name] = server[name]
      }
    }
  }),
)

/**
 * Checks that a follower promises each epoch to one leader, and no epoch below a promised one. Otherwise, two leaders
 * may have a quorum in the same epoch. The check reads the messages between followers and leaders.
 * @internal
 */
export const epochsPromisedOnce: Check = {
  name: 'epochs-promised-once',
  kind: 'guarantee',
  monitor: () => {
    /** The last epoch that each leader has proposed to each follower. */
    const proposed = new Map<string, number>()
    const promised = new Map<string, { readonly epoch: number; readonly leader: string; channel: string }>()
    return {
      received({ from, to, body }: MessageView<ZabMessage>) {
        if (body.type === 'newEpoch') proposed.set(`${from} ${to}`, body.epoch)
      },
      sent({ from, to, body }: MessageView<ZabMessage>) {
        if (body.type !== 'ackEpoch' || !body.promises) return undefined
        const channel = nameOf(body.sender)
        const before = promised.get(from)
        // An unconfirmed promise is repeated on its channel.
        if (before?.channel === channel) return undefined
        const epoch = proposed.get(`${to} ${from}`) ?? 0
        promised.set(from, { epoch, leader: to, channel })
        if (before === undefined || before.epoch < epoch || (before.epoch === epoch && before.leader === to))
          return undefined
        return `${from} promised epoch ${epoch} to ${to}, and had promised epoch ${before.epoch} to ${before.leader}`
      },
    }
  },
}

const nameOf = ({ life, opened }: ChannelEnd): string => `${life}/${opened}`

/**
 * Checks that each epoch has one leader, and that no server leads it again after a restart (the paper calls it ρe, the
 * primary of epoch e).
 * @internal
 */
export const oneLeaderPerEpoch = guarantee(
  invariant('one-leader-per-epoch', () => {
    const leaders = new Map<number, { readonly id: string; readonly incarnation: number }>()
    return (node): string | void => {
      const { id, incarnation } = node
      const server = serverOn(node)
      if (server === null || !leadsEpoch(server)) return
      const { currentEpoch } = server
      const leader = leaders.get(currentEpoch)
      if (leader === undefined) leaders.set(currentEpoch, { id, incarnation })
      else if (leader.id !== id || leader.incarnation !== incarnation)
        return `${id} leads epoch ${currentEpoch}, which ${leader.id === id ? 'it had led before a restart' : `${leader.id} has led`}`
    }
  }),
)

/** A server that a quorum has promised an epoch. @internal */
export interface Led {
  readonly id: string
  readonly epoch: number
  /** The number of transactions of earlier epochs in its history at the beginning. */
  readonly length: number
  /** Whether a quorum has adopted its history, so that it may propose. */
  readonly established: boolean
}

/** A transaction that was delivered at an index, and the epoch of the server's history. @internal */
export interface Delivered {
  readonly id: string
  readonly index: number
  readonly zxid: Zxid
  readonly epoch: number
}

/** Returns the epoch that a server leads, if there is one. @internal */
export function ledBy(id: string, server: ZabView): Led | undefined {
  if (!leadsEpoch(server)) return undefined
  const { currentEpoch: epoch, history, phase } = server
  let { length } = history
  while (length > history.start && history.zxidAt(length).epoch === epoch) length--
  return { id, epoch, length, established: phase === 'broadcast' }
}

/**
 * Returns an error message if a leader lacks a transaction that was committed in an earlier epoch, or if another
 * transaction of an earlier epoch is delivered after the leader was established.
 * @internal
 */
export function lackedBy(leader: Led, { id, index, zxid, epoch }: Delivered): string | undefined {
  const earlier = leader.established ? Math.min(epoch, zxid.epoch) : epoch
  if (earlier >= leader.epoch || index <= leader.length) return undefined
  return (
    `${leader.id} began epoch ${leader.epoch} with ${leader.length} transactions, ` +
    `and ${id} has delivered ${showZxid(zxid)} of an earlier epoch at index ${index}`
  )
}

/**
 * Checks primary integrity: before a leader proposes, it has delivered all transactions of earlier epochs that any
 * server ever delivers. When a quorum has promised its epoch, its history already contains all committed ones.
 * @internal
 */
export const primaryIntegrity = guarantee(
  invariant('primary-integrity', () => {
    const deliveries = new Deliveries()
    const leaders = new Map<number, Led>()
    /** For each index, the transaction that was delivered in the earliest epoch. */
    const delivered: Delivered[] = []
    return (node): string | void => {
      const server = serverOn(node)
      if (server === null) return
      const { id } = node
      const known = leaders.get(server.currentEpoch)
      const leader = known?.established ? undefined : ledBy(id, server)
      if (leader !== undefined && known?.established !== leader.established) {
        leaders.set(leader.epoch, leader)
        for (const one of delivered.slice(leader.length)) {
          const lacked = lackedBy(leader, one)
          if (lacked !== undefined) return lacked
        }
      }
      return deliveries.each(node, ({ zxid }, index) => {
        const one = { id, index, zxid, epoch: server.currentEpoch }
        if (one.epoch < (delivered[index - 1]?.epoch ?? Infinity)) delivered[index - 1] = one
        for (const leader of leaders.values()) {
          const lacked = lackedBy(leader, one)
          if (lacked !== undefined) return lacked
        }
        return undefined
      })
    }
  }),
)

/**
 * Checks primary order. Local order: a server that delivers a transaction has delivered everything that its leader had
 * proposed before. Global order: transactions of earlier leaders are delivered before those of later ones.
 * @internal
 */
export const primaryOrder = guarantee(
  invariant('primary-order', () => {
    const deliveries = new Deliveries()
    return (node): string | void => {
      const server = serverOn(node)
      return deliveries.each(node, ({ zxid }, index) => {
        const before = index === 1 ? NO_ZXID : server!.history.zxidAt(index - 1)
        const told = `${node.id} has delivered ${showZxid(zxid)} after ${showZxid(before)}`
        if (compareZxids(before, zxid) >= 0) return `${told}, which comes later`
        const expected = before.epoch === zxid.epoch ? before.counter + 1 : 1
        return zxid.counter === expected
          ? undefined
          : `${told}, and not what its leader had proposed between them`
      })
    }
  }),
)

/** The safety properties of every replicated log, and those of the paper. Each must hold after every event. @public */
export const zabInvariants: readonly Check[] = [
  ...replicatedLogInvariants,
  primaryOrder,
  primaryIntegrity,
  oneLeaderPerEpoch,
  epochsKept,
  epochsPromisedOnce,
]
