import type { Operation } from '../../history/operation.js'
import type { Check } from '../check.js'
import { isCollection, showValue, structureKey } from '../values.js'
import {
  domainResult,
  type DomainResult,
  hasOutput,
  historyCheck,
  type HistoryCheckOptions,
  type Problem,
} from './history-check.js'

/** The results for the elements of a set. @public */
export interface SetFullResult extends DomainResult<'lost' | 'stale' | 'unexpected'> {
  /** Elements whose addition was acknowledged, without any later read that could show them. */
  readonly neverRead: readonly unknown[]
  /** Elements that are missing in some read although they were in the set before, and that appear again later. */
  readonly stale: readonly unknown[]
}

type SetOperation = Operation<{ f: string; value?: unknown }, Iterable<unknown>>

/**
 * Follows each element of a set through all reads. When an element is known (its addition was acknowledged, or a read has shown it), every
 * read invoked later must contain it. It is *lost* if it is missing in such a read and in all reads invoked after that. It is *stale* if it
 * appears again. Additions are `{ f: 'add', value }`, reads `{ f: 'read' }`, answered a list.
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
  { linearizable = false }: { linearizable?: boolean } = {},
): SetFullResult {
  const problems: Problem<'lost' | 'stale' | 'unexpected'>[] = []
  const reads = history.filter(
    ({ input, outcome, output }) => input.f === 'read' && outcome === 'ok' && output !== undefined,
  )
  reads.sort((a, b) => a.invoked - b.invoked)
  const contents = reads.map(({ id, output }) => {
    if (!isCollection(output))
      throw new TypeError(`operation ${id} read ${showValue(output)}; expected a list of all elements`)
    return new Map([...output].map((value) => [structureKey(value), value]))
  })
  const additions = new Map<string, SetOperation>()
  for (const operation of history)
    if (operation.input.f === 'add') additions.set(structureKey(operation.input.value), operation)

  const known = new Map<string, number>()
  const learn = (key: string, at: number) => known.set(key, Math.min(known.get(key) ?? Infinity, at))
  for (const [key, { outcome, completed }] of additions) if (outcome === 'ok') learn(key, completed!)
  reads.forEach((read, r) => {
    for (const [key, value] of contents[r]) {
      learn(key, read.completed!)
      const addition = additions.get(key)
      if (addition && addition.outcome !== 'fail' && addition.invoked <= read.completed!) continue
      problems.push({
        kind: 'unexpected',
        operations: [read],
        description: `unexpected: operation ${read.id} read ${showValue(value)}, ${addition?.outcome === 'fail' ? `whose addition by operation ${addition.id} had failed` : 'which was never added'}`,
      })
    }
  })

  const neverRead: unknown[] = []
  const stale: unknown[] = []
  for (const [key, since] of known) {
    const addition = additions.get(key)
    if (!addition) continue
    const { value } = addition.input
    let missing: SetOperation | undefined
    let returned = false
    let judged = false
    reads.forEach((read, r) => {
      if (read.invoked <= since) return
      judged = true
      if (!contents[r].has(key)) missing ??= read
      // A read that is concurrent with the one that missed the element may have taken effect before it.
      else if (missing && read.completed! > missing.invoked) returned = true
    })
    if (!judged && !contents.some((content) => content.has(key))) neverRead.push(value)
    if (!missing) continue
    const absent: SetOperation = missing
    if (returned) {
      stale.push(value)
      if (!linearizable) continue
    }
    const kind = returned ? 'stale' : 'lost'
    problems.push({
      kind,
      operations: [addition, absent],
      description: `${kind}: ${showValue(value)} was in the set at ${since}, but operation ${absent.id}, invoked at ${absent.invoked}, did not show it${returned ? '; a later one did' : ', nor did any later one'}`,
    })
  }
  return { ...domainResult(problems, reads.length > 0), neverRead, stale }
}

/**
 * Checks that elements stay in a set after they were added. This is `checkSetFull` for a scenario, with its operations `add` and `read`,
 * and its option `linearizable`.
 *
 * @example
 * ```ts
 * import { setFull } from 'seedbed/check'
 * setFull().name // => 'set-full'
 * ```
 * @public
 */
export function setFull(options: HistoryCheckOptions & { readonly linearizable?: boolean } = {}): Check {
  return historyCheck(
    {
      name: 'set-full',
      judge: (history) => checkSetFull(history as never, options),
      known: ['add', 'read'],
      telling: ['read'],
      isUsable: hasOutput,
    },
    options,
  )
}

type QueueOperation = Operation<{ f: string; value?: unknown }, unknown>

/**
 * Judges a queue without regard to its order: each enqueued element must be dequeued exactly once. An element is *lost* if its enqueue was
 * acknowledged and it was never dequeued, so the history must end by draining the queue. It is *duplicated* if it was dequeued more often
 * than it was enqueued, and *unexpected* if it was never enqueued. Operations are `{ f: 'enqueue', value }`, `{ f: 'dequeue' }`, answered
 * an element or `null`, and `{ f: 'drain' }`, answered a list.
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
  interface Element {
    readonly value: unknown
    readonly attempts: QueueOperation[]
    acknowledged: number
    readonly taken: QueueOperation[]
  }
  const elements = new Map<string, Element>()
  const of = (value: unknown): Element => {
    const key = structureKey(value)
    let element = elements.get(key)
    if (!element) elements.set(key, (element = { value, attempts: [], acknowledged: 0, taken: [] }))
    return element
  }
  // A dequeue with unknown outcome may have removed an element.
  let unknownTakes = 0
  for (const operation of history) {
    const { input, output, outcome } = operation
    if (outcome === 'fail') continue
    if (input.f === 'enqueue') {
      const element = of(input.value)
      element.attempts.push(operation)
      if (outcome === 'ok') element.acknowledged++
    } else if (outcome !== 'ok') unknownTakes++
    else if (input.f === 'drain') {
      if (!isCollection(output))
        throw new TypeError(
          `operation ${operation.id} drained ${showValue(output)}; expected a list of elements`,
        )
      for (const value of output) of(value).taken.push(operation)
    } else if (output !== null && output !== undefined) of(output).taken.push(operation)
  }
  const problems: Problem<'lost' | 'duplicated' | 'unexpected'>[] = []
  const missing: Problem<'lost'>[] = []
  for (const { value, attempts, acknowledged, taken } of elements.values()) {
    const operations = [...attempts, ...taken]
    if (attempts.length === 0)
      problems.push({
        kind: 'unexpected',
        operations,
        description: `unexpected: ${showValue(value)} came out, but was never put in`,
      })
    else if (taken.length > attempts.length) {
      problems.push({
        kind: 'duplicated',
        operations,
        description: `duplicated: ${showValue(value)} came out ${taken.length} times and was put in ${attempts.length === 1 ? 'once' : `${attempts.length} times`}`,
      })
    } else if (taken.length < acknowledged)
      missing.push({
        kind: 'lost',
        operations,
        description: `lost: ${showValue(value)} was put in, and never came out`,
      })
  }
  if (missing.length > unknownTakes) problems.push(...missing)
  return domainResult(problems, elements.size > 0)
}

/**
 * Checks that each element of a queue is dequeued exactly once. This is `checkTotalQueue` for a scenario, with its operations `enqueue`,
 * `dequeue` and `drain`. A run has to end by draining the queue.
 *
 * @example
 * ```ts
 * import { totalQueue } from 'seedbed/check'
 * totalQueue().name // => 'total-queue'
 * ```
 * @public
 */
export function totalQueue(options: HistoryCheckOptions = {}): Check {
  return historyCheck(
    {
      name: 'total-queue',
      judge: checkTotalQueue as never,
      known: ['enqueue', 'dequeue', 'drain'],
      telling: ['enqueue', 'dequeue', 'drain'],
    },
    options,
  )
}

/**
 * Judges a generator of identifiers: no two acknowledged operations may return the same one. Every operation of the history counts as a
 * request for an identifier.
 *
 * @example
 * ```ts
 * checkUniqueIds(history).verdict
 * ```
 * @public
 */
export function checkUniqueIds(history: readonly Operation[]): DomainResult<'duplicate'> {
  const seen = new Map<string, Operation>()
  const problems: Problem<'duplicate'>[] = []
  for (const operation of history) {
    if (operation.outcome !== 'ok' || operation.output === undefined) continue
    const key = structureKey(operation.output)
    const other = seen.get(key)
    if (!other) seen.set(key, operation)
    else
      problems.push({
        kind: 'duplicate',
        operations: [other, operation],
        description: `duplicate: operations ${other.id} and ${operation.id} were both answered ${showValue(operation.output)}`,
      })
  }
  return domainResult(problems, seen.size > 0)
}

/**
 * Checks that no two clients get the same identifier. This is `checkUniqueIds` for a scenario. Use `view` to exclude other operations.
 *
 * @example
 * ```ts
 * import { uniqueIds } from 'seedbed/check'
 * uniqueIds().name // => 'unique-ids'
 * ```
 * @public
 */
export function uniqueIds(options: HistoryCheckOptions = {}): Check {
  return historyCheck({ name: 'unique-ids', isUsable: hasOutput, judge: checkUniqueIds }, options)
}
