import type { Mutant, NodeId } from 'seedbed'
import { mutantsOf } from '../common/mutants-of.js'
import { HotStuff, hotStuff } from './hotstuff.js'
import {
  genesis,
  type QuorumCertificate,
  type StoredView,
  type TimeoutCertificate,
} from './hotstuff-messages.js'

const chained = mutantsOf('byzantine', 'bft-hotstuff', (server: typeof HotStuff) => hotStuff.with(server))

/** Known mistakes in HotStuff. Each mutant changes one method. */
export const hotStuffMutants: readonly Mutant[] = [
  chained(
    {
      name: 'commit-without-consecutive-views',
      summary:
        'any three certified blocks commit the first: a leader that withholds certificates completes two branches',
      source: 'relab/hotstuff#249',
      caughtBy: 'agreement',
      difficulty: 'd3',
      scenario: 'bft-withheld-certificates',
    },
    class extends HotStuff {
      protected override isThreeChain(): boolean {
        return true
      }
    },
  ),
  chained(
    {
      name: 'view-change-drops-prepared-blocks',
      summary:
        'the new leader ignores the certificates in timeouts, and proposes another block in place of a prepared one',
      source: 'dedis/cothority#2080',
      caughtBy: 'prepared-blocks-stay',
      difficulty: 'd1',
    },
    class extends HotStuff {
      protected override onReceiveNewView(): void {}
    },
  ),
  chained(
    {
      name: 'old-certificate-hides-newer-ones',
      summary:
        'the certificate in the last timeout replaces all others: one server can make the new leader ignore a prepared block',
      source: 'vmware/concord-bft#50, where the certificate is invalid instead of old',
      caughtBy: 'prepared-blocks-stay',
      difficulty: 'd2',
    },
    class extends HotStuff {
      protected override onReceiveNewView(qc: QuorumCertificate): void {
        // The view stays the same, because only the choice of the block is wrong.
        if (this.timedOut.view >= this.qcHigh.view) this.qcHigh = qc
        else super.onReceiveNewView(qc)
      }
    },
  ),
  chained(
    {
      name: 'view-change-resets-lock',
      summary:
        'a server forgets its lock when a view times out, although another server may have committed that block',
      source: 'hyperledger-archives/sawtooth-pbft#117',
      caughtBy: 'locks-hold',
      difficulty: 'd2',
      scenario: 'bft-withheld-certificates',
    },
    class extends HotStuff {
      protected override updateTimedOut(certificate: TimeoutCertificate): void {
        if (certificate.view > this.timedOut.view) this.locked = genesis
        super.updateTimedOut(certificate)
      }
    },
  ),
  chained(
    {
      name: 'timeout-certificate-not-recovered',
      summary: 'a restarted server has lost its timeout certificate, and returns to a view that it has left',
      source: 'radixdlt/babylon-node#243',
      caughtBy: 'views-increase',
      difficulty: 'd1',
    },
    class extends HotStuff {
      protected override restore(stored: StoredView): void {
        super.restore({ ...stored, timedOut: this.timedOut })
      }
    },
  ),
  chained(
    {
      name: 'leader-changes-in-every-view',
      summary:
        'each server leads one view: with one silent server of four, there are never four consecutive views with correct leaders',
      source:
        'Yin et al. (2019): a commit needs a three-chain and the proposal that carries its last certificate',
      caughtBy: 'recovers',
      difficulty: 'd1',
    },
    class extends HotStuff {
      protected override leader(view: number): string {
        return this.servers[view % this.servers.length]
      }
    },
  ),
  chained(
    {
      name: 'own-vote-counted-twice',
      summary:
        'a leader adds itself to the votes, although its own is among them: f + 1 servers make a certificate',
      source: 'Yin et al. (2019), Algorithm 4: onReceiveVote counts each signer once',
      caughtBy: 'certificates-are-signed',
      difficulty: 'd0',
    },
    class extends HotStuff {
      protected override count(subject: string | number, signer: NodeId): NodeId[] {
        return [...super.count(subject, signer), this.env.id]
      }
    },
  ),
  chained(
    {
      name: 'vote-forgotten-at-restart',
      summary: 'a restarted server does not know the last view in which it has voted or timed out',
      source: 'Yin et al. (2019), Algorithm 4: vheight only grows',
      caughtBy: 'votes-follow-the-rules',
      difficulty: 'd1',
    },
    class extends HotStuff {
      protected override restore(stored: StoredView): void {
        super.restore({ ...stored, voted: 0 })
      }
    },
  ),
  chained(
    {
      name: 'views-do-not-grow',
      summary: 'each view has the same timeout: if the network is slower, no view ends with a certificate',
      source: 'Yin et al. (2019), section 6: the pacemaker lengthens views until there is progress',
      caughtBy: 'views-keep-their-timeouts',
      difficulty: 'd1',
    },
    class extends HotStuff {
      protected override setViewTimer(): void {
        super.setViewTimer()
        this.env.setTimer('view', this.options.timeout)
      }
    },
  ),
]
