import type { Check, Finding, NodeId } from 'seedbed'
import { HotStuffLog } from './hotstuff-log.js'
import { type ChainedBlock, genesis, type HotStuffMessage } from './hotstuff-messages.js'
import { checkOfServers } from './server-log.js'
import { conformance } from '../common/kinds.js'

class HotStuffRules extends HotStuffLog {
  /** By view: the blocks that its leader has proposed to this server since its start. */
  private readonly proposals = new Map<number, string[]>()
  /** The view of the highest two-chain in the tree, and the first block of the highest three-chain. */
  private locked = 0
  private decided = genesis
  /** The block that the server must have or ask for after the current event, and the request that it must answer. */
  private needed: string | undefined
  private asked: (HotStuffMessage & { type: 'fetch' }) | undefined
  /** The views that the disk must have at least, because the server has signed with them or has stored them before. */
  private readonly least = { proposed: 0, voted: 0, qcHigh: 0, timedOut: 0 }

  protected override take(message: HotStuffMessage, from: NodeId): undefined {
    this.needed = super.take(message, from)
    if (message.type === 'proposal' && this.needed !== undefined) this.proposed(message.block)
    if (message.type === 'fetch' && (this.tree.get(message.block)?.height ?? -1) >= message.height)
      this.asked = message
  }

  private proposed({ view, id }: ChainedBlock): void {
    this.proposals.set(view, [...(this.proposals.get(view) ?? []), id])
  }

  protected override give(message: HotStuffMessage, to: NodeId): Finding {
    super.give(message, to)
    if (message.type === 'fetch') return (this.needed = undefined)
    if (message.type === 'branch') {
      const { blocks } = message
      if (blocks.at(-1)?.id === this.asked?.block && blocks.at(0)?.height === this.asked?.height)
        this.asked = undefined
      return undefined
    }
    this.readTree()
    const view = message.type === 'proposal' ? message.block.view : message.view
    this.least[message.type === 'proposal' ? 'proposed' : 'voted'] = view
    const wrong =
      (view < this.held.view && `although its certificates permit view ${this.held.view}`) ||
      (message.type === 'vote'
        ? this.wrongVote(view, message.block, to)
        : this.wrongCertificates(view, message))
    return wrong ? `sent a ${message.type} in view ${view} ${wrong}` : undefined
  }

  private wrongVote(view: number, id: string, to: NodeId): Finding {
    const block = this.tree.get(id)
    if (!this.proposals.get(view)?.includes(id)) return `for ${id}, which the leader has not proposed to it`
    if (block === undefined) return `for ${id}, which it has not stored`
    if (block.justify.view < this.locked) return `against its lock of view ${this.locked}`
    return to !== this.leader(view + 1) ? `to ${to}, which is not the next leader` : undefined
  }

  private wrongCertificates(
    view: number,
    message: HotStuffMessage & { type: 'proposal' | 'timeout' },
  ): Finding {
    const qc = message.type === 'proposal' ? message.block.justify : message.qcHigh
    if (qc.view < this.held.qc)
      return `with a certificate of view ${qc.view}, although it has one of view ${this.held.qc}`
    if (Math.max(qc.view, message.timedOut.view) !== view - 1)
      return 'without a certificate of the view before'
    if (message.type === 'timeout') return undefined
    this.proposed(message.block)
    if (this.leader(view) !== this.node.id) return 'out of turn'
    return message.block.height - 1 !== this.tree.get(qc.block)?.height
      ? 'for a block that is no child of its certified block'
      : undefined
  }

  /** The procedure `update` of Algorithm 4. */
  protected override inserted(block: ChainedBlock): void {
    super.inserted(block)
    const parentOf = ({ justify }: ChainedBlock): ChainedBlock => this.tree.get(justify.block) ?? genesis
    const third = parentOf(block)
    const second = parentOf(third)
    const first = parentOf(second)
    this.locked = Math.max(this.locked, second.view)
    if (first.view + 1 === second.view && second.view + 1 === third.view && first.view > this.decided.view)
      this.decided = first
  }

  protected override handled(): Finding {
    super.handled()
    const { needed, asked, decided } = this
    this.needed = undefined
    if (needed !== undefined && !this.tree.has(needed))
      return `does not have ${needed}, and does not ask for it`
    if (asked !== undefined)
      return `does not send ${asked.block} with its ancestors from height ${asked.height} on`
    const { id } = this.chain.at(-1) ?? genesis
    if (id !== decided.id)
      return `has committed the blocks up to ${id}, but its highest three-chain begins with ${decided.id}`
    return this.missingVote() || this.forgotten()
  }

  private missingVote(): Finding {
    const { view } = this.held
    if (this.known.view > view || (this.stored?.voted ?? 0) >= view) return undefined
    const isSafe = (id: string): boolean => (this.tree.get(id)?.justify.view ?? -1) >= this.locked
    return this.proposals.get(view)?.every(isSafe)
      ? `has a safe proposal in view ${view}, and has stored no vote for it`
      : undefined
  }

  protected override crashed(): Finding {
    super.crashed()
    this.proposals.clear()
    this.needed = this.asked = undefined
    this.locked = 0
    this.decided = genesis
    return this.forgotten()
  }

  /** Returns what the server will need after a restart, and does not have on disk. */
  private forgotten(): Finding {
    const { stored, least } = this
    for (const field of ['proposed', 'voted', 'qcHigh', 'timedOut'] as const) {
      const value = stored?.[field] ?? 0
      const view = typeof value === 'number' ? value : value.view
      if (view < least[field])
        return `has view ${view} as "${field}" on disk, although it had reached view ${least[field]}`
      least[field] = view
    }
    return undefined
  }
}

/**
 * Checks the rules of Algorithms 4 and 5 for each correct server. It votes exactly for the safe proposals of the leader of its view, reports its highest
 * certificate, and commits exactly the three-chains. It also stores what it signs, and asks for missing blocks.
 */
export const votesFollowTheRules = (leaders: readonly NodeId[], byzantine: readonly NodeId[]): Check =>
  conformance(
    checkOfServers('votes-follow-the-rules', byzantine, (node, run) => new HotStuffRules(node, run, leaders)),
  )
