import { toEDNString, toKeyword } from 'edn-data'
import type { EDNVal } from 'edn-data/dist/types'
import { stringify } from 'lossless-json'
import { isSet, isUint8Array } from '../../../engine/input/any-realm.js'
import { isWrittenValueMismatch } from '../import/completion-mismatch.js'
import { isTransaction } from '../import/history-event.js'
import { hasResponseValue } from '../import/operation-names.js'
import type { Operation } from '../operation.js'

/** The formats in which a history can be written; see `HistoryReader` for reading them. @public */
export type ExportFormat = 'json' | 'edn'

/** Field names that Jepsen's event format uses itself. Input fields with these names are not exported. */
const RESERVED_FIELDS = new Set(['index', 'time', 'type', 'process', 'output', 'error'])

/**
 * Writes a history in Jepsen's format: one line for each invocation and each completion, in order of time. Among events with equal
 * timestamps, invocations come first, so that concurrent operations stay concurrent.
 *
 * @example
 * ```ts
 * for (const line of historyLines(history, 'edn')) file.write(line + '\n')
 * ```
 * @public
 */
export function* historyLines(history: readonly Operation[], format: ExportFormat): Generator<string> {
  let index = 0
  for (const { at, operation, invoke } of listEventsInOrder(history)) {
    const fields = { index: index++, time: at, ...toEventFields(operation, invoke) }
    // JSON has no sets, and `JSON.stringify` throws for bigints.
    yield format === 'json' ? stringify(fields, replaceSetsWithArrays)! : formatEdn(fields)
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

function replaceSetsWithArrays(_name: string, value: unknown): unknown {
  return isSet(value) ? [...value] : value
}

const expectsResponse = (f: string, asked: unknown): boolean =>
  f === 'txn' ? isTransaction(asked) && asked.some(([step]) => step === 'r') : hasResponseValue(f)

function toEventFields(
  { process, input, outcome, output, completed, isAbandoned, operatorCommand }: Operation<unknown, unknown>,
  invoke: boolean,
): Record<string, unknown> {
  const named = typeof input === 'object' && input !== null && 'f' in input
  const { f, key, value, ...others } = (named ? input : { f: 'call', value: input }) as Record<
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
    ...Object.fromEntries(Object.entries(others).filter(([name]) => !RESERVED_FIELDS.has(name))),
    ...known,
    ...(operatorCommand === f && { operatorCommand }),
  }
}

/** Formats fields as EDN. Names of fields, types and functions are keywords. */
function formatEdn(fields: Record<string, unknown>): string {
  const pairs = Object.entries(fields)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) =>
      name === 'type' || name === 'f'
        ? `:${name} :${String(value)}`
        : `:${name} ${toEDNString(toEdnValue(value))}`,
    )
  return `{${pairs.join(', ')}}`
}

/** Matches the names that are valid keywords. */
const KEYWORD = /^(?![-+.]?\d)[\w.*+!?-]+(?:\/(?![-+.]?\d)[\w.*+!?-]+)?$/

/** Converts a value to EDN. Objects become maps with keywords as keys. Bytes become a hexadecimal string. NaN and the infinities become symbols. */
function toEdnValue(value: unknown): EDNVal {
  if (Array.isArray(value)) return value.map((item) => toEdnValue(item ?? null))
  if (isSet(value)) return new Set([...value].map(toEdnValue))
  if (isUint8Array(value))
    return `0x${Array.from(value, (byte) => byte.toString(16).padStart(2, '0')).join('')}`
  if (typeof value === 'number' && !Number.isFinite(value)) return { sym: String(value) }
  if (typeof value !== 'object' || value === null) return value as EDNVal
  return new Map(
    Object.entries(value)
      .filter(([, part]) => part !== undefined)
      .map(([name, part]) => [KEYWORD.test(name) ? toKeyword(name) : name, toEdnValue(part)]),
  )
}
