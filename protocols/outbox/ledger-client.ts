import type { ClientEnv, ClientProcess } from 'seedbed'
import { ask } from '../service/remote.js'
import { unsupportedOperation } from '../common/operations.js'
import type { Append, Appended } from './ledger-writer.js'

/** A value for the log. @internal */
export interface LogValue {
  readonly value: string
  /** Whether the client first moves to the other writer, as when a broker gives a topic to another one. */
  readonly moves: boolean
}

const WRITERS = ['writer-1', 'writer-2']

/** The longest time that a client waits for an answer, ms. */
const TIMEOUT = 500

const ATTEMPTS = 4

/**
 * Appends values to a log with two writers. Without a confirmation, it repeats the value at the other writer, so the log may contain it
 * twice.
 * @internal
 */
export class LedgerClient implements ClientProcess<Append, LogValue> {
  private writer = 0

  constructor(protected readonly env: ClientEnv) {}

  async invoke(input: LogValue): Promise<void> {
    if (input?.value === undefined) throw unsupportedOperation('LedgerClient', input, '{ value, moves }')
    const { value, moves } = input
    if (moves) this.writer = 1 - this.writer
    for (let attempt = 1; attempt <= ATTEMPTS; attempt++) {
      // After two attempts, one writer may be fenced, and the other one down.
      const append: Append = { value, takeOver: attempt === 1 ? moves : attempt > 2 }
      const answer = await ask<Appended>(this.env, WRITERS[this.writer], append, TIMEOUT)
      if (answer !== undefined && answer !== 'fenced') return this.env.ok(answer)
      this.writer = 1 - this.writer
    }
    this.env.info('no confirmation')
  }
}
