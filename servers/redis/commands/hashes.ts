import type { Keyspace } from '../keyspace.js'
import { OK, Pairs, RedisError, Tuples, type Reply } from '../resp/reply.js'
import { bigInteger, decimalSum, float, integer, sum } from '../values/numbers.js'
import { type Commands, picked, read, syntaxError, write } from './command.js'
import { inTableOrder, isShort, scan, scannedIn } from './scan.js'

type Hash = ReadonlyMap<string, string>

const NONE: Hash = new Map()
const get = (db: Keyspace, key: string): Hash => db.get(key, 'hash') ?? NONE

/** Returns whether Redis stores a hash as a list, which keeps the order of insertion. */
const isCompact = (hash: Hash): boolean => hash.size <= 512 && isShort([...hash].flat())

function entriesOf(db: Keyspace, key: string): [field: string, value: string][] {
  const hash = get(db, key)
  return isCompact(hash) ? [...hash] : inTableOrder(db, hash.keys()).map((field) => [field, hash.get(field)!])
}

/** Sets fields. Returns how many are new. */
function set(db: Keyspace, key: string, pairs: readonly string[], command: string): number {
  if (pairs.length % 2 === 1) throw new RedisError(`ERR wrong number of arguments for '${command}' command`)
  const hash = db.get(key, 'hash') ?? new Map<string, string>()
  const before = hash.size
  for (let i = 0; i < pairs.length; i += 2) hash.set(pairs[i], pairs[i + 1])
  db.keep(key, hash)
  return hash.size - before
}

export const hashes: Commands = {
  hset: write(-4, (db, key, ...pairs) => set(db, key, pairs, 'hset')),
  hmset: write(-4, (db, key, ...pairs) => {
    set(db, key, pairs, 'hmset')
    return OK
  }),
  hsetnx: write(4, (db, key, field, value) =>
    get(db, key).has(field) ? 0 : set(db, key, [field, value], ''),
  ),
  hget: read(3, (db, key, field) => get(db, key).get(field) ?? null),
  hmget: read(-3, (db, key, ...fields) => {
    const hash = get(db, key)
    return fields.map((field) => hash.get(field) ?? null)
  }),
  hgetall: read(2, (db, key) => new Pairs(entriesOf(db, key))),
  hkeys: read(2, (db, key) => entriesOf(db, key).map(([field]) => field)),
  hvals: read(2, (db, key) => entriesOf(db, key).map(([, value]) => value)),
  hlen: read(2, (db, key) => get(db, key).size),
  hexists: read(3, (db, key, field) => (get(db, key).has(field) ? 1 : 0)),
  hstrlen: read(3, (db, key, field) => get(db, key).get(field)?.length ?? 0),
  hdel: write(-3, (db, key, ...fields) => {
    const hash = db.get(key, 'hash')
    if (hash === undefined) return 0
    const count = fields.filter((field) => hash.delete(field)).length
    if (count > 0) db.keep(key, hash)
    return count
  }),
  hincrby: write(4, (db, key, field, by) => {
    const step = bigInteger(by)
    const value = sum(bigInteger(get(db, key).get(field) ?? '0', 'ERR hash value is not an integer'), step)
    set(db, key, [field, String(value)], '')
    return value
  }),
  hincrbyfloat: write(4, (db, key, field, by) => {
    float(by)
    const value = decimalSum(get(db, key).get(field) ?? '0', by, 'ERR hash value is not a float')
    set(db, key, [field, value], '')
    return value
  }),
  hrandfield: read(-2, (db, key, count, ...rest): Reply => {
    const hash = get(db, key)
    if (count === undefined) return picked(db, [...hash.keys()])
    const withValues = rest.length > 0
    if (rest.length > 1 || (withValues && rest[0].toLowerCase() !== 'withvalues')) throw syntaxError()
    const fields = picked(db, [...hash.keys()], integer(count))
    return withValues ? new Tuples(fields.map((field) => [field, hash.get(field)!])) : fields
  }),
  hscan: read(-3, (db, key, cursor, ...rest) => {
    const hash = get(db, key)
    const { next, found } = scan(cursor, rest, scannedIn(db, hash, [...hash.keys()], isCompact(hash)))
    return [next, found.flatMap((field) => [field, hash.get(field)!])]
  }),
}
