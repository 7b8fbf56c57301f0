import type { Operation } from '../src/checks/history/index.js'
import { Random } from '../test/checks/check/random.js'
import {
  checkBank,
  checkCounterBounds,
  checkFencing,
  checkLogOffsets,
  checkLongFork,
  checkSetFull,
  checkTotalQueue,
  checkUniqueIds,
} from '../src/checks/check/index.js'

/** The shape of a generated history: the number of operations, of concurrent clients and of keys. */
export interface Shape {
  readonly operations: number
  readonly clients: number
  readonly keys?: number
  /** The number of different values. Default: every value is written once. */
  readonly values?: number
  /** The number of writes with an unknown outcome. */
  readonly crashed?: number
}

/** Returns a linearizable history of reads and writes. Each takes effect at a random time of its interval. */
export function registerHistory(
  { operations, clients, keys = 1, values, crashed = 0 }: Shape,
  seed: number,
): Operation[] {
  const random = new Random(seed)
  const free = new Float64Array(clients)
  const planned = Array.from({ length: operations }, (_, i) => {
    const client = i % clients
    const invoked = free[client] + 1 + random.below(5)
    const completed = invoked + 1 + random.below(50)
    free[client] = completed
    return {
      client,
      invoked,
      completed,
      at: invoked + random.next() * (completed - invoked),
      key: random.below(keys),
      write: random.chance(0.5),
      value: 0,
    }
  })
  const state = new Int32Array(keys)
  let written = 0
  for (const plan of [...planned].sort((a, b) => a.at - b.at)) {
    if (plan.write) state[plan.key] = values === undefined ? ++written : 1 + random.below(values)
    plan.value = state[plan.key]
  }
  planned.sort((a, b) => a.invoked - b.invoked)
  const every = crashed > 0 ? Math.max(1, Math.floor(operations / crashed)) : Infinity
  const history: Operation[] = []
  for (const { client, invoked, completed, key, write, value } of planned) {
    if (history.length % every === every - 1) {
      const unread = {
        f: 'put',
        key: `k${key}`,
        value: -(values === undefined ? history.length : 1 + random.below(values)),
      }
      history.push({
        id: history.length,
        process: `crashed ${history.length}`,
        input: unread,
        invoked,
        outcome: 'info',
      })
    }
    const input = write ? { f: 'put', key: `k${key}`, value } : { f: 'get', key: `k${key}` }
    history.push({
      id: history.length,
      process: client,
      input,
      invoked,
      completed,
      outcome: 'ok',
      output: write ? undefined : value === 0 ? null : value,
    })
  }
  return history
}

/** The operations of each collection, and the next element that it returns. */
const kinds = {
  queue: { put: 'enqueue', take: 'dequeue', next: () => 0 },
  stack: { put: 'push', take: 'pop', next: (elements: readonly number[]) => elements.length - 1 },
  'priority-queue': {
    put: 'insert',
    take: 'extract',
    next: (elements: readonly number[]) => elements.indexOf(Math.min(...elements)),
  },
  'unordered-queue': {
    put: 'enqueue',
    take: 'dequeue',
    next: (elements: readonly number[], random: Random) => random.below(elements.length),
  },
}

/** Returns a linearizable history of a collection with unique elements. It contains only a few elements at any time. */
export function collectionHistory(
  kind: keyof typeof kinds,
  { operations, clients, crashed = 0 }: Shape,
  seed: number,
): Operation[] {
  const random = new Random(seed)
  const { put, take, next } = kinds[kind]
  const planned = intervals(operations, clients, random)
  const elements: number[] = []
  const history = new Map<number, Pick<Operation, 'input' | 'output'>>()
  for (const [i] of [...planned.entries()].sort(([, a], [, b]) => a.at - b.at)) {
    if (random.chance(elements.length < 20 ? 0.6 : 0.3)) {
      // The multiplication by an odd number removes the order of the elements.
      const value = Math.imul(i + 1, 0x9e3779b1) >>> 0
      elements.push(value)
      history.set(i, { input: { f: put, value } })
    } else {
      const [output = null] = elements.length > 0 ? elements.splice(next(elements, random), 1) : []
      history.set(i, { input: { f: take }, output })
    }
  }
  const every = crashed > 0 ? Math.floor(operations / crashed) : Infinity
  return planned.flatMap(({ client, invoked, completed }, id): Operation[] => [
    { id: 2 * id, process: client, invoked, completed, outcome: 'ok', ...history.get(id)! },
    ...(id % every === every - 1
      ? [{ id: 2 * id + 1, process: `c${id}`, input: { f: put, value: -id }, invoked }]
      : []),
  ])
}

/** Returns a history in which all elements are pushed before the first pop. This is the worst case for a stack. */
export function deepStack(operations: number): Operation[] {
  const half = operations >> 1
  return Array.from({ length: 2 * half }, (_, id) => ({
    id,
    process: 'c',
    invoked: 2 * id,
    completed: 2 * id + 1,
    outcome: 'ok' as const,
    ...(id < half ? { input: { f: 'push', value: id } } : { input: { f: 'pop' }, output: 2 * half - 1 - id }),
  }))
}

/** Returns a history of additions, removals and lookups of one element. */
export function setHistory({ operations, clients }: Shape, seed: number): Operation[] {
  const random = new Random(seed)
  const planned = intervals(operations, clients, random)
  let present = false
  const history = new Map<number, Pick<Operation, 'input' | 'output'>>()
  for (const [i] of [...planned.entries()].sort(([, a], [, b]) => a.at - b.at)) {
    const f = random.pick(['add', 'remove', 'contains'])
    const output = f === 'add' ? !present : present
    if (f !== 'contains') present = f === 'add'
    history.set(i, { input: { f, value: 1 }, output })
  }
  return planned.map(({ client, invoked, completed }, id) => ({
    id,
    process: client,
    invoked,
    completed,
    outcome: 'ok' as const,
    ...history.get(id)!,
  }))
}

function intervals(operations: number, clients: number, random: Random) {
  const free = new Float64Array(clients)
  const planned = Array.from({ length: operations }, (_, i) => {
    const client = i % clients
    const invoked = free[client] + 1 + random.below(5)
    const completed = invoked + 1 + random.below(50)
    free[client] = completed
    return { client, invoked, completed, at: invoked + random.next() * (completed - invoked) }
  })
  return planned.sort((a, b) => a.invoked - b.invoked)
}

type Call = Pick<Operation, 'input' | 'output'>

/** Returns operations of ten processes. Each overlaps with three others. */
function history(count: number, call: (i: number, random: Random) => Call): Operation<never, never>[] {
  const random = new Random(1)
  return Array.from({ length: count }, (_, id) => ({
    id,
    process: id % 10,
    invoked: 10 * id,
    completed: 10 * id + 35,
    outcome: 'ok' as const,
    ...call(id, random),
  })) as Operation<never, never>[]
}

/** A history and the check for each domain. */
export const domainChecks: Record<
  string,
  {
    readonly make: (count: number) => readonly Operation<never, never>[]
    readonly check: (history: readonly Operation<never, never>[]) => { readonly verdict: string }
  }
> = {
  bank: {
    make: (count) =>
      history(count, (_, random) => {
        const a = random.below(100)
        return { input: { f: 'read' }, output: { a, b: 100 - a } }
      }),
    check: (reads) => checkBank(reads, { total: 100 }),
  },
  'set-full': {
    make: (count) =>
      history(count, (i) =>
        i % 100 === 99
          ? {
              input: { f: 'read' },
              output: Array.from({ length: i - 3 }, (_, n) => n).filter((n) => n % 100 !== 99),
            }
          : { input: { f: 'add', value: i } },
      ),
    check: checkSetFull,
  },
  'counter-bounds': {
    make: (count) =>
      history(count, (i) =>
        i % 2 === 0 ? { input: { f: 'add', value: 1 } } : { input: { f: 'read' }, output: (i >> 1) + 1 },
      ),
    check: (calls) => checkCounterBounds(calls),
  },
  'total-queue': {
    make: (count) =>
      history(count, (i) =>
        i % 2 === 0 ? { input: { f: 'enqueue', value: i } } : { input: { f: 'dequeue' }, output: i - 1 },
      ),
    check: checkTotalQueue,
  },
  'unique-ids': {
    make: (count) => history(count, (i) => ({ input: { f: 'generate' }, output: i })),
    check: checkUniqueIds,
  },
  'long-fork': {
    make: (count) =>
      history(count, (i) => ({ input: { f: 'read' }, output: { x: i > count / 2 ? 1 : null, y: null } })),
    check: checkLongFork,
  },
  fencing: {
    make: (count) => history(count, (i) => ({ input: { f: 'acquire' }, output: i })),
    check: checkFencing,
  },
  'log-offsets': {
    make: (count) =>
      history(count, (i) =>
        i % 10 === 9
          ? {
              input: { f: 'poll', key: `k${i % 10}` },
              output: Array.from({ length: 9 }, (_, n) => [i - 9 + n, i - 9 + n]),
            }
          : { input: { f: 'send', key: 'k9', value: i }, output: i },
      ),
    check: checkLogOffsets,
  },
}
