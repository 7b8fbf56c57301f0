import { type NodeView, type RunView, invariant, type Check, type MessageView } from 'seedbed'
import { reportedLast } from 'seedbed/protocols/view'
import type { Position } from 'seedbed/protocols/primary-backup'
import { same } from '../primary-backup/copy.js'
import {
  acknowledgedWritesSurvive,
  deposedPrimariesCompleteNothing,
} from '../primary-backup/invariants/writes.js'
import { copiesAgree, inSyncHoldAcknowledged, keptOnDisk } from '../primary-backup/invariants/copies.js'
import { onePrimaryAView } from '../primary-backup/invariants/views.js'
import { settingOf } from '../common/setting-of.js'
import type { ChainServer } from './chain-server.js'
import type { Chain, ChainMessage } from './messages.js'
import { checkList, conformance, guarantee } from '../common/kinds.js'

/** Returns the running servers of a chain that have all earlier entries, from the head on. */
function inOrder({ nodes }: RunView, { view }: ChainServer): readonly NodeView<ChainServer>[] {
  const servers = nodes as readonly NodeView<ChainServer>[]
  return view.servers.flatMap((id) => {
    const node = servers.find((one) => one.id === id)!
    const { process } = node
    return process?.view.number === view.number && process.isMember && process.isInLine ? [node] : []
  })
}

/**
 * Checks the Inprocess Requests Invariant of the paper (§3.1): a server has the entries of the next one, plus those
 * that it has forwarded without a confirmation. Therefore, all later servers have the entries that it considers
 * confirmed.
 * @internal
 */
export const inprocessRequests = guarantee(
  invariant<ChainServer>('inprocess-requests', (run) => {
    return ({ role, process }): string | void => {
      if (role !== 'server' || process?.copy === undefined) return
      let confirmed = 0
      let by = ''
      for (const { id, process: server } of inOrder(run, process)) {
        const { clean, last } = server!.copy
        if (last.index < confirmed)
          return `${by} considers the log confirmed up to index ${confirmed}, and ${id}, which comes after it, has it up to ${last.index}`
        if (clean.last.index > confirmed) [confirmed, by] = [clean.last.index, id]
      }
    }
  }),
)

/** The lease of a server, by its own clock. */
interface Lease {
  readonly node: NodeView
  incarnation: number
  until: number
  /** The time of each unanswered ping, by its own clock. */
  readonly pings: Map<number, number>
}

/**
 * Checks that a server answers reads only under a lease: the master has answered a ping that the server sent less than
 * `lease` ms before, by the server's clock. The answer may be later if the read arrived in time, because the server may
 * have asked the tail. The check reads the messages.
 *
 * @param lease - ms. Default: the option of the servers, or 60 for servers without it
 * @internal
 */
export const readsUnderLease = ({ lease }: { readonly lease?: number } = {}): Check =>
  conformance(
    reportedLast({
      name: 'reads-under-lease',
      monitor: ({ nodes }: RunView) => {
        const leases = new Map<string, Lease>(
          nodes.map((node) => [node.id, { node, incarnation: -1, until: 0, pings: new Map() }]),
        )
        /** The last read of each client. */
        const reads = new Map<string, number>()
        /** For each server and client, the last read that arrived while the server had a lease. */
        const inTime = new Map<string, number>()
        const leaseOf = (id: string): Lease => {
          const held = leases.get(id)!
          if (held.incarnation !== held.node.incarnation) {
            held.incarnation = held.node.incarnation
            held.until = 0
            held.pings.clear()
          }
          return held
        }
        const lengthOf = ({ node }: Lease): number => lease ?? settingOf(node, 'lease') ?? 60
        const isOver = ({ node, until }: Lease): boolean => node.monotonic!() > until
        return {
          sent({ from, to, body }: MessageView<ChainMessage>) {
            if (body.type === 'ping') leaseOf(from).pings.set(body.at, leaseOf(from).node.monotonic!())
            if (body.type !== 'clientReply' || reads.get(to) !== body.serial) return undefined
            if (inTime.get(`${from} ${to}`) === body.serial || !isOver(leaseOf(from))) return undefined
            return `${from} answered a read of ${to}, but had no lease when the read arrived`
          },
          received({ to, body }: MessageView<ChainMessage>) {
            if (body.type === 'lease') {
              const held = leaseOf(to)
              const asked = held.pings.get(body.at)
              // The answer to a ping from before a restart grants nothing, and replaces no later answer.
              if (asked === undefined) return
              held.until = Math.max(held.until, asked + lengthOf(held))
              for (const at of held.pings.keys()) if (at < body.at) held.pings.delete(at)
            } else if (
              body.type === 'clientRequest' &&
              (body.command as { readonly f?: string }).f === 'get'
            ) {
              reads.set(body.client, body.serial)
              if (!isOver(leaseOf(to))) inTime.set(`${to} ${body.client}`, body.serial)
            }
          },
        }
      },
    }),
  )

/**
 * Checks that a server repeats its acknowledgement until its predecessor has received it, because messages can be lost. Otherwise, the head
 * does not answer the retry of a write that the tail has until another write comes. The check reads the messages.
 *
 * @param pings - the number of pings without an acknowledgement after which one is overdue
 * @internal
 */
export const acknowledgementsRepeated = ({ pings = 6 }: { readonly pings?: number } = {}): Check =>
  conformance(
    reportedLast({
      name: 'acknowledgements-repeated',
      monitor: ({ nodes }: RunView) => {
        const incarnations = new Map(nodes.map((node) => [node.id, node]))
        const chains = new Map<number, Chain>()
        /** The index up to which the log has been acknowledged to each server, by incarnation and chain. */
        const acknowledged = new Map<string, number>()
        /** For each server, its pings since it last sent an acknowledgement that its predecessor lacks. */
        const overdue = new Map<string, number>()
        const key = (id: string, view: number) => `${id} ${incarnations.get(id)!.incarnation} ${view}`
        return {
          received({ to, body }: MessageView<ChainMessage>) {
            if (body.type !== 'acknowledgement') return
            const server = key(to, body.view)
            acknowledged.set(server, Math.max(body.index, acknowledged.get(server) ?? 0))
          },
          sent({ from, body }: MessageView<ChainMessage>) {
            if (body.type === 'view') chains.set(body.view.number, body.view)
            if (body.type === 'acknowledgement') overdue.delete(from)
            if (body.type !== 'ping') return undefined
            const { servers = [], tail } = chains.get(body.view) ?? {}
            const place = servers.indexOf(from)
            const predecessor = servers[place - 1]
            const known =
              from === tail ? body.index : Math.min(body.index, acknowledged.get(key(from, body.view)) ?? 0)
            const isBehind =
              body.inSync &&
              predecessor !== undefined &&
              place <= servers.indexOf(tail!) &&
              (acknowledged.get(key(predecessor, body.view)) ?? 0) < known
            const count = isBehind ? (overdue.get(from) ?? 0) + 1 : 0
            overdue.set(from, count)
            if (count <= pings) return undefined
            return `${from} knows that the tail has the log up to index ${known}, and has not repeated its acknowledgement to ${predecessor}, which did not receive it`
          },
        }
      },
    }),
  )

/**
 * Checks the Update Propagation Invariant of the paper (§3.1): the history of a server is a prefix of that of its
 * predecessor.
 * @internal
 */
export const updatePropagation = guarantee(
  invariant<ChainServer>('update-propagation', ({ nodes }) => {
    const seen = new Map<string, Position>()
    return ({ id, role, process }): string | void => {
      if (role !== 'server' || process?.copy === undefined) return
      const { copy, view, predecessor } = process
      const until = seen.get(id)
      seen.set(id, copy.last)
      if (until === undefined || same(until, copy.last) || !process.isMember) return
      const before = nodes.find((node) => node.id === predecessor)?.process as ChainServer | null | undefined
      if (before?.view.number !== view.number) return
      // A copy that started from a snapshot has no history to compare.
      const ours = copy.after(until)
      const theirs = before.copy.after(until)
      if (ours === undefined || theirs === undefined) return
      const wrong = ours.findIndex((entry, i) => theirs[i] === undefined || !same(entry, theirs[i]))
      if (wrong >= 0)
        return `after index ${until.index + wrong}, ${id} has the update with index ${ours[wrong].index}, and ${predecessor}, which comes before it, ${show(theirs[wrong])}`
    }
  }),
)

const show = (entry: Position | undefined): string =>
  entry === undefined ? 'none' : `the one with index ${entry.index}`

/**
 * The checks for chain replication. Each must hold after every event. The head is the primary of primary–backup
 * replication.
 * @public
 */
export const chainReplicationInvariants: readonly Check[] = checkList([
  onePrimaryAView,
  copiesAgree,
  updatePropagation,
  inprocessRequests,
  acknowledgedWritesSurvive,
  deposedPrimariesCompleteNothing,
  inSyncHoldAcknowledged,
  keptOnDisk,
  acknowledgementsRepeated(),
])
