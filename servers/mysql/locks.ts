import type { SqlRow } from '../common/sql-check.js'

/** A lock of InnoDB on a table, or on records of one page. */
interface Lock {
  /** The table or the page. */
  readonly place: string
  readonly table: string
  readonly index: string | undefined
  readonly mode: string
  readonly covers: 'gap' | 'record' | 'both' | 'insert'
  readonly isWaiting: boolean
  /** The numbers of its records in their page. */
  readonly records: readonly string[]
  /** The first field of its first record. */
  readonly key: string
  /** False if a rollback cannot remove its first record. */
  readonly mayBeNew: boolean
}

/** A transaction with its locks. */
export interface Transaction {
  /** The real id of its connection. */
  readonly connection: number
  /** The number of rows that it has changed. */
  readonly changes: number
  /** The number of its changes and locks. In a deadlock, InnoDB rolls back the lightest transaction. */
  readonly weight: number
  readonly wanted: Lock | undefined
  readonly locks: readonly Lock[]
  /** False if the list lacks some of its locks. MariaDB lists about ten. */
  readonly isComplete: boolean
}

/** The number of the record that stands for the end of a page. It has only a gap. */
const SUPREMUM = '1'

/** Matches the transaction id and the undo pointer of a row that was updated or is committed. The first bit of the pointer marks an insert. */
const OLD_ROW = /len 6; hex \w{12};.*\n \d+: len 7; hex ([0-7]|80{13})/

/** For each mode, the modes that others may hold at the same time. */
const COMPATIBLE: Readonly<Record<string, readonly string[]>> = {
  IS: ['IS', 'IX', 'S', 'AUTO-INC'],
  IX: ['IS', 'IX', 'AUTO-INC'],
  S: ['IS', 'S'],
  'AUTO-INC': ['IS', 'IX'],
}

/** Reads the transactions in the output of `SHOW ENGINE INNODB STATUS`. */
export function transactionsIn(status: string): Transaction[] {
  return status
    .split(/^---TRANSACTION /m)
    .slice(1)
    .flatMap((text) => {
      const connection = /^\w+ thread id (\d+)/m.exec(text)?.[1]
      if (connection === undefined) return []
      const locks = text
        .split(/^(?=RECORD LOCKS space id |TABLE LOCK table )/m)
        .slice(1)
        .map(lockIn)
      const count = (pattern: RegExp): number => Number(pattern.exec(text)?.[1] ?? 0)
      const structs = count(/(\d+) lock struct\(s\)/)
      const changes = count(/, undo log entries (\d+)/)
      const wanted = /^LOCK WAIT /m.test(text) ? locks.find(({ isWaiting }) => isWaiting) : undefined
      return {
        connection: Number(connection),
        changes,
        weight: structs + changes,
        wanted,
        locks,
        // The lock that it waits for is listed twice.
        isComplete: locks.length - (wanted === undefined ? 0 : 1) >= structs,
      }
    })
}

function lockIn(text: string): Lock {
  const line = text.slice(0, text.indexOf('\n'))
  const table = /table (.*) trx id/.exec(line)?.[1] ?? ''
  const [, mode = '', rest = ''] = / trx id \S+ lock[ _]mode (\S+)(.*)/.exec(line) ?? []
  const covers = rest.includes('insert intention')
    ? 'insert'
    : rest.includes('but not gap')
      ? 'record'
      : rest.includes('gap')
        ? 'gap'
        : 'both'
  return {
    place: /space id \d+ page no \d+/.exec(line)?.[0] ?? table,
    table,
    index: / index (.*) of table /.exec(line)?.[1],
    mode,
    covers,
    isWaiting: rest.endsWith('waiting'),
    records: Array.from(text.matchAll(/^Record lock, heap no (\d+)/gm), ([, record]) => record),
    key: /^ 0: len \d+; hex (\w+)/m.exec(text)?.[1] ?? '',
    mayBeNew: covers !== 'insert' && line.startsWith('RECORD') && !OLD_ROW.test(text),
  }
}

/** Lists all locks of MySQL, whose status lacks the transactions that have only read. */
export const DATA_LOCKS = `SELECT engine_transaction_id AS trx, engine_lock_id AS id, processlist_id AS connection, object_name AS tab, object_schema AS db,
    index_name AS idx, lock_mode AS mode, lock_status AS status, lock_data AS data
  FROM performance_schema.data_locks LEFT JOIN performance_schema.threads USING (thread_id)`

/**
 * Reads the result of `DATA_LOCKS`.
 *
 * @param listed - the transactions of the status, which has the numbers of their changes
 */
export function transactionsWith(rows: readonly SqlRow[], listed: readonly Transaction[]): Transaction[] {
  const byTransaction = new Map<string | null, SqlRow[]>()
  for (const row of rows)
    (byTransaction.get(row.trx) ?? byTransaction.set(row.trx, []).get(row.trx)!).push(row)
  return Array.from(byTransaction.values(), (own) => {
    // The lock on a new row is recorded by the thread that meets it. Each transaction locks its tables itself.
    const connection = Number(own.find(({ idx }) => idx === null)?.connection)
    const { changes = 0, wanted } = listed.find((one) => one.connection === connection) ?? {}
    const locks = own.map(({ id, db, tab, idx, mode, status, data }): Lock => {
      // An id ends with the file, the page, the record, and the address of the lock.
      const [file, page, record] = id!.split(':').slice(-4)
      const table = `${db}.${tab}`
      return {
        place: idx === null ? table : `${file} ${page}`,
        table,
        index: idx ?? undefined,
        mode: mode!.split(',')[0].replace('_', '-'),
        covers: /INSERT/.test(mode!)
          ? 'insert'
          : /NOT_GAP/.test(mode!)
            ? 'record'
            : /GAP/.test(mode!)
              ? 'gap'
              : 'both',
        isWaiting: status === 'WAITING',
        records: [record],
        key: data ?? '',
        mayBeNew: wanted?.mayBeNew ?? true,
      }
    })
    const weight = changes + new Set(own.map(({ id }) => id!.split(':').at(-1))).size
    return {
      connection,
      changes,
      weight,
      wanted: locks.find(({ isWaiting }) => isWaiting),
      locks,
      isComplete: true,
    }
  })
}

/** Returns whether a request must wait for a lock of another transaction. The rules are those of the chapter "InnoDB Locking" of MySQL's manual. */
function conflicts(wanted: Lock, other: Lock): boolean {
  if (wanted.place !== other.place || COMPATIBLE[wanted.mode]?.includes(other.mode)) return false
  if (wanted.index === undefined) return true
  const [record] = wanted.records
  if (other.covers === 'insert' || !other.records.includes(record)) return false
  if (wanted.covers === 'insert') return other.covers !== 'record'
  return other.covers !== 'gap' && record !== SUPREMUM
}

/**
 * Returns the connections for which a transaction waits: those that hold a lock in its way, or else those that have asked for one before it.
 *
 * @param earlier - the connections that began to wait before it
 */
export function blockersOf(
  waiter: Transaction,
  all: readonly Transaction[],
  earlier: readonly number[],
): number[] {
  const having = (isWaiting: boolean): number[] =>
    all
      .filter(
        (one) =>
          one !== waiter &&
          one.locks.some((lock) => lock.isWaiting === isWaiting && conflicts(waiter.wanted!, lock)),
      )
      .map(({ connection }) => connection)
  const holders = having(false)
  return holders.length > 0 ? holders : having(true).filter((connection) => earlier.includes(connection))
}
