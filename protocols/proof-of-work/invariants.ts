import { type Check, type MessageView, type NodeView, recordInvariant } from 'seedbed'
import { settles } from 'seedbed/protocols/journal'
import {
  type ChainMessage,
  chainTo,
  type ChainState,
  type Confirmed,
  GENESIS,
  type MinedBlock,
  type Payment,
} from './blocks.js'
import { DoubleSpender } from './double-spender.js'
import { guarantee } from '../common/kinds.js'
import { nodeOf } from '../common/nodes.js'

/** Returns the chain of a miner, from its disk. */
function chainOf(node: NodeView): {
  readonly chain: readonly MinedBlock[]
  readonly payments: readonly Payment[]
} {
  const [state] = node.readDisk<ChainState>('state')
  const blocks = new Map(node.readDisk<MinedBlock>('blocks').map((block) => [block.id, block]))
  return { chain: chainTo(state?.tip ?? GENESIS.id, blocks), payments: state?.payments ?? [] }
}

const textOf = (payments: readonly Payment[]): string =>
  payments
    .map(({ coin, to }) => `${coin} to ${to}`)
    .sort()
    .join(', ')

/** Checks that the payments of a miner are those of its chain, also after a reorganisation. @internal */
export const paymentsMatchChain: Check = guarantee(
  recordInvariant('payments-match-chain', () => (node) => {
    if (node.role !== 'server') return undefined
    const { chain, payments } = chainOf(node)
    const expected = textOf(chain.flatMap((block) => block.payments))
    const found = textOf(payments)
    return expected === found
      ? undefined
      : `the chain of ${node.id} has the payments ${expected || 'none'}, and its state has ${found || 'none'}`
  }),
)

/**
 * Checks that the miners have one chain after the faults. Their last blocks may differ.
 *
 * @param within - the longest time after the faults, ms
 * @public
 */
export const chainsAgree = (within: number): Check =>
  guarantee(
    settles('chains-agree', { within }, (nodes) => {
      const miners = nodes
        .filter(({ role }) => role === 'server')
        .map((node) => ({ id: node.id, ...chainOf(node) }))
      const least = Math.min(...miners.map(({ chain }) => chain.length))
      const [first, ...others] = miners
      const other = others.find(({ chain }) => chain[least - 1]?.id !== first.chain[least - 1]?.id)
      return other && `${first.id} and ${other.id} had different blocks at height ${least}`
    }),
  )

/**
 * Checks that payments of abandoned blocks return to the chain after the faults, unless their coins are spent. A `DoubleSpender` includes
 * only its own payments, so the payments that no other miner knows are not judged. Nor are those of a block that was never in a
 * miner's chain: Bitcoin Core does not take them either.
 *
 * @param within - the longest time after the faults, ms
 * @internal
 */
export const paymentsReturn = (within: number): Check =>
  guarantee(
    settles('payments-return', { within }, (nodes) => {
      for (const node of nodes) {
        if (node.process instanceof DoubleSpender) continue
        const spent = new Set(chainOf(node).payments.map(({ coin }) => coin))
        const lost = onceFollowed(node.readDisk<MinedBlock>('blocks'))
          .flatMap(({ payments }) => payments)
          .find(({ coin }) => !spent.has(coin))
        if (lost !== undefined)
          return `${node.id} knew the payment ${textOf([lost])} from a block, and its chain did not contain it`
      }
      return undefined
    }),
  )

/** Returns the blocks that have been in a miner's chain at some time. @param blocks - in the order of their arrival */
function onceFollowed(blocks: readonly MinedBlock[]): MinedBlock[] {
  const parents = new Map(blocks.map(({ id, parent }) => [id, parent]))
  const followed = new Set<string>()
  let height = 0
  for (const tip of blocks) {
    if (tip.height <= height) continue
    height = tip.height
    for (let id = tip.id; parents.has(id) && !followed.has(id); id = parents.get(id)!) followed.add(id)
  }
  return blocks.filter(({ id }) => followed.has(id))
}

/** Returns the first block with the greatest height. */
const highestOf = (blocks: readonly MinedBlock[]): MinedBlock =>
  blocks.reduce((best, block) => (block.height > best.height ? block : best), GENESIS)

/**
 * Checks that a miner confirms a payment only if it is deep enough in the longest chain on its disk.
 *
 * @param depth - the number of blocks, from the one with the payment on
 * @public
 */
export const confirmationsAreDeep = (depth: number): Check => ({
  name: 'confirmations-are-deep',
  kind: 'guarantee',
  monitor: ({ nodes }) => ({
    sent({ from, body }: MessageView<ChainMessage | Confirmed>) {
      if (body.type !== 'confirmed') return undefined
      const blocks = nodeOf(nodes, from).readDisk<MinedBlock>('blocks')
      const chain = chainTo(highestOf(blocks).id, new Map(blocks.map((block) => [block.id, block])))
      const at = chain.findIndex(
        ({ payments }) => textOf(payments.filter(({ coin }) => coin === body.coin)) === textOf([body]),
      )
      const found = at < 0 ? 0 : chain.length - at
      return found < depth
        ? `${from} confirmed ${textOf([body])} at depth ${found} instead of ${depth}`
        : undefined
    },
  }),
})

/** Checks that the new block of an honest miner is higher than all blocks that it had on disk before. @internal */
export const minersExtendTheLongestChain: Check = {
  name: 'miners-extend-the-longest-chain',
  kind: 'conformance',
  monitor({ nodes }) {
    const known = new Set<string>()
    return {
      // The first node that sends a block has mined it.
      sent({ from, body }: MessageView<ChainMessage | Confirmed>) {
        if (body.type !== 'block' || known.has(body.block.id)) return undefined
        const { id, height } = body.block
        known.add(id)
        const node = nodeOf(nodes, from)
        if (node.process instanceof DoubleSpender) return undefined
        const blocks = node.readDisk<MinedBlock>('blocks')
        const highest = highestOf(
          blocks.slice(
            0,
            blocks.findIndex((block) => block.id === id),
          ),
        )
        return height <= highest.height
          ? `${from} mined a block at height ${height}, although it had ${highest.id} at height ${highest.height}`
          : undefined
      },
    }
  },
}
