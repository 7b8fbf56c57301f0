// @ts-nocheck
// The return values of safety checks, and checks with loops that end only on valid data.
import assert from 'node:assert/strict'
import { always, ensure, never } from 'seedbed'
import { requireRelease } from '../release.mjs'

/** One server, whose state `step` changes every 10 ms. */
function createTicker(state, step, check) {
  const process = (env) => ({
    ...structuredClone(state),
    start: () => env.setTimer('tick', 10),
    timeout() {
      step(this)
      this.start()
    },
  })
  return { servers: { count: 1, process }, duration: 100, checks: [check], seeds: 5 }
}

/** Bug: sells one item too many. */
function createSeller(buggy, check) {
  const sell = (shop) => {
    if (shop.stock >= (buggy ? 0 : 1)) shop.stock--
    if (shop.stock < 0) shop.problem = 'the shop is oversold'
  }
  return createTicker({ stock: 3, problem: null }, sell, check)
}
const isStocked = (nodes) => nodes.every(({ process }) => process.stock >= 0)

export const alwaysBoolean = ({ buggy }) =>
  createSeller(
    buggy,
    always('stocked', ({ nodes }) => isStocked(nodes)),
  )

export const alwaysMessage = ({ buggy }) =>
  createSeller(
    buggy,
    always('stocked', ({ nodes }) => isStocked(nodes) || 'the stock is negative'),
  )

export const alwaysOneWord = ({ buggy }) =>
  createSeller(
    buggy,
    always('stocked', ({ nodes }) => isStocked(nodes) || 'oversold'),
  )

export const alwaysStoredMessage = ({ buggy }) =>
  createSeller(
    buggy,
    always('stocked', ({ nodes }) => isStocked(nodes) || nodes[0].process.problem),
  )

export const alwaysNode = ({ buggy }) =>
  createSeller(
    buggy,
    always('stocked', ({ nodes }) => nodes.find(({ process }) => process.stock >= 0)),
  )

export const neverCount = ({ buggy }) =>
  createSeller(
    buggy,
    never('oversold', ({ nodes }) => nodes.filter(({ process }) => process.stock < 0).length),
  )

export const ensureAssertion = ({ buggy }) =>
  createSeller(
    buggy,
    ensure('stocked', ({ n1 }) => {
      assert.ok(n1.stock >= 0, 'the stock is negative')
      return true
    }),
  )

/** The predicate returns a name. Bug: the rotation runs past its end. */
export function alwaysName({ buggy }) {
  const rotate = (rota) => (rota.owner = ['Ann Lee', 'Bo Chen'][++rota.turn % (buggy ? 3 : 2)] ?? null)
  return createTicker(
    { turn: 0, owner: 'Ann Lee' },
    rotate,
    always('owned', ({ nodes }) => nodes[0].process.owner),
  )
}

/** Bug: the total is wrong from the start, so the predicate never returns true. */
export function alwaysWrongFromStart({ buggy }) {
  const transfer = (bank) => Object.assign(bank, { a: bank.a - 1, b: bank.b + 1 })
  const check = always(
    'conserved',
    ({ nodes }) => nodes.every(({ process }) => process.a + process.b === 1000) || 'the total is wrong',
  )
  return createTicker({ a: 730, b: buggy ? 207 : 270 }, transfer, check)
}

/** Bug: the epoch wraps around. */
export function ensureMemory({ buggy }) {
  requireRelease('1.2.0')
  const grows = ({ n1 }, seen) => (seen.epoch = Math.max(seen.epoch, n1.epoch)) === n1.epoch
  const advance = (node) => (node.epoch = buggy ? (node.epoch + 1) % 4 : node.epoch + 1)
  return createTicker({ epoch: 0 }, advance, ensure('grows', grows, { memory: () => ({ epoch: 0 }) }))
}

/** Follows parent links to the root. Bug: a new block skips its parent. */
export function loopOverParents({ buggy }) {
  const append = (chain) => (chain.head = chain.parents.push(buggy ? 0 : chain.head) - 1)
  const check = ensure('linked', ({ n1 }) => {
    const parents = [...n1.parents]
    let length = 1
    for (let block = n1.head; block !== 0; block = parents[block]) length++
    return length === parents.length
  })
  return createTicker({ parents: [0], head: 0 }, append, check)
}

/** Walks a ring buffer from head to tail. Bug: a removal does not reduce the size. */
export function loopOverRing({ buggy }) {
  const push = (ring) => {
    ring.tail = (ring.tail + 1) % 8
    if (++ring.size <= 3) return
    ring.head = (ring.head + 1) % 8
    if (!buggy) ring.size--
  }
  const check = always('sized', ({ nodes }) => {
    const { tail, head, size } = nodes[0].process
    let count = 0
    for (let slot = head; slot !== tail; slot = (slot + 1) % 8) count++
    return count === size || 'the size is wrong'
  })
  return createTicker({ head: 0, tail: 0, size: 0 }, push, check)
}

/** Steps through a file by its page size. Bug: the page count is rounded down. */
export function loopByPageSize({ buggy }) {
  const grow = (file) => (file.pages = (buggy ? Math.floor : Math.ceil)((file.bytes += 3) / file.pageSize))
  const check = ensure('allocated', ({ n1: { pageSize, bytes, pages } }) => {
    let needed = 0
    for (let offset = 0; offset < bytes; offset += pageSize) needed++
    return needed <= pages
  })
  return createTicker({ pageSize: 4, bytes: 0, pages: 0 }, grow, check)
}
