import { InputError, formatValue } from '../../../engine/input/index.js'
import { selectDataOperations } from '../operator-commands.js'
import { bisectFirst } from '../../history/bisect.js'
import type { Operation } from '../../history/operation.js'
import type { Check } from '../check.js'
import {
  checkWithHiddenValues,
  sameValue,
  formatHistoryValue,
  valueKey,
  compareNumbers,
  toFieldName,
  toMapKey,
  formatKey,
} from '../values.js'
import {
  assertOperationNames,
  createCheckerResult,
  type DomainResult,
  createHistoryCheck,
  type HistoryCheckOptions,
  parseNumeric,
  parseCheckOptions,
  type Problem,
  findMismatchedTxnResponses,
} from './history-check.js'

type LogProblemKind = 'inconsistent-offset' | 'duplicate' | 'lost' | 'reordered' | 'wrong-answer'

/** An offset is a bigint only beyond 2^53. */
type Offset = number | bigint

type PartitionedLogOperation = Operation<any, unknown>

/** The operations that `checkLogOffsets` knows. */
export const LOG_OPERATION_NAMES: readonly string[] = [
  'send',
  'poll',
  'txn',
  'assign',
  'subscribe',
  'crash',
  'debug-topic-partitions',
]

/**
 * Checks a partitioned log like that of Kafka: `{ f: 'send', key, value }` returns the offset of the entry, and `{ f: 'poll', key }` an array
 * of `[offset, value]`. Each offset has only one value (`inconsistent-offset`). A value has at most as many offsets as it
 * was sent (`duplicate`). Offsets increase within a poll, and from one poll of a process to its next (`reordered`). An acknowledged entry is in
 * every poll that covers its offset (`lost`). Offsets may have gaps. The operations of Jepsen's and Maelstrom's workload for Kafka, which
 * are arrays of such steps, are checked as well. Their responses must repeat these steps (`wrong-answer`).
 *
 * @example
 * ```ts
 * checkLogOffsets(history).verdict
 * ```
 * @public
 */
export function checkLogOffsets(history: readonly PartitionedLogOperation[]): DomainResult<LogProblemKind> {
  return checkWithHiddenValues(() => judgeOffsets(history))
}

function judgeOffsets(history: readonly PartitionedLogOperation[]): DomainResult<LogProblemKind> {
  history = selectDataOperations(history)
  assertOperationNames('log-offsets', history, LOG_OPERATION_NAMES)
  const problems: Problem<LogProblemKind>[] = findMismatchedTxnResponses(history, isMatchingLogStep)
  if (problems.length > 0) return createCheckerResult(problems, true)
  const timesSent = countSends(history)
  const logs = new Map<
    unknown,
    {
      values: Map<Offset, { value: unknown; by: PartitionedLogOperation }>
      offsets: Map<string, Set<Offset>>
      sent: [Offset, SendOrPoll][]
    }
  >()
  const of = (key: string | number) => {
    let log = logs.get(toMapKey(key))
    if (!log) logs.set(toMapKey(key), (log = { values: new Map(), offsets: new Map(), sent: [] }))
    return log
  }
  const note = (key: string | number, offset: Offset, value: unknown, by: PartitionedLogOperation): void => {
    const { values, offsets } = of(key)
    const other = values.get(offset)
    if (!other) values.set(offset, { value, by })
    else if (valueKey(other.value) !== valueKey(value)) {
      problems.push({
        kind: 'inconsistent-offset',
        operations: [other.by, by],
        description: `inconsistent-offset: offset ${offset} of ${formatKey(key)} holds ${formatHistoryValue(other.value)} for operation ${other.by.id}, and ${formatHistoryValue(value)} for operation ${by.id}`,
      })
    }
    const at = offsets.get(valueKey(value)) ?? new Set()
    if (at.has(offset)) return
    offsets.set(valueKey(value), at.add(offset))
    if (at.size > 1 && at.size > (timesSent.get(valueKey([key, value])) ?? 0))
      problems.push({
        kind: 'duplicate',
        operations: [by],
        description: `duplicate: ${formatHistoryValue(value)} is at offsets ${[...at].join(' and ')} of ${formatKey(key)}`,
      })
  }

  const steps = [...history]
    .sort((a, b) => a.invoked - b.invoked || a.id - b.id)
    .map((by) => ({ by, steps: parseLogSteps(by) }))
  for (const step of steps.flatMap(({ steps }) => (steps === 'moved' ? [] : steps))) {
    const { f, key, offset, value, by } = step
    if (f !== 'send' || offset === undefined) continue
    note(key, offset, value, by)
    of(key).sent.push([offset, step])
  }
  for (const { sent } of logs.values()) sent.sort(([a], [b]) => compareNumbers(a, b))
  let polls = 0
  const latest = new Map<unknown, Map<unknown, { offset: Offset; by: PartitionedLogOperation }>>()
  for (const { by, steps: done } of steps) {
    if (done === 'moved') latest.delete(by.process)
    else
      for (const { f, key, entries } of done) {
        if (f !== 'poll') continue
        polls++
        poll(by, key, entries)
      }
  }
  return createCheckerResult(problems, polls > 0)

  function poll(by: PartitionedLogOperation, key: string | number, entries: SendOrPoll['entries']): void {
    const places =
      latest.get(by.process) ?? new Map<unknown, { offset: Offset; by: PartitionedLogOperation }>()
    latest.set(by.process, places)
    for (const [offset, value] of entries) {
      const before = places.get(toMapKey(key))
      if (before && offset <= before.offset) {
        problems.push({
          kind: 'reordered',
          operations: [...new Set([before.by, by])],
          description: `reordered: process ${by.process} polled the message at offset ${offset} of ${formatKey(key)} after ${before.offset}`,
        })
      }
      places.set(toMapKey(key), { offset, by })
      note(key, offset, value, by)
    }
    if (entries.length < 2) return
    const shown = new Set(entries.map(([offset]) => offset))
    const { sent } = of(key)
    for (let i = bisectFirst(sent, ([offset]) => offset > entries[0][0]); i < sent.length; i++) {
      const [offset, send] = sent[i]
      if (offset >= entries[entries.length - 1][0]) break
      if (shown.has(offset)) continue
      problems.push({
        kind: 'lost',
        operations: [send.by, by],
        description: `lost: operation ${send.by.id} put ${formatHistoryValue(send.value)} at offset ${offset} of ${formatKey(key)}, but operation ${by.id} went from ${entries[0][0]} to ${entries[entries.length - 1][0]} without it`,
      })
    }
  }
}

/** Returns how often each value may have been sent to each log. */
function countSends(history: readonly PartitionedLogOperation[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>()
  for (const { input, outcome } of history as readonly Operation<Record<string, unknown>>[]) {
    if (outcome === 'fail') continue
    for (const [f, key, value] of isMicroOperationList(input.value)
      ? input.value.map(([f, key, value]) => [f, toFieldName(key), value])
      : [[input.f, input.key, input.value]]) {
      const name = valueKey([key, value])
      if (f === 'send') counts.set(name, (counts.get(name) ?? 0) + 1)
    }
  }
  return counts
}

/** Returns whether a request's value is a list of Jepsen micro-operations, such as `[["send", key, value], ["poll"]]`. */
function isMicroOperationList(value: unknown): value is readonly unknown[][] {
  return Array.isArray(value) && Array.isArray(value[0])
}

const toOffset = (value: Offset): Offset => (Number.isSafeInteger(Number(value)) ? Number(value) : value)

/** Returns `{ offset }` for the response to a send, or `{}` if the response is not numeric. */
function parseOffset(answer: unknown): Pick<SendOrPoll, 'offset'> {
  const offset = parseNumeric(answer)
  return offset === undefined ? {} : { offset: toOffset(offset) }
}

/** @throws InputError unless a poll's response is an array of `[offset, value]` */
function parsePolledEntries(answer: unknown, { id }: Operation): SendOrPoll['entries'] {
  const isEntry = (entry: unknown): boolean => Array.isArray(entry) && parseNumeric(entry[0]) !== undefined
  if (!Array.isArray(answer) || !answer.every(isEntry))
    throw new InputError(`operation ${id}: output`, `${formatValue(answer)} is not a list of [offset, value]`)
  return (answer as unknown[][]).map(([offset, value]) => [toOffset(parseNumeric(offset)!), value])
}

/**
 * Checks the offsets that clients see in a partitioned log. Runs `checkLogOffsets` on the clients' `send` and `poll` operations at the
 * end of each run.
 *
 * @example
 * ```ts
 * import { logOffsets } from 'seedbed/check'
 * logOffsets().name // => 'log-offsets'
 * ```
 * @public
 */
export function logOffsets(options: HistoryCheckOptions = {}): Check {
  parseCheckOptions('logOffsets', options)
  return createHistoryCheck(
    {
      name: 'log-offsets',
      judge: checkLogOffsets as never,
      known: ['send', 'poll'],
      telling: ['poll'],
      isUsable: (poll) => checkLogOffsets([poll]).verdict !== 'unknown',
    },
    options,
  )
}

/** One access to a Kafka-style log partition: a `send` of one entry, or a `poll` with the entries that it returned. */
interface SendOrPoll {
  readonly f: 'send' | 'poll'
  readonly key: string | number
  /** For a `send`: the value that was appended to the log. */
  readonly value?: unknown
  /** The offset of the sent value; absent if it is unknown. */
  readonly offset?: Offset
  /** The polled entries: pairs of an offset and a value, in order. */
  readonly entries: readonly (readonly [Offset, unknown])[]
  readonly by: Operation
}

/** Operations after which a process may read from an earlier offset again. */
const SEEK_OPERATIONS = new Set(['assign', 'subscribe', 'crash'])

/**
 * Returns the sends and polls of an acknowledged operation. Besides `send` and `poll` of one key, it accepts the step arrays of Jepsen's
 * and Maelstrom's Kafka workload: `[["send", key, value]]` returns `[["send", key, [offset, value]]]`, and `[["poll"]]` returns
 * `[["poll", { key: [[offset, value], …] }]]`.
 *
 * @returns `moved` for an operation that changes the read position of its process
 */
function parseLogSteps(operation: Operation): readonly SendOrPoll[] | 'moved' {
  const { input, output, outcome } = operation as Operation<
    {
      f: string
      key: string | number
      value?: unknown
    },
    unknown
  >
  const { f, key, value } = input
  if (SEEK_OPERATIONS.has(f)) return 'moved'
  if (outcome !== 'ok') return []
  if (isMicroOperationList(value)) {
    const answered = (output ?? value) as readonly unknown[][]
    return answered.flatMap((step) => parseJepsenStep(step, operation))
  }
  if (f === 'send') return [{ f, key, value, ...parseOffset(output), entries: [], by: operation }]
  if (f === 'poll' && Array.isArray(output))
    return [{ f, key, entries: parsePolledEntries(output, operation), by: operation }]
  return []
}

/** Returns whether a micro-operation of a response, such as `["send", key, [offset, value]]`, matches that of the request. */
function isMatchingLogStep(
  [f, key, value]: readonly unknown[],
  [done, first, sent]: readonly unknown[],
): boolean {
  if (done !== f) return false
  if (f === 'poll') return typeof first === 'object'
  return (
    sameValue(first, key) && (sameValue(sent, value) || (Array.isArray(sent) && sameValue(sent[1], value)))
  )
}

function parseJepsenStep([f, ...given]: readonly unknown[], by: Operation): SendOrPoll[] {
  if (f === 'send') {
    const [key, sent] = given as [string | number, unknown]
    // If the offset of a send is unknown, Jepsen records the bare value instead of `[offset, value]`.
    if (!Array.isArray(sent)) return [{ f, key: toFieldName(key), value: sent, entries: [], by }]
    const [offset, value] = sent as [unknown, unknown]
    return [{ f, key: toFieldName(key), value, ...parseOffset(offset), entries: [], by }]
  }
  if (f !== 'poll' || typeof given[0] !== 'object' || given[0] === null) return []
  return Object.entries(given[0] as Record<string, SendOrPoll['entries']>).map(
    ([key, entries]): SendOrPoll => ({
      f,
      key,
      entries: parsePolledEntries(entries, by),
      by,
    }),
  )
}
