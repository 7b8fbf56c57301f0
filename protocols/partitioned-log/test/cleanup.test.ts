import { describe, expect, it } from 'vitest'
import type { Disk, Env } from 'seedbed'
import { partitionedLog, type LogEntry, type PartitionState } from 'seedbed/protocols/partitioned-log'
import { CompactedReplica, ExpiringReplica } from '../cleaned-replica.js'
import { PartitionLog } from '../partition-log.js'
import type { Json } from 'seedbed/protocols/state-machines'
import { partitionedLogSettings, type PartitionedLogOptions } from '../options.js'
import { ask, poll, send } from './one-partition.js'

/** Messages 0, 1, … of one client. The first is sent at 200 ms, the others follow every 20 ms. */
const messages = (count: number) =>
  Array.from({ length: count }, (_, i) => [200 + 20 * i, send(`${i}`)] as const)

describe('expired messages', () => {
  it.each([
    ['earliest', 5, [5, 6, 7, 8, 9, 10, 11]],
    ['latest', 12, []],
  ] as const)(
    'are removed in whole segments; a reader with reset %s receives the skipped offsets',
    async (reset, to, shown) => {
      const asked = [...messages(12), [600, poll], [700, poll]] as const
      const { history, results } = await ask(asked, { cleanup: 'delete', segment: 5, retained: 6, reset })
      expect(history[12]).toMatchObject({ outcome: 'fail', output: { skipped: { from: 0, to } } })
      expect((results[13] as [number, string][]).map(([offset]) => offset)).toEqual(shown)
    },
  )

  it('stay for the retention time', async () => {
    const setting = { cleanup: 'delete', segment: 2, retention: 500 } as const
    const { results } = await ask([...messages(4), [650, poll]], setting)
    expect(results[4]).toHaveLength(4)
    const later = await ask([...messages(4), [900, poll]], setting)
    expect(later.results[4]).toBe('fail')
  })
})

/** Returns a disk with one file. */
function fileOf(records: unknown[] = []): Disk {
  return {
    recover: () => records,
    append: (_file: string, record: unknown) => void records.push(record),
    truncate: (_file: string, length: number) => void (records.length = length),
    replace: (_file: string, all: readonly unknown[]) => void records.splice(0, records.length, ...all),
    flush: () => {},
  } as unknown as Disk
}

type Entry = Partial<LogEntry> & { readonly value: Json }

const entriesOf = (given: readonly Entry[]): readonly LogEntry[] =>
  given.map((entry, sequence) => ({ epoch: 1, producer: 'c1', sequence, ...entry }))

/** Returns a replica on n2 with these committed messages, and a function that returns the removed ones at a given time. */
function replicaOf(
  Class: new (...given: ConstructorParameters<typeof CompactedReplica>) => CompactedReplica | ExpiringReplica,
  given: readonly Entry[],
  options: PartitionedLogOptions = {},
) {
  let now = 0
  const env = {
    id: 'n2',
    disk: fileOf(),
    uptime: () => now,
    note: () => {},
    send: () => {},
    nodes: () => ['n1', 'n2', 'n3'],
  } as unknown as Env
  const replica = new Class('p0', env, partitionedLogSettings({ segment: 1, ...options }))
  replica.handleState({ leader: 'n3', epoch: 1, inSync: ['n2', 'n3'], version: 1 } satisfies PartitionState)
  replica.log.append(entriesOf(given))
  replica.highWatermark = given.length
  const removedBy = (time: number): readonly (string | undefined)[] => {
    for (; now <= time; now += 10) replica.tick()
    return replica.log.entries.map(({ removed }) => removed)
  }
  return { replica, removedBy }
}

const set = (key: string, value: Json): Entry => ({ value: { key, value } })
const within = (id: string, entry: Entry): Entry => ({
  ...entry,
  transaction: { partition: 'p1', from: 0, id },
})
const end = (id: string, outcome: 'committed' | 'aborted'): Entry => ({
  ...within(id, { value: null }),
  outcome,
})

describe('a compacted log', () => {
  const options = { compactionLag: 100, deleteRetention: 300 }

  it('keeps the newest message of each key, and delete markers for their retention time', () => {
    const { replica, removedBy } = replicaOf(
      CompactedReplica,
      [set('a', 1), set('b', 1), set('a', 2), set('b', null)],
      options,
    )
    expect(removedBy(90)).toEqual([undefined, undefined, undefined, undefined])
    expect(removedBy(390)).toEqual(['superseded', 'superseded', undefined, undefined])
    expect(removedBy(410)).toEqual(['superseded', 'superseded', undefined, 'deleted'])
    expect(replica.poll(0)).toEqual([[2, { key: 'a', value: 2 }]])
  })

  it('removes nothing because of uncommitted messages', () => {
    const { replica, removedBy } = replicaOf(CompactedReplica, [set('a', 1), set('a', 2)], options)
    replica.highWatermark = 1
    expect(removedBy(500)).toEqual([undefined, undefined])
  })

  it.each([
    ['is open', [], [undefined, undefined]],
    ['was aborted', [end('t', 'aborted')], [undefined, 'aborted', undefined]],
    ['was committed', [end('t', 'committed')], ['superseded', undefined, undefined]],
  ] as const)('treats a message whose transaction %s like readers do', (_case, ended, removed) => {
    const given = [set('a', 1), within('t', set('a', 2)), ...ended]
    expect(replicaOf(CompactedReplica, given, options).removedBy(200)).toEqual(removed)
  })

  it('is copied again by a follower that has missed a delete marker', () => {
    const { replica } = replicaOf(CompactedReplica, [set('a', 1)], options)
    const [first, marker] = entriesOf([
      { value: null, removed: 'superseded' },
      { value: null, removed: 'deleted' },
    ])
    const fetched = { type: 'fetched', partition: 'p0', epoch: 1, highWatermark: 2 } as const
    replica.receive({ ...fetched, offset: 1, entries: [marker] }, 'n3')
    expect(replica.log.end).toBe(0)
    replica.receive({ ...fetched, offset: 0, entries: [first, marker] }, 'n3')
    expect([replica.log.end, replica.highWatermark, replica.poll(0)]).toEqual([2, 2, []])
  })
})

describe('a follower', () => {
  it('takes over the log start of the leader, up to its own high watermark', () => {
    const { replica } = replicaOf(ExpiringReplica, [{ value: 'a' }, { value: 'b' }, { value: 'c' }])
    replica.highWatermark = 1
    const start = { type: 'logStart', partition: 'p0', epoch: 1, start: 2 } as const
    replica.receive({ ...start, epoch: 0 }, 'n3')
    expect(replica.log.start).toBe(0)
    replica.receive(start, 'n3')
    expect(replica.log.start).toBe(1)
    replica.highWatermark = 3
    replica.receive(start, 'n3')
    expect(replica.log.start).toBe(2)
  })
})

it('after a crash a log has the same start and the newest message of each producer', () => {
  const disk = fileOf()
  const log = new PartitionLog(disk, 'log')
  log.append(entriesOf([{ value: 'a' }, { value: 'b' }, { value: 'c', producer: 'c2' }]))
  log.remove([0, 1], 'expired')
  const recovered = new PartitionLog(disk, 'log')
  recovered.recover()
  expect([recovered.start, recovered.end, recovered.newestOf('c1')]).toEqual([2, 3, 1])
  expect(recovered.continues(2, 1)).toBe(true)
})

it.each([
  [{ cleanup: 'both' as never }, /cleanup must be .*, but got "both"/],
  [{ reset: 'none' as never }, /reset must be .*, but got "none"/],
  [{ retention: -1 }, /retention must be .*, but got -1/],
  [{ segment: 0 }, /segment/],
])('options %o are refused', (options, message) => {
  expect(() => partitionedLog(options)).toThrow(message)
})
