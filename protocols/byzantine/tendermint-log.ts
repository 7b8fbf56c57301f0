import type { Finding, NodeId } from 'seedbed'
import { ServerLog, Signers } from './server-log.js'
import type {
  CertifiedBlock,
  Proposal,
  Signed,
  Stored,
  TendermintMessage,
  Vote,
} from './tendermint-messages.js'

export const blockOf = (message: Signed): string | null =>
  message.type === 'proposal' ? message.block.id : message.block

export const shown = (message: Signed): string =>
  `${message.type} for ${blockOf(message) ?? 'no block'} in round ${message.round} of height ${message.height}`

/** A Byzantine leader may propose one block with two valid rounds. */
const contentOf = (message: Signed): string =>
  `${message.type} ${message.round} ${blockOf(message)}${message.type === 'proposal' ? ` ${message.validRound}` : ''}`

/** Counts the messages of one height for checks, which must not rely on the counting of the servers. */
export class Tally {
  readonly messages: Signed[] = []
  /** The latest round in which f + 1 servers have signed a message. */
  joined = 0
  /** The blocks with the precommits of a quorum. */
  readonly decided: string[] = []
  /** The proposals whose signers lead their rounds. */
  readonly proposals: Proposal[] = []
  private readonly signers = new Signers()

  constructor(
    private readonly servers: readonly NodeId[],
    private readonly quorum: number,
  ) {}

  has(message: Signed): boolean {
    return this.signers.has(contentOf(message), message.signer)
  }

  add(message: Signed): void {
    if (this.has(message)) return
    const { type, round, signer } = message
    this.messages.push(message)
    const equal = this.signers.add(contentOf(message), signer)
    this.signers.add(`${type} ${round}`, signer)
    this.signers.add(round, signer)
    if (round > this.joined && this.isJoined(round)) this.joined = round
    if (type === 'proposal' && this.isOfLeader(message)) this.proposals.push(message)
    if (type === 'precommit' && message.block !== null && equal === this.quorum)
      this.decided.push(message.block)
  }

  isOfLeader({ height, round, signer }: Proposal): boolean {
    return signer === this.servers[(height + round) % this.servers.length]
  }

  isJoined(round: number): boolean {
    return this.signers.count(round) > (this.servers.length - 1) / 3
  }

  /** Returns whether a quorum has cast the same kind of vote. `block` selects the votes: an id, null for nil votes, or undefined to count all. */
  isQuorum(type: Vote['type'], round: number, block?: string | null): boolean {
    return (
      this.signers.count(block === undefined ? `${type} ${round}` : `${type} ${round} ${block}`) >=
      this.quorum
    )
  }

  /** The proposals of a round that need a prevote: new blocks (line 22), and blocks with the prevotes of their valid round (line 28). */
  justified(round: number): readonly Proposal[] {
    return this.proposals.filter(
      (one) =>
        one.round === round &&
        (one.validRound === -1 || this.isQuorum('prevote', one.validRound, one.block.id)),
    )
  }

  /** The proposal of a round that has the prevotes of a quorum (line 36). */
  prevoted(round: number): Proposal | undefined {
    return this.proposals.find((one) => one.round === round && this.isQuorum('prevote', round, one.block.id))
  }
}

/** The messages of one height that a server has signed or received. */
export interface HeightLog {
  readonly own: Signed[]
  /** All that it has ever received or signed. They may justify a step. */
  readonly known: Tally
  /** Those that it must still have. They may require a step. */
  held: Tally
  /** Whether it has restarted since its last signature. */
  hasRestarted: boolean
}

/** Follows the messages of a Tendermint server. A server keeps those of its height and of the next one, and loses those of others in a crash. */
export abstract class TendermintLog extends ServerLog<TendermintMessage, CertifiedBlock> {
  private readonly heights = new Map<number, HeightLog>()

  /** Judges a new signature, before it is added to the log. */
  protected abstract signs(message: Signed, log: HeightLog): Finding

  protected get stored(): Stored | undefined {
    return this.node.readDisk<Stored>('state').at(0)
  }

  protected logOf(height: number): HeightLog {
    let log = this.heights.get(height)
    if (log !== undefined) return log
    log = { own: [], known: this.tally(), held: this.tally(), hasRestarted: false }
    this.heights.set(height, log)
    return log
  }

  protected tally(messages: readonly Signed[] = []): Tally {
    const tally = new Tally(this.servers, this.quorum)
    for (const message of messages) tally.add(message)
    return tally
  }

  protected take(message: TendermintMessage): void {
    if (message.type === 'blocks') return
    const ahead = message.height - this.chain.length
    if (ahead < 0) return
    const { known, held } = this.logOf(message.height)
    for (const one of message.type === 'stuck' ? message.messages : [message]) {
      known.add(one)
      if (ahead <= 1) held.add(one)
    }
  }

  protected give(message: TendermintMessage): Finding {
    if (message.type === 'blocks' || message.type === 'stuck') return undefined
    const log = this.logOf(message.height)
    if (log.own.at(-1) === message || log.known.has(message)) return undefined
    const finding = this.signs(message, log)
    log.own.push(message)
    log.known.add(message)
    log.held.add(message)
    log.hasRestarted = false
    return finding
  }

  protected crashed(): Finding {
    // A message counts if it was stored, although the crash has prevented its sending.
    const finding = this.stored?.sent.map((message) => this.give(message)).find(Boolean)
    for (const height of [this.chain.length, this.chain.length + 1]) {
      const log = this.logOf(height)
      log.held = this.tally([
        ...log.own,
        ...(this.stored?.proof ?? []).filter((one) => one.height === height),
      ])
      log.hasRestarted = true
    }
    return finding
  }
}
