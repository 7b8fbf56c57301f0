// Stores that keep their data in files, each with classic bugs and their repair. `open(bug)` returns the data, and `set` saves changes atomically.
import fs from 'node:fs'
import { callers, kvWorkload, linearizable, nemesis, scenario } from 'seedbed'
import { kv } from 'seedbed/check'
import { cluster, memberClient } from 'seedbed/node'

const read = (path) => (fs.existsSync(path) ? fs.readFileSync(path, 'utf8') : '')

function sync(path) {
  const file = fs.openSync(path, 'r')
  fs.fsyncSync(file)
  fs.closeSync(file)
}

function openLog(bug, data = {}) {
  const lines = read('/data/log').split('\n')
  // The text after the last newline is a torn record.
  const tail = lines.pop()
  if (bug === 'tail-is-parsed' && tail !== '') lines.push(tail)
  if (bug === 'tail-is-accepted' && tail.includes('":"')) lines.push(`${tail.replace(/"?}?$/, '')}"}`)
  const file = fs.openSync('/data/log', 'a')
  if (tail !== '' && bug !== 'tail-stays') fs.ftruncateSync(file, fs.fstatSync(file).size - tail.length)
  fs.fsyncSync(file)
  sync('/data')
  for (const line of lines) {
    if (bug !== 'tail-is-parsed' && line.lastIndexOf('{"_"') > 0) break
    Object.assign(data, JSON.parse(line))
  }
  const set = (changes) => {
    const line = `${JSON.stringify({ _: 0, ...changes })}\n`
    if (bug === 'count-is-ignored') fs.writeSync(file, line)
    else fs.appendFileSync(file, line)
    fs.fsyncSync(file)
    Object.assign(data, changes)
  }
  const clear = () => (fs.ftruncateSync(file, 0), fs.fsyncSync(file))
  return { data, set, clear }
}

function openSnapshot(bug) {
  if (fs.existsSync('/data/state')) sync('/data/state')
  sync('/data')
  const data = fs.existsSync('/data/state') ? JSON.parse(read('/data/state')) : {}
  const set = (changes) => {
    const text = JSON.stringify({ ...data, ...changes })
    const file = fs.openSync(bug === 'written-in-place' ? '/data/state' : '/data/next', 'w')
    if (bug === 'count-is-ignored') fs.writeSync(file, text)
    else fs.writeFileSync(file, text)
    if (bug !== 'renamed-before-fsync') fs.fsyncSync(file)
    if (bug !== 'written-in-place') fs.renameSync('/data/next', '/data/state')
    fs.fsyncSync(file)
    fs.closeSync(file)
    sync('/data')
    Object.assign(data, changes)
  }
  return { data, set }
}

/** A log that is folded into a snapshot after every eight records. */
function openCompactedLog(bug) {
  const snapshot = openSnapshot()
  const log = openLog(undefined, { ...snapshot.data })
  let records = 0
  const set = (changes) => {
    log.set(changes)
    if (++records % 8 > 0) return
    if (bug === 'log-is-cleared-first') log.clear()
    snapshot.set(log.data)
    log.clear()
  }
  return { data: log.data, set }
}

/** A file of records, and an index with the end of each complete one. */
function openIndexedLog(bug) {
  const [records, index] = ['/data/records', '/data/index'].map((path) => fs.openSync(path, 'a'))
  const ends = (read('/data/index').match(/\d{8}/g) ?? []).map(Number)
  const text = read('/data/records')
  const data = Object.assign({}, ...ends.map((end, i) => JSON.parse(text.slice(ends[i - 1] ?? 0, end))))
  if (read('/data/index').length > 8 * ends.length) fs.ftruncateSync(index, 8 * ends.length)
  if (text.length > (ends.at(-1) ?? 0)) fs.ftruncateSync(records, ends.at(-1) ?? 0)
  for (const path of ['/data/records', '/data/index', '/data']) sync(path)
  const set = (changes) => {
    fs.appendFileSync(records, JSON.stringify(changes))
    if (bug !== 'index-precedes-fsync') fs.fsyncSync(records)
    fs.appendFileSync(index, String(fs.fstatSync(records).size).padStart(8, '0'))
    fs.fsyncSync(records)
    fs.fsyncSync(index)
    Object.assign(data, changes)
  }
  return { data, set }
}

export const STORES = {
  log: openLog,
  snapshot: openSnapshot,
  compacted: openCompactedLog,
  indexed: openIndexedLog,
}

/** The store, its bug, and whether three Raft members use it. */
export const FILE_BUGS = [
  ['log', 'tail-is-parsed', false],
  ['log', 'tail-stays', false],
  ['log', 'tail-is-accepted', false],
  ['log', 'count-is-ignored', false],
  ['log', 'goes-on-after-error', false],
  ['snapshot', 'written-in-place', false],
  ['snapshot', 'renamed-before-fsync', false],
  ['compacted', 'log-is-cleared-first', false],
  ['log', 'tail-stays', true],
  ['snapshot', 'count-is-ignored', true],
  ['compacted', 'log-is-cleared-first', true],
  ['indexed', 'index-precedes-fsync', true],
]

/** Opens a store that ends its process after a write error, so that a restart repairs its files. */
function open(store, bug) {
  const { data, set } = STORES[store](bug)
  const save = (changes) => {
    try {
      set(changes)
    } catch (error) {
      if (error.code !== 'ENOSPC' || bug === 'goes-on-after-error') throw error
      process.exit(0)
    }
  }
  return { data, save }
}

/** Adapts a store to the storage of examples/raft.ts. It saves only the entries that have changed. */
function toRaftStorage({ data, save }) {
  const get = () => {
    const { term = 0, votedFor = null, length = 0 } = data
    return { term, votedFor, log: Array.from({ length }, (_, i) => data[i]) }
  }
  const set = (_, { log, ...fields }) => {
    const changed = [...log.entries()].filter(([i, entry]) => entry !== data[i])
    save({ ...fields, length: log.length, ...Object.fromEntries(changed) })
  }
  return { get, set, flush() {} }
}

/** @param Raft - the class of examples/raft.ts, for a replicated cluster */
export function createFileScenario(store, bug, Raft, faults = nemesis()) {
  const startServer = () => {
    const { data, save } = open(store, bug)
    return { get: ({ key }) => data[key] ?? null, put: ({ key, value }) => save({ [key]: value }) }
  }
  const startMember = ({ id, peers, send, onMessage }) => {
    const raft = new Raft(id, peers, { send }, toRaftStorage(open(store, bug)))
    onMessage((message) => raft.receive(message))
    return raft
  }
  const client = memberClient({ at: 'any', isRejected: ({ code }) => code === 'NOT_LEADER' })
  return scenario({
    name: 'files',
    servers: Raft ? cluster(startMember) : cluster(startServer, { count: 1 }),
    clients: callers(client, { workload: kvWorkload({ operations: 20, mix: { cas: 0, delete: 0 } }) }),
    faults,
    duration: 2000,
    checks: [linearizable(kv())],
  })
}
