import { toEDNString, toKeyword } from 'edn-data'
import type { EDNVal } from 'edn-data/dist/types'
import { stringify } from 'lossless-json'
import { isError, isObjectPrototype, isSet, isUint8Array } from '../../../engine/input/any-realm.js'
import { formatValue, InputError, isObject } from '../../../engine/input/index.js'
import { isWrittenValueMismatch } from '../import/completion-mismatch.js'
import { isTransaction } from '../import/history-event.js'
import { MAX_NESTING_DEPTH } from '../import/nesting.js'
import { hasResponseValue } from '../import/operation-names.js'
import type { Operation } from '../operation.js'
import { sameValue } from '../same-value.js'

/** The formats in which a history can be written; see `HistoryReader` for reading them. @public */
export type ExportFormat = 'json' | 'edn'

/** Field names that Jepsen's event format uses itself. */
const RESERVED_FIELDS = new Set(['index', 'time', 'type', 'process', 'output', 'error', 'abandoned'])

/**
 * Writes a history in Jepsen's format: one line for each invocation and each completion, in order of time. Among events with equal
 * timestamps, invocations come first, so that concurrent operations stay concurrent. Bytes become a hexadecimal string.
 *
 * @throws InputError for a value that the format cannot hold, such as a Map or a date, or NaN in JSON
 * @example
 * ```ts
 * for (const line of historyLines(history, 'edn')) file.write(line + '\n')
 * ```
 * @public
 */
export function* historyLines(history: readonly Operation[], format: ExportFormat): Generator<string> {
  let index = 0
  for (const { at, operation, invoke } of listEventsInOrder(history)) {
    const fields = {
      index: index++,
      time: at,
      ...toEventFields(toWritable(operation, invoke, format), invoke),
    }
    // `JSON.stringify` throws for bigints.
    yield format === 'json' ? stringify(fields)! : formatEdn(fields)
  }
}

export interface OperationEvent {
  readonly operation: Operation
  readonly invoke: boolean
  readonly at: number
  /** The order of events at the same time: invocations first, completions last, except that the events of one process keep their order. */
  order: number
}

/** Returns the invocations and completions of a history in order of time. */
export function listEventsInOrder(history: readonly Operation[]): OperationEvent[] {
  return listEvents(history).sort(
    (a, b) => a.at - b.at || a.order - b.order || a.operation.id - b.operation.id,
  )
}

function listEvents(history: readonly Operation[]): OperationEvent[] {
  const latest = new Map<string | number, { completion: OperationEvent; step: number }>()
  return history.flatMap((operation) => {
    const { process, outcome, invoked, completed } = operation
    const before = latest.get(process)
    let step = 0
    if (before?.completion.at === invoked) {
      before.completion.order = before.step
      step = before.step + 1
    }
    const invocation = { operation, invoke: true, at: invoked, order: step }
    // An operation with an unknown outcome may have no time of completion. Its `info` then follows the invocation immediately, because the
    // process may start another operation.
    const at = completed ?? (outcome === 'info' ? invoked : undefined)
    if (outcome === undefined || at === undefined) return [invocation]
    const completion = { operation, invoke: false, at, order: Infinity }
    latest.set(process, { completion, step: at === invoked ? step + 1 : 1 })
    return [invocation, completion]
  })
}

/** Returns an operation whose values the format can hold. The reason for an error affects no verdict, so it may become a string. */
function toWritable(
  operation: Operation<unknown, unknown>,
  invoke: boolean,
  format: ExportFormat,
): Operation {
  const { id, input, outcome, output } = operation
  const convert = (value: unknown, path: string): unknown =>
    toWritableValue(value, `operation ${id}: ${path}`, format, 0)
  const reserved = hasName(input) ? Object.keys(input).find((name) => RESERVED_FIELDS.has(name)) : undefined
  if (reserved !== undefined)
    throw new InputError(
      `operation ${id}: input.${reserved}`,
      'history files use this field themselves. Rename it',
    )
  const writable = { ...operation, input: convert(input, 'input') }
  if (invoke) return writable
  try {
    // The checkers of sets accept a read of an array.
    return {
      ...writable,
      output: convert(format === 'json' && isSet(output) ? [...output] : output, 'output'),
    }
  } catch (error) {
    if (outcome === 'ok') throw error
    return { ...writable, output: isError(output) ? output.message : formatValue(output) }
  }
}

const hasName = (input: unknown): input is object =>
  typeof input === 'object' && input !== null && 'f' in input

/** Returns a value as plain data. @throws InputError if the file could not tell it from a different value */
function toWritableValue(value: unknown, path: string, format: ExportFormat, depth: number): unknown {
  const convert = (part: unknown, step: string): unknown =>
    toWritableValue(part, path + step, format, depth + 1)
  if (isUint8Array(value))
    return `0x${Array.from(value, (byte) => byte.toString(16).padStart(2, '0')).join('')}`
  if (isWritableLeaf(value, format)) return value
  if (typeof value === 'object' && depth < MAX_NESTING_DEPTH) {
    // The read of a transaction has found nothing if its value is undefined.
    if (isStep(value)) return value.map((item, i) => convert(item ?? null, `[${i}]`))
    if (Array.isArray(value) && !value.includes(undefined))
      return value.map((item, i) => convert(item, `[${i}]`))
    if (isSet(value) && format === 'edn' && !value.has(undefined))
      return new Set([...value].map((item) => convert(item, '[]')))
    if (hasOnlyFields(value!))
      return Object.fromEntries(
        Object.entries(value!).map(([name, part]) => [name, convert(part, `.${name}`)]),
      )
  }
  const expected = `a value that ${format.toUpperCase()} can hold (${WRITABLE[format]})`
  throw new InputError(path, `${path} must be ${expected}, but got ${describeUnwritable(value)}.`, '')
}

/** The JSON of such a value would hide what is wrong with it. */
function describeUnwritable(value: unknown): string {
  if ((Array.isArray(value) || isSet(value)) && [...value].includes(undefined))
    return 'a collection that contains undefined'
  return isObject(value) && !hasOnlyFields(value)
    ? `an instance of ${value.constructor.name}`
    : formatValue(value)
}

const WRITABLE: Record<ExportFormat, string> = {
  json: 'null, a boolean, a finite number, a string, bytes, an array or an object',
  edn: 'null, a boolean, a number, a string, bytes, an array, a Set or an object',
}

const isStep = (value: unknown): value is unknown[] =>
  Array.isArray(value) && value.length === 3 && typeof value[0] === 'string' && value[1] !== undefined

function isWritableLeaf(value: unknown, format: ExportFormat): boolean {
  if (typeof value === 'number') return format === 'edn' || Number.isFinite(value)
  // Only a large integer is read as a bigint.
  if (typeof value === 'bigint') return !Number.isSafeInteger(Number(value))
  return value === null || ['undefined', 'string', 'boolean'].includes(typeof value)
}

/** Returns whether the enumerable fields of an object are all that checkers compare. */
function hasOnlyFields(value: object): boolean {
  if (isObjectPrototype(Object.getPrototypeOf(value))) return true
  try {
    return sameValue(value, { ...value })
  } catch {
    return false
  }
}

const expectsResponse = (f: string, asked: unknown): boolean =>
  f === 'txn' ? isTransaction(asked) && asked.some(([step]) => step === 'r') : hasResponseValue(f)

function toEventFields(
  { process, input, outcome, output, completed, isAbandoned, operatorCommand }: Operation<unknown, unknown>,
  invoke: boolean,
): Record<string, unknown> {
  const { f, key, value, ...others } = (hasName(input) ? input : { f: 'call', value: input }) as Record<
    string,
    unknown
  >
  const cas = f === 'cas'
  const asked = cas ? [others.from, others.to] : (value ?? null)
  const answered = !invoke && outcome === 'ok' && output !== undefined
  // The response normally goes into `value`. It goes into `output` instead for a compare-and-set, whose `value` holds `[from, to]`, and
  // for a write whose response an importer would mistake for a different written value.
  const isApart = cas || (answered && isWrittenValueMismatch(String(f), asked, output))
  const isEmpty = !invoke && outcome === 'ok' && !answered && expectsResponse(String(f), asked)
  const known = {
    type: invoke ? 'invoke' : outcome,
    process,
    f,
    ...(key !== undefined && { key }),
    // The request would be read as the response.
    ...(!isEmpty && { value: answered && !isApart ? output : asked }),
    ...(!invoke && isApart && (answered || output === false) && { output }),
    ...(!invoke && outcome !== 'ok' && output !== undefined && output !== false && { error: output }),
    ...(!invoke && outcome === 'info' && (isAbandoned || completed === undefined) && { abandoned: true }),
  }
  if (cas || !invoke) return known
  return {
    ...others,
    ...known,
    ...(operatorCommand === f && { operatorCommand }),
  }
}

/** Formats fields as EDN. Names of fields, types and functions are keywords. */
function formatEdn(fields: Record<string, unknown>): string {
  const pairs = Object.entries(fields)
    .filter(([, value]) => value !== undefined)
    .map(
      ([name, value]) =>
        `${toEDNString(toEdnName(name))} ${toEDNString(name === 'type' || name === 'f' ? toEdnName(String(value)) : toEdnValue(value))}`,
    )
  return `{${pairs.join(', ')}}`
}

/** Matches the names that are valid keywords. */
const KEYWORD = /^(?![-+.]?\d)[\w.*+!?-]+(?:\/(?![-+.]?\d)[\w.*+!?-]+)?$/

const toEdnName = (name: string): EDNVal => (KEYWORD.test(name) ? toKeyword(name) : name)

/** Converts a value to EDN. Objects become maps with keywords as keys. NaN and the infinities become symbols. */
function toEdnValue(value: unknown): EDNVal {
  if (Array.isArray(value)) return value.map((item) => toEdnValue(item ?? null))
  if (isSet(value)) return new Set([...value].map(toEdnValue))
  if (typeof value === 'number' && !Number.isFinite(value)) return { sym: String(value) }
  if (typeof value !== 'object' || value === null) return value as EDNVal
  return new Map(
    Object.entries(value)
      .filter(([, part]) => part !== undefined)
      .map(([name, part]) => [toEdnName(name), toEdnValue(part)]),
  )
}
