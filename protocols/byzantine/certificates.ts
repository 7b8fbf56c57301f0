import type { Check, Finding, MessageView, NodeId } from 'seedbed'
import { reportedAtEnd } from '../common/reported-at-end.js'
import type { HotStuffMessage, QuorumCertificate, TimeoutCertificate } from './hotstuff-messages.js'
import { correctServers, quorumOf } from './invariants.js'
import { Signers } from './server-log.js'
import type { CertifiedBlock, Stored, TendermintMessage } from './tendermint-messages.js'
import { conformance } from '../common/kinds.js'

const NAME = 'certificates-are-signed'

/** Verifies a certificate, as if it contained signatures. */
function forged(
  what: string,
  voters: readonly NodeId[],
  quorum: number,
  hasSigned: (id: NodeId) => boolean,
): Finding {
  const signers = new Set(voters.filter(hasSigned)).size
  return signers < quorum ? `${what}, which only ${signers} of ${quorum} servers have signed` : undefined
}

/**
 * Checks that a correct Tendermint server commits a block only with the precommits of a quorum in one round.
 *
 * @param byzantine - the servers that do not follow the protocol. Servers with a twin need not be named
 * @internal
 */
export const commitsAreSigned = (byzantine: readonly NodeId[] = []): Check =>
  conformance(
    reportedAtEnd(NAME, (run) => {
      const isCorrect = correctServers(run, byzantine)
      const quorum = quorumOf(run)
      const precommits = new Signers()
      const lengths = new Map<NodeId, number>()
      const add = (message: TendermintMessage): undefined =>
        void (
          message.type === 'precommit' && precommits.add(`${message.round} ${message.block}`, message.signer)
        )
      return {
        sent: ({ body }: MessageView<TendermintMessage>) => add(body),
        wrote(node) {
          // A vote counts if it was stored, although a crash has prevented its sending.
          node.readDisk<Stored>('state').at(0)?.sent.forEach(add)
          if (!isCorrect(node.id)) return undefined
          const chain = node.readDisk<CertifiedBlock>('blocks')
          const blocks = chain.slice(lengths.get(node.id))
          lengths.set(node.id, chain.length)
          return blocks
            .map(({ id, round, voters }) =>
              forged(`${node.id} has committed ${id}`, voters, quorum, (voter) =>
                precommits.has(`${round} ${id}`, voter),
              ),
            )
            .find(Boolean)
        },
      }
    }),
  )

/** Checks that each certificate in a message of a correct HotStuff server names a quorum that has sent these votes or timeouts. */
export const certificatesAreSigned = (byzantine: readonly NodeId[]): Check =>
  conformance(
    reportedAtEnd(NAME, (run) => {
      const isCorrect = correctServers(run, byzantine)
      const quorum = quorumOf(run)
      const signers = new Signers()
      let last: HotStuffMessage | undefined
      const verify = (from: NodeId, certificate: QuorumCertificate | TimeoutCertificate): Finding => {
        const { view, voters } = certificate
        const subject = `${'block' in certificate ? certificate.block : 'the timeout'} in view ${view}`
        return view > 0
          ? forged(`${from} sent a certificate for ${subject}`, voters, quorum, (id) =>
              signers.has(subject, id),
            )
          : undefined
      }
      return {
        sent({ from, to, body }: MessageView<HotStuffMessage>) {
          if (body === last) return undefined
          last = body
          // The receiver of the votes needs no message for its own.
          if (body.type === 'vote')
            for (const id of [from, to]) signers.add(`${body.block} in view ${body.view}`, id)
          if (body.type === 'timeout') signers.add(`the timeout in view ${body.view}`, from)
          if ((body.type !== 'proposal' && body.type !== 'timeout') || !isCorrect(from)) return undefined
          return (
            verify(from, body.type === 'proposal' ? body.block.justify : body.qcHigh) ||
            verify(from, body.timedOut)
          )
        },
      }
    }),
  )
