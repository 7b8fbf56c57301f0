import type { NodeId } from 'seedbed'
import { HotStuff } from './hotstuff.js'
import { genesis, type HotStuffMessage, type QuorumCertificate } from './hotstuff-messages.js'

/** The leaders of the eight views in which n4 builds two branches. */
export const forkLeaders: readonly NodeId[] = ['n1', 'n2', 'n4', 'n3', 'n4', 'n4', 'n4', 'n4']

/**
 * By view: the view of the block that n4 extends, and the servers that get its proposal. The branches are 1 ← 2 ← 5 ← 6 and 3 ← 4 ← 7 ← 8.
 * Only n1 sees the end of the first one, and only n2 sees the end of the second one.
 */
const fork: Readonly<
  Record<number, { readonly parent: number; readonly to: readonly NodeId[] } | undefined>
> = {
  3: { parent: 0, to: ['n1', 'n2', 'n3'] },
  5: { parent: 2, to: ['n1', 'n2', 'n3'] },
  6: { parent: 5, to: ['n1'] },
  7: { parent: 4, to: ['n2', 'n3'] },
  8: { parent: 7, to: ['n2'] },
}

/**
 * A Byzantine server of HotStuff that withholds certificates, extends old blocks, and sends its proposals to some servers only. Twins cannot do
 * this, because they always extend their highest certificate. It follows a schedule in the first eight views, and then chooses at random.
 */
export class WithholdingLeader extends HotStuff {
  private readonly certificates = new Map([[0, genesis.justify]])

  protected override updateQCHigh(qc: QuorumCertificate): void {
    this.certificates.set(qc.view, qc)
    super.updateQCHigh(qc)
  }

  protected override justification(): QuorumCertificate {
    const planned = this.certificates.get(fork[this.view]?.parent ?? -1)
    return planned ?? this.env.random('parent').pick([...this.certificates.values()].slice(-5))
  }

  protected override propose(proposal: HotStuffMessage): void {
    const to = fork[this.view]?.to ?? this.env.peers.filter(() => this.env.random('receivers').chance(0.8))
    this.send([...to, this.env.id], proposal)
  }

  /** After the schedule, it sometimes signs a vote with a wrong view, and proposes in a view of another leader. */
  protected override send(receivers: readonly NodeId[], message: HotStuffMessage): void {
    if (message.type !== 'vote' || message.view <= forkLeaders.length || this.env.random('lies').chance(0.8))
      return super.send(receivers, message)
    const { height, justify } = this.tree.get(message.block)!
    const view = message.view + 1
    if (this.leader(view) === this.env.id) return super.send(receivers, message)
    const block = { ...this.newBlock(height, view), transactions: [], view, justify }
    super.send(this.env.peers, { type: 'proposal', block, timedOut: this.timedOut })
    super.send(receivers, { ...message, view })
  }

  protected override safeNode(): boolean {
    return true
  }

  /** Sends no timeout, because it would reveal the highest certificate. */
  protected override onNextSyncView(): void {}
}
