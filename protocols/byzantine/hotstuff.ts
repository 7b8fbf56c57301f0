import type { Env, NodeId, Makes, ProcessFactory } from 'seedbed'
import { positiveTime } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { readyFactory } from '../common/ready-factory.js'
import { BlockReplica, type Committed, type Submit } from './block-replica.js'
import {
  BlockTree,
  type ChainedBlock,
  genesis,
  type HotStuffMessage,
  type QuorumCertificate,
  type StoredView,
  type TimeoutCertificate,
} from './hotstuff-messages.js'
import { getByzantineQuorum, serverClasses } from './requirements.js'

/** Options of `hotStuff`. @public */
export interface HotStuffOptions {
  /** The timeout of a view, ms. It grows by a factor of 1.2 with each view without a commit, six times at most. Default: 1500, as in Aptos. */
  readonly timeout?: number
  /** Whether leaders propose blocks while no transaction waits. Default: true. */
  readonly emptyBlocks?: boolean
  /** The leaders of the first views. In later views, the servers take turns. Default: none. */
  readonly leaders?: readonly NodeId[]
  /** Servers that run another class, such as a Byzantine leader. Default: none. */
  readonly byzantine?: Readonly<Record<NodeId, typeof HotStuff>>
}

const RULES: rule.OptionRules<HotStuffOptions> = {
  timeout: positiveTime,
  emptyBlocks: rule.boolean,
  leaders: rule.array,
  byzantine: serverClasses,
}

/** The factors of the timeout after 0 to 6 views without a commit: 1.2ᵏ. */
const BACK_OFF = [1, 1.2, 1.44, 1.728, 2.0736, 2.48832, 2.985984]

/**
 * A server of chained HotStuff (M. Yin, D. Malkhi, M. K. Reiter, G. Golan Gueta and I. Abraham, “HotStuff: BFT Consensus in the Lens of
 * Blockchain”, 2019). The methods are those of Algorithms 4 and 5. The paper leaves the pacemaker open; here, the timeouts of a quorum
 * end a view.
 * @public
 */
export class HotStuff extends BlockReplica<HotStuffMessage, ChainedBlock> {
  /** The block of the highest two-chain. It follows from the blocks on disk. */
  locked = genesis
  qcHigh = genesis.justify
  timedOut: TimeoutCertificate = { view: 0, voters: [] }
  protected readonly tree = new BlockTree()
  /** The last view in which this server has proposed. */
  private proposed = 0
  /** The last view in which this server has voted or timed out. */
  private voted = 0
  /** The proposals of this view and of later ones. */
  private readonly proposals = new Map<number, string>()
  /** The senders of votes by view and block, and of timeouts by view. */
  private readonly signers = new Map<string | number, Set<NodeId>>()
  /** The view for which the timer runs. */
  private timed: number | null = null
  /** Whether some server has timed out since the last commit. It may need further blocks, even if no transaction waits here. */
  private isAlerted = false

  constructor(
    env: Env<HotStuffMessage | Submit | Committed>,
    protected readonly options: Required<HotStuffOptions>,
  ) {
    super(env)
  }

  /** The current view: the one after the highest certificate. */
  get view(): number {
    return Math.max(this.qcHigh.view, this.timedOut.view) + 1
  }

  /**
   * Returns the leader of a view. A commit needs correct leaders in four consecutive views. Each server therefore leads two views, because
   * otherwise one silent server of four would prevent all commits.
   */
  protected leader(view: number): NodeId {
    return this.options.leaders[view - 1] ?? this.servers[Math.floor((view - 1) / 2) % this.servers.length]
  }

  override start(): void {
    super.start()
    const [stored] = this.env.disk.recover<StoredView>('state')
    if (stored !== undefined) this.restore(stored)
    for (const block of this.env.disk.recover<ChainedBlock>('tree'))
      if (this.tree.add(block)) this.update(block)
    this.proceed()
  }

  protected restore({ proposed, voted, qcHigh, timedOut }: StoredView): void {
    Object.assign(this, { proposed, voted, qcHigh, timedOut })
  }

  protected handle(message: HotStuffMessage, from: NodeId): void {
    if (message.type === 'proposal') this.onReceiveProposal(message.block, message.timedOut, from)
    else if (message.type === 'vote') this.onReceiveVote(message.view, message.block, from)
    else if (message.type === 'timeout') this.onReceiveTimeout(message, from)
    else if (message.type === 'branch') for (const block of message.blocks) this.insert(block)
    else this.onReceiveFetch(message.block, message.height, from)
    this.proceed()
  }

  /** Votes, sets the timer and proposes, as far as the current view permits. */
  protected override proceed(): void {
    this.vote()
    if (!this.options.emptyBlocks && !this.hasTransactions && !this.isAlerted) {
      this.timed = null
      return this.env.cancelTimer('view')
    }
    const { view } = this
    if (this.timed !== view) this.setViewTimer()
    if (this.leader(view) !== this.env.id || this.proposed >= view) return
    // A timer separates two proposals, because a single server needs no message for its certificates.
    this.env.setTimer('beat', this.servers.length === 1 ? 1 : 0)
  }

  timeout(name: string): void {
    if (name === 'beat') this.onBeat()
    else this.onNextSyncView()
  }

  /** Proposes a child of the highest certified block. If that block is missing, its arrival causes the next beat. */
  private onBeat(): void {
    const { view } = this
    const justify = this.justification()
    const parent = this.tree.get(justify.block)
    if (parent === undefined || this.leader(view) !== this.env.id || this.proposed >= view) return
    const taken = new Set(this.tree.branch(parent, this.chain.length).flatMap((one) => one.transactions))
    const block = { ...this.newBlock(parent.height + 1, view, taken), view, justify }
    this.proposed = view
    this.insert(block)
    this.store()
    this.propose({ type: 'proposal', block, timedOut: this.timedOut })
  }

  /** Returns the certificate of the block that a leader extends. */
  protected justification(): QuorumCertificate {
    return this.qcHigh
  }

  protected propose(proposal: HotStuffMessage): void {
    this.send([...this.env.peers, this.env.id], proposal)
  }

  private onReceiveProposal(block: ChainedBlock, timedOut: TimeoutCertificate, from: NodeId): void {
    if (from !== this.leader(block.view)) return
    this.updateQCHigh(block.justify)
    this.updateTimedOut(timedOut)
    if (block.view >= this.view) this.proposals.set(block.view, block.id)
    this.insert(block)
    this.fetch(block.id, from)
  }

  /** Votes once in a view. The vote goes to the next leader, whose proposal carries the certificate. */
  private vote(): void {
    const { view } = this
    const block = this.tree.get(this.proposals.get(view) ?? '')
    if (block === undefined || view <= this.voted || !this.safeNode(block)) return
    this.voted = view
    this.proposals.delete(view)
    this.store()
    this.send([this.leader(view + 1)], { type: 'vote', view, block: block.id })
  }

  /** The safety rule, or the liveness rule: a certificate that is newer than the lock shows that a quorum has moved on. */
  protected safeNode(block: ChainedBlock): boolean {
    return this.tree.extends(block, this.locked) || block.justify.view > this.locked.view
  }

  private onReceiveVote(view: number, block: string, from: NodeId): void {
    const voters = this.count(`${view} ${block}`, from)
    if (voters.length < this.quorum) return
    this.updateQCHigh({ view, block, voters })
    this.fetch(block, from)
  }

  private insert(block: ChainedBlock): void {
    if (!this.tree.add(block)) return
    this.env.disk.append('tree', block)
    this.update(block)
  }

  /** A block takes each of its three ancestors through one phase: it prepares b″, locks b′ and commits b. */
  private update(block: ChainedBlock): void {
    const prepared = this.tree.parent(block)
    const locked = this.tree.parent(prepared)
    const decided = this.tree.parent(locked)
    this.updateQCHigh(block.justify)
    if (locked.view > this.locked.view) this.locked = locked
    if (this.isThreeChain(decided, locked, prepared)) this.onCommit(decided)
  }

  /** The three views must be consecutive. Otherwise a conflicting block may have got a certificate between them. */
  protected isThreeChain(first: ChainedBlock, second: ChainedBlock, third: ChainedBlock): boolean {
    return second.view === first.view + 1 && third.view === second.view + 1
  }

  private onCommit(block: ChainedBlock): void {
    for (const one of this.tree.branch(block, this.chain.length)) {
      this.commit(one)
      this.isAlerted = false
    }
  }

  protected updateQCHigh(qc: QuorumCertificate): void {
    if (qc.view > this.qcHigh.view) this.qcHigh = qc
  }

  protected updateTimedOut(certificate: TimeoutCertificate): void {
    if (certificate.view > this.timedOut.view) this.timedOut = certificate
  }

  protected setViewTimer(): void {
    this.timed = this.view
    const late = Math.max(0, this.view - (this.chain.at(-1)?.view ?? 0) - 3)
    this.env.setTimer('view', this.options.timeout * BACK_OFF[Math.min(late, BACK_OFF.length - 1)])
  }

  /** Gives up the view, and repeats this until the view ends. The certificates in the message bring other servers to this view. */
  protected onNextSyncView(): void {
    const { view, qcHigh, timedOut } = this
    this.voted = Math.max(this.voted, view)
    this.store()
    this.setViewTimer()
    this.send([...this.env.peers, this.env.id], { type: 'timeout', view, qcHigh, timedOut })
  }

  /** The NEW-VIEW message of the paper. Among the timeouts of a quorum, some certificate is at least as new as every lock. */
  private onReceiveTimeout(message: HotStuffMessage & { type: 'timeout' }, from: NodeId): void {
    const { view, qcHigh, timedOut } = message
    this.isAlerted = true
    this.onReceiveNewView(qcHigh)
    this.updateTimedOut(timedOut)
    const voters = this.count(view, from)
    if (voters.length >= this.quorum) this.updateTimedOut({ view, voters })
    this.fetch(qcHigh.block, from)
  }

  protected onReceiveNewView(qc: QuorumCertificate): void {
    this.updateQCHigh(qc)
  }

  /** Adds the sender of a vote or a timeout, and returns all who have sent the same. */
  protected count(subject: string | number, signer: NodeId): NodeId[] {
    const signers = (this.signers.get(subject) ?? new Set()).add(signer)
    this.signers.set(subject, signers)
    return [...signers]
  }

  private fetch(block: string, from: NodeId): void {
    if (this.tree.get(block) === undefined)
      this.send([from], { type: 'fetch', block, height: this.chain.length })
  }

  private onReceiveFetch(id: string, height: number, from: NodeId): void {
    const block = this.tree.get(id)
    if (block !== undefined) this.send([from], { type: 'branch', blocks: this.tree.branch(block, height) })
  }

  /** Writes the state, and flushes it together with all new blocks. */
  private store(): void {
    const { proposed, voted, qcHigh, timedOut } = this
    this.env.disk.replace('state', [{ proposed, voted, qcHigh, timedOut } satisfies StoredView])
    this.env.disk.flush()
  }

  /** Sends a message. A server handles its own messages at once. */
  protected send(receivers: readonly NodeId[], message: HotStuffMessage): void {
    for (const to of receivers) {
      if (to === this.env.id) this.handle(message, to)
      else this.env.send(to, message)
    }
  }
}

/**
 * Makes servers of chained HotStuff.
 *
 * @example
 * ```ts
 * import { hotStuff } from 'seedbed/protocols/byzantine'
 * const servers = { count: 4, process: hotStuff({ timeout: 200 }), quorum: 3 }
 * ```
 * @public
 */
export const hotStuff = readyFactory(
  'hotStuff',
  (options: HotStuffOptions = {}, server: typeof HotStuff = HotStuff): ProcessFactory & Makes<HotStuff> => {
    const filled = { timeout: 1_500, emptyBlocks: true, leaders: [], byzantine: {}, ...options }
    const classes: Required<HotStuffOptions>['byzantine'] = filled.byzantine
    return (env: Env<HotStuffMessage | Submit | Committed>) => new (classes[env.id] ?? server)(env, filled)
  },
  { options: RULES, quorum: getByzantineQuorum },
)
