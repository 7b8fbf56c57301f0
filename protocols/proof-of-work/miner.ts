import { type Env, exponential, type NodeId, type Process, type ProcessFactory } from 'seedbed'
import { samplerOf } from 'seedbed/network'
import * as rule from '../common/option-rules.js'
import { readyFactory } from '../common/ready-factory.js'
import { positiveTime } from '../common/number-limits.js'
import {
  type ChainMessage,
  type ChainState,
  type Confirmed,
  GENESIS,
  type MinedBlock,
  type Payment,
} from './blocks.js'

/** Options of `miner`. @public */
export interface MinerOptions {
  /** The mean time between two blocks of the whole network, ms. Default: 600,000 (10 minutes). */
  readonly interval?: number
  /** The share of the first miner in the computing power. The others have equal parts of the rest. Default: equal parts for all. */
  readonly first?: number
  /** The number of blocks, from the one with a payment on, after which the payment is confirmed. Default: 6. */
  readonly depth?: number
}

/** The classes of the miners. @internal */
export interface MinerClasses {
  readonly honest?: typeof Miner
  /** The class of the first miner. Default: `honest`. */
  readonly attacker?: typeof Miner
}

/**
 * A miner, which extends the longest chain that it knows (S. Nakamoto, “Bitcoin: A Peer-to-Peer Electronic Cash System”, 2008, section 5).
 * All blocks are equally difficult, so the longest chain has the most work.
 * @public
 */
export class Miner implements Process<ChainMessage> {
  tip: MinedBlock = GENESIS
  readonly blocks = new Map<string, MinedBlock>([[GENESIS.id, GENESIS]])
  /** The receiver of each spent coin, according to the chain. */
  readonly ledger = new Map<string, string>()
  /** Payments that are not in the chain. */
  protected readonly waiting = new Map<string, Payment>()
  private readonly orphans: MinedBlock[] = []
  /** The receivers of payments who wait for confirmations, by coin. */
  private readonly asking = new Map<string, NodeId>()
  private readonly heights = new Map<string, number>()

  constructor(
    protected readonly env: Env<ChainMessage | Confirmed>,
    protected readonly options: Required<MinerOptions>,
  ) {}

  start(): void {
    for (const block of this.env.disk.recover<MinedBlock>('blocks')) {
      this.blocks.set(block.id, block)
      for (const payment of block.payments) this.waiting.set(payment.coin, payment)
      this.restore(block)
    }
    this.mine()
  }

  /** Follows a block from the disk if it is the highest so far. Blocks are stored in the order of their arrival. */
  protected restore(block: MinedBlock): void {
    if (block.height > this.tip.height) this.follow(block)
  }

  /** Starts the search for the next block. The time is exponentially distributed, so a new start does not change it. */
  protected mine(): void {
    const { interval, first } = this.options
    const miners = this.env.nodes('server')
    const share = miners[0] === this.env.id ? first : (1 - first) / (miners.length - 1)
    const time = samplerOf(exponential(interval / share))
    this.env.setTimer('mined', time(this.env.random('mining').next()) / 1_000)
  }

  timeout(_name: string): void {
    const payments = [...this.waiting.values()].filter(({ coin }) => !this.ledger.has(coin))
    this.found(this.nextBlock(this.tip, payments))
    this.mine()
  }

  protected nextBlock(parent: MinedBlock, payments: readonly Payment[]): MinedBlock {
    const height = parent.height + 1
    const id = `${height}-${this.env.id}-${this.env.random('id').int(1, 1_000_000)}`
    return { id, parent: parent.id, height, payments }
  }

  /** Adds an own block, and sends it to all miners. */
  protected found(block: MinedBlock): void {
    this.add(block)
    for (const peer of this.env.peers) this.env.send(peer, { type: 'block', block })
  }

  receive(message: ChainMessage, from: NodeId): void {
    if (message.type === 'pay') this.announced(message.payment, from)
    else if (message.type === 'get') this.sendBlock(message.id, from)
    else this.received(message.block, from)
  }

  private announced(payment: Payment, from: NodeId): void {
    if (payment.to === from) this.asking.set(payment.coin, from)
    if (!this.ledger.has(payment.coin)) this.waiting.set(payment.coin, payment)
    this.confirm()
  }

  private sendBlock(id: string, to: NodeId): void {
    const block = this.blocks.get(id)
    if (block !== undefined) this.env.send(to, { type: 'block', block })
  }

  private received(block: MinedBlock, from: NodeId): void {
    if (this.blocks.has(block.id) || !this.isValid(block)) return
    if (this.blocks.has(block.parent)) return this.add(block)
    this.orphans.push(block)
    this.env.send(from, { type: 'get', id: block.parent })
  }

  /** Returns whether this version of the software accepts a block. */
  protected isValid(_block: MinedBlock): boolean {
    return true
  }

  /** Adds a block whose parent is known, and all blocks that have waited for it. */
  protected add(block: MinedBlock): void {
    this.blocks.set(block.id, block)
    this.env.disk.append('blocks', block)
    this.env.disk.flush()
    // Of two chains with equal length, a miner keeps the one that it received first.
    if (block.height > this.tip.height) {
      this.follow(block)
      const payments = [...this.ledger].map(([coin, to]): Payment => ({ coin, to }))
      this.env.disk.replace('state', [{ tip: block.id, payments } satisfies ChainState])
      this.env.disk.flush()
      this.confirm()
    }
    const [children, others] = [true, false].map((is) =>
      this.orphans.filter(({ parent }) => (parent === block.id) === is),
    )
    this.orphans.splice(0, Infinity, ...others)
    for (const child of children) if (!this.blocks.has(child.id)) this.add(child)
  }

  /** Changes to the chain that ends with this block. Blocks that are only in the old chain are undone first. */
  protected follow(tip: MinedBlock): void {
    const added: MinedBlock[] = []
    let old = this.tip
    let next = tip
    while (old.id !== next.id) {
      if (next.height > old.height) {
        added.unshift(next)
        next = this.blocks.get(next.parent)!
      } else {
        this.undo(old)
        old = this.blocks.get(old.parent)!
      }
    }
    for (const block of added) this.apply(block)
    this.tip = tip
  }

  protected apply({ payments, height }: MinedBlock): void {
    for (const { coin, to } of payments) {
      this.ledger.set(coin, to)
      this.heights.set(coin, height)
      this.waiting.delete(coin)
    }
  }

  /** Removes the payments of a block from the ledger. They wait for another block, unless the new chain has spent their coins. */
  protected undo({ payments }: MinedBlock): void {
    for (const payment of payments) {
      this.ledger.delete(payment.coin)
      this.waiting.set(payment.coin, payment)
    }
  }

  /** Returns the number of blocks from the one with this coin to the end of the chain. */
  protected confirmations(coin: string): number {
    return this.ledger.has(coin) ? this.tip.height - this.heights.get(coin)! + 1 : 0
  }

  private confirm(): void {
    for (const [coin, receiver] of this.asking) {
      if (this.confirmations(coin) < this.options.depth) continue
      this.asking.delete(coin)
      this.env.send(receiver, { type: 'confirmed', coin, to: this.ledger.get(coin)! })
    }
  }
}

/**
 * Makes miners.
 *
 * @example
 * ```ts
 * import { miner } from 'seedbed/protocols/proof-of-work'
 * const servers = { count: 4, process: miner({ depth: 2 }) }
 * ```
 * @public
 */
export const miner = readyFactory(
  'miner',
  (
    options: MinerOptions = {},
    { honest = Miner, attacker = honest }: MinerClasses = {},
  ): ProcessFactory<ChainMessage> =>
    (env: Env<ChainMessage | Confirmed>) => {
      const miners = env.nodes('server')
      const filled = { interval: 600_000, depth: 6, first: 1 / miners.length, ...options }
      return new (env.id === miners[0] ? attacker : honest)(env, filled)
    },
  {
    options: { interval: positiveTime, first: rule.fraction, depth: rule.integer(0) },
    classes: ['honest', 'attacker'],
  },
)
