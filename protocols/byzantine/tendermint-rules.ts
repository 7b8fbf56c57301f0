import type { Check, Finding, NodeId } from 'seedbed'
import { checkOfServers } from './server-log.js'
import { blockOf, type HeightLog, shown, TendermintLog } from './tendermint-log.js'
import type { Proposal, Signed, Stored, TendermintMessage, Vote } from './tendermint-messages.js'
import { conformance } from '../common/kinds.js'

const STEPS = ['proposal', 'prevote', 'precommit']

const placeOf = ({ round, type }: Signed): number => STEPS.length * round + STEPS.indexOf(type)

/** Returns the last precommit for a block. */
const lockOf = ({ own }: HeightLog): Signed | undefined =>
  own.findLast(({ type, block }) => type === 'precommit' && block !== null)

/** Lines 23 and 29. */
const permits = (lock: Signed | undefined, { block, validRound }: Proposal): boolean =>
  lock === undefined || lock.block === block.id || lock.round <= validRound

/** Returns whether the timeout of a step may run (lines 34 and 47). After a restart, it begins at once. */
const mayTimeOut = ({ own, known, hasRestarted }: HeightLog, type: Vote['type'], round: number): boolean =>
  known.isQuorum(type, round) || (hasRestarted && own.at(-1)?.type === type && own.at(-1)?.round === round)

class TendermintRules extends TendermintLog {
  /** The latest round in which the server must have seen a valid block (line 42), and the same at its last signature. */
  private valid = { height: 0, round: -1, stored: -1 }
  /** The state and the number of signatures when they were last compared. */
  private judged: Stored | undefined
  private signatures = 0

  protected signs(message: Signed, log: HeightLog): Finding {
    const { height, round, type } = message
    const valid = this.validAt(height)
    if (type === 'precommit' && message.block !== null) valid.round = round
    valid.stored = valid.round
    const last = log.own.at(-1)
    const isNewRound = round > (last?.round ?? 0)
    const wrong =
      (last !== undefined && placeOf(message) <= placeOf(last) && `after its ${shown(last)}`) ||
      (isNewRound &&
        !log.known.isJoined(round) &&
        !mayTimeOut(log, 'precommit', round - 1) &&
        'although nothing has begun that round') ||
      (type === 'proposal'
        ? this.wrongProposal(message, log)
        : type === 'prevote'
          ? this.wrongPrevote(message, log)
          : this.wrongPrecommit(message, log))
    return wrong ? `signed a ${shown(message)} ${wrong}` : undefined
  }

  private validAt(height: number): TendermintRules['valid'] {
    if (this.valid.height !== height) this.valid = { height, round: -1, stored: -1 }
    return this.valid
  }

  private wrongProposal(proposal: Proposal, { known }: HeightLog): Finding {
    const { block, validRound, height } = proposal
    if (!known.isOfLeader(proposal)) return 'out of turn'
    const [oldest] = this.waiting.keys()
    if (validRound === -1 && this.waiting.size > 0 && !block.transactions.includes(oldest))
      return `without ${oldest}, which has waited longest`
    if (block.height !== height) return `with a block of height ${block.height}`
    if (validRound < this.valid.round)
      return `although it has a valid block of round ${this.valid.round} (line 16)`
    return validRound >= 0 && !known.isQuorum('prevote', validRound, block.id)
      ? `without the prevotes of its valid round ${validRound}`
      : undefined
  }

  private wrongPrevote({ round, block }: Vote, log: HeightLog): Finding {
    const lock = lockOf(log)
    if (block === null) {
      const proposals = log.held.justified(round)
      return proposals.length > 0 && proposals.every((one) => permits(lock, one))
        ? 'although it had a good proposal (lines 23 and 29)'
        : undefined
    }
    const proposals = log.known.justified(round).filter((one) => one.block.id === block)
    if (proposals.length === 0)
      return 'without a proposal of the leader, or without the prevotes of its valid round (lines 22 and 28)'
    return !proposals.some((one) => permits(lock, one))
      ? `against its lock of round ${lock!.round} (lines 23 and 29)`
      : undefined
  }

  private wrongPrecommit({ round, block }: Vote, log: HeightLog): Finding {
    const last = log.own.at(-1)
    if (last?.type !== 'prevote' || last.round !== round) return 'before its prevote'
    if (block === null)
      return !mayTimeOut(log, 'prevote', round)
        ? 'without the prevotes of a quorum (lines 34 and 44)'
        : undefined
    return log.known.prevoted(round)?.block.id !== block
      ? 'without its proposal and the prevotes of a quorum (line 36)'
      : undefined
  }

  protected override give(message: TendermintMessage): Finding {
    if (message.type !== 'stuck') return super.give(message)
    const forwarded = this.tally(message.messages)
    const missing = this.logOf(message.height).held.messages.find((one) => !forwarded.has(one))
    return missing && `does not forward the ${shown(missing)} of ${missing.signer}`
  }

  protected handled(): Finding {
    const height = this.chain.length
    const log = this.logOf(height)
    const { own, known, held } = log
    const decided = held.decided.find((id) => held.proposals.some(({ block }) => block.id === id))
    if (decided !== undefined)
      return `has ${decided} with the precommits of a quorum, and does not commit it (line 49)`
    const last = own.at(-1)
    const round = Math.max(last?.round ?? 0, held.joined)
    // The server may have gone to a later round without a message.
    if (known.joined > round) return this.forgotten(log)
    if (round > (last?.round ?? 0) || last?.type === 'proposal') {
      if (held.justified(round).length > 0)
        return `has the proposal of round ${round}, and does not prevote (lines 22, 28 and 55)`
    } else if (last?.type === 'prevote') {
      if (held.prevoted(round) !== undefined || held.isQuorum('prevote', round, null))
        return `has equal prevotes of a quorum in round ${round}, and does not precommit (lines 36 and 44)`
    } else if (
      last !== undefined &&
      !mayTimeOut(log, 'precommit', round) &&
      held.prevoted(round) !== undefined
    )
      this.validAt(height).round = round
    return this.forgotten(log)
  }

  protected override crashed(): Finding {
    const finding = super.crashed()
    this.valid.round = this.valid.stored
    return finding || this.forgotten(this.logOf(this.chain.length))
  }

  /** Returns what the server will need after a restart, and does not have on disk. */
  private forgotten(log: HeightLog): Finding {
    const last = log.own.at(-1)
    if (last === undefined) return undefined
    const { stored } = this
    if (stored === this.judged && log.own.length === this.signatures) return undefined
    this.judged = stored
    this.signatures = log.own.length
    const valid = stored?.valid
    if (valid && !this.tally(stored.proof).isQuorum('prevote', valid.round, valid.block.id))
      return `does not have the prevotes for its valid block of round ${valid.round} on disk`
    const sent = stored?.sent ?? []
    const missing = log.own.find(
      (one) => !sent.some((other) => other.height === one.height && placeOf(other) === placeOf(one)),
    )
    if (missing !== undefined) return `does not have its ${shown(missing)} on disk`
    const lock = lockOf(log)
    if (
      lock !== undefined &&
      (stored!.locked?.round !== lock.round || stored!.locked.block.id !== blockOf(lock))
    )
      return `does not have its lock of round ${lock.round} on disk`
    return (stored!.valid?.round ?? -1) < this.valid.stored
      ? `does not have its valid block of round ${this.valid.stored} on disk`
      : undefined
  }
}

/**
 * Checks the rules of Algorithm 1 for each correct server. Each proposal and vote needs a reason among the messages that the server has received, and
 * a rule applies as soon as the server has its messages. The server also stores what it signs, and forwards all that it has.
 *
 * @param byzantine - the servers that do not follow the protocol. Servers with a twin need not be named
 * @internal
 */
export const votesFollowTheRules = (byzantine: readonly NodeId[] = []): Check =>
  conformance(
    checkOfServers('votes-follow-the-rules', byzantine, (node, run) => new TendermintRules(node, run)),
  )
