import { hashString } from '../../../src/engine/kernel/internal.js'
import type { Keyspace } from '../keyspace.js'
import { RedisError } from '../resp/reply.js'
import { glob } from '../values/glob.js'
import { integer } from '../values/numbers.js'
import { optionsOf, syntaxError } from './command.js'

/** The result of one step: some names, and the cursor for the next step. It is "0" after the last one. */
interface Part<K extends string> {
  readonly next: string
  readonly found: readonly string[]
  readonly given: Partial<Record<K | 'match' | 'count', readonly string[]>>
}

/** The hash table that a step of SCAN reads. */
interface Scanned {
  /** The object to which the table belongs. */
  readonly owner: object
  readonly names: readonly string[]
  /** Determines the order of the table. Each start of a server draws a new one. */
  readonly seed: number
  /** Whether Redis stores it as a compact list, which SCAN returns at once. */
  readonly isPlain: boolean
}

export const scannedIn = (
  { server }: Keyspace,
  owner: object,
  names: readonly string[],
  isPlain = false,
): Scanned => ({ owner, names, isPlain, seed: server.hashSeed })

/** Returns names in the order of a hash table, which differs with each start of a server. */
export const inTableOrder = ({ server }: Keyspace, names: Iterable<string>): string[] =>
  Array.from(names, (name) => ({ name, hash: mixed(hashString(name) ^ server.hashSeed) }))
    .sort((a, b) => a.hash - b.hash)
    .map(({ name }) => name)

/** Returns whether all texts are short enough for a compact list. */
export const isShort = (texts: readonly string[]): boolean => texts.every(({ length }) => length <= 64)

/**
 * Runs one step of SCAN, HSCAN and similar commands. As in Redis, a name that is not deleted is always found. It may be found twice when the hash
 * table has shrunk between two steps.
 *
 * @param more - additional options of this command
 */
export function scan<K extends string = never>(
  cursor: string,
  words: readonly string[],
  { owner, names, seed, isPlain }: Scanned,
  more: Readonly<Record<K, number>> = {} as Record<K, number>,
): Part<K> {
  if (!/^\d{1,20}$/.test(cursor)) throw new RedisError('ERR invalid cursor')
  const given = optionsOf<K | 'match' | 'count'>(words, { ...more, match: 1, count: 1 })
  const count = given.count === undefined ? 10 : integer(given.count[0])
  if (count < 1) throw syntaxError()
  const pattern = glob(given.match?.[0] ?? '*')
  if (isPlain) return { next: '0', found: names.filter((name) => pattern.test(name)), given }
  const mask = sizeOf(owner, names.length) - 1
  const buckets = new Map<number, string[]>()
  for (const name of names) {
    const bucket = mixed(hashString(name) ^ seed) & mask
    const others = buckets.get(bucket)
    if (others === undefined) buckets.set(bucket, [name])
    else others.push(name)
  }
  const found: string[] = []
  let place = Number(BigInt.asUintN(32, BigInt(cursor)))
  // Redis visits at most ten buckets per requested name, so a step may find nothing.
  for (let visits = count * 10; visits > 0 && found.length < count; visits--) {
    found.push(...(buckets.get(place & mask) ?? []))
    place = following(place, mask)
    if (place === 0) break
  }
  return { next: String(place), found: found.filter((name) => pattern.test(name)), given }
}

/** The number of buckets of each table at its last scan. */
const sizes = new WeakMap<object, number>()
const SMALLEST = 4

/** Returns the number of buckets of a table. It grows when the table is full, and shrinks when it is less than a tenth full. */
function sizeOf(owner: object, used: number): number {
  let needed = SMALLEST
  while (needed < used) needed *= 2
  const before = sizes.get(owner) ?? needed
  const size = needed > before || used * 10 < before ? needed : before
  sizes.set(owner, size)
  return size
}

/** Returns the next bucket. The counter starts at the highest bit, so that no bucket is missed when the table grows or shrinks. */
const following = (place: number, mask: number): number => reversed((reversed(place | ~mask) + 1) >>> 0)

function reversed(bits: number): number {
  let result = 0
  for (let i = 0; i < 32; i++) result = (result << 1) | ((bits >>> i) & 1)
  return result >>> 0
}

/** Spreads a hash over all bits. */
function mixed(hash: number): number {
  const half = Math.imul(hash ^ (hash >>> 16), 0x45d9f3b)
  return half ^ (half >>> 16)
}
