import { InputError, formatValue } from '../../../engine/input/index.js'
import type { Operation } from '../../history/operation.js'
import type { Check } from '../check.js'
import { groupByKey } from '../keys.js'
import {
  createCheckerResult,
  type DomainResult,
  createHistoryCheck,
  type HistoryCheckOptions,
  parseNumeric,
  parseCheckOptions,
  type Problem,
} from './history-check.js'
import { checkMeaningsOfKey, checkInRealTime, mergeResults } from './prepare.js'

type FencingOperation = Operation<{ f: string; token?: number | bigint | null }, number | bigint | boolean>

/**
 * Checks fencing tokens (Kleppmann, *Designing Data-Intensive Applications*, chapter 8). The tokens returned by `{ f: 'acquire' }` must be
 * unique, and later tokens must be larger. A write `{ f: 'write', token }` must be rejected (return `false`) if a write with a larger token
 * was already accepted. Writes without a token are ignored. A token is a number, or a string of digits. Each `key` is checked
 * separately.
 *
 * @example
 * ```ts
 * checkFencing(history).verdict
 * ```
 * @public
 */
export function checkFencing(
  history: readonly FencingOperation[],
): DomainResult<'token-reused' | 'token-not-growing' | 'stale-write-accepted'> {
  return checkInRealTime(history, (ordered) =>
    checkMeaningsOfKey(ordered, (some) => mergeResults(groupByKey(some).map(judgeTokens))),
  )
}

function judgeTokens(
  history: readonly FencingOperation[],
): DomainResult<'token-reused' | 'token-not-growing' | 'stale-write-accepted'> {
  const problems: Problem<'token-reused' | 'token-not-growing' | 'stale-write-accepted'>[] = []
  const done = history.filter(({ outcome }) => outcome === 'ok')
  const acquired = done.filter(
    ({ input, output }) => input.f === 'acquire' && parseNumeric(output) !== undefined,
  )
  const owners = new Map<unknown, FencingOperation>()
  for (const operation of acquired) {
    const other = owners.get(String(operation.output))
    if (other)
      problems.push({
        kind: 'token-reused',
        operations: [other, operation],
        description: `token-reused: operations ${other.id} and ${operation.id} were both given token ${operation.output}`,
      })
    else owners.set(String(operation.output), operation)
  }
  forEachTokenRegression(
    acquired,
    ({ output }) => parseNumeric(output)!,
    (before, after) =>
      problems.push({
        kind: 'token-not-growing',
        operations: [before, after],
        description: `token-not-growing: operation ${after.id} was given token ${after.output}, after operation ${before.id} had been given ${before.output}`,
      }),
  )
  const writes = done.filter(
    (operation) => operation.input.f === 'write' && operation.output !== false && hasToken(operation),
  )
  forEachTokenRegression(
    writes,
    ({ input }) => parseNumeric(input.token)!,
    (before, after) =>
      problems.push({
        kind: 'stale-write-accepted',
        operations: [before, after],
        description: `stale-write-accepted: operation ${after.id} wrote with token ${after.input.token}, after operation ${before.id} had written with ${before.input.token}`,
      }),
  )
  return createCheckerResult(problems, acquired.length + writes.length > 0)
}

function hasToken({ id, input: { token } }: FencingOperation): boolean {
  if (token === undefined || token === null) return false
  if (parseNumeric(token) !== undefined) return true
  throw new InputError(`operation ${id}: token`, `${formatValue(token)} is not a number`)
}

/** Calls `report` for each operation with a smaller token than another one that had completed before its invocation. */
function forEachTokenRegression(
  operations: readonly FencingOperation[],
  token: (operation: FencingOperation) => number | bigint,
  report: (before: FencingOperation, after: FencingOperation) => void,
): void {
  const byCompletion = [...operations].sort((a, b) => a.completed! - b.completed!)
  const byInvocation = [...operations].sort((a, b) => a.invoked - b.invoked)
  let c = 0
  let largest: FencingOperation | undefined
  for (const operation of byInvocation) {
    for (; c < byCompletion.length && byCompletion[c].completed! < operation.invoked; c++) {
      if (!largest || token(byCompletion[c]) > token(largest)) largest = byCompletion[c]
    }
    if (largest && token(operation) < token(largest)) report(largest, operation)
  }
}

/**
 * Checks that fencing tokens grow, and that writes with an old token are rejected. Runs `checkFencing` on the clients' `acquire` and
 * `write` operations at the end of each run.
 *
 * @example
 * ```ts
 * import { fencing } from 'seedbed/check'
 * fencing().name // => 'fencing'
 * ```
 * @public
 */
export function fencing(options: HistoryCheckOptions = {}): Check {
  parseCheckOptions('fencing', options)
  return createHistoryCheck(
    {
      name: 'fencing',
      judge: checkFencing as never,
      telling: ['acquire', 'write'],
    },
    options,
  )
}
