import { type Disk, Refusal } from 'seedbed'
import { isSameData } from '../../src/engine/input/same-data.js'
import { UNKNOWN_COMMAND } from '../common/unknown-command.js'

/** Plain data, as JSON has it. @public */
export type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json }

/**
 * A deterministic state machine, to which a replicated log applies its commands. Replicas that apply the same commands
 * in the same order have the same state and return the same results. Therefore, a command may depend only on itself and
 * the state.
 * @public
 */
export interface StateMachine<C = any, R extends Json = Json> {
  /** Applies a command and returns its result. To reject the command, throw a `Refusal` before you change anything. Any other error ends the server. */
  apply(command: C): R
  /**
   * Returns whether a command changes nothing, and so need not go through a log. Without this method, every command may
   * change the state.
   */
  isRead?(command: C): boolean
  /** The whole state, as data. */
  snapshot(): Json
  /** Replaces the state by one that `snapshot` returned. */
  restore(snapshot: Json): void
}

/** Returns whether two values are the same data. @internal */
export const sameJson: (a: Json, b: Json) => boolean = isSameData

/** The commands of a state machine: for each `f`, the types that its fields may have. */
export type Forms = Readonly<Record<string, Readonly<Record<string, readonly string[]>>>>

export const NUMBER = ['number']
/** The types of a name or a key. An object would never equal the same key of a later command. */
export const NAME = ['string', 'number', 'boolean', 'bigint', 'undefined']

const validation = { isOn: true }

/** Applies a command of a log. One that `markOldCommands` has marked may have been acknowledged in any form, so no ready-made state machine validates it. @internal */
export function asLogged<T>(command: object, apply: () => T): T {
  if (!('$isOfVersion1' in command)) return apply()
  validation.isOn = false
  try {
    return apply()
  } finally {
    validation.isOn = true
  }
}

/**
 * Marks the commands in a file for `asLogged`, if this real disk has the first journal format. The marks become durable with the flush that
 * converts the journal. They are replicated with their commands, so all servers agree on them.
 *
 * @param field - the field of a record that has its command, or null
 * @internal
 */
export function markOldCommands(disk: Disk, file: string, field: string): void {
  if (!(disk as { isOfVersion1?: boolean } | undefined)?.isOfVersion1) return
  const marked = disk
    .read<Record<string, object | null>>(file)
    .map((record) =>
      record[field] ? { ...record, [field]: { ...record[field], $isOfVersion1: true } } : record,
    )
  disk.replace(file, marked)
}

/** @throws Refusal unless the command has one of these forms */
export function refuseUnless(forms: Forms, command: unknown): void {
  if (!validation.isOn) return
  const fields = Object(command) as Record<string, unknown>
  const { f } = fields
  if (typeof f !== 'string' || !Object.hasOwn(forms, f))
    throw new Refusal(UNKNOWN_COMMAND + Object.keys(forms).join(', '))
  const form = forms[f]
  for (const name in form)
    if (!form[name].includes(typeof fields[name]) || Number.isNaN(fields[name]))
      throw new Refusal(`the field ${name} of ${f} must be a ${form[name][0]}`)
}

/** The commands of the key-value store. @public */
export type KvCommand =
  | { readonly f: 'get'; readonly key: string }
  | { readonly f: 'put'; readonly key: string; readonly value: Json }
  | { readonly f: 'append'; readonly key: string; readonly value: string }
  | { readonly f: 'cas'; readonly key: string; readonly from: Json; readonly to: Json }
  | { readonly f: 'delete'; readonly key: string }

/**
 * Creates a key-value store for the option `stateMachine`. For `linearizable`, use the model `kv` of `seedbed/check` instead.
 *
 * A key that is not there reads as null, and a compare-and-set from null finds it equal.
 *
 * | command | result |
 * |---|---|
 * | `get` | the value, or null |
 * | `put`, `append`, `delete` | null |
 * | `cas` | whether the value was `from` and is now `to` |
 *
 * `append` adds text at the end of the text that is there.
 *
 * @example
 * ```ts
 * import { kv } from 'seedbed/protocols/raft'
 * const store = kv()
 * store.apply({ f: 'put', key: 'x', value: 1 })
 * store.apply({ f: 'get', key: 'x' }) // => 1
 * ```
 * @public
 */
export function kv(): StateMachine<KvCommand> {
  return new KvStore()
}

const KEY = { key: NAME }
const KV: Forms = { get: KEY, put: KEY, append: { ...KEY, value: NAME }, cas: KEY, delete: KEY }

class KvStore implements StateMachine<KvCommand> {
  private values = new Map<string, Json>()

  apply(command: KvCommand): Json {
    refuseUnless(KV, command)
    switch (command.f) {
      case 'get':
        return this.get(command.key)
      case 'put':
        return this.put(command.key, command.value)
      case 'append':
        return this.put(command.key, appended(this.get(command.key), command.value))
      case 'cas':
        return this.compareAndSet(command.key, command.from, command.to)
      case 'delete':
        this.values.delete(command.key)
        return null
    }
  }

  isRead(command: KvCommand): boolean {
    return command?.f === 'get'
  }

  snapshot(): Json {
    return [...this.values]
  }

  restore(snapshot: Json): void {
    this.values = new Map(snapshot as [string, Json][])
  }

  private get(key: string): Json {
    return this.values.get(key) ?? null
  }

  private put(key: string, value: Json): null {
    this.values.set(key, value)
    return null
  }

  private compareAndSet(key: string, from: Json, to: Json): boolean {
    if (!sameJson(this.get(key), from)) return false
    this.put(key, to)
    return true
  }
}

/** Returns the text of a value with another text at its end. Null has an empty text. @throws Refusal if there is no such text */
function appended(value: Json, end: string): string {
  try {
    return (value === null ? '' : typeof value === 'object' ? JSON.stringify(value) : String(value)) + end
  } catch {
    throw new Refusal('cannot append to a value that contains a bigint, or is too long')
  }
}

const COUNTER: Forms = { add: { value: NUMBER }, read: {} }

/** The commands of the counter: `add` gives the value after it, `read` the value. @public */
export type CounterCommand = { readonly f: 'add'; readonly value: number } | { readonly f: 'read' }

/**
 * A counter, the simplest state machine that shows a command that was applied twice.
 *
 * @example
 * ```ts
 * import { counter } from 'seedbed/protocols/state-machines'
 * const hits = counter()
 * hits.apply({ f: 'add', value: 2 }) // => 2
 * ```
 * @public
 */
export function counter(): StateMachine<CounterCommand> {
  let value = 0
  return {
    apply(command) {
      refuseUnless(COUNTER, command)
      return command.f === 'add' ? (value += command.value) : value
    },
    isRead: (command) => command?.f === 'read',
    snapshot: () => value,
    restore: (snapshot: Json) => void (value = snapshot as number),
  }
}

const RECORD_LOG: Forms = { append: {}, read: { from: NUMBER, limit: NUMBER } }

/** The commands of the log: `append` gives the offset of the record, `read` up to `limit` records from an offset on. @public */
export type RecordLogCommand =
  | { readonly f: 'append'; readonly value: Json }
  | { readonly f: 'read'; readonly from: number; readonly limit: number }

/**
 * A log of records, for queues and event stores. Offsets count from 0.
 *
 * @example
 * ```ts
 * import { recordLog } from 'seedbed/protocols/state-machines'
 * const log = recordLog()
 * log.apply({ f: 'append', value: 'a' })
 * log.apply({ f: 'read', from: 0, limit: 10 }) // => ['a']
 * ```
 * @public
 */
export function recordLog(): StateMachine<RecordLogCommand> {
  let records: Json[] = []
  return {
    apply(command) {
      refuseUnless(RECORD_LOG, command)
      if (command.f === 'append') return records.push(command.value) - 1
      return records.slice(command.from, command.from + command.limit)
    },
    isRead: (command) => command?.f === 'read',
    snapshot: () => [...records],
    restore: (snapshot) => void (records = [...(snapshot as Json[])]),
  }
}
