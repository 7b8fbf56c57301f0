/** Counts operations by kind, because one kind that never succeeds hardly changes the overall success rate. */
import { findLabel, MESSAGE_TYPE_FIELDS } from '../../engine/kernel/label.js'
import type { Operation } from '../../checks/history/index.js'
import { formatHistoryValue } from '../../checks/check/values.js'
import { truncate } from '../../engine/input/index.js'
import type { Plan } from './plan.js'

/** The numbers of operations of one kind, and of their successes. */
export interface RequestCounts {
  all: number
  ok: number
  /** The operations that began before the faults ended. */
  duringFaults: number
  /** The operations that succeeded before the faults ended. */
  okDuringFaults: number
  /** The operations that ended before the first fault. */
  beforeFaults: number
  okBeforeFaults: number
}

/** Values by name; null if there are so many names that they are data. */
type Table<T> = Readonly<Record<string, T>> | null

export interface KindCounts extends Readonly<RequestCounts> {
  /** The counts by field and value of each `Trait`. Only a sample of the seeds has them. */
  readonly traits?: Table<Table<RequestCounts>>
  /** The commonest errors, in descending order. Only runs in which most operations of this kind fail count them. */
  readonly errors?: readonly ErrorCount[]
}

/** An error, and the number of operations that ended with it. Errors that differ only in digits count as one. */
type ErrorCount = readonly [text: string, count: number]

/** The counts for each kind of operation, such as `get`. */
export type RequestKindCounts = Readonly<Record<string, KindCounts>>

/** The kind of all operations whose input has no field that names a kind. */
export const UNNAMED_KIND = 'operations'

/** The only kind of a campaign whose inputs have too many names. */
export const ALL_KINDS = 'all operations'

const REQUEST_KIND_FIELDS = ['f', ...MESSAGE_TYPE_FIELDS]
/** A request field with more distinct values than this is treated as data, not as an operation kind. */
const MAX_REQUEST_KINDS = 20
const MAX_TRAIT_FIELDS = 50
const MAX_TRAIT_LENGTH = 64
const MAX_ERRORS = 5
const MAX_ERROR_LENGTH = 200

/** A part of a request that may name its kind, such as `['action', '"cancel"']`. */
type Trait = readonly [field: string, value: string]

/**
 * Returns the strings of a request. Their digits become `*`, because they number keys and ids. Without a usual field for the kind, such as
 * `f`, the name of the first field, booleans and small integers count too.
 */
export function listTraits(input: unknown): Trait[] {
  const isUnnamed = findLabel(input, REQUEST_KIND_FIELDS) === undefined
  const traits: Trait[] = []
  const visit = (value: unknown, field: string, depth: number): void => {
    if (typeof value === 'string') {
      if (value.length <= MAX_TRAIT_LENGTH) traits.push([field, `"${maskDigits(value)}"`])
    } else if (isEnumValue(value)) {
      if (isUnnamed) traits.push([field, String(value)])
    } else if (typeof value === 'object' && value !== null && depth < 3 && !ArrayBuffer.isView(value)) {
      const entries = Object.entries(value).slice(0, Array.isArray(value) ? 2 : MAX_REQUEST_KINDS)
      const names = entries.map(([name]) => (Array.isArray(value) ? name : maskDigits(name)))
      for (const [i, name] of names.entries())
        visit(entries[i][1], depth === 0 ? name : `${field}.${name}`, depth + 1)
      if (isUnnamed && depth === 0) traits.push(['the first field', names[0] ?? ''])
    }
  }
  visit(input, 'the value', 0)
  return traits
}

const maskDigits = (text: string): string => text.replace(/\d+/g, '*')

const isEnumValue = (value: unknown): value is boolean | number =>
  typeof value === 'boolean' ||
  (typeof value === 'number' && value >= 0 && value < MAX_REQUEST_KINDS && value % 1 === 0)

const createCounts = (): RequestCounts => ({
  all: 0,
  ok: 0,
  duringFaults: 0,
  okDuringFaults: 0,
  beforeFaults: 0,
  okBeforeFaults: 0,
})

/**
 * Counts the operations of a run by kind. It omits the failed requests of a story, which may assert that a request blocks or is rejected,
 * and the operations that a violation has interrupted.
 */
export function countRequestKinds({
  history,
  plan,
  seed,
  verdict,
  faultsEnded = 0,
}: {
  readonly history: readonly Operation[]
  readonly plan: Plan
  readonly seed: number
  readonly verdict?: string
  readonly faultsEnded?: number
}): RequestKindCounts | undefined {
  const { storyEnd = -1 } = plan
  let firstFault = Infinity
  for (const fault of plan.faults)
    if (fault.fault !== 'setting')
      firstFault = Math.min(firstFault, 'at' in fault && typeof fault.at === 'number' ? fault.at : 0)
  const count = (counts: RequestCounts, { outcome, invoked, completed = Infinity }: Operation): void => {
    const ok = Number(outcome === 'ok')
    counts.all++
    counts.ok += ok
    // A run without faults counts for neither.
    if (invoked < faultsEnded && firstFault < Infinity) counts.duringFaults++
    if (completed <= faultsEnded && firstFault < Infinity) counts.okDuringFaults += ok
    if (completed > firstFault) return
    counts.beforeFaults++
    counts.okBeforeFaults += ok
  }
  const countsTraits = seed < 20 || seed % 7 === 0
  const kinds = new Map<string, CountsOfRun>()
  const failed = new Map<CountsOfRun, Operation[]>()
  for (const operation of history) {
    if (operation.outcome !== 'ok' && operation.invoked <= storyEnd) continue
    if (operation.outcome === undefined && verdict === 'fail') continue
    const kind = findLabel(operation.input, REQUEST_KIND_FIELDS) ?? UNNAMED_KIND
    let counts = kinds.get(kind)
    if (counts === undefined) kinds.set(kind, (counts = createCounts()))
    count(counts, operation)
    if (operation.outcome !== 'ok')
      (failed.get(counts) ?? failed.set(counts, []).get(counts)!).push(operation)
    if (!countsTraits) continue
    const traits = (counts.traits ??= createRecord())
    for (const [field, value] of listTraits(operation.input))
      count(((traits[field] ??= createRecord())[value] ??= createCounts()), operation)
  }
  for (const [counts, operations] of failed)
    if (operations.length > counts.ok)
      counts.errors = mergeErrors(operations.map((one) => [describeError(one), 1]))
  return kinds.size === 0 ? undefined : Object.fromEntries(kinds)
}

interface CountsOfRun extends RequestCounts {
  traits?: Record<string, Record<string, RequestCounts>>
  errors?: readonly ErrorCount[]
}

function describeError({ outcome, output }: Operation): string {
  if (outcome === undefined) return 'no response until the end of the run'
  const text = typeof output === 'string' ? output.split('\n', 1)[0] : formatHistoryValue(output)
  return output === undefined || output === null
    ? `"${outcome}" without a reason`
    : truncate(text, MAX_ERROR_LENGTH)
}

/** Adds up the counts of similar errors, and returns the commonest ones. */
export function mergeErrors(errors: readonly ErrorCount[]): ErrorCount[] {
  const sums = new Map<string, ErrorCount>()
  for (const [text, count] of errors) {
    const [first, sum] = sums.get(maskDigits(text)) ?? [text, 0]
    sums.set(maskDigits(text), [first, sum + count])
  }
  return [...sums.values()].sort(([, a], [, b]) => b - a).slice(0, MAX_ERRORS)
}

/** A request may have a field such as `constructor`. */
const createRecord = <T>(): Record<string, T> => Object.create(null) as Record<string, T>

/** Adds the counts of a run to those of a campaign. If there are too many kinds, they are merged into `ALL_KINDS`. */
export function addRequestKinds(sum: RequestKindCounts = {}, more: RequestKindCounts): RequestKindCounts {
  const kinds = ALL_KINDS in sum ? null : addTables(sum, more, MAX_REQUEST_KINDS, addKinds)
  return (
    kinds ?? { [ALL_KINDS]: [...Object.values(sum), ...Object.values(more)].reduce(addKinds, undefined)! }
  )
}

function addKinds(sum: KindCounts | undefined, more: KindCounts): KindCounts {
  const traits =
    more.traits === undefined
      ? sum?.traits
      : addTables(sum?.traits, more.traits, MAX_TRAIT_FIELDS, (values, other) =>
          addTables(values, other, MAX_REQUEST_KINDS, addCounts),
        )
  const errors = more.errors ? mergeErrors([...(sum?.errors ?? []), ...more.errors]) : sum?.errors
  return { ...addCounts(sum, more), ...(traits !== undefined && { traits }), ...(errors && { errors }) }
}

function addCounts(sum: RequestCounts | undefined, more: RequestCounts): RequestCounts {
  const total = createCounts()
  for (const field of Object.keys(total) as (keyof RequestCounts)[])
    total[field] = (sum?.[field] ?? 0) + more[field]
  return total
}

function addTables<T>(
  sum: Table<T> | undefined,
  more: Table<T>,
  limit: number,
  add: (sum: T | undefined, more: T) => T,
): Table<T> {
  if (sum === null || more === null) return null
  const total = new Map(Object.entries(sum ?? {}))
  for (const [name, value] of Object.entries(more)) total.set(name, add(total.get(name), value))
  return total.size > limit ? null : Object.fromEntries(total)
}
