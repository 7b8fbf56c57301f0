import type { View } from 'seedbed'
import type { Executed, Prepared, Resource } from './resource-manager.js'
import { isObject } from '../../src/engine/input/is-object.js'
import { unsupportedOperation } from '../common/operations.js'

/** The work of a branch: records to read, and amounts to add. @public */
export type RecordsWork = {
  readonly read?: readonly string[]
  readonly add?: Amounts
}

type Amounts = Readonly<Record<string, number>>

/**
 * Records with non-negative numbers. A branch locks the records that it uses. If a record is already locked, the
 * work is rejected at once, so there are no deadlocks. A branch votes no if a record would become negative, and
 * read-only if it adds nothing.
 *
 * @example
 * ```ts
 * import { Records } from 'seedbed/protocols/atomic-commit'
 * const records = new Records({ a: 5 })
 * records.execute('t1', { read: ['a'], add: { a: -2 } }) // => { ok: true, result: { a: 5 } }
 * records.execute('t2', { read: ['a'] }) // => { ok: false }
 * records.prepare('t1') // => { vote: 'yes', changes: { a: -2 } }
 * ```
 * @public
 */
export class Records implements Resource<RecordsWork, Amounts, Amounts> {
  readonly values: Map<string, number>
  /** The branch that has locked each record. */
  readonly locks = new Map<string, string>()
  /** The amounts that each open branch would add. */
  readonly changes = new Map<string, Amounts>()

  /** @param initial - the initial values; all other records begin with 0 */
  constructor(initial: Amounts = {}) {
    this.values = new Map(Object.entries(initial))
  }

  toView(): View {
    const changes = [...this.changes.values()].flatMap((amounts) => Object.entries(amounts))
    return {
      data: [...this.values].map((record) => record.join(' = ')).join(', ') || null,
      change:
        changes.map(([name, by]) => `${name} ${by < 0 ? '−' : '+'} ${Math.abs(by)}`).join(', ') || undefined,
      locked: [...this.locks.keys()],
      onDisk: ['data'],
    }
  }

  /** Returns the error for work that `execute` would not carry out. A subclass that overrides `execute` defines its own work. @internal */
  findWorkError?(work: unknown): Error | undefined {
    if (this.execute !== Records.prototype.execute || isRecordsWork(work)) return undefined
    return unsupportedOperation(
      'Records',
      work,
      '{ read: [name], add: { name: amount } }, or one of these fields',
    )
  }

  execute(transaction: string, { read = [], add = {} }: RecordsWork): Executed<Amounts> {
    const names = [...read, ...Object.keys(add)]
    if (names.some((name) => (this.locks.get(name) ?? transaction) !== transaction)) {
      this.rollback(transaction)
      return { ok: false }
    }
    this.lock(transaction, names)
    const changes: Record<string, number> = { ...this.changes.get(transaction) }
    for (const [name, by] of Object.entries(add)) changes[name] = (changes[name] ?? 0) + by
    this.changes.set(transaction, changes)
    return { ok: true, result: Object.fromEntries(read.map((name) => [name, this.getAmount(name)])) }
  }

  prepare(transaction: string): Prepared<Amounts> {
    const changes = this.changes.get(transaction) ?? {}
    const names = Object.keys(changes)
    if (names.length === 0 || names.some((name) => this.getAmount(name) + changes[name] < 0)) {
      this.rollback(transaction)
      return { vote: names.length === 0 ? 'read-only' : 'no' }
    }
    return { vote: 'yes', changes }
  }

  recover(transaction: string, changes: Amounts): void {
    this.lock(transaction, Object.keys(changes))
  }

  commit(transaction: string, changes: Amounts): void {
    for (const [name, by] of Object.entries(changes)) this.values.set(name, this.getAmount(name) + by)
    this.rollback(transaction)
  }

  rollback(transaction: string): void {
    this.changes.delete(transaction)
    for (const [name, holder] of this.locks) if (holder === transaction) this.locks.delete(name)
  }

  private getAmount(name: string): number {
    return this.values.get(name) ?? 0
  }

  private lock(transaction: string, names: readonly string[]): void {
    for (const name of names) this.locks.set(name, transaction)
  }
}

function isRecordsWork(work: unknown): boolean {
  if (!isObject(work)) return false
  const { read = [], add = {}, ...others } = work
  // A label such as `id: 7` may accompany the work. Any other field asks for something that would not be done.
  const isLabel = (value: unknown): boolean =>
    !isObject(value) && !Array.isArray(value) && ('read' in work || 'add' in work)
  return (
    Array.isArray(read) &&
    isObject(add) &&
    Object.values(add).every(Number.isFinite) &&
    Object.values(others).every(isLabel)
  )
}
