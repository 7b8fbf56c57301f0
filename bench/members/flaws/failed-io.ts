// Three key-value stores that mishandle EIO. Each repair stops on that error.
import fs from 'node:fs'
import { cluster, memberClient } from 'seedbed/node'
import { callers, kvWorkload, linearizable, nemesis, type Scenario, scenario } from 'seedbed'
import { kv } from 'seedbed/check'
import { defaultFaultModel } from 'seedbed/faults'
import { duration, recovery } from '../../search/flaws/common.js'
import type { FaultFlaw } from './flaw.js'
import { encodeRecord, parseRecords, readIfExists, replaceFile } from './record-files.js'

const SURVIVES = [...defaultFaultModel.survives, 'io-error' as const]

const LOG = '/data/log'
const TABLE = '/data/table'

type Row = { key: string; version: number; value: string }
type Write = { f: 'put' | 'append'; key: string; value: string }

/** The rows in memory. A record is a whole row, so a replay keeps the highest version of each key. */
class Rows {
  private readonly rows = new Map<string, Row>()

  constructor(text: string) {
    for (const row of parseRecords<Row>(text)) this.apply(row)
  }

  get(key: string): string | null {
    return this.rows.get(key)?.value ?? null
  }

  prepare({ f, key, value }: Write): Row {
    const { version = 0, value: old = '' } = this.rows.get(key) ?? {}
    return { key, version: version + 1, value: f === 'put' ? value : old + value }
  }

  apply(row: Row): void {
    if (row.version > (this.rows.get(row.key)?.version ?? 0)) this.rows.set(row.key, row)
  }

  /** Writes all rows to a new file. After a failed flush, the old file may show bytes that are not on the disk. */
  saveAs(path: string): void {
    replaceFile(path, [...this.rows.values()].map(encodeRecord).join(''))
  }
}

interface Store {
  readonly rows: Rows
  write(input: Write): void | Promise<void>
}

const isIoError = (error: unknown): boolean => (error as { code?: string }).code === 'EIO'

function commit(file: number, rows: Rows, row: Row): void {
  fs.appendFileSync(file, encodeRecord(row))
  fs.fdatasyncSync(file)
  rows.apply(row)
}

/**
 * A write goes to the log, which is flushed, and to the table, which is not. A checkpoint flushes the table and empties the log.
 *
 * The flaw `checkpoint`: a failed checkpoint is repeated later. The second flush succeeds without the bytes that the first has lost.
 */
function openWithCheckpoints(fixed: boolean): Store {
  const rows = new Rows(readIfExists(TABLE) + readIfExists(LOG))
  rows.saveAs(TABLE)
  replaceFile(LOG, '')
  const [table, log] = [TABLE, LOG].map((path) => fs.openSync(path, 'a'))
  let isDirty = false
  setInterval(() => {
    if (!isDirty) return
    try {
      fs.fsyncSync(table)
    } catch (error) {
      if (fixed || !isIoError(error)) throw error
      return
    }
    fs.ftruncateSync(log, 0)
    fs.fsyncSync(log)
    isDirty = false
  }, 500)
  const write = (input: Write): void => {
    const row = rows.prepare(input)
    commit(log, rows, row)
    fs.appendFileSync(table, encodeRecord(row))
    isDirty = true
  }
  return { rows, write }
}

/**
 * A log with asynchronous writes.
 *
 * The flaw `unchecked`: the result of a flush is ignored, so a write is acknowledged although it is not durable.
 */
async function openAsyncLog(fixed: boolean): Promise<Store> {
  const rows = new Rows(readIfExists(LOG))
  rows.saveAs(LOG)
  const log = await fs.promises.open(LOG, 'a')
  const append = async (input: Write): Promise<void> => {
    const row = rows.prepare(input)
    await log.appendFile(encodeRecord(row))
    await log.sync().catch((error: unknown) => {
      if (fixed || !isIoError(error)) throw error
    })
    rows.apply(row)
  }
  let tail = Promise.resolve()
  return { rows, write: (input) => (tail = tail.then(() => append(input))) }
}

/**
 * A log that is read in blocks at each start.
 *
 * The flaw `unreadable`: recovery takes a failed read for the torn end of the log, and discards the rest.
 */
function openLogByBlocks(fixed: boolean): Store {
  const file = fs.openSync(LOG, 'a+')
  const block = Buffer.alloc(4096)
  let text = ''
  try {
    for (let size; (size = fs.readSync(file, block, 0, block.length, text.length)) > 0;)
      text += block.toString('latin1', 0, size)
  } catch (error) {
    if (fixed) throw error
  }
  fs.closeSync(file)
  const rows = new Rows(text)
  rows.saveAs(LOG)
  const log = fs.openSync(LOG, 'a')
  return { rows, write: (input) => commit(log, rows, rows.prepare(input)) }
}

function createScenario(name: string, open: (fixed: boolean) => Store | Promise<Store>): Scenario {
  const start = async (fixed: boolean): Promise<object> => {
    fs.mkdirSync('/data', { recursive: true })
    const store = await open(fixed)
    const write = async (input: Write): Promise<void> => {
      try {
        await store.write(input)
      } catch {
        process.exit(1)
      }
    }
    return { get: ({ key }: { key: string }) => store.rows.get(key), put: write, append: write }
  }
  const workload = kvWorkload({ operations: 20, mix: { get: 1, append: 1, put: 0, cas: 0, delete: 0 } })
  return scenario({
    name,
    parameters: { fixed: false },
    build: ({ fixed }) => ({
      servers: cluster(() => start(fixed), { count: 1, mayExit: true }),
      clients: callers(memberClient(), { workload }),
      faultModel: { survives: SURVIVES },
      faults: nemesis(),
      duration,
      checks: [linearizable(kv()), recovery],
    }),
  })
}

export const failedIo: readonly FaultFlaw[] = [
  {
    scenario: createScenario('checkpoint', openWithCheckpoints),
    source: 'PostgreSQL, commit "PANIC on fsync() failure" (2018)',
  },
  { scenario: createScenario('unchecked', openAsyncLog), source: 'acid-state/acid-state#175' },
  { scenario: createScenario('unreadable', openLogByBlocks), source: 'facebook/rocksdb#6288' },
]
