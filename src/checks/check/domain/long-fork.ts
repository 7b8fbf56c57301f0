import { selectDataOperations } from '../operator-commands.js'
import type { Operation } from '../../history/operation.js'
import type { Check } from '../check.js'
import { groupByKey } from '../keys.js'
import { sameValue, formatHistoryValue, valueKey, toFieldName, toMapKey } from '../values.js'
import {
  createCheckerResult,
  type DomainResult,
  createHistoryCheck,
  type HistoryCheckOptions,
  parseCheckOptions,
  type Problem,
  findMismatchedTxnResponses,
} from './history-check.js'
import { checkMeaningsOfKey, mergeResults } from './prepare.js'

type MultiKeyRead = Operation<{ f: string }, Record<string, unknown> | readonly JepsenReadStep[]>
type JepsenReadStep = readonly [f: string, key: string | number, value: unknown]

/**
 * Finds long forks, which are allowed under parallel snapshot isolation, but not under snapshot isolation: two reads of the same two keys,
 * each of which shows a write that the other does not. Each key must be written at most once, or else the verdict is `unknown`. A read is
 * `{ f: 'read' }`. It returns `{ key: value, … }` with `null` for an unwritten key, or Jepsen's format `[["r", key, value], …]`.
 *
 * @example
 * ```ts
 * checkLongFork(history).verdict
 * ```
 * @public
 */
export function checkLongFork(history: readonly MultiKeyRead[]): DomainResult<'long-fork' | 'wrong-answer'> {
  history = selectDataOperations(history, { timed: false })
  const wrong = findMismatchedTxnResponses(history)
  if (wrong.length > 0) return createCheckerResult(wrong, true)
  // The key of a write is the one that it writes, so only the reads tell stores apart.
  return checkMeaningsOfKey(history, (some) => mergeResults(groupByKey(some).map(judgeSnapshots)))
}

function judgeSnapshots(history: readonly MultiKeyRead[]): DomainResult<'long-fork'> {
  const nameKey = createKeyNamer()
  const all = history.flatMap((read) => toReadSnapshot(read, nameKey) ?? [])
  const groups = new Map<string, ReadSnapshot[]>()
  for (const snapshot of all) {
    const name = valueKey(snapshot.keys)
    if (!groups.get(name)?.push(snapshot)) groups.set(name, [snapshot])
  }
  // Sorts the reads of the same keys by how many writes they saw. Without a long fork, each then sees all writes of the previous one.
  const chains = [...groups.values()].map((chain) => chain.sort((a, b) => a.shows.size - b.shows.size))
  const within = chains.flatMap((chain) => chain.slice(1).flatMap((more, i) => findLongFork(chain[i], more)))
  return createCheckerResult(
    within.length > 0 ? within : findForksAcrossKeySets(chains),
    all.length > 1,
    describeKeyWrittenTwice(all),
  )
}

/** A read of several keys. */
interface ReadSnapshot {
  readonly read: MultiKeyRead
  readonly keys: readonly string[]
  /** The values that the read returned, without unwritten keys. */
  readonly shows: ReadonlyMap<string, unknown>
}

/** Returns a function that names the keys of steps like the fields of a response. Different keys with the same name get primes: `1'`. */
function createKeyNamer(): (key: unknown) => string {
  const names = new Map<unknown, string>()
  const taken = new Set<string>()
  return (key) => {
    let name = names.get(toMapKey(key))
    if (name !== undefined) return name
    name = toFieldName(key)
    while (taken.has(name)) name += "'"
    taken.add(name)
    names.set(toMapKey(key), name)
    return name
  }
}

function toReadSnapshot(read: MultiKeyRead, nameKey: (key: unknown) => string): ReadSnapshot | undefined {
  const values = Object.entries((read.outcome === 'ok' && getReadValues(read, nameKey)) || {})
  if (values.length < 2) return undefined
  const shows = new Map(values.filter(([, value]) => value !== null && value !== undefined))
  return { read, keys: values.map(([key]) => key).sort(), shows }
}

function findLongFork(one: ReadSnapshot, other: ReadSnapshot): Problem<'long-fork'>[] {
  const onlyIn = (a: ReadSnapshot, b: ReadSnapshot) =>
    b.keys.find((key) => a.shows.has(key) && !b.shows.has(key))
  const first = onlyIn(one, other)
  const second = onlyIn(other, one)
  if (first === undefined || second === undefined) return []
  return [
    {
      kind: 'long-fork',
      operations: [one.read, other.read],
      description: `long-fork: operation ${one.read.id} read ${formatHistoryValue(one.read.output)} and operation ${other.read.id} ${formatHistoryValue(other.read.output)}: the one saw ${first} written before ${second}, the other ${second} before ${first}`,
    },
  ]
}

/** Finds a long fork (two reads that saw two writes in opposite orders) between reads whose keys overlap only partly. */
function findForksAcrossKeySets(chains: readonly (readonly ReadSnapshot[])[]): Problem<'long-fork'>[] {
  const readers = new Map<string, number>()
  for (const [{ keys }] of chains) for (const key of keys) readers.set(key, (readers.get(key) ?? 0) + 1)
  /** For each pair of keys, a read that saw the first key written and the second unwritten. */
  const witnesses = new Map<string, ReadSnapshot>()
  for (const chain of chains) {
    let missing = chain[0].keys.filter((key) => readers.get(key)! > 1)
    for (const snapshot of chain) {
      const appeared = missing.filter((key) => snapshot.shows.has(key))
      missing = missing.filter((key) => !snapshot.shows.has(key))
      for (const [first, second] of appeared.flatMap((key) => missing.map((other) => [key, other]))) {
        const opposite = witnesses.get(valueKey([second, first]))
        if (opposite) return findLongFork(opposite, snapshot)
        witnesses.set(valueKey([first, second]), snapshot)
      }
    }
  }
  return []
}

/**
 * Returns a message if some key was read with two different values. The long-fork check assumes one write for each key, because reads do
 * not show which of two values came first.
 */
function describeKeyWrittenTwice(snapshots: readonly ReadSnapshot[]): string | undefined {
  const first = new Map<string, unknown>()
  for (const { shows } of snapshots)
    for (const [key, value] of shows) {
      if (!first.has(key)) first.set(key, value)
      else if (!sameValue(first.get(key), value))
        return `${key} was read as ${formatHistoryValue(first.get(key))} and as ${formatHistoryValue(value)}; expected one write for each key, and null before it`
    }
  return undefined
}

/** Returns the values of a read by key; undefined for a write. */
function getReadValues(
  { input, output }: MultiKeyRead,
  nameKey: (key: unknown) => string,
): Record<string, unknown> | undefined {
  if (output === undefined || output === null) return undefined
  if (!Array.isArray(output)) return input.f === 'read' ? (output as Record<string, unknown>) : undefined
  const steps = output as readonly JepsenReadStep[]
  return steps.every(([f]) => f === 'r')
    ? Object.fromEntries(steps.map(([, key, value]) => [nameKey(key), value]))
    : undefined
}

/**
 * Checks that no two reads see two writes in opposite orders. Runs `checkLongFork` on the clients' multi-key `read` operations at the
 * end of each run.
 *
 * @example
 * ```ts
 * import { longFork } from 'seedbed/check'
 * longFork().name // => 'long-fork'
 * ```
 * @public
 */
export function longFork(options: HistoryCheckOptions = {}): Check {
  parseCheckOptions('longFork', options)
  return createHistoryCheck(
    {
      name: 'long-fork',
      judge: checkLongFork as never,
      telling: ['read', 'txn'],
    },
    options,
  )
}
