import type { Check, CheckResult, MessageView, NodeId, NodeView } from 'seedbed'
import { reportedAtEnd } from '../common/reported-at-end.js'
import {
  type ChainMessage,
  chainTo,
  type ChainState,
  type Confirmed,
  GENESIS,
  type MinedBlock,
} from './blocks.js'
import { DoubleSpender } from './double-spender.js'
import { conformance } from '../common/kinds.js'

type Message = MessageView<ChainMessage | Confirmed>

/** Follows an honest miner: its blocks, the messages since its start, and the answers that are due. */
class MinerLog {
  readonly blocks = new Map([[GENESIS.id, GENESIS]])
  /** The first block with the greatest height. */
  private tip = GENESIS
  /** By coin: the height of its payment in the longest chain. */
  private spent = new Map<string, number>()
  /** The coins of the payments that were announced to the miner, or have been in its chain. */
  private readonly coins = new Set<string>()
  private readonly orphans = new Map<string, MinedBlock>()
  private readonly merchants = new Map<string, NodeId>()
  /** The messages that the current event requires. */
  private readonly owed = new Set<string>()
  /** The blocks that the miner has sent without a request in the current event, with their receivers. */
  private readonly sentTo = new Set<string>()
  private read = 0
  /** Whether the tip has changed since the start. Before that, the state on disk may be older than the blocks. */
  private hasNewTip = false

  constructor(
    private readonly node: NodeView,
    private readonly peers: readonly NodeId[],
    private readonly depth: number,
  ) {
    this.readBlocks(() => undefined)
    this.hasNewTip = false
  }

  receive({ from, body }: Message): void {
    if (body.type === 'pay') {
      this.coins.add(body.payment.coin)
      if (body.payment.to === from) this.merchants.set(body.payment.coin, from)
    } else if (body.type === 'get' && body.id !== GENESIS.id && this.blocks.has(body.id))
      this.owed.add(`the block ${body.id} to ${from}`)
    else if (body.type === 'block' && !this.blocks.has(body.block.id)) {
      const { id, parent } = body.block
      this.orphans.set(id, body.block)
      if (!this.blocks.has(parent)) this.owed.add(`a request for ${parent} to ${from}`)
    }
  }

  send({ to, body }: Message): void {
    if (body.type === 'confirmed') this.merchants.delete(body.coin)
    if (body.type === 'get') this.owed.delete(`a request for ${body.id} to ${to}`)
    if (body.type !== 'block') return
    if (!this.owed.delete(`the block ${body.block.id} to ${to}`)) this.sentTo.add(`${body.block.id} ${to}`)
  }

  /** Returns the first rule that the miner has broken in its last event. */
  mistake(): string | false | undefined {
    const wrong = this.readBlocks((block) =>
      !this.orphans.delete(block.id) ? this.mistakeIn(block) : undefined,
    )
    this.sentTo.clear()
    if (wrong) return wrong
    for (const message of this.owed) return `has not sent ${message}`
    for (const { id, parent } of this.orphans.values())
      if (this.blocks.has(parent)) return `has received ${id} and its parent, but has not stored it`
    for (const [coin, merchant] of this.merchants)
      if (this.tip.height - (this.spent.get(coin) ?? Infinity) + 1 >= this.depth)
        return `has not confirmed ${coin} to ${merchant}, although it is deep enough`
    if (!this.hasNewTip) return undefined
    const tip = this.node.readDisk<ChainState>('state').at(0)?.tip
    return tip !== this.tip.id
      ? `follows ${tip}, although ${this.tip.id} was the first at the greatest height`
      : undefined
  }

  /** Judges a block that the miner has found itself. */
  private mistakeIn({ id, parent, height, payments }: MinedBlock): string | false | undefined {
    if (this.blocks.has(id)) return `has stored ${id} twice`
    if (parent !== this.tip.id || height !== this.tip.height + 1)
      return `has mined ${id} on ${parent}, although ${this.tip.id} was the first at the greatest height`
    const included = payments.map(({ coin }) => coin)
    const twice = included.find((coin, n) => this.spent.has(coin) || included.indexOf(coin) < n)
    if (twice !== undefined) return `has mined ${id}, which spends ${twice} again`
    const missing = [...this.coins].find((coin) => !this.spent.has(coin) && !included.includes(coin))
    if (missing !== undefined) return `has mined ${id} without the waiting payment with ${missing}`
    const omitted = this.peers.find((peer) => !this.sentTo.has(`${id} ${peer}`))
    return omitted && `has not sent its block ${id} to ${omitted}`
  }

  private readBlocks(judge: (block: MinedBlock) => string | false | undefined): string | undefined {
    const stored = this.node.readDisk<MinedBlock>('blocks')
    for (; this.read < stored.length; this.read++) {
      const block = stored[this.read]
      const wrong = judge(block)
      if (wrong) return wrong
      this.add(block)
    }
    return undefined
  }

  private add(block: MinedBlock): void {
    this.blocks.set(block.id, block)
    if (block.height <= this.tip.height) return
    const isChild = block.parent === this.tip.id
    if (!isChild) this.spent = new Map()
    for (const { payments, height } of isChild ? [block] : chainTo(block.id, this.blocks))
      for (const { coin } of payments) {
        this.spent.set(coin, height)
        this.coins.add(coin)
      }
    this.tip = block
    this.hasNewTip = true
  }
}

/**
 * Checks the steps of section 5 of the paper for each honest miner. It mines all waiting payments on the first of its highest blocks, sends its
 * blocks to all, stores each block whose parent it has, asks for missing parents, and answers requests and merchants.
 *
 * @param depth - the number of blocks after which a payment is confirmed
 * @internal
 */
export const minersFollowTheSteps = (depth: number): Check =>
  conformance(
    reportedAtEnd('miners-follow-the-steps', ({ nodes }) => {
      const miners = nodes.filter(({ role }) => role === 'server').map(({ id }) => id)
      const logs = new Map<NodeId, MinerLog>()
      return {
        received: (message: Message) => void logs.get(message.to)?.receive(message),
        sent: (message: Message) => void logs.get(message.from)?.send(message),
        changed(node: NodeView<unknown>) {
          const { id, role, up, process } = node
          if (!up || role !== 'server' || process instanceof DoubleSpender) return void logs.delete(id)
          const peers = miners.filter((one) => one !== id)
          const wrong = logs.has(id)
            ? logs.get(id)!.mistake()
            : void logs.set(id, new MinerLog(node, peers, depth))
          return wrong ? `${id} ${wrong}` : undefined
        },
      }
    }),
  )

/** Checks that a crash takes no block from a miner that it had stored or sent before. @internal */
export const blocksSurviveCrashes: Check = conformance(
  reportedAtEnd('blocks-survive-crashes', () => {
    const kept = new Map<NodeId, { readonly blocks: number; readonly height: number }>()
    const sent = new Map<NodeId, string>()
    return {
      sent: ({ from, body }: Message) =>
        void (body.type === 'block' && body.block.id !== GENESIS.id && sent.set(from, body.block.id)),
      wrote(node) {
        const blocks = node.readDisk<MinedBlock>('blocks')
        const tip = node.readDisk<ChainState>('state').at(0)?.tip
        const height = blocks.findLast(({ id }) => id === tip)?.height ?? 0
        const before = kept.get(node.id)
        if (node.up) return void kept.set(node.id, { blocks: blocks.length, height })
        if (before !== undefined && (blocks.length < before.blocks || height < before.height))
          return `${node.id} has lost the end of its chain in a crash`
        const last = sent.get(node.id)
        return last && !blocks.some(({ id }) => id === last)
          ? `${node.id} has sent ${last}, and lost it in a crash`
          : undefined
      },
    }
  }),
)

/** Checks that a merchant delivers only when a miner has confirmed its coin, and reports the receiver that the miner has named. @internal */
export const merchantsWaitForConfirmation: Check = {
  name: 'merchants-wait-for-confirmation',
  kind: 'guarantee',
  needsClients: true,
  monitor(run) {
    /** By coin and receiver: the arrival of the first confirmation, ms. */
    const confirmed = new Map<string, number>()
    return {
      received({ body }: Message) {
        if (body.type === 'confirmed' && !confirmed.has(`${body.coin} ${body.to}`))
          confirmed.set(`${body.coin} ${body.to}`, run.now())
      },
      end({ history }): CheckResult {
        const early = history.find(
          ({ outcome, input, output, completed }) =>
            outcome === 'ok' && (confirmed.get(`${input} ${output}`) ?? Infinity) > completed!,
        )
        if (early === undefined) return { verdict: 'pass' }
        const message = `${early.process} has delivered for ${early.input} without a confirmation`
        return { verdict: 'fail', message, details: { operations: [early] } }
      },
    }
  },
}

/** The permitted difference from the expected number of blocks, in standard deviations. A correct miner exceeds it in one of 10⁸ runs or fewer. */
const DEVIATIONS = 6.5

/**
 * Checks that each miner finds blocks at the rate of its computing power. It suits runs in which each miner finds hundreds of blocks, and is never down
 * for long.
 *
 * @param interval - the mean time between two blocks, ms
 * @param first - the share of the first miner
 * @internal
 */
export const blocksMatchPower = (interval: number, first: number): Check => ({
  name: 'blocks-match-power',
  kind: 'guarantee',
  trustsTimers: true,
  monitor(run) {
    const miners = run.nodes.filter(({ role }) => role === 'server')
    const known = new Set<string>()
    const found = new Map<NodeId, number>()
    return {
      // The first node that sends a block has mined it.
      sent({ from, body }: Message) {
        if (body.type !== 'block' || known.has(body.block.id)) return undefined
        known.add(body.block.id)
        return void found.set(from, (found.get(from) ?? 0) + 1)
      },
      end(): CheckResult {
        for (const [n, { id }] of miners.entries()) {
          const expected = (run.now() / interval) * (n === 0 ? first : (1 - first) / (miners.length - 1))
          const blocks = found.get(id) ?? 0
          // The square root of a Poisson variable has a standard deviation of 1/2.
          if (2 * Math.abs(Math.sqrt(blocks) - Math.sqrt(expected)) > DEVIATIONS)
            return {
              verdict: 'fail',
              message: `${id} has found ${blocks} blocks instead of about ${Math.round(expected)}`,
            }
        }
        return { verdict: 'pass' }
      },
    }
  },
})
