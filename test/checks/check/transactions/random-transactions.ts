import type { Step } from '../../../../src/checks/check/index.js'
import type { Operation } from '../../../../src/checks/history/index.js'
import type { Random } from '../random.js'

export type Kind = 'append' | 'w'

/**
 * What a transaction sees of those that committed before it: all, a prefix, a set that includes what its members saw, any set, or another
 * prefix in each read. With `dirty`, it also sees those that abort.
 */
type Store = 'serial' | 'snapshot' | 'causal' | 'atomic' | 'committed' | 'dirty'

/** A transaction in the order of commits. Values are numbers, and each read has the whole list. */
interface Planned {
  readonly steps: [f: Kind | 'r', key: string, values: number[]][]
  readonly sees: Set<Planned>
  commits: boolean
}

const wrote = ({ steps }: Planned, key: string): number[] =>
  steps.flatMap(([f, k, values]) => (f !== 'r' && k === key ? values : []))

/** Forms of values. Each call returns a new object, as a parser does. */
const FORMS: readonly ((n: number) => unknown)[] = [
  (n) => n,
  (n) => n - 1,
  (n) => (n % 2 === 0 ? String(n - 1) : n),
  (n) => ({ n }),
  (n) => Array.from({ length: n - 1 }, () => ({ n: 0 })),
]

/** Returns a few transactions of a random store, some with corrupted answers. The same values are written to all keys. */
export function randomTransactions(random: Random, f: Kind): Operation[] {
  const store = random.pick<Store>([
    'serial',
    'snapshot',
    'snapshot',
    'causal',
    'causal',
    'atomic',
    'atomic',
    'committed',
    'dirty',
  ])
  const isTangled = random.chance(0.4)
  const planned = isTangled
    ? tangle(random, f, 3 + random.below(4))
    : run(random, f, store, 2 + random.below(5))
  if (random.chance(isTangled ? 0.15 : 0.45))
    for (let i = 1 + random.below(2); i > 0; i--) corrupt(random, planned)
  const form = random.pick(FORMS)
  const spread = random.pick([1, 4, 12])
  const timed = planned.map((txn, i) => {
    const at = 20 + 2 * i
    return { txn, invoked: at - random.below(spread + 1), completed: at + random.below(spread) }
  })
  if (random.chance(0.15))
    for (const one of timed) one.completed = (one.invoked = random.below(12)) + random.below(4)
  timed.sort((a, b) => a.invoked - b.invoked)
  const busy = [0, 0, 0]
  const unknown = random.pick([0, 0.1, 0.3])
  return timed.map(({ txn, invoked, completed }, id): Operation => {
    const process = busy.findIndex((until) => until <= invoked)
    if (process !== -1) busy[process] = completed
    const outcome = random.chance(unknown)
      ? random.pick(['info', undefined] as const)
      : txn.commits
        ? 'ok'
        : 'fail'
    const answer = ([g, key, values]: Planned['steps'][number]): Step => {
      if (g === 'r' && random.chance(0.02)) return [g, key, undefined]
      if (g === 'r' && f === 'append')
        return [g, key, values.length === 0 && random.chance(0.5) ? null : values.map(form)]
      return [g, key, values.length === 0 ? null : form(values.at(-1)!)]
    }
    return {
      id,
      process: process === -1 ? 'unnamed' : process,
      input: { f: 'txn', value: txn.steps.map(([g, key, [n]]) => [g, key, g === 'r' ? null : form(n)]) },
      invoked,
      ...(outcome && { outcome, completed }),
      ...(outcome === 'ok' && { output: txn.steps.map(answer) }),
    }
  })
}

function run(random: Random, f: Kind, store: Store, count: number): Planned[] {
  const keys = ['x', 'y', 'z', 'u'].slice(0, random.pick([1, 2, 2, 3, 3, 4]))
  const counters = new Map<string, number>()
  const [readShare, detectsConflicts, readsFirst] = [
    random.pick([0.35, 0.5, 0.65]),
    random.chance(0.5),
    random.chance(0.5),
  ]
  const planned: Planned[] = []
  for (let i = 0; i < count; i++) {
    const log = planned.filter(({ commits }) => commits || store === 'dirty')
    const txn: Planned = { steps: [], sees: visible(random, store, log), commits: random.chance(0.92) }
    const length = 1 + random.below(4)
    for (let s = 0; s < length; s++) {
      const key = random.pick(keys)
      if (readsFirst ? s < (length - random.next()) * readShare : random.chance(readShare)) {
        const sees = store === 'committed' || store === 'dirty' ? visible(random, store, log) : txn.sees
        const writers = log.filter((other) => wrote(other, key).length > 0)
        const upTo = writers.slice(0, writers.findLastIndex((other) => sees.has(other)) + 1)
        txn.steps.push(['r', key, [...upTo, txn].flatMap((other) => wrote(other, key))])
      } else {
        counters.set(key, (counters.get(key) ?? 0) + (counters.has(key) && random.chance(0.02) ? 0 : 1))
        txn.steps.push([f, key, [counters.get(key)!]])
      }
    }
    const conflicts = (other: Planned): boolean =>
      !txn.sees.has(other) && keys.some((key) => wrote(txn, key).length > 0 && wrote(other, key).length > 0)
    if (detectsConflicts && log.some(conflicts)) txn.commits = false
    planned.push(txn)
  }
  return planned
}

/**
 * Returns transactions whose verdict depends on the order of their writes. Each writes a key of its own, and one or two shared keys without
 * reading them. Others see or miss these writes at random.
 */
function tangle(random: Random, f: Kind, count: number): Planned[] {
  const shared = ['x', 'y', 'z'].slice(0, 1 + random.below(3))
  const planned = Array.from({ length: count }, (_, i): Planned => {
    const keys = new Set([
      `k${i}`,
      ...[0.8, 0.2].flatMap((share) => (random.chance(share) ? [random.pick(shared)] : [])),
    ])
    return { steps: [...keys].map((key) => [f, key, [i + 1]]), sees: new Set(), commits: true }
  })
  const [seeing, missing] = [random.pick([0.15, 0.3, 0.5]), random.pick([0.1, 0.2, 0.3])]
  planned.forEach((txn, i) => {
    const reads = planned.flatMap((other, j): Planned['steps'] => {
      if (j < i && random.chance(seeing)) {
        const key = f === 'w' ? random.pick(other.steps.filter(([g]) => g !== 'r'))[1] : `k${j}`
        return [['r', key, [j + 1]]]
      }
      return j !== i && random.chance(missing) ? [['r', `k${j}`, []]] : []
    })
    txn.steps.unshift(...new Map(reads.map((read) => [read[1], read])).values())
  })
  return planned
}

function visible(random: Random, store: Store, log: readonly Planned[]): Set<Planned> {
  if (store === 'serial') return new Set(log)
  if (store !== 'causal' && store !== 'atomic')
    return new Set(log.slice(0, Math.max(0, log.length - random.below(4))))
  const some = log.filter(() => random.chance(0.5))
  return new Set(store === 'atomic' ? some : some.flatMap((other) => [other, ...other.sees]))
}

/** Changes one read: it returns other values of its key, or a value that nobody wrote. */
function corrupt(random: Random, planned: readonly Planned[]): void {
  const reads = planned.flatMap(({ steps }) => steps.filter(([f]) => f === 'r'))
  if (reads.length === 0) return
  const read = random.pick(reads)
  const [, key, values] = read
  const all = planned.flatMap((txn) => wrote(txn, key))
  const at = random.below(values.length + 1)
  read[2] = random.pick([
    values.slice(0, at),
    values.toSpliced(at, 1),
    values.toReversed(),
    all.slice(0, random.below(all.length + 1)),
    all.filter(() => random.chance(0.6)).reverse(),
    [...values, 1 + random.below(all.length + 1)],
    [...values, 9],
    [9],
  ])
}
