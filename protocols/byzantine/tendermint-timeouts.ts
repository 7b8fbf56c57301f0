import type { Check, Finding, NodeId, NodeView, RunView } from 'seedbed'
import { Deadline, checkOfServers } from './server-log.js'
import { type HeightLog, shown, TendermintLog } from './tendermint-log.js'
import type { Signed } from './tendermint-messages.js'
import { cometBft, type TendermintOptions } from './tendermint-options.js'
import { conformance } from '../common/kinds.js'

class TendermintTimeouts extends TendermintLog {
  private readonly deadline = new Deadline()
  /** The time of the last signature or commit, ms. No later timeout can have begun before it. */
  private signedAt = 0
  private height = 0

  constructor(
    node: NodeView,
    run: RunView,
    private readonly options: Required<TendermintOptions>,
  ) {
    super(node, run)
  }

  private timeout(step: 'propose' | 'vote', round: number): number {
    return this.options[step] + this.options.delta * round
  }

  protected signs(message: Signed, log: HeightLog): Finding {
    const waited = this.run.now() - this.signedAt
    this.signedAt = this.run.now()
    const least = this.shortestWait(message, log)
    return waited < least - 1
      ? `signed a ${shown(message)} after ${Math.round(waited)} ms of a timeout of ${least} ms`
      : undefined
  }

  /** Returns the sum of the timeouts that must have passed between the last signature and this one, ms. */
  private shortestWait(
    { type, height, round, block }: Signed,
    { own, known, hasRestarted }: HeightLog,
  ): number {
    if (type === 'precommit')
      return block === null && !known.isQuorum('prevote', round, null) ? this.timeout('vote', round) : 0
    const isAfterTimeout = round > (own.at(-1)?.round ?? 0) && !known.isJoined(round)
    const isAfterCommit = own.length === 0 && height > 0 && round === 0 && !hasRestarted
    const hasNoProposal = type === 'prevote' && known.justified(round).length === 0
    return (
      (isAfterCommit ? this.options.commit : 0) +
      (isAfterTimeout ? this.timeout('vote', round - 1) : 0) +
      (hasNoProposal ? this.timeout('propose', round) : 0)
    )
  }

  /** Returns the longest time until the next signature or commit, ms. It is infinite while the server needs more messages. */
  private longestWait({ own, held, hasRestarted }: HeightLog): number {
    const last = own.at(-1)
    if (last === undefined) {
      const isIdle = !this.options.emptyBlocks && this.waiting.size === 0 && held.messages.length === 0
      return isIdle ? Infinity : this.options.commit + this.timeout('propose', held.joined)
    }
    const { type, round } = last
    if (type === 'proposal' || held.joined > round)
      return this.timeout('propose', Math.max(round, held.joined))
    if (!hasRestarted && !held.isQuorum(type, round)) return Infinity
    return this.timeout('vote', round) + (type === 'precommit' ? this.timeout('propose', round + 1) : 0)
  }

  protected handled(): Finding {
    const now = this.run.now()
    const height = this.chain.length
    if (height > this.height) this.signedAt = now
    this.height = height
    const missed = this.deadline.missed(now)
    const log = this.logOf(height)
    const last = log.own.at(-1)
    const hasQuorum =
      last !== undefined && last.type !== 'proposal' && log.held.isQuorum(last.type, last.round)
    const wait = this.longestWait(log)
    this.deadline.set(`${height} ${log.own.length} ${log.held.joined} ${hasQuorum} ${wait}`, now + wait)
    return missed !== undefined
      ? `had not taken its next step at height ${height} when its timeout ended at ${missed} ms`
      : undefined
  }

  protected override crashed(): Finding {
    this.deadline.set('down', Infinity)
    return super.crashed()
  }
}

/**
 * Checks that a correct Tendermint server waits as long as its timeouts say, and no longer (lines 57 to 67). A restarted server has lost the votes of
 * others, so the timeout of its step begins at once. Runs with pauses, slow nodes or drifting clocks are not judged.
 *
 * @param options - the options of the servers
 * @param byzantine - the servers that do not follow the protocol. Servers with a twin need not be named
 * @internal
 */
export const stepsKeepTheirTimeouts = (
  options: TendermintOptions,
  byzantine: readonly NodeId[] = [],
): Check =>
  conformance(
    checkOfServers(
      'steps-keep-their-timeouts',
      byzantine,
      (node, run) => new TendermintTimeouts(node, run, { ...cometBft, ...options }),
      { ofTimers: true },
    ),
  )
