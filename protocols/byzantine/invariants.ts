import {
  type Check,
  type CheckResult,
  type MessageView,
  type NodeView,
  recordInvariant,
  type RunView,
} from 'seedbed'
import { written } from 'seedbed/protocols/journal'
import type { Block, Committed } from './block-replica.js'
import type { Stored, Vote } from './tendermint-messages.js'
import { guarantee } from '../common/kinds.js'
import { attributed } from '../common/late-findings.js'

/** Returns whether a server is correct. A server with a twin is Byzantine, because the two instances contradict each other. */
export function correctServers({ nodes }: RunView, others: readonly string[] = []): (id: string) => boolean {
  const byzantine = new Set(nodes.flatMap(({ id, twinOf }) => (twinOf === undefined ? [] : [id, twinOf])))
  return (id) => !byzantine.has(id) && !others.includes(id)
}

/** Returns the size of a quorum. Checks compute it themselves, because the servers may be wrong about it. */
export function quorumOf({ nodes }: RunView): number {
  const servers = nodes.filter(({ role, twinOf }) => role === 'server' && twinOf === undefined).length
  return Math.ceil((servers + Math.floor((servers - 1) / 3) + 1) / 2)
}

/** Checks that no two correct servers have different blocks at one height. @public */
export const agreement: Check = guarantee(
  recordInvariant('agreement', (run) => {
    const isCorrect = correctServers(run)
    const blocks = written<Block>(run, 'blocks')
    const first = new Map<number, { readonly id: string; readonly node: string }>()
    return (node) => {
      if (!isCorrect(node.id)) return undefined
      for (const { height, id } of blocks.of(node).entries) {
        const known = first.get(height) ?? { id, node: node.id }
        first.set(height, known)
        if (known.id !== id)
          return `${known.node} has committed ${known.id} at height ${height}, and ${node.id} has committed ${id}`
      }
      return undefined
    }
  }),
)

/**
 * Checks that correct servers vote once. It reads their messages.
 *
 * @param describe - returns what a message votes on, such as a round, and its vote; undefined for other messages
 * @param byzantine - the servers that do not follow the protocol
 */
export const votesOnce = <B>(
  describe: (message: B) => { readonly on: string; readonly vote: string | null } | undefined,
  byzantine: readonly string[] = [],
): Check => ({
  name: 'votes-once',
  kind: 'guarantee',
  monitor(run) {
    const isCorrect = correctServers(run, byzantine)
    const votes = new Map<string, string | null>()
    return {
      sent({ from, body }: MessageView<B>) {
        const voted = describe(body)
        if (voted === undefined || !isCorrect(from)) return undefined
        const key = `${from} ${voted.on}`
        const earlier = votes.has(key) ? votes.get(key)! : voted.vote
        votes.set(key, earlier)
        return earlier === voted.vote
          ? undefined
          : `${from} sent the ${voted.on} for ${earlier ?? 'no block'}, and another one for ${voted.vote ?? 'no block'}`
      },
    }
  },
})

/** Checks that a transaction is in the chain at the height that f + 1 servers have reported to its client. @internal */
export const answersHold: Check = {
  name: 'answers-hold',
  kind: 'guarantee',
  needsClients: true,
  monitor(run) {
    const isCorrect = correctServers(run)
    return {
      end({ history }): CheckResult {
        const chains = run.nodes
          .filter(({ id, role }) => role === 'server' && isCorrect(id))
          .map((node) => node.readDisk<Block>('blocks'))
        for (const { outcome, input, output } of history) {
          if (outcome !== 'ok') continue
          const height = output as Committed['height']
          if (!chains.some((chain) => chain[height]?.transactions.includes(input as string)))
            return {
              verdict: 'fail',
              message: `f + 1 servers have reported ${input} at height ${height}, but no correct server has it there`,
            }
        }
        return { verdict: 'pass' }
      },
    }
  },
}

/** Returns the prevotes on the disk of a crashed server. It may not have sent the last one, which counts after the restart. */
const unsentPrevotes = (node: NodeView): readonly Vote[] =>
  node.up
    ? []
    : (node.readDisk<Partial<Stored>>('state').at(0)?.sent ?? []).filter(
        (one): one is Vote => one.type === 'prevote',
      )

/**
 * Checks that a locked server prevotes only for its lock, until 2f + 1 servers have prevoted for another block in a later round. It counts all
 * prevotes that were sent.
 * @internal
 */
export const locksHold: Check = {
  name: 'locks-hold',
  kind: 'conformance',
  monitor(run) {
    const isCorrect = correctServers(run)
    const quorum = quorumOf(run)
    const locks = new Map<string, Vote>()
    const prevotes = new Map<string, Set<string>>()
    const voters = (height: number, round: number, block: string): Set<string> => {
      const key = `${height} ${round} ${block}`
      if (!prevotes.has(key)) prevotes.set(key, new Set())
      return prevotes.get(key)!
    }
    const isReleased = (lock: Vote, { height, round, block }: Vote): boolean => {
      for (let later = lock.round + 1; later < round; later++)
        if (voters(height, later, block!).size >= quorum) return true
      return false
    }
    return {
      wrote(node) {
        for (const { height, round, block, signer } of unsentPrevotes(node))
          if (block !== null) voters(height, round, block).add(signer)
        return undefined
      },
      sent({ from, body }: MessageView<Vote>) {
        if ((body.type !== 'prevote' && body.type !== 'precommit') || body.block === null) return undefined
        if (body.type === 'prevote') voters(body.height, body.round, body.block).add(from)
        if (!isCorrect(from)) return undefined
        if (body.type === 'precommit') {
          locks.set(from, body)
          return undefined
        }
        const lock = locks.get(from)
        if (lock?.height !== body.height || lock.block === body.block || isReleased(lock, body))
          return undefined
        return `${from} has locked ${lock.block} in round ${lock.round}, and prevoted for ${body.block} in round ${body.round}`
      },
    }
  },
}

/** Checks that a correct server precommits a block only after a quorum has prevoted for it in the same round. @internal */
export const precommitsNeedPrevotes: Check = {
  name: 'precommits-need-prevotes',
  kind: 'guarantee',
  monitor(run) {
    const isCorrect = correctServers(run)
    const quorum = quorumOf(run)
    const prevotes = new Map<string, Set<string>>()
    const votersOf = ({ height, round, block }: Vote): Set<string> => {
      const key = `${height} ${round} ${block}`
      return prevotes.get(key) ?? prevotes.set(key, new Set()).get(key)!
    }
    let message: string | undefined
    return {
      wrote(node) {
        for (const vote of unsentPrevotes(node)) votersOf(vote).add(vote.signer)
        return undefined
      },
      sent({ from, body: vote }: MessageView<Vote>) {
        if (vote.type === 'prevote') votersOf(vote).add(vote.signer)
        if (vote.type !== 'precommit' || vote.block === null || !isCorrect(from)) return undefined
        const { size } = votersOf(vote)
        if (size < quorum)
          message ??= attributed(
            run,
            `${from} precommitted ${vote.block} in round ${vote.round}, where it had ${size} of ${quorum} prevotes`,
          )
        return undefined
      },
      // The run continues, so that `agreement` can show a fork.
      end: (): CheckResult => (message === undefined ? { verdict: 'pass' } : { verdict: 'fail', message }),
    }
  },
}

/** Checks that the chain of a correct server contains each transaction once. @public */
export const transactionsCommitOnce: Check = guarantee(
  recordInvariant('transactions-commit-once', (run) => {
    const isCorrect = correctServers(run)
    const blocks = written<Block>(run, 'blocks')
    const heights = new Map<string, number>()
    return (node) => {
      if (!isCorrect(node.id)) return undefined
      for (const { height, transactions } of blocks.of(node).entries)
        for (const transaction of transactions) {
          const first = heights.get(transaction) ?? height
          heights.set(transaction, first)
          if (first !== height) return `${transaction} was committed at the heights ${first} and ${height}`
        }
      return undefined
    }
  }),
)

/** Checks that a client believes a height only after f + 1 servers have reported it. A twin does not lie, so `answersHold` cannot show this. @internal */
export const clientsNeedEnoughAnswers: Check = {
  name: 'clients-need-enough-answers',
  kind: 'guarantee',
  needsClients: true,
  monitor(run) {
    const servers = run.nodes.filter(({ role, twinOf }) => role === 'server' && twinOf === undefined).length
    const needed = Math.floor((servers - 1) / 3) + 1
    const answers: (Committed & { readonly from: string; readonly at: number })[] = []
    return {
      received({ from, body }: MessageView<Committed>) {
        if (body.type === 'committed') answers.push({ ...body, from, at: run.now() })
        return undefined
      },
      end({ history }): CheckResult {
        for (const { process, outcome, input, output, completed } of history) {
          if (outcome !== 'ok') continue
          const equal = answers.filter(
            ({ transaction, height, at }) => transaction === input && height === output && at <= completed!,
          )
          const { size } = new Set(equal.map(({ from }) => from))
          if (size < needed)
            return {
              verdict: 'fail',
              message: `${process} believed the height of ${input} after ${size} of ${needed} answers`,
            }
        }
        return { verdict: 'pass' }
      },
    }
  },
}
