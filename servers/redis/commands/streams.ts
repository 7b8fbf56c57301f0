import { notSimulated } from '../../../src/hosting/server/internal.js'
import type { Keyspace } from '../keyspace.js'
import { ByKey, NO_LIST, OK, Pairs, RedisError, type Reply } from '../resp/reply.js'
import { integer } from '../values/numbers.js'
import { compareIds, type Id, idOf, idText, LAST, Stream, type StreamEntry, ZERO } from '../values/stream.js'
import { type Command, type Commands, optionsOf, read, syntaxError, WAITS, write } from './command.js'

export const entryReply = (entry: StreamEntry): Reply => [idText(entry), entry.fields]

/** The options that shorten a stream. */
interface Trimming {
  /** Returns whether the first `count` entries may be removed. */
  readonly mayGo: (entries: readonly StreamEntry[], count: number) => boolean
  readonly most: number
  /** Whether `~` was given: then only whole nodes of the radix tree in which Redis stores a stream are removed. */
  readonly isRough: boolean
}

/** Parses `MAXLEN ~ 1000` or `MINID = 5-1` at the start of the words. Also returns the remaining words. */
function trimmingOf(words: readonly string[]): {
  readonly trimming?: Trimming
  readonly rest: readonly string[]
} {
  const name = words[0]?.toLowerCase()
  if (name !== 'maxlen' && name !== 'minid') return { rest: words }
  const hasSign = words[1] === '~' || words[1] === '='
  const [bound, ...rest] = words.slice(hasSign ? 2 : 1)
  if (bound === undefined) throw syntaxError()
  const limited = rest[0]?.toLowerCase() === 'limit'
  if (limited && words[1] !== '~')
    throw new RedisError('ERR syntax error, LIMIT cannot be used without the special ~ option')
  const limit = limited ? integer(rest[1]) : 0
  const length = name === 'maxlen' ? integer(bound) : 0
  if (length < 0) throw new RedisError('ERR The MAXLEN argument must be >= 0.')
  const id = name === 'minid' ? idOf(bound) : ZERO
  const mayGo: Trimming['mayGo'] = (entries, count) =>
    name === 'maxlen' ? entries.length - count >= length : compareIds(entries[count - 1], id) < 0
  const isRough = words[1] === '~'
  return { trimming: { mayGo, isRough, most: limit || Infinity }, rest: rest.slice(limited ? 2 : 0) }
}

/** Shortens a stream. Returns how many entries were removed. */
function trim(stream: Stream, { mayGo, most, isRough }: Trimming): number {
  const { entries } = stream
  let gone = 0
  while (entries.length > 0) {
    const size = isRough ? sizeOfNode(entries) : 1
    if (gone + size > most || !mayGo(entries, size)) break
    entries.splice(0, size)
    gone += size
  }
  return gone
}

/** `stream-node-max-entries` and `stream-node-max-bytes` */
const NODE = { entries: 100, bytes: 4096 }

/** Returns the number of entries in the first node of a stream. */
function sizeOfNode(entries: readonly StreamEntry[]): number {
  let bytes = 0
  for (const [i, { fields }] of entries.entries()) {
    const size = fields.reduce((sum, { length }) => sum + length, 0)
    if (i === NODE.entries || (i > 0 && bytes + size >= NODE.bytes)) return i
    bytes += size + 2 * fields.length + 8
  }
  return entries.length
}

function nextId(stream: Stream, text: string, now: number): Id {
  const { last } = stream
  const [, ms] = /^(\d+)-\*$/.exec(text) ?? []
  const isOwn = text === '*' || ms !== undefined
  const time = ms === undefined ? Math.max(Math.floor(now), last.ms) : Number(ms)
  const id = isOwn ? { ms: time, n: time === last.ms ? last.n + 1 : 0 } : idOf(text)
  if (compareIds(id, last) <= 0)
    throw new RedisError('ERR The ID specified in XADD is equal or smaller than the target stream top item')
  return id
}

function add(db: Keyspace, key: string, ...words: string[]): Reply {
  const mustExist = words[0].toLowerCase() === 'nomkstream'
  const { trimming, rest } = trimmingOf(mustExist ? words.slice(1) : words)
  const [id, ...fields] = rest
  const given = id === undefined || /^(\d+-)?\*$/.test(id) ? undefined : idOf(id)
  if (id === undefined || fields.length === 0 || fields.length % 2 === 1)
    throw new RedisError("ERR wrong number of arguments for 'xadd' command")
  if (given !== undefined && compareIds(given, ZERO) === 0)
    throw new RedisError('ERR The ID specified in XADD must be greater than 0-0')
  const known = db.get(key, 'stream')
  if (known === undefined && mustExist) return null
  const stream = known ?? new Stream()
  const next = nextId(stream, id, db.now)
  stream.add(next, fields)
  if (trimming !== undefined) trim(stream, trimming)
  db.keep(key, stream)
  return idText(next)
}

/** Reads one end of a range of ids. */
export const bound = (text: string, end: 'from' | 'to'): Id => {
  if (text === '-') return ZERO
  if (text === '+') return LAST
  if (!text.startsWith('(')) return idOf(text, end === 'from' ? 0 : Infinity)
  const { ms, n } = idOf(text.slice(1), end === 'from' ? 0 : Infinity)
  if (end === 'from') return { ms, n: n + 1 }
  return n > 0 ? { ms, n: n - 1 } : { ms: ms - 1, n: Infinity }
}

const ranging = (reverse: boolean): Command =>
  read(-4, (db, key, first, second, ...rest) => {
    const [from, to] = reverse ? [second, first] : [first, second]
    const bounds = [bound(from, 'from'), bound(to, 'to')] as const
    const { count } = optionsOf(rest, { count: 1 })
    const most = count === undefined ? Infinity : integer(count[0])
    const stream = db.get(key, 'stream')
    if (stream === undefined) return []
    if (most <= 0) return NO_LIST
    const found = [...stream.between(...bounds)]
    if (reverse) found.reverse()
    return found.slice(0, most).map(entryReply)
  })

/** The arguments of `XREAD` and `XREADGROUP`. */
interface Reading<K extends string> {
  readonly given: Partial<Record<K | 'count' | 'block', readonly string[]>>
  readonly keys: readonly string[]
  readonly ids: readonly string[]
  readonly count: number
}

export function readingOf<K extends string = never>(
  command: string,
  words: readonly string[],
  more: Readonly<Record<K, number>> = {} as Record<K, number>,
): Reading<K> {
  const at = words.findIndex((word) => word.toLowerCase() === 'streams')
  if (at < 0) throw syntaxError()
  if (command === 'xread' && words[0].toLowerCase() === 'group')
    throw new RedisError('ERR The GROUP option is only supported by XREADGROUP. You called XREAD instead.')
  const given = optionsOf<K | 'count' | 'block'>(words.slice(0, at), { ...more, count: 1, block: 1 })
  const names = words.slice(at + 1)
  if (names.length === 0 || names.length % 2 === 1)
    throw new RedisError(
      "ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified.",
    )
  const count = given.count === undefined ? 0 : integer(given.count[0])
  const half = names.length / 2
  const ids = names.slice(half)
  if (command === 'xread' && ids.includes('>'))
    throw new RedisError(
      'ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.',
    )
  if (command === 'xreadgroup' && ids.includes('$'))
    throw new RedisError(
      'ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The $ ID would just return an empty result set.',
    )
  return { given, keys: names.slice(0, half), ids, count: count > 0 ? count : Infinity }
}

/** Returns the maximum waiting time, ms, or undefined without `BLOCK`. Other blocking commands take seconds. */
export function blockOf(words: readonly string[] | undefined): number | undefined {
  if (words === undefined) return undefined
  const ms = integer(words[0], 'ERR timeout is not an integer or out of range')
  if (ms < 0) throw new RedisError('ERR timeout is negative')
  return ms
}

const xread: Command = {
  arity: -4,
  writes: false,
  act(db, ...words) {
    const { keys, ids, count } = readingOf('xread', words)
    const found = keys.flatMap((key, i) => {
      const stream = db.get(key, 'stream')
      const last = ids[i] === '$' ? stream?.last : idOf(ids[i])
      const entries = stream?.after(last!, count) ?? []
      return entries.length === 0 ? [] : [[key, entries.map(entryReply)] as const]
    })
    return found.length === 0 ? WAITS : new ByKey(found)
  },
  waits(db, ...words) {
    const { given, keys, ids } = readingOf('xread', words)
    const ms = blockOf(given.block)
    // `$` means the last entry at the time of the call, not at later attempts.
    const seen = ids.map((id, i) => (id === '$' ? idText(db.get(keys[i], 'stream')?.last ?? ZERO) : id))
    return { type: 'stream', keys, ms, nothing: NO_LIST, again: [...words.slice(0, -ids.length), ...seen] }
  },
}

export const streams: Commands = {
  xadd: write(-5, add),
  xread,
  xlen: read(2, (db, key) => db.get(key, 'stream')?.entries.length ?? 0),
  xrange: ranging(false),
  xrevrange: ranging(true),
  xdel: write(-3, (db, key, ...ids) => {
    const stream = db.get(key, 'stream')
    if (stream === undefined) return 0
    const all = ids.map((id) => idOf(id))
    const count = all.filter((id) => stream.delete(id)).length
    if (count > 0) db.keep(key, stream)
    return count
  }),
  xtrim: write(-4, (db, key, ...words) => {
    const { trimming, rest } = trimmingOf(words)
    if (trimming === undefined || rest.length > 0) throw syntaxError()
    const stream = db.get(key, 'stream')
    if (stream === undefined) return 0
    const count = trim(stream, trimming)
    if (count > 0) db.keep(key, stream)
    return count
  }),
  xsetid: write(-3, (db, key, id, ...rest) => {
    const last = idOf(id)
    const { entriesadded, maxdeletedid } = optionsOf(rest, { entriesadded: 1, maxdeletedid: 1 })
    const stream = db.get(key, 'stream')
    if (stream === undefined) throw new RedisError('ERR no such key')
    if (stream.entries.length > 0 && compareIds(last, stream.entries.at(-1)!) < 0)
      throw new RedisError('ERR The ID specified in XSETID is smaller than the target stream top item')
    stream.last = last
    if (entriesadded) stream.added = integer(entriesadded[0])
    if (maxdeletedid) stream.deleted = idOf(maxdeletedid[0])
    db.keep(key, stream)
    return OK
  }),
}

const shown = (fields: Readonly<Record<string, Reply>>): Pairs => new Pairs(Object.entries(fields))

const byName = <T>(all: ReadonlyMap<string, T>): readonly (readonly [string, T])[] =>
  [...all].sort(([a], [b]) => (a < b ? -1 : 1))

function streamInfo({ entries, last, deleted, added, groups }: Stream): Reply {
  const [first] = entries
  return shown({
    length: entries.length,
    'radix-tree-keys': Math.min(1, entries.length),
    'radix-tree-nodes': 1 + Math.min(1, entries.length),
    'last-generated-id': idText(last),
    'max-deleted-entry-id': idText(deleted),
    'entries-added': added,
    'recorded-first-entry-id': first === undefined ? '0-0' : idText(first),
    groups: groups.size,
    'first-entry': first === undefined ? null : entryReply(first),
    'last-entry': first === undefined ? null : entryReply(entries.at(-1)!),
  })
}

const groupsInfo = (stream: Stream): Reply =>
  byName(stream.groups).map(([name, { last, read: known, pending, consumers }]) => {
    const isExact = known !== undefined && stream.added > 0 && !stream.hasGapFrom(last)
    const done = isExact ? known : stream.addedUpTo(last)
    return shown({
      name,
      consumers: consumers.size,
      pending: pending.length,
      'last-delivered-id': idText(last),
      'entries-read': known ?? null,
      lag: done === undefined ? null : stream.added - done,
    })
  })

export const streamInformation: Commands = {
  xinfo: read(-2, (db, word, key, name) => {
    const what = word.toLowerCase()
    const enough = what === 'consumers' ? name !== undefined : key !== undefined
    if (!['stream', 'groups', 'consumers'].includes(what))
      throw new RedisError(`ERR unknown subcommand '${word}'. Try XINFO HELP.`)
    if (!enough) throw new RedisError(`ERR wrong number of arguments for 'xinfo|${what}' command`)
    const stream = db.get(key, 'stream')
    if (stream === undefined) throw new RedisError('ERR no such key')
    if (what === 'stream' && name?.toLowerCase() === 'full')
      throw new RedisError(`ERR ${notSimulated('XINFO STREAM FULL')}`)
    if (what === 'stream') return streamInfo(stream)
    if (what === 'groups') return groupsInfo(stream)
    const group = stream.groups.get(name)
    if (group === undefined)
      throw new RedisError(`NOGROUP No such consumer group '${name}' for key name '${key}'`)
    return byName(group.consumers).map(([consumer, seenAt]) =>
      shown({
        name: consumer,
        pending: group.pending.filter((one) => one.consumer === consumer).length,
        idle: Math.floor(db.now - seenAt),
      }),
    )
  }),
}
