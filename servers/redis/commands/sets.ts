import type { Keyspace } from '../keyspace.js'
import { Members, RedisError, type Reply } from '../resp/reply.js'
import { integer } from '../values/numbers.js'
import { type Commands, optionsOf, picked, read, syntaxError, write } from './command.js'
import { inTableOrder, scan, scannedIn } from './scan.js'

type Strings = ReadonlySet<string>
type Combine = (first: Strings, others: readonly Strings[]) => Iterable<string>

const NONE: Strings = new Set()
const get = (db: Keyspace, key: string): Strings => db.get(key, 'set') ?? NONE
const flag = (value: boolean): Reply => (value ? 1 : 0)

const union: Combine = (first, others) => [first, ...others].flatMap((set) => [...set])
const intersection: Combine = (first, others) =>
  [...first].filter((one) => others.every((set) => set.has(one)))
const difference: Combine = (first, others) => [...first].filter((one) => !others.some((set) => set.has(one)))

/** Returns whether Redis stores these members as a sorted list of integers. */
const isIntegers = (members: readonly string[]): boolean =>
  members.length <= 512 && members.every((member) => /^(0|-?[1-9]\d{0,17})$/.test(member))

const ordered = (db: Keyspace, members: readonly string[]): string[] =>
  isIntegers(members) ? [...members].sort((a, b) => Number(BigInt(a) - BigInt(b))) : inTableOrder(db, members)

function combined(db: Keyspace, combine: Combine, keys: readonly string[]): readonly string[] {
  const [first, ...others] = keys.map((key) => get(db, key))
  return [...new Set(combine(first, others))]
}

const reading = (combine: Combine) =>
  read(-2, (db, ...keys) => new Members(ordered(db, combined(db, combine, keys))))

const storing = (combine: Combine) =>
  write(-3, (db, to, ...keys) => {
    const result = new Set(combined(db, combine, keys))
    if (result.size > 0) db.set(to, result)
    else db.delete(to)
    return result.size
  })

/** Removes members. Returns how many existed. */
function remove(db: Keyspace, key: string, members: readonly string[]): number {
  const set = db.get(key, 'set')
  if (set === undefined) return 0
  const count = members.filter((member) => set.delete(member)).length
  if (count > 0) db.keep(key, set)
  return count
}

/** Adds members. Returns how many are new. */
function add(db: Keyspace, key: string, members: readonly string[]): number {
  const set = db.get(key, 'set') ?? new Set<string>()
  const before = set.size
  for (const member of members) set.add(member)
  if (set.size > before) db.keep(key, set)
  return set.size - before
}

export const sets: Commands = {
  sadd: write(-3, (db, key, ...members) => add(db, key, members)),
  srem: write(-3, (db, key, ...members) => remove(db, key, members)),
  smembers: read(2, (db, key) => new Members(ordered(db, [...get(db, key)]))),
  sismember: read(3, (db, key, member) => flag(get(db, key).has(member))),
  smismember: read(-3, (db, key, ...members) => {
    const set = get(db, key)
    return members.map((member) => flag(set.has(member)))
  }),
  scard: read(2, (db, key) => get(db, key).size),
  smove: write(4, (db, from, to, member) => {
    const source = get(db, from)
    if (source.size === 0) return 0
    get(db, to)
    if (!source.has(member)) return 0
    if (from === to) return 1
    remove(db, from, [member])
    add(db, to, [member])
    return 1
  }),
  spop: write(-2, (db, key, count, ...rest): Reply => {
    if (rest.length > 0) throw syntaxError()
    const all = [...get(db, key)]
    const most = count === undefined ? 1 : integer(count, 'ERR value is out of range, must be positive')
    if (most < 0) throw new RedisError('ERR value is out of range, must be positive')
    const taken = picked(db, all, most)
    if (taken.length > 0) {
      remove(db, key, taken)
      // Replicas must remove the same random members.
      db.server.repeatedAs(['SREM', key, ...taken])
    }
    return count === undefined ? (taken[0] ?? null) : new Members(taken)
  }),
  srandmember: read(-2, (db, key, count, ...rest): Reply => {
    if (rest.length > 0) throw syntaxError()
    const all = [...get(db, key)]
    return count === undefined ? picked(db, all) : picked(db, all, integer(count))
  }),
  sunion: reading(union),
  sinter: reading(intersection),
  sdiff: reading(difference),
  sunionstore: storing(union),
  sinterstore: storing(intersection),
  sdiffstore: storing(difference),
  sintercard: read(-3, (db, count, ...rest) => {
    const n = integer(count, 'ERR numkeys should be greater than 0')
    if (n < 1) throw new RedisError('ERR numkeys should be greater than 0')
    if (n > rest.length) throw new RedisError("ERR Number of keys can't be greater than number of args")
    const { limit } = optionsOf(rest.slice(n), { limit: 1 })
    const most = limit === undefined ? 0 : integer(limit[0], "ERR LIMIT can't be negative")
    if (most < 0) throw new RedisError("ERR LIMIT can't be negative")
    const { length } = combined(db, intersection, rest.slice(0, n))
    return most === 0 ? length : Math.min(length, most)
  }),
  sscan: read(-3, (db, key, cursor, ...rest) => {
    const set = get(db, key)
    const all = [...set]
    const { next, found } = scan(
      cursor,
      rest,
      scannedIn(db, set, isIntegers(all) ? ordered(db, all) : all, isIntegers(all)),
    )
    return [next, found]
  }),
}
