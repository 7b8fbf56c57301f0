import { type Check, type CheckResult, type NodeView, PASS, type RunView, sometimes } from '../check.js'
import { wrapDataCallback } from '../return-values.js'
import { tryOrFalse } from '../check-coverage.js'
import { formatAsJson, formatHistoryValue, valueKey } from '../values.js'
import { invalidValue } from '../../../engine/input/index.js'
import { ANY_VALUE_OPTION, parseOptions } from '../../../engine/input/parse-options.js'
import type { Operation } from '../../history/operation.js'
import { createCheckerResult, createHistoryCheck, type Problem } from './history-check.js'
import { DefinitionSite } from '../definition-site.js'

/**
 * Checks that no two records in these files have the same key, on any disk. A record counts from the moment in which it is written, and
 * no longer when a crash has lost it.
 *
 * @param files - the name of the file on the nodes' disks, or several
 * @param key - returns the key that must be unique; undefined for a record that does not count
 *
 * @example
 * ```ts
 * import { run, scenario } from 'seedbed'
 * import { recordedOnce } from 'seedbed/check'
 * const eager = (env) => ({ start: () => env.disk.append('charges', { order: 'o-1' }) })
 * const once = recordedOnce('charges', ({ order }) => order)
 * const shop = scenario({ name: 'shop', servers: { count: 2, process: eager }, duration: 100, checks: [once] })
 * const { violations } = await run(shop, { seed: 1 })
 * violations[0].message // => '"o-1" was recorded twice in "charges": by n1 at 0 ms, and by n2 at 0 ms'
 * ```
 * @public
 */
export function recordedOnce<R = any>(files: string | readonly string[], key: (record: R) => unknown): Check {
  const origin = new DefinitionSite(key)
  key = wrapDataCallback(key, EXPECTED_KEY_TEXT)
  const all = [files].flat()
  return {
    name: `${all.join('-or-')}-recorded-once`,
    origin,
    reaches: [
      sometimes(`a record in ${all.join(' or ')}`, () => ({
        wrote: (node) => all.some((file) => hasRecordWithKey(node.readDisk<R>(file), key)),
      })),
    ],
    monitor(run) {
      const records = new RecordKeyIndex<R>(all, key, run)
      return {
        wrote: (node) => records.look(node, node.up),
        end({ faults }) {
          // While the node is down, its last record may be a torn one whose write never completed.
          const torn = (faults['torn-write']?.injected ?? 0) > 0 ? 1 : 0
          for (const node of run.nodes) {
            const message = node.up ? undefined : records.look(node, true, torn)
            if (message !== undefined) return { verdict: 'fail', message }
          }
          return PASS
        },
      }
    },
  }
}

const EXPECTED_KEY_TEXT = 'a key, or undefined to leave it out'

/** Returns whether the user's `key` callback returns a key for any record. If it never does, the check passes vacuously. */
const hasRecordWithKey = <R>(records: readonly R[], key: (record: R) => unknown): boolean =>
  tryOrFalse(() => records.some((record) => key(record) !== undefined))

interface RecordLocation {
  readonly node: string
  readonly file: string
  /** The time at which the key was first seen in this file, ms. */
  readonly at: number
}

/** How far one file on a node's disk has been scanned for duplicate keys, so that the next scan reads only new records. */
interface ScannedFile {
  length: number
  last: unknown
  /** The keys of the records scanned so far. */
  keys: string[]
  /** The time at which each key was first seen, ms. It preserves these times while the file is rescanned from its start. */
  readonly earlier: Map<string, number>
}

/** Tracks which node and file holds each record key, to detect a key that is written to disk twice. */
class RecordKeyIndex<R> {
  private readonly held = new Map<string, RecordLocation>()
  private readonly places = new Map<string, ScannedFile>()

  constructor(
    private readonly files: readonly string[],
    private readonly key: (record: R) => unknown,
    private readonly run: RunView,
  ) {}

  /**
   * Reads the new records on a node's disk, or all records if some were removed.
   *
   * @param isReadable - false if the node is down and its disk may contain a partial record; its records then do not count
   * @param left - the number of records to ignore at the end
   * @returns the violation message if a key is recorded twice
   */
  look(node: NodeView, isReadable: boolean, left = 0): string | undefined {
    for (const file of this.files) {
      const twice = this.checkFile(file, node, isReadable, left)
      if (twice !== undefined) return twice
    }
    return undefined
  }

  private checkFile(file: string, node: NodeView, isReadable: boolean, left: number): string | undefined {
    const place = this.placeOf(`${file} ${node.id}`)
    if (!isReadable) return void this.forget(place)
    const records = node.readDisk<R>(file)
    const length = Math.max(0, records.length - left)
    if (length < place.length || (place.length > 0 && records[place.length - 1] !== place.last))
      this.forget(place)
    for (; place.length < length; place.length++) {
      const found = this.key(records[place.length])
      if (found === undefined) continue
      const same = valueKey(found)
      const at = place.earlier.get(same) ?? this.run.now()
      const first = this.held.get(same)
      if (first !== undefined)
        return describeKey(found, (key) =>
          first.file === file
            ? `${key} was recorded twice in "${file}": by ${first.node} at ${first.at} ms, and by ${node.id} at ${at} ms`
            : `${key} was recorded in "${first.file}" by ${first.node} at ${first.at} ms, and in "${file}" by ${node.id} at ${at} ms`,
        )
      this.held.set(same, { node: node.id, file, at })
      place.keys.push(same)
    }
    place.last = records[length - 1]
    place.earlier.clear()
    return undefined
  }

  private placeOf(name: string): ScannedFile {
    let place = this.places.get(name)
    if (place === undefined)
      this.places.set(name, (place = { length: 0, last: undefined, keys: [], earlier: new Map() }))
    return place
  }

  private forget(place: ScannedFile): void {
    for (const key of place.keys) {
      place.earlier.set(key, this.held.get(key)!.at)
      this.held.delete(key)
    }
    place.length = 0
    place.keys = []
  }
}

/** Options of `leadsToRecord`. @public */
export interface LeadsToRecordOptions<R = any> {
  /** Returns the key that related records share; undefined for a record that does not count. */
  readonly key: (record: R) => unknown
  /** The time limit, counted from the end of the faults and their effects, ms. */
  readonly within: number
}

/**
 * Checks that records in one file eventually lead to others: for each key in this file there is a record with the same key in one of the
 * other files, on any disk. For example, an order that was charged must eventually be confirmed or refunded. If new records keep coming,
 * those from the second half of the allowed time are not checked.
 *
 * @param from - the name of the file whose records require others
 * @param to - the name of the file with the required records, or several names
 * @throws InputError for a missing option or an invalid value
 *
 * @example
 * ```ts
 * import { run, scenario } from 'seedbed'
 * import { leadsToRecord } from 'seedbed/check'
 * const forgetful = (env) => ({ start: () => env.disk.append('charged', { order: 'o-1' }) })
 * const settled = leadsToRecord('charged', ['confirmed', 'refunded'], { key: ({ order }) => order, within: 500 })
 * const shop = scenario({ name: 'shop', servers: { count: 1, process: forgetful }, duration: 100, checks: [settled] })
 * const { violations } = await run(shop, { seed: 1 })
 * violations[0].message // => '"o-1" is in "charged", but 500 ms after faults had ended it was not in "confirmed" or "refunded"'
 * ```
 * @public
 */
export function leadsToRecord<R = any>(
  from: string,
  to: string | readonly string[],
  options: LeadsToRecordOptions<R>,
): Check {
  parseOptions('leadsToRecord', options, { key: ANY_VALUE_OPTION, within: ANY_VALUE_OPTION })
  const { within } = options
  if (typeof options.key !== 'function')
    throw invalidValue('leadsToRecord.key', "a function that returns a record's key", options.key)
  const key = wrapDataCallback(options.key, EXPECTED_KEY_TEXT)
  if (!(within > 0 && within < Infinity))
    throw invalidValue('leadsToRecord.within', 'a positive number of milliseconds', within)
  const targets = [to].flat()
  const name = `${from}-leads-to-${targets.join('-or-')}`
  return {
    name,
    fairPhase: within,
    origin: new DefinitionSite(options.key),
    reaches: [
      sometimes(`a record in ${from}`, () => ({
        wrote: (node) => hasRecordWithKey(node.readDisk<R>(from), (record) => key(record) ?? undefined),
      })),
    ],
    monitor(run) {
      const missingNow = (): unknown[] => findMissingKeys(run, from, targets, key)
      /** The keys that still lacked a record in the target files halfway through the time limit. Newer keys cannot fail the check. */
      let halfway: ReadonlySet<string> | undefined
      /** The same keys at the first event after that time. Needed because `waits` is not called while another check waits. */
      let fallback: ReadonlySet<string> | undefined
      const isPastHalfway = (): boolean =>
        run.fairPhase !== undefined && run.now() >= run.fairPhase.from + within / 2
      let halfwayAt = Infinity
      return {
        changed() {
          if (isPastHalfway()) fallback ??= halfway ?? new Set(missingNow().map(valueKey))
        },
        waits: () => {
          const keys = missingNow()
          if (halfway === undefined && isPastHalfway()) {
            halfway = new Set(keys.map(valueKey))
            halfwayAt = run.now()
          }
          return keys.length > 0
        },
        end({ recovery }) {
          const due = halfway !== undefined && run.now() >= halfwayAt + within / 2 ? halfway : fallback
          const first = missingNow().find((one) => due?.has(valueKey(one)) ?? true)
          if (first === undefined) return PASS
          const where = `in ${targets.map((file) => `"${file}"`).join(' or ')}`
          const what = `${formatHistoryValue(first)} is in "${from}"`
          const open = (why: string): CheckResult => ({
            verdict: 'undecided',
            reason: `${name}: ${what} and not ${where}, and ${why}`,
          })
          if (recovery === undefined) return open('the run had no recovery phase')
          if (recovery.core.length === 0) return open('a server that is needed was gone for good')
          return {
            verdict: 'fail',
            message: describeKey(
              first,
              (text) =>
                `${text} is in "${from}", but ${within} ms after faults had ended it was not ${where}`,
            ),
          }
        },
      }
    },
  }
}

/** Returns the record keys that occur in the file `from` on some node, but in none of the `targets` files on any node. */
function findMissingKeys<R>(
  run: RunView,
  from: string,
  targets: readonly string[],
  key: (record: R) => unknown,
): unknown[] {
  const keys = (node: NodeView, file: string): unknown[] =>
    node
      .readDisk<R>(file)
      .map(key)
      .filter((found) => found !== undefined && found !== null)
  const kept = new Set(run.nodes.flatMap((node) => targets.flatMap((file) => keys(node, file).map(valueKey))))
  return run.nodes.flatMap((node) => keys(node, from)).filter((found) => !kept.has(valueKey(found)))
}

/**
 * Checks that an event happens at most once for each key: no two notes of a kind have the same key. Processes record notes with
 * `env.note(kind, data)`. A crash between an effect and its note hides the effect. Use `recordedOnce` for records on disks.
 *
 * @param kind - the kind of note
 * @param key - returns the key that must be unique, from the data of a note; undefined for a note that does not count
 *
 * @example
 * ```ts
 * import { run, scenario } from 'seedbed'
 * import { atMostOnce } from 'seedbed/check'
 * const eager = (env) => ({ start: () => env.note('charged', { order: 'o-1' }) })
 * const once = atMostOnce('charged', ({ order }) => order)
 * const shop = scenario({ name: 'shop', servers: { count: 2, process: eager }, duration: 100, checks: [once] })
 * const { violations } = await run(shop, { seed: 1 })
 * violations[0].message // => 'charged was noted twice for "o-1": by n1 at 0 ms, and by n2 at 0 ms'
 * ```
 * @public
 */
export function atMostOnce<D = any>(kind: string, key: (data: D) => unknown): Check {
  const origin = new DefinitionSite(key)
  key = wrapDataCallback(key, EXPECTED_KEY_TEXT)
  return {
    name: `${kind}-at-most-once`,
    origin,
    reaches: [
      sometimes(`a note of the kind ${kind}`, () => ({
        kinds: [kind],
        noted: (_node, _kind, data: D) => hasRecordWithKey([data], key),
      })),
    ],
    monitor: (run) => {
      const before = new Map<string, string>()
      return {
        kinds: [kind],
        noted({ id }, _kind, data: D) {
          const found = key(data)
          if (found === undefined) return undefined
          const same = valueKey(found)
          const first = before.get(same)
          const now = `${id} at ${run.now()} ms`
          if (first === undefined) before.set(same, now)
          return (
            first &&
            describeKey(found, (text) => `${kind} was noted twice for ${text}: by ${first}, and by ${now}`)
          )
        },
      }
    },
  }
}

/**
 * Does the same as `atMostOnce` for the responses to clients: no two operations that ended as `ok` have the same key. An example of a
 * violation is a seat that two customers have booked. HTTP responses with a status of 400 or above do not count.
 *
 * @param name - the name of the check, in kebab case
 * @param key - returns the key that must be unique; undefined for an operation that does not count
 *
 * @example
 * ```ts
 * import { atMostOnceAnswered } from 'seedbed/check'
 * const booked = atMostOnceAnswered('one-booking-a-seat', ({ input, output }) => (output === 'booked' ? input.seat : undefined))
 * booked.name // => 'one-booking-a-seat'
 * ```
 * @public
 */
export function atMostOnceAnswered(name: string, key: (operation: Operation) => unknown): Check {
  const asks = key
  key = wrapDataCallback(key, EXPECTED_KEY_TEXT)
  const judge = (history: readonly Operation[]) => {
    const before = new Map<string, Operation>()
    const problems: Problem<'twice'>[] = []
    for (const operation of history) {
      const found = operation.outcome === 'ok' ? key(operation) : undefined
      if (found === undefined) continue
      const same = valueKey(found)
      const first = before.get(same)
      if (first === undefined) before.set(same, operation)
      else
        problems.push({
          kind: 'twice',
          operations: [first, operation],
          description: `${formatHistoryValue(found)} was returned twice: ${first.process} received it at ${first.completed} ms, and ${operation.process} at ${operation.completed} ms`,
        })
    }
    return createCheckerResult(problems, before.size > 0)
  }
  return createHistoryCheck(
    { name, judge, asks, isUsable: (operation) => hasRecordWithKey([operation], key) },
    {},
  )
}

/** Returns a message about a key. Its first sentence is the id of an accepted failure, so a key that JSON cannot show gets a second one. */
function describeKey(key: unknown, describe: (text: string) => string): string {
  const [json, exact] = [formatAsJson(key), formatHistoryValue(key)]
  return json === exact ? describe(json) : `${describe(json)}. JSON cannot show this key: it is ${exact}`
}
