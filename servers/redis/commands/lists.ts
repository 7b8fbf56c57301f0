import type { Keyspace } from '../keyspace.js'
import { NO_LIST, OK, RedisError, type Reply } from '../resp/reply.js'
import { integer } from '../values/numbers.js'
import { span } from '../values/ranges.js'
import {
  type Command,
  type Commands,
  optionsOf,
  read,
  syntaxError,
  waitingFor,
  WAITS,
  write,
} from './command.js'

type End = 'left' | 'right'

const NONE: readonly string[] = []
const get = (db: Keyspace, key: string): readonly string[] => db.get(key, 'list') ?? NONE

function endOf(word: string): End {
  const end = word.toLowerCase()
  if (end !== 'left' && end !== 'right') throw syntaxError()
  return end
}

function put(db: Keyspace, key: string, end: End, values: readonly string[]): number {
  const list = db.get(key, 'list') ?? []
  for (const value of values)
    if (end === 'left') list.unshift(value)
    else list.push(value)
  db.keep(key, list)
  return list.length
}

/** Removes up to `count` elements and returns them. Returns undefined if there is no list. */
function take(db: Keyspace, key: string, end: End, count: number): string[] | undefined {
  const list = db.get(key, 'list')
  if (list === undefined) return undefined
  const taken =
    end === 'left' ? list.splice(0, count) : list.splice(Math.max(0, list.length - count)).reverse()
  if (taken.length > 0) db.keep(key, list)
  return taken
}

function move(db: Keyspace, from: string, to: string, source: End, target: End): string | null {
  if (get(db, from).length === 0) return null
  get(db, to)
  const until = db.until(to)
  const [value] = take(db, from, source, 1)!
  put(db, to, target, [value])
  // A list with one element that is rotated keeps its expiry.
  if (typeof until === 'number' && db.until(to) === null) db.expire(to, until)
  return value
}

const pushing = (end: End, mustExist = false): Command =>
  write(-3, (db, key, ...values) =>
    mustExist && db.get(key, 'list') === undefined ? 0 : put(db, key, end, values),
  )

const popping = (end: End): Command =>
  write(-2, (db, key, count, ...rest): Reply => {
    if (rest.length > 0) throw new RedisError(`ERR wrong number of arguments for '${end[0]}pop' command`)
    if (count === undefined) return take(db, key, end, 1)?.[0] ?? null
    const most = integer(count, 'ERR value is out of range, must be positive')
    if (most < 0) throw new RedisError('ERR value is out of range, must be positive')
    return take(db, key, end, most) ?? NO_LIST
  })

const poppingLater = (end: End): Command => ({
  arity: -3,
  writes: true,
  act(db, ...words) {
    const key = words.slice(0, -1).find((one) => get(db, one).length > 0)
    return key === undefined ? WAITS : [key, take(db, key, end, 1)![0]]
  },
  waits: (_db, ...words) => waitingFor('list', words.slice(0, -1), words.at(-1)!, NO_LIST),
})

/** Parses the arguments of `LMPOP`. */
function parseLmpop(words: readonly string[]): {
  readonly keys: readonly string[]
  readonly end: End
  readonly most: number
} {
  const count = integer(words[0], 'ERR numkeys should be greater than 0')
  if (count < 1) throw new RedisError('ERR numkeys should be greater than 0')
  if (count + 1 >= words.length) throw syntaxError()
  const end = endOf(words[count + 1])
  const given = optionsOf(words.slice(count + 2), { count: 1 })
  const most = given.count === undefined ? 1 : integer(given.count[0], 'ERR count should be greater than 0')
  if (most < 1) throw new RedisError('ERR count should be greater than 0')
  return { keys: words.slice(1, count + 1), end, most }
}

/** Removes elements from the first list that is not empty. */
function takeMany(db: Keyspace, words: readonly string[]): Reply | typeof WAITS {
  const { keys, end, most } = parseLmpop(words)
  const key = keys.find((one) => get(db, one).length > 0)
  return key === undefined ? WAITS : [key, take(db, key, end, most)!]
}

const orNothing = (reply: Reply | typeof WAITS, nothing: Reply): Reply => (reply === WAITS ? nothing : reply)

function remove(db: Keyspace, key: string, count: number, value: string): number {
  const list = db.get(key, 'list')
  if (list === undefined) return 0
  const places = [...list.keys()].filter((i) => list[i] === value)
  const gone = new Set(
    count === 0
      ? places
      : count > 0
        ? places.slice(0, count)
        : places.slice(Math.max(0, places.length + count)),
  )
  if (gone.size > 0)
    db.keep(
      key,
      list.filter((_, i) => !gone.has(i)),
    )
  return gone.size
}

function placesIn(db: Keyspace, key: string, value: string, ...rest: string[]): Reply {
  const given = optionsOf(rest, { rank: 1, count: 1, maxlen: 1 })
  const rank = given.rank === undefined ? 1 : integer(given.rank[0])
  if (rank === 0)
    throw new RedisError(
      "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use negative to start from the end of the list",
    )
  const count = given.count === undefined ? 1 : integer(given.count[0], "ERR COUNT can't be negative")
  if (count < 0) throw new RedisError("ERR COUNT can't be negative")
  const most = given.maxlen === undefined ? 0 : integer(given.maxlen[0], "ERR MAXLEN can't be negative")
  if (most < 0) throw new RedisError("ERR MAXLEN can't be negative")
  const list = get(db, key)
  const order = rank < 0 ? [...list.keys()].reverse() : [...list.keys()]
  const found = order
    .slice(0, most || undefined)
    .filter((i) => list[i] === value)
    .slice(Math.abs(rank) - 1)
  return given.count === undefined ? (found[0] ?? null) : found.slice(0, count || undefined)
}

export const lists: Commands = {
  lpush: pushing('left'),
  rpush: pushing('right'),
  lpushx: pushing('left', true),
  rpushx: pushing('right', true),
  lpop: popping('left'),
  rpop: popping('right'),
  blpop: poppingLater('left'),
  brpop: poppingLater('right'),
  lmpop: write(-4, (db, ...words) => orNothing(takeMany(db, words), NO_LIST)),
  blmpop: {
    arity: -5,
    writes: true,
    act: (db, _timeout, ...words) => takeMany(db, words),
    waits: (_db, timeout, ...words) => waitingFor('list', parseLmpop(words).keys, timeout, NO_LIST),
  },
  rpoplpush: write(3, (db, from, to) => move(db, from, to, 'right', 'left')),
  lmove: write(5, (db, from, to, source, target) => move(db, from, to, endOf(source), endOf(target))),
  brpoplpush: {
    arity: 4,
    writes: true,
    act: (db, from, to) => move(db, from, to, 'right', 'left') ?? WAITS,
    waits: (_db, from, _to, timeout) => ({ ...waitingFor('list', [from], timeout, NO_LIST), atOnce: null }),
  },
  blmove: {
    arity: 6,
    writes: true,
    act: (db, from, to, source, target) => move(db, from, to, endOf(source), endOf(target)) ?? WAITS,
    waits(_db, from, _to, source, target, timeout) {
      endOf(source)
      endOf(target)
      return { ...waitingFor('list', [from], timeout, NO_LIST), atOnce: null }
    },
  },
  llen: read(2, (db, key) => get(db, key).length),
  lrange: read(4, (db, key, from, to) => {
    const places = [integer(from), integer(to)] as const
    return span(get(db, key), ...places)
  }),
  lindex: read(3, (db, key, place) => {
    const list = get(db, key)
    return list.length === 0 ? null : (list.at(integer(place)) ?? null)
  }),
  lpos: read(-3, placesIn),
  lset: write(4, (db, key, place, value) => {
    const list = db.get(key, 'list')
    if (list === undefined) throw new RedisError('ERR no such key')
    const at = integer(place)
    const from = at < 0 ? list.length + at : at
    if (from < 0 || from >= list.length) throw new RedisError('ERR index out of range')
    list[from] = value
    db.keep(key, list)
    return OK
  }),
  lrem: write(4, (db, key, count, value) => remove(db, key, integer(count), value)),
  ltrim: write(4, (db, key, from, to) => {
    const places = [integer(from), integer(to)] as const
    const list = db.get(key, 'list')
    if (list !== undefined) db.keep(key, [...span(list, ...places)])
    return OK
  }),
  linsert: write(5, (db, key, where, pivot, value) => {
    if (!/^(before|after)$/i.test(where)) throw syntaxError()
    const list = db.get(key, 'list')
    if (list === undefined) return 0
    const at = list.indexOf(pivot)
    if (at < 0) return -1
    list.splice(/^before$/i.test(where) ? at : at + 1, 0, value)
    db.keep(key, list)
    return list.length
  }),
}
