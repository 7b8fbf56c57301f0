import type { Keyspace } from '../keyspace.js'
import { OK, RedisError, type Reply, Status } from '../resp/reply.js'
import { glob } from '../values/glob.js'
import { integer } from '../values/numbers.js'
import { type Command, type Commands, countOf, optionsOf, read, write } from './command.js'
import { inTableOrder, scan, scannedIn } from './scan.js'

const remove = write(-2, (db, ...keys) => keys.filter((key) => db.delete(key)).length)
const count = read(-2, (db, ...keys) => keys.filter((key) => db.has(key)).length)

/** Returns whether the key was renamed. */
function rename(db: Keyspace, from: string, to: string, mayReplace: boolean): boolean {
  if (!db.has(from)) throw new RedisError('ERR no such key')
  if (!mayReplace && db.has(to)) return false
  if (from === to) return true
  db.copy(from, to)
  db.delete(from)
  return true
}

const clear = (all: boolean): Command =>
  write(-1, (db, ...rest) => {
    optionsOf(rest, { async: 0, sync: 0 })
    for (const one of all ? db.server.databases : [db]) one.clear()
    return OK
  })

export const keys: Commands = {
  del: remove,
  unlink: remove,
  exists: count,
  touch: count,
  type: read(2, (db, key) => new Status(db.type(key))),
  keys: read(2, (db, pattern) =>
    inTableOrder(
      db,
      db.keys.filter((key) => glob(pattern).test(key)),
    ),
  ),
  dbsize: read(1, (db) => db.keys.length),
  randomkey: read(1, ({ keys: all, server }) => all[Math.floor(server.random() * all.length)] ?? null),
  rename: write(3, (db, from, to) => {
    rename(db, from, to, true)
    return OK
  }),
  renamenx: write(3, (db, from, to) => (rename(db, from, to, false) ? 1 : 0)),
  copy: write(-3, (db, from, to, ...rest) => {
    const given = optionsOf(rest, { db: 1, replace: 0 })
    const target = given.db === undefined ? db : db.server.databases[integer(given.db[0])]
    if (target === undefined) throw new RedisError('ERR DB index is out of range')
    if (target === db && from === to) throw new RedisError('ERR source and destination objects are the same')
    if (!db.has(from) || (target.has(to) && !given.replace)) return 0
    db.copy(from, to, target)
    return 1
  }),
  scan: read(-2, (db, cursor, ...rest) => {
    const { next, found, given } = scan(cursor, rest, scannedIn(db, db, db.keys), { type: 1 })
    const type = given.type?.[0].toLowerCase()
    return [next, found.filter((key) => type === undefined || db.type(key) === type)]
  }),
  flushdb: clear(false),
  flushall: clear(true),
}

/** Options for the expiry time of a key. Each has one argument. */
export const EXPIRY = { ex: 1, px: 1, exat: 1, pxat: 1 } as const

/** Returns the expiry time from these options, ms by the clock. Returns undefined if there is none. */
export function untilOf(
  db: Keyspace,
  given: Partial<Record<keyof typeof EXPIRY, readonly string[]>>,
  command: string,
): number | undefined {
  const [name] = (['ex', 'px', 'exat', 'pxat'] as const).filter((one) => given[one] !== undefined)
  if (name === undefined) return undefined
  return moment(db, given[name]![0], name.startsWith('p') ? 1 : 1000, name.endsWith('at'), command, 1)
}

/** @param least - the smallest valid number */
function moment(
  db: Keyspace,
  text: string,
  unit: number,
  absolute: boolean,
  command: string,
  least = -Infinity,
): number {
  const value = integer(text) * unit
  const until = absolute ? value : db.now + value
  if (value < least || Math.abs(until) >= 2 ** 63)
    throw new RedisError(`ERR invalid expire time in '${command}' command`)
  return until
}

const expire = (command: string, unit: number, absolute: boolean): Command =>
  write(-3, (db, key, text, ...rest) => {
    const { nx, xx, gt, lt } = optionsGiven(rest)
    const until = moment(db, text, unit, absolute, command)
    const before = db.until(key)
    if (before === undefined) return 0
    const last = before ?? Infinity
    if ((nx && before !== null) || (xx && before === null) || (gt && until <= last) || (lt && until >= last))
      return 0
    if (until <= db.now && !db.server.repeats) {
      db.delete(key)
      db.server.repeatedAs(['DEL', key])
    } else db.expire(key, until)
    return 1
  })

function optionsGiven(words: readonly string[]): Readonly<Record<'nx' | 'xx' | 'gt' | 'lt', boolean>> {
  const unsupported = words.find((word) => !/^(nx|xx|gt|lt)$/i.test(word))
  if (unsupported !== undefined) throw new RedisError(`ERR Unsupported option ${unsupported}`)
  const { nx, xx, gt, lt } = optionsOf(words, { nx: 0, xx: 0, gt: 0, lt: 0 })
  if (nx && countOf(xx, gt, lt) > 0)
    throw new RedisError('ERR NX and XX, GT or LT options at the same time are not compatible')
  if (gt && lt) throw new RedisError('ERR GT and LT options at the same time are not compatible')
  return { nx: nx !== undefined, xx: xx !== undefined, gt: gt !== undefined, lt: lt !== undefined }
}

const left = (show: (until: number, now: number) => number): Command =>
  read(2, (db, key): Reply => {
    const until = db.until(key)
    if (until === undefined) return -2
    return until === null ? -1 : show(until, db.now)
  })

export const expiry: Commands = {
  expire: expire('expire', 1000, false),
  pexpire: expire('pexpire', 1, false),
  expireat: expire('expireat', 1000, true),
  pexpireat: expire('pexpireat', 1, true),
  persist: write(2, (db, key) => {
    if (typeof db.until(key) !== 'number') return 0
    db.expire(key, null)
    return 1
  }),
  ttl: left((until, now) => Math.floor((until - now + 500) / 1000)),
  pttl: left((until, now) => Math.ceil(until - now)),
  expiretime: left((until) => Math.floor((until + 500) / 1000)),
  pexpiretime: left((until) => Math.ceil(until)),
}

/** Commands without a key that scripts may call. */
export const general: Commands = {
  echo: read(2, (_db, text) => text),
  time: read(1, ({ now }) => [String(Math.floor(now / 1000)), String(Math.floor((now % 1000) * 1000))]),
  publish: read(3, (db, channel, message) => db.server.publish(channel, message)),
  // No client can subscribe to a sharded channel.
  spublish: read(3, () => 0),
}
