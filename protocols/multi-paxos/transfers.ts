import type { NodeId } from 'seedbed'
import { encodedSize, fitsIn } from '../../src/engine/kernel/internal.js'
import { compareBallots } from 'seedbed/protocols/paxos'
import { batchOf, LARGE, pieceOf } from '../replicated-log/commands.js'
import { linesOf, lineTo } from '../replicated-log/line.js'
import { Leader } from './leader.js'
import type { Bulk, Fetch, MultiPaxosMessage, Offer, Piece, Preparing } from './messages.js'
import type { Value, Vote } from './storage.js'

/** The maximum number of votes or values in one piece. */
const MAX_ITEMS_PER_PIECE = 4_096
/** The number of election timeouts without progress after which a transfer is given up. */
const MAX_IDLE_TIMEOUTS = 10
/** The limits for the bytes in a piece. A transfer begins with the lower one. */
const [MIN_PIECE_BYTES, MAX_PIECE_BYTES] = [2 ** 14, 2 ** 20]
/** A transfer id that is never assigned. Servers echo the offset of a `fetch` for it, so it serves as a probe. */
const PROBE_ID = -1

type Item = Vote | Value

interface Transfer {
  /** The number of heartbeat intervals since its last progress. */
  idle: number
}

interface Outgoing extends Transfer {
  readonly message: Bulk
  /** The size of its pieces. */
  bytes: number
  /** The offset of the last piece, and when it or the offer was first sent. */
  offset: number
  sentAt: number
  /** The shortest time from a message to the next `fetch`, ms. */
  roundTrip: number
}

interface Incoming extends Transfer {
  readonly sender: NodeId
  readonly offer: Offer
  data: string
  readonly items: Item[]
}

interface ActiveTransfers {
  /** The offered messages, by their ids. */
  readonly outgoing: Map<number, Outgoing>
  /** The messages that this server fetches. It fetches chosen values from one sender at a time. */
  readonly incoming: Map<string, Incoming>
  isTimerSet: boolean
}

const getSnapshotData = (message: Bulk): string => message.snapshot?.data ?? ''
const getItems = (message: Bulk): readonly Item[] =>
  message.type === 'chosen' ? message.values : message.votes
const getReceivedOffset = ({ data, items }: Incoming): number => data.length + items.length

function withContent(message: Bulk, data: string, items: readonly Item[]): Bulk {
  const snapshot = message.snapshot && { snapshot: { ...message.snapshot, data } }
  return message.type === 'chosen'
    ? { ...message, ...snapshot, values: items as Value[], more: true }
    : { ...message, ...snapshot, votes: items as Vote[] }
}

/** Returns whether a large message is repeated after so many heartbeat intervals: after 2, 4, 8, and then every 8. */
export const isResendDue = (intervals: number): boolean =>
  intervals === 2 || intervals === 4 || intervals % 8 === 0

/**
 * Carries large messages in pieces. The sender only offers such a message, and keeps it while the receiver fetches one
 * piece after the other. The receiver handles it when it is complete. For Paxos, this is just a slow message.
 */
export abstract class Transfers extends Leader {
  /** Volatile: the active transfers. It is created on first use. */
  declare private activeTransfers: ActiveTransfers | undefined

  private getActiveTransfers(): ActiveTransfers {
    return (this.activeTransfers ??= { outgoing: new Map(), incoming: new Map(), isTimerSet: false })
  }

  abstract receive(message: MultiPaxosMessage, from: NodeId): void

  /** The size in bytes above which a message is transferred in pieces. */
  protected get largeFrom(): number {
    return Math.min(LARGE, this.settings.maxMessageBytes)
  }

  protected override sendBulk(to: NodeId, message: Bulk): void {
    if (!this.isLargeMessage(message)) return this.sendPaced(to, toRetransmissionKey(message), message)
    // A counter would repeat its ids after a restart.
    const id = this.env.random('transfer').int(0, 2 ** 30)
    if (this.getActiveTransfers().outgoing.has(id)) return this.sendBulk(to, message)
    const pace = { bytes: MIN_PIECE_BYTES, offset: -1, sentAt: this.env.uptime(), roundTrip: Infinity }
    this.getActiveTransfers().outgoing.set(id, { message, idle: 0, ...pace })
    const sizes = { characters: getSnapshotData(message).length, items: getItems(message).length }
    this.env.send(to, { type: 'offer', id, head: withContent(message, '', []), ...sizes })
    this.watchTransfers()
  }

  /** Sends a message. If an earlier copy may still be in flight to a slow server, sends a probe instead; see `Line`. */
  protected override sendPaced(to: NodeId, key: string, message: MultiPaxosMessage): void {
    const line = lineTo(this, to)
    if (line.admits(key, message)) return this.env.send(to, message)
    const probe = line.nextProbe(this.env.uptime(), this.settings.heartbeat / 2)
    if (probe !== undefined) this.env.send(to, { type: 'fetch', id: PROBE_ID, offset: probe })
  }

  /**
   * Returns whether a message must be sent in pieces. Its parts are measured first, because the whole may exceed the
   * maximum string length.
   */
  private isLargeMessage(message: Bulk): boolean {
    let room = this.largeFrom - getSnapshotData(message).length
    if (room < 0 || getItems(message).some((item) => (room -= encodedSize(item)) < 0)) return true
    return !fitsIn(message, this.largeFrom)
  }

  protected handleOffer(offer: Offer, sender: NodeId): void {
    const key = toTransferKey(offer, sender)
    const current = this.getActiveTransfers().incoming.get(key)
    if (!this.needs(offer, sender) || (current && this.needs(current.offer, current.sender))) return
    const transfer = { sender, offer, data: '', items: [], idle: 0 }
    this.getActiveTransfers().incoming.set(key, transfer)
    this.fetchPiece(transfer)
    this.watchTransfers()
  }

  /** Returns whether an offered message is still of use. */
  protected needs({ head, items }: Offer, sender: NodeId): boolean {
    if (head.type === 'chosen') return head.slot + items - 1 > this.lastApplied
    if (head.type !== 'promise' || !this.isAwaited(head) || this.promises.has(sender)) return false
    return this.configurations.after(this.lastApplied + 1).some((acceptors) => !this.havePromised(acceptors))
  }

  private fetchPiece(transfer: Incoming): void {
    this.env.send(transfer.sender, {
      type: 'fetch',
      id: transfer.offer.id,
      offset: getReceivedOffset(transfer),
    })
  }

  protected handleFetch({ id, offset }: Fetch, receiver: NodeId): void {
    const transfer = this.getActiveTransfers().outgoing.get(id)
    if (transfer === undefined) return this.env.send(receiver, { type: 'piece', id, offset, content: null })
    transfer.idle = 0
    if (offset > transfer.offset) this.adaptPieces(transfer, offset)
    const content = this.pieceContentAt(transfer, offset)
    this.sendPaced(receiver, `piece ${id} ${offset}`, { type: 'piece', id, offset, content })
  }

  /** Doubles or halves the piece size, so that a heartbeat queued behind a piece arrives within an election timeout. */
  private adaptPieces(transfer: Outgoing, offset: number): void {
    const now = this.env.uptime()
    const [timeout] = this.settings.electionTimeout
    transfer.roundTrip = Math.min(transfer.roundTrip, now - transfer.sentAt)
    const delay = now - transfer.sentAt - transfer.roundTrip
    if (delay > timeout / 2) transfer.bytes = Math.max(MIN_PIECE_BYTES, transfer.bytes / 2)
    else if (delay < timeout / 4 && offset > 0) transfer.bytes = Math.min(MAX_PIECE_BYTES, transfer.bytes * 2)
    transfer.offset = offset
    transfer.sentAt = now
  }

  private pieceContentAt({ message, bytes }: Outgoing, offset: number): Piece['content'] {
    const maxMessageBytes = Math.min(bytes, this.settings.maxMessageBytes)
    const data = getSnapshotData(message)
    if (offset < data.length) return pieceOf(data, offset, Infinity, maxMessageBytes)
    const first = offset - data.length
    return batchOf(getItems(message).slice(first, first + MAX_ITEMS_PER_PIECE), maxMessageBytes)
  }

  protected handlePiece({ id, offset, content }: Piece, sender: NodeId): void {
    if (id === PROBE_ID) return linesOf(this).get(sender)?.answered(offset)
    const transfer = [...this.getActiveTransfers().incoming.values()].find(
      (one) => one.sender === sender && one.offer.id === id,
    )
    if (transfer === undefined || offset !== getReceivedOffset(transfer)) return
    const { offer } = transfer
    if (content === null) return void this.getActiveTransfers().incoming.delete(toTransferKey(offer, sender))
    if (typeof content === 'string') transfer.data += content
    else transfer.items.push(...content)
    transfer.idle = 0
    if (getReceivedOffset(transfer) < offer.characters + offer.items) return this.fetchPiece(transfer)
    this.getActiveTransfers().incoming.delete(toTransferKey(offer, sender))
    this.receive(withContent(offer.head, transfer.data, transfer.items), sender)
  }

  protected override askForChosen(leader: NodeId): void {
    if (!this.activeTransfers?.incoming.has('chosen')) super.askForChosen(leader)
  }

  private watchTransfers(): void {
    if (!this.getActiveTransfers().isTimerSet) this.env.setTimer('transfers', this.settings.heartbeat)
    this.getActiveTransfers().isTimerSet = true
  }

  /** Asks again for lost pieces, and ends the transfers that are stuck or no longer needed. */
  protected checkTransfers(): void {
    const { heartbeat, electionTimeout } = this.settings
    const maxIdle = (MAX_IDLE_TIMEOUTS * electionTimeout[1]) / heartbeat
    for (const [id, transfer] of this.getActiveTransfers().outgoing)
      if (++transfer.idle > maxIdle) this.getActiveTransfers().outgoing.delete(id)
    for (const [key, transfer] of this.getActiveTransfers().incoming)
      if (++transfer.idle > maxIdle || !this.needs(transfer.offer, transfer.sender))
        this.getActiveTransfers().incoming.delete(key)
      else if (isResendDue(transfer.idle)) this.fetchPiece(transfer)
    if ([...this.getActiveTransfers().incoming.values()].some(({ offer }) => offer.head.type === 'promise'))
      this.prolongBallot()
    this.getActiveTransfers().isTimerSet = false
    if (this.getActiveTransfers().outgoing.size + this.getActiveTransfers().incoming.size > 0)
      this.watchTransfers()
  }

  /** Delays the next ballot on all servers. Otherwise, promises that take longer than an election timeout would never count. */
  protected prolongBallot(): void {
    if (this.role !== 'preparing') return
    this.resetElectionTimer()
    for (const peer of this.env.peers) this.env.send(peer, { type: 'preparing', ballot: this.ballot })
  }

  /**
   * Resets the election timer while a proposer fetches promises. Servers that are not its acceptors learn of its ballot
   * only from this message.
   */
  protected handlePreparing({ ballot }: Preparing): void {
    this.observe(ballot)
    if (compareBallots(ballot, this.promised) === 0) this.resetElectionTimer()
  }
}

/** Returns the key that identifies retransmissions of a message. A message with a newer snapshot counts as a retransmission. */
function toRetransmissionKey(message: Bulk): string {
  if (message.type !== 'chosen') return `${message.type} ${message.ballot.round} ${message.ballot.node}`
  return message.snapshot === undefined ? `chosen ${message.slot}` : 'snapshot'
}

const toTransferKey = ({ head }: Offer, sender: NodeId): string =>
  head.type === 'chosen' ? head.type : `${head.type} ${sender}`
