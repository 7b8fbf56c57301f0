import type { Finding, NodeId, NodeView, RunView } from 'seedbed'
import { type ChainedBlock, genesis, type HotStuffMessage, type StoredView } from './hotstuff-messages.js'
import { ServerLog, Signers } from './server-log.js'

/** The certificates in some messages, and those that their votes and timeouts form. */
class Certificates {
  /** The view of the highest certificate of a block. */
  qc = 0
  /** The view after the highest certificate of any kind. */
  view = 1
  private readonly signers = new Signers()

  /** @param votes - the number of received votes that form a certificate */
  constructor(
    private readonly votes: number,
    private readonly timeouts: number,
  ) {}

  certify(view: number): void {
    this.qc = Math.max(this.qc, view)
    this.enter(view + 1)
  }

  enter(view: number): void {
    this.view = Math.max(this.view, view)
  }

  /** Returns the block that the message proposes or certifies. */
  add(message: HotStuffMessage, from: NodeId): string | undefined {
    if (message.type === 'vote') {
      if (this.signers.add(`${message.view} ${message.block}`, from) < this.votes) return undefined
      this.certify(message.view)
      return message.block
    }
    if (message.type !== 'proposal' && message.type !== 'timeout') return undefined
    this.certify((message.type === 'proposal' ? message.block.justify : message.qcHigh).view)
    this.enter(message.timedOut.view + 1)
    if (message.type === 'proposal') return message.block.id
    if (this.signers.add(message.view, from) >= this.timeouts) this.enter(message.view + 1)
    return message.qcHigh.block
  }
}

/** Follows the certificates and blocks of a HotStuff server. Its vote to itself is not visible, so its view is known only within bounds. */
export abstract class HotStuffLog extends ServerLog<HotStuffMessage, ChainedBlock> {
  /** The certificates that the server may have. */
  protected readonly known = new Certificates(this.quorum - 1, this.quorum)
  /** The certificates that the server must have: those since its start, and those on which its signatures rest. */
  protected held = new Certificates(this.quorum, this.quorum)
  private readonly signedWith = new Certificates(Infinity, Infinity)
  /** The last timeout of the current event. The server counts it after it has sent it to all. */
  private timeout: HotStuffMessage | undefined
  protected tree = new Map([[genesis.id, genesis]])
  private read = 0

  constructor(
    node: NodeView,
    run: RunView,
    private readonly leaders: readonly NodeId[],
  ) {
    super(node, run)
  }

  protected get stored(): StoredView | undefined {
    return this.node.readDisk<StoredView>('state').at(0)
  }

  protected leader(view: number): NodeId {
    return this.leaders[view - 1] ?? this.servers[Math.floor((view - 1) / 2) % this.servers.length]
  }

  /** Returns the block that the server needs because of this message. */
  protected take(message: HotStuffMessage, from: NodeId): string | undefined {
    this.known.add(message, from)
    return message.type === 'proposal' && from !== this.leader(message.block.view)
      ? undefined
      : this.held.add(message, from)
  }

  protected give(message: HotStuffMessage, _to: NodeId): Finding {
    if (message.type === 'timeout') this.timeout = message
    if (message.type === 'vote') this.signedWith.enter(message.view)
    else this.signedWith.add(message, this.node.id)
    return undefined
  }

  protected handled(): Finding {
    if (this.timeout !== undefined) {
      this.known.add(this.timeout, this.node.id)
      this.held.add(this.timeout, this.node.id)
    }
    this.timeout = undefined
    this.held.certify(this.signedWith.qc)
    this.held.enter(this.signedWith.view)
    return void this.readTree()
  }

  protected crashed(): Finding {
    if (this.timeout !== undefined) this.known.add(this.timeout, this.node.id)
    this.timeout = undefined
    this.held = new Certificates(this.quorum, this.quorum)
    this.tree = new Map([[genesis.id, genesis]])
    this.read = 0
    return undefined
  }

  protected readTree(): void {
    const blocks = this.node.readDisk<ChainedBlock>('tree')
    for (; this.read < blocks.length; this.read++) this.inserted(blocks[this.read])
  }

  protected inserted(block: ChainedBlock): void {
    this.tree.set(block.id, block)
    this.known.certify(block.justify.view)
    this.held.certify(block.justify.view)
  }
}
