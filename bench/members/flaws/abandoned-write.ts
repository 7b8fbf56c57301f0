import fs from 'node:fs'
import { cluster, type ClusterMember, memberClient } from 'seedbed/node'
import { at, callers, nemesis, Refusal, scenario, seconds, settles } from 'seedbed'
import { duration, recovery } from '../../search/flaws/common.js'
import type { FaultFlaw } from './flaw.js'
import { encodeRecord, parseRecords, readIfExists, replaceFile } from './record-files.js'

const LOG = '/data/log'
const WRITE_TIMEOUT = 1000

type Entry = { index: number; value: string }

/** A log that writes one batch at a time, and accepts only consecutive indexes. */
async function openLog(): Promise<{ entries: Entry[]; append(batch: Entry[]): Promise<boolean> }> {
  fs.mkdirSync('/data', { recursive: true })
  const entries = parseRecords<Entry>(readIfExists(LOG))
  replaceFile(LOG, entries.map(encodeRecord).join(''))
  const file = await fs.promises.open(LOG, 'a')
  const write = async (batch: Entry[]): Promise<boolean> => {
    if (batch[0].index !== entries.length) return false
    await file.appendFile(batch.map(encodeRecord).join(''))
    await file.datasync()
    entries.push(...batch)
    return true
  }
  let tail = Promise.resolve(true)
  return { entries, append: (batch) => (tail = tail.then(() => write(batch)).catch(() => process.exit(1))) }
}

/**
 * The first member leads, and the others copy its log. A timeout limits each write, so that a stuck disk does not block a member.
 *
 * The flaw `abandoned`: a write that has timed out still completes. The member then tries the same index again, which its log rejects
 * until a restart. The repair reads the end of the log before each write.
 */
async function startReplica({ id, members, send, onMessage }: ClusterMember, fixed: boolean) {
  const log = await openLog()
  const [leader] = members
  const replica = { role: id === leader ? 'leader' : 'follower', length: log.entries.length }
  let tail = Promise.resolve(true)

  /** Appends the entries that `select` returns for the current length. Resolves to whether they are durable. */
  function store(select: (length: number) => Entry[]): Promise<boolean> {
    const attempt = async (): Promise<boolean> => {
      if (fixed) replica.length = log.entries.length
      const batch = select(replica.length)
      if (batch.length === 0) return true
      const isStored = await new Promise<boolean>((resolve) => {
        const timer = setTimeout(resolve, WRITE_TIMEOUT, false)
        void log.append(batch).then((result) => (clearTimeout(timer), resolve(result)))
      })
      if (isStored) replica.length = batch.at(-1)!.index + 1
      return isStored
    }
    return (tail = tail.then(attempt))
  }

  async function append({ value }: { value: string }): Promise<void> {
    if (id !== leader) throw new Refusal('not the leader')
    if (!(await store((index) => [{ index, value }]))) throw new Error('the outcome is unknown')
  }

  if (id === leader)
    onMessage((length: number, from) => {
      if (length < log.entries.length) send(from, log.entries.slice(length))
    })
  else {
    onMessage((batch: Entry[]) => void store((length) => batch.filter(({ index }) => index >= length)))
    setInterval(() => send(leader, replica.length), 200)
  }
  return { replica, log, append }
}

const isLevel = (members: Record<string, { view: { stored: number } }>): boolean =>
  new Set(Object.values(members).map(({ view }) => view.stored)).size === 1

export const abandoned: FaultFlaw = {
  source: 'grafana/pyroscope#5307',
  scenario: scenario({
    name: 'abandoned',
    parameters: { fixed: false },
    build: ({ fixed }) => ({
      servers: cluster((member) => startReplica(member, fixed), {
        mayExit: true,
        view: ({ replica, log }) => ({ role: replica.role, stored: log.entries.length }),
      }),
      clients: callers(memberClient({ at: 'leader' }), {
        request: ({ client, n }) => ({ f: 'append', value: `${client}.${n}` }),
        requests: 20,
      }),
      faults: nemesis(),
      duration,
      checks: [settles('all-catch-up', isLevel, { within: seconds(5) }), recovery],
    }),
  }),
  proof: {
    faults: [at(1000).fault('disk-slow', { node: 'n2', by: 1500 }).until(3000)],
    violates: 'all-catch-up',
  },
}
