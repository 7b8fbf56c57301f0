import type { Env, NodeId, Makes, ProcessFactory } from 'seedbed'
import { readyFactory } from '../common/ready-factory.js'
import { BlockReplica, type Committed, type Submit } from './block-replica.js'
import {
  type CertifiedBlock,
  MessagesOfHeight,
  type Prevoted,
  type Proposal,
  type Signed,
  type Step,
  type Stored,
  type TendermintMessage,
  type Vote,
} from './tendermint-messages.js'

import { cometBft, type TendermintOptions, TENDERMINT_RULES } from './tendermint-options.js'
import { getByzantineQuorum, serverClasses } from './requirements.js'

/** The most blocks in one message. */
const MOST_BLOCKS = 20

/**
 * A server of Tendermint (E. Buchman, J. Kwon and Z. Milosevic, “The latest gossip on BFT consensus”, 2018). The names and line numbers are
 * those of Algorithm 1.
 * @public
 */
export class Tendermint extends BlockReplica<TendermintMessage, CertifiedBlock> {
  round = 0
  step: Step = 'commit'
  locked: Prevoted | null = null
  valid: Prevoted | null = null
  protected messages = new MessagesOfHeight()
  /** Messages of the next height, which arrived before this one was decided. */
  private early: Signed[] = []
  private sent: Signed[] = []
  /** The rounds and steps whose votes were counted, so that their timeout was set. */
  private readonly timers = new Set<string>()
  /** The height at the last check for progress. */
  private checked = -1
  /** Whether the server waits for a transaction or a message before it begins round 0. */
  private isIdle = false

  constructor(
    env: Env<TendermintMessage | Submit | Committed>,
    protected readonly options: Required<TendermintOptions>,
  ) {
    super(env)
  }

  protected get height(): number {
    return this.chain.length
  }

  override start(): void {
    super.start()
    const stored = this.lastSigned()
    this.env.setTimer('forward', this.options.forward)
    if (stored?.height !== this.height) return this.startHeight()
    Object.assign(this, {
      round: stored.round,
      step: stored.step,
      locked: stored.locked,
      valid: stored.valid,
    })
    this.sent = [...stored.sent]
    for (const message of [...stored.sent, ...stored.proof]) this.messages.add(message)
    // The votes of others are lost, so the timeout does not wait for them.
    this.env.setTimer(this.step, this.timeoutOf(this.step))
    this.applyRules()
  }

  protected lastSigned(): Stored | undefined {
    return this.env.disk.recover<Stored>('state').at(0)
  }

  private startHeight(): void {
    this.isIdle = !this.options.emptyBlocks && !this.hasTransactions && this.messages.all.length === 0
    if (!this.isIdle) this.startRound(0)
  }

  protected proceed(): void {
    if (this.isIdle) this.startHeight()
  }

  /** Lines 11 to 21. */
  protected startRound(round: number): void {
    this.isIdle = false
    this.round = round
    this.step = 'propose'
    this.cancelTimers()
    this.env.setTimer('propose', this.timeoutOf('propose'))
    if (this.proposer(round) === this.env.id) {
      const block = this.valid?.block ?? this.newBlock(this.height, round)
      const { height } = this
      const validRound = this.valid?.round ?? -1
      this.send({ type: 'proposal', height, round, block, validRound, signer: this.env.id })
    }
    this.applyRules()
  }

  protected proposer(round: number): NodeId {
    return this.servers[(this.height + round) % this.servers.length]
  }

  protected handle(message: TendermintMessage, from: NodeId): void {
    if (message.type === 'blocks') this.adopt(message.blocks)
    else if (message.type === 'stuck') this.help(message.height, message.messages, from)
    else {
      this.take(message)
      this.applyRules()
    }
    this.proceed()
  }

  private take(message: Signed): void {
    if (message.height === this.height) this.messages.add(message)
    else if (message.height === this.height + 1) this.early.push(message)
  }

  /** Applies the rules of the algorithm until none applies. */
  private applyRules(): void {
    while (
      this.decide() ||
      this.skipRounds() ||
      this.prevote() ||
      this.precommit() ||
      this.precommitNil() ||
      this.waitForVotes()
    );
  }

  /** Line 22 for a new block, and line 28 for one that got 2f + 1 prevotes in an earlier round. */
  private prevote(): boolean {
    if (this.step !== 'propose') return false
    const proposal = this.messages
      .proposals(this.round, this.proposer(this.round))
      .find(({ block, validRound }) => validRound === -1 || this.isQuorum('prevote', validRound, block.id))
    if (proposal === undefined) return false
    this.vote('prevote', this.mayPrevote(proposal) ? proposal.block.id : null)
    return true
  }

  /** Lines 23 and 29: a locked server prevotes for another block only if that got 2f + 1 prevotes since the lock. */
  protected mayPrevote({ block, validRound }: Proposal): boolean {
    const { locked } = this
    return locked === null || locked.block.id === block.id || locked.round <= validRound
  }

  /** Line 36: locks a block with 2f + 1 prevotes. */
  private precommit(): boolean {
    const { round, step } = this
    if ((step !== 'prevote' && step !== 'precommit') || this.valid?.round === round) return false
    const proposals = this.messages.proposals(round, this.proposer(round))
    const proposal = proposals.find(({ block }) => this.isQuorum('prevote', round, block.id))
    if (proposal === undefined) return false
    this.valid = { block: proposal.block, round }
    if (step === 'prevote') {
      this.locked = this.valid
      this.vote('precommit', proposal.block.id)
    }
    return true
  }

  /** Line 44. */
  private precommitNil(): boolean {
    if (this.step !== 'prevote' || !this.isQuorum('prevote', this.round, null)) return false
    this.vote('precommit', null)
    return true
  }

  /** Lines 34 and 47: sets the timeout when 2f + 1 servers have voted, but for different blocks. */
  private waitForVotes(): boolean {
    const { step, round } = this
    if (step !== 'prevote' && step !== 'precommit') return false
    const timer = `${step} ${this.height} ${round}`
    if (this.timers.has(timer) || this.messages.voters(step, round).size < this.quorum) return false
    this.timers.add(timer)
    this.env.setTimer(step, this.timeoutOf(step))
    return false
  }

  /** Line 49. */
  private decide(): boolean {
    const { messages } = this
    for (const vote of messages.all) {
      if (vote.type !== 'precommit' || vote.block === null) continue
      const { round, block: id } = vote
      const block = messages.block(id)
      if (block === undefined || !this.isQuorum('precommit', round, id)) continue
      this.decided({ ...block, round, voters: [...messages.voters('precommit', round, id)] })
      return true
    }
    return false
  }

  private decided(block: CertifiedBlock): void {
    this.commit(block)
    const { early } = this
    Object.assign(this, { round: 0, step: 'commit', locked: null, valid: null, early: [], sent: [] })
    this.isIdle = false
    this.messages = new MessagesOfHeight()
    this.timers.clear()
    this.cancelTimers()
    this.env.setTimer('commit', this.options.commit)
    for (const message of early) this.take(message)
  }

  private cancelTimers(): void {
    for (const step of ['commit', 'propose', 'prevote', 'precommit']) this.env.cancelTimer(step)
  }

  /** Line 55: f + 1 servers are in a later round, so one correct server is. */
  private skipRounds(): boolean {
    const later = this.messages.laterRound(this.round, this.faulty + 1)
    if (later === undefined) return false
    this.changeRound(later)
    return this.round >= later
  }

  /** A server leaves a round also if it has precommitted a block there. Its lock protects that block. */
  protected changeRound(round: number): void {
    this.startRound(round)
  }

  /** Lines 57 to 67. */
  timeout(name: string): void {
    if (name === 'commit') this.startHeight()
    else if (name === 'propose' && this.step === 'propose') this.vote('prevote', null)
    else if (name === 'prevote' && this.step === 'prevote') this.vote('precommit', null)
    else if (name === 'precommit') this.changeRound(this.round + 1)
    else if (name === 'forward') this.checkProgress()
    this.applyRules()
  }

  protected timeoutOf(step: Step): number {
    const { propose, vote, delta, commit } = this.options
    return step === 'commit' ? commit : (step === 'propose' ? propose : vote) + delta * this.round
  }

  protected isQuorum(type: Vote['type'], round: number, block: string | null): boolean {
    return this.messages.voters(type, round, block).size >= this.quorum
  }

  private vote(type: Vote['type'], block: string | null): void {
    this.step = type
    const { height, round } = this
    this.send({ type, height, round, block, signer: this.env.id })
  }

  /** Sends a signed message. It is on disk first, so that a restarted server does not send another one for the same round. */
  protected send(message: Signed): void {
    this.store(message)
    this.share(message)
  }

  protected store(message: Signed): void {
    this.sent.push(message)
    const { height, round, step, locked, valid, sent } = this
    const proof = valid === null ? [] : this.messages.prevotesFor(valid)
    this.env.disk.replace('state', [
      { height, round, step, locked, valid, sent: [...sent], proof } satisfies Stored,
    ])
    this.env.disk.flush()
  }

  protected share(message: Signed): void {
    for (const peer of this.env.peers) this.env.send(peer, message)
    this.messages.add(message)
  }

  /** Forwards the messages of this height if no block has been committed since the last check. */
  private checkProgress(): void {
    if (this.checked === this.height && !this.isIdle) {
      const messages = this.forwarded()
      for (const peer of this.env.peers) this.env.send(peer, { type: 'stuck', height: this.height, messages })
    }
    this.checked = this.isIdle ? -1 : this.height
    this.env.setTimer('forward', this.options.forward)
  }

  /** Votes of a Byzantine server may have reached only some others. Therefore, servers forward all votes, not only their own. */
  protected forwarded(): readonly Signed[] {
    return [...this.messages.all]
  }

  private help(height: number, messages: readonly Signed[], from: NodeId): void {
    const blocks = this.chain.slice(height, height + MOST_BLOCKS)
    if (blocks.length > 0) this.env.send(from, { type: 'blocks', blocks })
    for (const message of messages) this.take(message)
    this.applyRules()
  }

  private adopt(blocks: readonly CertifiedBlock[]): void {
    for (const block of blocks)
      if (block.height === this.height && new Set(block.voters).size >= this.quorum) this.decided(block)
    this.applyRules()
  }
}

/** The servers that do not follow Tendermint. @internal */
export interface ByzantineServers {
  /** Servers that run another class. Default: none. */
  readonly byzantine?: Readonly<Record<NodeId, typeof Tendermint>>
}

/**
 * Makes servers of Tendermint.
 *
 * @example
 * ```ts
 * import { tendermint } from 'seedbed/protocols/byzantine'
 * const servers = { count: 4, process: tendermint({ propose: 300, vote: 100 }), quorum: 3 }
 * ```
 * @public
 */
export const tendermint = readyFactory(
  'tendermint',
  (
    options: TendermintOptions & ByzantineServers = {},
    server: typeof Tendermint = Tendermint,
  ): ProcessFactory & Makes<Tendermint> => {
    const filled = { ...cometBft, ...options }
    return (env: Env<TendermintMessage | Submit | Committed>) =>
      new (options.byzantine?.[env.id] ?? server)(env, filled)
  },
  { options: { ...TENDERMINT_RULES, byzantine: serverClasses }, quorum: getByzantineQuorum },
)
