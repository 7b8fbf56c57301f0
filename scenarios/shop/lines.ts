import type { NodeView } from 'seedbed'
import { ofRun } from 'seedbed/check'
import { Projection } from 'seedbed/protocols/journal'
import type { StepRecord } from 'seedbed/protocols/saga'
import { stepKey } from '../../protocols/saga/participant.js'
import type { FenceRecord } from 'seedbed/protocols/tcc'
import { branchKey } from '../../protocols/tcc/resource.js'
import type { Json } from 'seedbed/protocols/state-machines'
import type { Goods } from './goods.js'
import { at } from './order.js'
import { type Entry } from './book.js'
import { nodeOf } from '../../protocols/common/nodes.js'

/** The state of an order in the records of one service, for both protocols. */
export interface Line<W> {
  readonly order: string
  /** Given to the customer, reserved, or neither. */
  readonly status: 'taken' | 'held' | 'none'
  readonly wants: W
}

/** The latest record of each order in one service. */
class Lines<W> {
  private readonly last = new Map<string, Line<W>>()

  /**
   * @returns the previous record of this key
   * @returns the line that it takes the place of
   */
  write(key: string, line: Line<W>): Line<W> | undefined {
    const before = this.last.get(key)
    this.last.set(key, line)
    return before
  }

  [Symbol.iterator](): Iterator<Line<W>> {
    return this.last.values()
  }
}

/** The records of the inventory, with the total that is sold or reserved. */
class Shelves extends Lines<Goods> {
  readonly sold: Record<string, number> = {}

  override write(key: string, line: Line<Goods>): Line<Goods> | undefined {
    const before = super.write(key, line)
    if (before !== undefined) this.count(before, -1)
    this.count(line, 1)
    return before
  }

  private count({ status, wants }: Line<Goods>, sign: 1 | -1): void {
    if (status === 'none') return
    for (const item of Object.keys(wants)) this.sold[item] = (this.sold[item] ?? 0) + sign * wants[item]
  }
}

function lineOfStep<W extends Json>({ saga, status, action }: StepRecord<W>): Line<W> {
  return { order: saga, status: status === 'done' ? 'taken' : 'none', wants: action }
}

function lineOfBranch<W extends Json>({ transaction, status, wants }: FenceRecord<W>): Line<W> {
  const standing = status === 'confirmed' ? 'taken' : status === 'tried' ? 'held' : 'none'
  return { order: transaction, status: standing, wants }
}

/**
 * Returns a function that reads the records of a service from its disk, even while it is down. Each call reads only new records.
 */
function reader<W extends Json, L extends Lines<W>>(
  nodes: readonly NodeView[],
  service: keyof typeof at,
  initial: () => L,
): () => L {
  const node = nodeOf(nodes, at[service])
  const bySteps = new Projection<StepRecord<W>, L>('records', initial, (lines, record) =>
    lines.write(stepKey(record), lineOfStep(record)),
  )
  const byBranches = new Projection<FenceRecord<W>, L>('fences', initial, (lines, record) =>
    lines.write(branchKey(record), lineOfBranch(record)),
  )
  return () => (node.readDisk('records').length > 0 ? bySteps : byBranches).of(node)
}

/** Returns a reader of the inventory. All checks of a run share it. */
export const inventoryOf = ofRun((run) => reader(run.nodes, 'inventory', () => new Shelves()))

/** Returns a reader of the payments. */
export const paymentsOf = (nodes: readonly NodeView[]): (() => Lines<Goods>) =>
  reader(nodes, 'payment', () => new Lines<Goods>())

/** Returns a reader of the order book. */
export const bookOf = (nodes: readonly NodeView[]): (() => Lines<Entry>) =>
  reader(nodes, 'orders', () => new Lines<Entry>())
