import type { Disk } from 'seedbed'

/** A record that is written at each start of a process, to count the starts. @internal */
export interface Started {
  readonly type: 'started'
}

/**
 * A log as commit protocols use it (C. Mohan, B. Lindsay & R. Obermarck, "Transaction Management in the R* Distributed
 * Database Management System", 1986). A _forced_ record is on disk before anything else happens. Other records are
 * written with the next forced one, or lost in a crash.
 *
 * @typeParam E - the records, plain data
 *
 * @example
 * ```ts
 * import { WriteAheadLog } from './write-ahead-log.js'
 * const disk = { recover: () => [{ type: 'started' }], append() {}, flush() {} }
 * const log = new WriteAheadLog(disk, 'log')
 * log.open(() => undefined)
 * log.life // => 2
 * ```
 * @internal
 */
export class WriteAheadLog<E extends { readonly type: string }> {
  /** The number of starts of the process. */
  life = 0

  constructor(
    private readonly disk: Pick<Disk, 'recover' | 'append' | 'flush'>,
    private readonly file: string,
  ) {}

  /** Opens the log after a start, passes all records to `redo`, oldest first, and counts the start. */
  open(redo: (record: E) => void): void {
    for (const record of this.disk.recover<E | Started>(this.file))
      if (record.type === 'started') this.life++
      else redo(record as E)
    this.life++
    this.disk.append(this.file, STARTED)
    this.disk.flush()
  }

  write(record: E): void {
    this.disk.append(this.file, record)
  }

  force(record: E): void {
    this.write(record)
    this.disk.flush()
  }
}

const STARTED: Started = { type: 'started' }
