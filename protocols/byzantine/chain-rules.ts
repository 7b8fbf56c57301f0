import type { Check, Finding, MessageView, NodeId } from 'seedbed'
import type { Committed } from './block-replica.js'
import { checkOfServers, ServerLog } from './server-log.js'
import { conformance } from '../common/kinds.js'

class ChainRules extends ServerLog<never> {
  private readonly committed = new Set<string>()
  private length = 0

  override sent(message: MessageView<Committed>): Finding {
    const { type, transaction, height } = message.body
    if (type === 'committed' && !this.chain.at(height)?.transactions.includes(transaction))
      return `reported ${transaction} at height ${height}, where its chain does not have it`
    return super.sent(message)
  }

  protected take(): void {}

  protected give(): undefined {}

  protected handled(): Finding {
    for (const { chain } = this; this.length < chain.length; this.length++) {
      const { id, height, transactions } = chain[this.length]
      if (height !== this.length) return `has committed ${id} at height ${this.length}`
      for (const transaction of transactions) this.committed.add(transaction)
    }
    for (const [transaction, [client]] of this.waiting)
      if (this.committed.has(transaction))
        return `has committed ${transaction}, and does not answer ${client}`
    return undefined
  }

  protected crashed(): Finding {
    return this.chain.length < this.length
      ? `has lost its block at height ${this.chain.length} in a crash`
      : undefined
  }
}

/**
 * Checks that the chain of a correct server has no gaps and survives crashes, and that the server reports each committed transaction with its height.
 * Clients need only f + 1 answers, so they do not notice such a mistake of one server.
 *
 * @param byzantine - the servers that do not follow the protocol. Servers with a twin need not be named
 * @internal
 */
export const answersMatchChain = (byzantine: readonly NodeId[] = []): Check =>
  conformance(checkOfServers('answers-match-chain', byzantine, (node, run) => new ChainRules(node, run)))
