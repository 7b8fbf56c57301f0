import type { Operation } from '../../history/operation.js'
import { isTransactionStepArray } from '../response-steps.js'
import { type Check, type CheckResult, PASS, sometimes } from '../check.js'
import { checkKeepingId } from '../released-wording.js'
import { checkListAppend } from './list-append.js'
import { type ConsistencyLevel, meaningOf } from './anomaly.js'
import { parseLevelOption, type TransactionOptions, type TransactionResult } from './result.js'
import { checkRwRegister } from './rw-register.js'
import { isEmptyTransaction, type Step, TransactionError, type TransactionInput } from './transaction.js'
import { isDataOperation } from '../../history/command-marks.js'

type TransactionHistory = readonly Operation<TransactionInput, readonly Step[]>[]

/**
 * Checks that transactions with appends to lists respect an isolation level. Runs `checkListAppend` on the clients' operations at the
 * end of each run. Clients must send `{ f: 'txn', value: steps }`.
 *
 * @throws InputError for an unknown option or level
 * @example
 * ```ts
 * import { listAppend } from 'seedbed/check'
 * listAppend({ level: 'snapshot-isolation' }).name // => 'snapshot-isolation'
 * ```
 * @public
 */
export function listAppend(options: TransactionOptions = {}): Check {
  return createTransactionCheck(checkListAppend, parseLevelOption('listAppend', options))
}

/**
 * Checks that transactions on registers respect an isolation level. Runs `checkRwRegister` on the clients' operations at the end of each
 * run. Clients must send `{ f: 'txn', value: steps }`.
 *
 * @throws InputError for an unknown option or level
 * @example
 * ```ts
 * import { rwRegister } from 'seedbed/check'
 * rwRegister().name // => 'strict-serializable'
 * ```
 * @public
 */
export function rwRegister(options: TransactionOptions = {}): Check {
  return createTransactionCheck(checkRwRegister, parseLevelOption('rwRegister', options))
}

function createTransactionCheck(
  judge: (history: TransactionHistory, options: TransactionOptions) => TransactionResult,
  level: ConsistencyLevel,
): Check {
  return {
    name: level,
    needsClients: true,
    reaches: [
      sometimes(`an answer that ${level} can judge`, () => ({
        end: ({ history }) =>
          (history as TransactionHistory).some(
            (operation) =>
              operation.outcome === 'ok' && isDataOperation(operation) && !isEmptyTransaction(operation),
          ),
      })),
    ],
    monitor: () => ({
      end({ history }): CheckResult {
        const transactions = (history as TransactionHistory).filter(isDataOperation)
        // A run with only empty transactions passes. If all seeds are like that, the test still fails, by the coverage goal in `reaches`.
        if (transactions.every(isEmptyTransaction)) return PASS
        try {
          const check = (): TransactionResult => judge(transactions.map(fillEmptyReads), { level })
          return toCheckResult(...checkKeepingId(check, (result) => result.anomalies))
        } catch (error) {
          if (!(error instanceof TransactionError)) throw error
          return { verdict: 'fail', message: `the history cannot be judged: ${error.message}` }
        }
      },
    }),
  }
}

/**
 * Replaces read values of `undefined` with `null`. From a simulated client it means "not found", but the checker would skip it as
 * unknown.
 */
function fillEmptyReads(operation: TransactionHistory[number]): TransactionHistory[number] {
  const { output } = operation
  const foundNothing = (step: Step): boolean => step[0] === 'r' && step.length > 2 && step[2] === undefined
  if (!isTransactionStepArray(output) || !output.some(foundNothing)) return operation
  return {
    ...operation,
    output: output.map((step): Step => (foundNothing(step) ? ['r', step[1], null] : step)),
  }
}

function toCheckResult(
  { verdict, level, anomalies, missing = '' }: TransactionResult,
  details: unknown,
): CheckResult {
  if (verdict === 'ok') return PASS
  if (verdict === 'unknown') return { verdict: 'undecided', reason: `whether ${level} holds: ${missing}` }
  const [{ kind, description }] = anomalies
  return { verdict: 'fail', message: `${meaningOf(kind)}: ${description}`, details, finding: kind }
}
