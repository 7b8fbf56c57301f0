import { selectDataOperations } from '../operator-commands.js'
import { parseOptions, BOOLEAN_OPTION } from '../../../engine/input/parse-options.js'
import type { Operation } from '../../history/operation.js'
import type { Check } from '../check.js'
import { getKey, groupByKey } from '../keys.js'
import {
  checkWithHiddenValues,
  isCollection,
  formatHistoryValue,
  valueKey,
  mentionFailedWrite,
} from '../values.js'
import {
  assertOperationNames,
  createCheckerResult,
  type DomainResult,
  hasOutput,
  createHistoryCheck,
  type HistoryCheckOptions,
  parseCheckOptions,
  type Problem,
} from './history-check.js'
import {
  checkMeaningsOfKey,
  checkInRealTime,
  fillEmptyResponses,
  mergeResults,
  splitByKey,
} from './prepare.js'

/** The result of {@link checkSetFull}. @public */
export interface SetFullResult extends DomainResult<'lost' | 'stale' | 'unexpected'> {
  /** Elements that could not be verified: they were added successfully, but the set was never read afterwards. */
  readonly neverRead: readonly unknown[]
  /** Elements that are missing in some read although they were in the set before, and that appear again later. */
  readonly stale: readonly unknown[]
}

type SetOperation = Operation<{ f: string; value?: unknown }, Iterable<unknown>>

/**
 * Follows each element of a set through all reads. When an element is known (its addition was acknowledged, or a read has shown it), every
 * read invoked later must contain it. It is *lost* if it is missing in such a read and in all reads invoked at that time or later. It
 * is *stale* if it is missing in such a read, but not lost. It is *unexpected* if a read shows it before any addition that may have taken
 * effect. An element may be added several times. Additions are `{ f: 'add', value }`. Reads are `{ f: 'read' }`, and return an array.
 *
 * @param options.linearizable whether stale elements are a violation (default false: only lost ones are)
 * @example
 * ```ts
 * checkSetFull(history, { linearizable: true }).verdict
 * ```
 * @public
 */
export function checkSetFull(
  history: readonly SetOperation[],
  options: { linearizable?: boolean } = {},
): SetFullResult {
  parseOptions('checkSetFull', options, { linearizable: BOOLEAN_OPTION })
  return checkInRealTime(history, (ordered, recorded) => {
    const starts = new Map(ordered.map(({ id }, i) => [id, recorded[i].invoked]))
    assertOperationNames('set-full', ordered, ['add', 'read'])
    return checkMeaningsOfKey(fillEmptyResponses(ordered, 'read', []), (some) => {
      const results = splitByKey(some).map((ofSet) => judgeSet(ofSet, options, starts))
      return {
        ...mergeResults(results),
        neverRead: results.flatMap(({ neverRead }) => neverRead),
        stale: results.flatMap(({ stale }) => stale),
      }
    })
  })
}

/** @param starts - the recorded time of each invocation, by id. Of reads that begin at the same time, none is the last */
function judgeSet(
  history: readonly SetOperation[],
  options: { linearizable?: boolean },
  starts: ReadonlyMap<number, number>,
): SetFullResult {
  const problems: Problem<'lost' | 'stale' | 'unexpected'>[] = []
  const reads = history.filter(({ input, outcome }) => input.f === 'read' && outcome === 'ok')
  reads.sort((a, b) => a.invoked - b.invoked)
  const contents = reads.map(({ id, output }) => {
    if (!isCollection(output))
      throw new TypeError(
        `operation ${id} read ${formatHistoryValue(output)}; expected a list of all elements`,
      )
    return new Map([...output].map((value) => [valueKey(value), value]))
  })
  const known = new Map<string, number>()
  const learn = (key: string, at: number) => known.set(key, Math.min(known.get(key) ?? Infinity, at))
  /** For each element of the set, the earliest `add` operation that did not fail. If all failed, one of the failed ones. */
  const additions = new Map<string, SetOperation>()
  const earliest = ({ outcome, invoked }: SetOperation): number => (outcome === 'fail' ? Infinity : invoked)
  for (const operation of history) {
    if (operation.input.f !== 'add') continue
    const key = valueKey(operation.input.value)
    const other = additions.get(key)
    if (!other || earliest(operation) < earliest(other)) additions.set(key, operation)
    if (operation.outcome === 'ok') learn(key, operation.completed!)
  }
  reads.forEach((read, r) => {
    for (const [key, value] of contents[r]) {
      learn(key, read.completed!)
      const addition = additions.get(key)
      if (addition && earliest(addition) <= read.completed!) continue
      problems.push({
        kind: 'unexpected',
        operations: [read],
        description: `unexpected: operation ${read.id} read ${formatHistoryValue(value)}, ${addition?.outcome === 'fail' ? `whose addition by operation ${addition.id} had failed` : 'which was never added'}`,
      })
    }
  })

  const neverRead: unknown[] = []
  const stale: unknown[] = []
  for (const [key, since] of known) {
    const addition = additions.get(key)
    if (!addition) continue
    const { value } = addition.input
    const shownLast =
      starts.get(reads[contents.findLastIndex((content) => content.has(key))]?.id) ?? -Infinity
    const missing = reads.filter((read, r) => read.invoked > since && !contents[r].has(key))
    if (missing.length === 0 && shownLast === -Infinity) neverRead.push(value)
    if (missing.length === 0) continue
    const lost = missing.find(({ id }) => starts.get(id)! > shownLast)
    const absent = lost ?? missing[0]
    const returned = lost === undefined
    if (returned) stale.push(value)
    if (returned && !options.linearizable) continue
    const kind = returned ? 'stale' : 'lost'
    problems.push({
      kind,
      operations: [addition, absent],
      description: `${kind}: ${formatHistoryValue(value)} was in the set at ${since}, but operation ${absent.id}, invoked at ${absent.invoked}, did not show it${returned ? '; a later one did' : ', nor did any later one'}`,
    })
  }
  // A read checks an element if it shows it, or begins after it is known.
  return { ...createCheckerResult(problems, known.size > neverRead.length), neverRead, stale }
}

/**
 * Checks that elements stay in a set after they were added. Runs `checkSetFull` on the clients' `add` and `read` operations at the end
 * of each run. With `linearizable`, an element that is missing only temporarily is a violation too.
 *
 * @example
 * ```ts
 * import { setFull } from 'seedbed/check'
 * setFull().name // => 'set-full'
 * ```
 * @public
 */
export function setFull(options: HistoryCheckOptions & { readonly linearizable?: boolean } = {}): Check {
  const own = parseCheckOptions('setFull', options, { linearizable: BOOLEAN_OPTION })
  return createHistoryCheck(
    {
      name: 'set-full',
      judge: (history) => checkSetFull(history as never, own),
      telling: ['read'],
    },
    options,
  )
}

type QueueOperation = Operation<{ f: string; value?: unknown }, unknown>

/**
 * Checks a queue without regard to its order: each enqueued element must be dequeued exactly once. An element is *lost* if its enqueue was
 * acknowledged and it was never dequeued, so the history must end by draining the queue. It is *duplicated* if it was dequeued more often
 * than it was enqueued, and *unexpected* if it was never enqueued. Operations are `{ f: 'enqueue', value }`, `{ f: 'dequeue' }`, which returns
 * an element or `null`, and `{ f: 'drain' }`, which returns an array. A dequeue with unknown outcome may have removed one element. If more are
 * missing after a drain with unknown outcome, the verdict is `unknown`.
 *
 * @example
 * ```ts
 * checkTotalQueue(history).verdict
 * ```
 * @public
 */
export function checkTotalQueue(
  history: readonly QueueOperation[],
): DomainResult<'lost' | 'duplicated' | 'unexpected'> {
  history = selectDataOperations(history, { timed: false })
  assertOperationNames('total-queue', history, ['enqueue', 'dequeue', 'drain'])
  const filled = fillEmptyResponses(history, 'drain', [])
  return checkMeaningsOfKey(filled, (some) =>
    checkWithHiddenValues(() => mergeResults(splitByKey(some).map(judgeQueue))),
  )
}

function judgeQueue(history: readonly QueueOperation[]): DomainResult<'lost' | 'duplicated' | 'unexpected'> {
  interface Element {
    readonly value: unknown
    readonly attempts: QueueOperation[]
    acknowledged: number
    readonly taken: QueueOperation[]
  }
  const elements = new Map<string, Element>()
  const of = (value: unknown): Element => {
    const key = valueKey(value)
    let element = elements.get(key)
    if (!element) elements.set(key, (element = { value, attempts: [], acknowledged: 0, taken: [] }))
    return element
  }
  const unanswered: QueueOperation[] = []
  const failed = new Map<string, QueueOperation>()
  for (const operation of history) {
    const { input, output, outcome } = operation
    if (outcome === 'fail' && input.f === 'enqueue') failed.set(valueKey(input.value), operation)
    if (outcome === 'fail') continue
    if (input.f === 'enqueue') {
      const element = of(input.value)
      element.attempts.push(operation)
      if (outcome === 'ok') element.acknowledged++
    } else if (outcome !== 'ok') unanswered.push(operation)
    else if (input.f === 'drain') {
      if (!isCollection(output))
        throw new TypeError(
          `operation ${operation.id} drained ${formatHistoryValue(output)}; expected a list of elements`,
        )
      for (const value of output) of(value).taken.push(operation)
    } else if (output !== null && output !== undefined) of(output).taken.push(operation)
  }
  const problems: Problem<'lost' | 'duplicated' | 'unexpected'>[] = []
  const missing: Problem<'lost'>[] = []
  let missingCopies = 0
  for (const { value, attempts, acknowledged, taken } of elements.values()) {
    const operations = [...attempts, ...taken]
    missingCopies += Math.max(0, acknowledged - taken.length)
    if (attempts.length === 0)
      problems.push({
        kind: 'unexpected',
        operations,
        description: `unexpected: ${formatHistoryValue(value)} was dequeued without ever being enqueued${mentionFailedWrite(failed.get(valueKey(value)))}`,
      })
    else if (taken.length > attempts.length) {
      problems.push({
        kind: 'duplicated',
        operations,
        description: `duplicated: ${formatHistoryValue(value)} was dequeued ${taken.length} times after being enqueued ${attempts.length === 1 ? 'once' : `${attempts.length} times`}`,
      })
    } else if (taken.length < acknowledged)
      missing.push({
        kind: 'lost',
        operations,
        description: `lost: ${formatHistoryValue(value)} ${taken.length === 0 ? 'was enqueued successfully but never dequeued' : `was enqueued successfully ${acknowledged} times, but only ${taken.length} of them were dequeued`}`,
      })
  }
  const drain = unanswered.find(({ input }) => input.f === 'drain')
  const observed = [...elements.values()].some(({ taken }) => taken.length > 0)
  if (missingCopies <= unanswered.filter(({ input }) => input.f === 'dequeue').length)
    return createCheckerResult(problems, observed)
  if (drain === undefined) return createCheckerResult([...problems, ...missing], true)
  const undecided = `elements are missing, but operation ${drain.id}, a drain without a response, may have taken them`
  return createCheckerResult(problems, true, undecided)
}

/**
 * Checks that each element of a queue is dequeued exactly once. Runs `checkTotalQueue` on the clients' `enqueue`, `dequeue` and `drain`
 * operations at the end of each run. A run has to end by draining the queue.
 *
 * @example
 * ```ts
 * import { totalQueue } from 'seedbed/check'
 * totalQueue().name // => 'total-queue'
 * ```
 * @public
 */
export function totalQueue(options: HistoryCheckOptions = {}): Check {
  parseCheckOptions('totalQueue', options)
  return createHistoryCheck(
    {
      name: 'total-queue',
      judge: checkTotalQueue as never,
      telling: ['enqueue', 'dequeue', 'drain'],
    },
    options,
  )
}

/**
 * Checks a generator of identifiers: no two acknowledged operations may return the same one. Every operation of the history counts as a
 * request for an identifier. If only operations with different keys get the same one, the verdict is `unknown`.
 *
 * @example
 * ```ts
 * checkUniqueIds(history).verdict
 * ```
 * @public
 */
export function checkUniqueIds(history: readonly Operation[]): DomainResult<'duplicate'> {
  history = selectDataOperations(history, { timed: false })
  const getName = ({ input }: Operation): unknown => (input as { f?: unknown } | null | undefined)?.f
  const answered = history.filter(({ outcome }) => outcome === 'ok')
  const generating = new Set(answered.filter(({ output }) => output !== undefined).map(getName))
  const requests = answered.filter((operation) => generating.has(getName(operation)))
  return checkWithHiddenValues(() => {
    const result = judgeIds(requests)
    if (result.verdict !== 'violation' || requests.every((one) => getKey(one) === undefined)) return result
    const { problems } = mergeResults(groupByKey(requests).map(judgeIds))
    const undecided = `${result.problems[0].description}, but their keys differ. Remove the keys if they share one generator, or else check each key separately`
    return createCheckerResult(problems, true, undecided)
  })
}

function judgeIds(history: readonly Operation[]): DomainResult<'duplicate'> {
  const seen = new Map<string, Operation>()
  const problems: Problem<'duplicate'>[] = []
  for (const operation of history) {
    const key = valueKey(operation.output ?? null)
    const other = seen.get(key)
    if (!other) seen.set(key, operation)
    else
      problems.push({
        kind: 'duplicate',
        operations: [other, operation],
        description: `duplicate: operations ${other.id} and ${operation.id} both returned the same id, ${formatHistoryValue(operation.output)}`,
      })
  }
  return createCheckerResult(problems, seen.size > 1)
}

/**
 * Checks that no two clients get the same identifier. Runs `checkUniqueIds` on the clients' operations at the end of each run. To
 * exclude an operation that requests no identifier, return undefined for it from the `view` option.
 *
 * @example
 * ```ts
 * import { uniqueIds } from 'seedbed/check'
 * uniqueIds().name // => 'unique-ids'
 * ```
 * @public
 */
export function uniqueIds(options: HistoryCheckOptions = {}): Check {
  parseCheckOptions('uniqueIds', options)
  return createHistoryCheck({ name: 'unique-ids', isUsable: hasOutput, judge: checkUniqueIds }, options)
}
