/**
 * A persisted store is rebuilt after a restart by replaying its writes. This file detects a write whose replay has a different effect
 * than the original call, by comparing return values and hashes of the store's public fields.
 */
import { types } from 'node:util'
import { isObjectOrArray } from '../../../engine/input/is-object.js'
import { hashString, mix } from '../../../engine/kernel/hash.js'
import type { StoreFile } from './store-files.js'
import {
  hasAsyncMethods,
  isFunction,
  isPlainData,
  type StoreMethods,
  type RecordedStoreCall,
} from './values.js'

/**
 * The store's fields are hashed around only this many calls of each write method, for comparison with the replay after a restart. A
 * method that takes a callback, or changes the store after returning its promise, is hashed at every call.
 */
const HASHED_CALLS_PER_METHOD = 2
const MAX_HASHED_VALUES = 500

/** The hashes of the store's fields. A field that is too large has none. */
type FieldHashes = ReadonlyMap<string, number>

/** A group of store writes whose executions overlapped, so that only their combined effect can be compared. Usually it is a single write. */
interface ConcurrentWrites {
  size: number
  readonly before: FieldHashes | undefined
  /**
   * The store's field hashes right after the group's last method returned its promise. A replay may match these instead of `after`,
   * because the member may have mutated objects that it shares with the store in between.
   */
  onReturn?: FieldHashes
  after?: FieldHashes
}

export interface ObservedWriteEffect {
  readonly method: string
  readonly version: string | undefined
  readonly group: ConcurrentWrites
  hasFailed?: boolean
  /** The write's return value, if it is a primitive. */
  result?: unknown
  returnsHandle?: boolean
}

export class ReplayCheck {
  private unsettled = 0
  private group!: ConcurrentWrites
  private readonly samplesLeft = new Map<string, number>()
  private replayed:
    | { readonly group: ConcurrentWrites; readonly before: FieldHashes | undefined; count: number }
    | undefined

  /** @param version - the member's code version. The replayed data of another version's writes is not compared, as its format may differ */
  constructor(
    private readonly store: StoreMethods,
    private readonly file: StoreFile,
    private readonly version: string | undefined,
  ) {}

  begin({ method, callbacks }: RecordedStoreCall): ObservedWriteEffect {
    if (this.unsettled++ === 0) {
      const left = this.samplesLeft.get(method) ?? HASHED_CALLS_PER_METHOD
      this.samplesLeft.set(method, left - 1)
      this.group = { size: 0, before: left > 0 || callbacks ? hashFields(this.store) : undefined }
    }
    this.group.size++
    return { method, version: this.version, group: this.group }
  }

  noteReturn({ group }: ObservedWriteEffect): void {
    if (group.before !== undefined) group.onReturn = hashFields(this.store)
  }

  /** @param isListedHandle - whether the writes of the returned object are listed */
  settle(evidence: ObservedWriteEffect, hasFailed: boolean, value: unknown, isListedHandle: boolean): void {
    const { group, method } = evidence
    Object.assign(evidence, {
      hasFailed,
      result: keepIfPrimitive(value),
      returnsHandle: !hasFailed && !isListedHandle && value !== this.store && hasAsyncMethods(value),
    })
    if (--this.unsettled > 0 || group.before === undefined) return
    const after = (group.after = hashFields(this.store))
    if ([...(group.onReturn ?? [])].some(([field, hash]) => after.get(field) !== hash))
      this.samplesLeft.set(method, Infinity)
  }

  beforeReplay({ group }: ObservedWriteEffect): void {
    if (this.replayed?.group !== group)
      this.replayed = { group, before: group.after && hashFields(this.store), count: 0 }
  }

  afterReplay(evidence: ObservedWriteEffect, hasFailed: boolean, value: unknown): void {
    const problem = this.findProblem(evidence, hasFailed, value)
    if (problem !== undefined)
      this.file.reportMismatch(
        evidence.method,
        `persist cannot replay ${evidence.method}() after a restart: ${problem}`,
      )
  }

  private findProblem(evidence: ObservedWriteEffect, hasFailed: boolean, value: unknown): string | undefined {
    const { group } = evidence
    if (hasFailed && !evidence.hasFailed)
      return `it threw ${String(value)}. Open the store before you pass it to persist`
    if (evidence.returnsHandle)
      return 'it returns an object whose calls are not recorded. List the methods of the store that this object calls'
    if (evidence.version !== this.version) return undefined
    const remedy =
      group.size > 1
        ? 'Its calls have overlapped, so list only methods that change the data before their first await'
        : 'A write may depend only on its arguments, the store, the clock and random numbers'
    if (hasFailed !== evidence.hasFailed || !Object.is(keepIfPrimitive(value), evidence.result))
      return `it had another result. ${remedy}`
    const field = ++this.replayed!.count === group.size ? this.findOtherField(group) : undefined
    return field && `it left other data in the field "${field}". ${remedy}`
  }

  /** Returns a store field that matched the original execution before these writes were replayed, and differs afterwards. */
  private findOtherField(group: ConcurrentWrites): string | undefined {
    const { before } = this.replayed!
    if (before === undefined) return undefined
    return [...hashFields(this.store)].find(
      ([field, hash]) =>
        before.get(field) === group.before!.get(field) &&
        (group.after!.get(field) ?? hash) !== hash &&
        group.after!.get(field) !== group.before!.get(field) &&
        group.onReturn?.get(field) !== hash,
    )?.[0]
  }
}

const keepIfPrimitive = (value: unknown): unknown => (Object(value) === value ? undefined : value)

export function hashFields(store: object): FieldHashes {
  const hashes = new Map<string, number>()
  for (const field of Object.keys(store)) {
    const value: unknown = Object.getOwnPropertyDescriptor(store, field)!.value
    const hash = isFunction(value) ? undefined : hashData(value)
    if (hash !== undefined) hashes.set(field, hash)
  }
  return hashes
}

/** Hashes plain data, Maps, Sets and Dates. Ignores other instances, such as timers and locks, because they differ after any restart. */
function hashData(root: unknown): number | undefined {
  const queue = [root]
  let hash = 0
  for (const value of queue) {
    const items = listChildValues(value)
    for (const item of items) if (queue.push(item) > MAX_HASHED_VALUES) return undefined
    hash = mix(hash, hashString(String(keepIfPrimitive(value)).slice(-200)) + queue.length)
  }
  return hash
}

function listChildValues(value: unknown): Iterable<unknown> {
  if (!isObjectOrArray(value)) return []
  if (Array.isArray(value) || types.isMap(value) || types.isSet(value)) return value as Iterable<unknown>
  if (types.isDate(value)) return [value.getTime()]
  return isPlainData(value) ? Object.entries(value) : []
}
