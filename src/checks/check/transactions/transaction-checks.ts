import type { Operation } from '../../history/operation.js'
import { areSteps } from '../answered-steps.js'
import { type Check, type CheckResult, PASS, sometimes } from '../check.js'
import { checkListAppend } from './list-append.js'
import { type ConsistencyLevel, meaningOf } from './anomaly.js'
import { levelOf, type TransactionOptions, type TransactionResult } from './result.js'
import { checkRwRegister } from './rw-register.js'
import { isEmpty, type Step, TransactionError, type TransactionInput } from './transaction.js'

type History = readonly Operation<TransactionInput, readonly Step[]>[]

/**
 * Checks that transactions with appends to lists respect an isolation level. This is `checkListAppend` for a scenario whose clients send
 * `{ f: 'txn', value: steps }`.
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
  return transactionCheck(checkListAppend, levelOf('listAppend', options))
}

/**
 * Checks that transactions on registers respect an isolation level. This is `checkRwRegister` for a scenario whose clients send `{ f:
 * 'txn', value: steps }`.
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
  return transactionCheck(checkRwRegister, levelOf('rwRegister', options))
}

function transactionCheck(
  judge: (history: History, options: TransactionOptions) => TransactionResult,
  level: ConsistencyLevel,
): Check {
  return {
    name: level,
    needsClients: true,
    reaches: [
      sometimes(`an answer that ${level} can judge`, () => ({
        end: ({ history }) =>
          (history as History).some((operation) => operation.outcome === 'ok' && !isEmpty(operation)),
      })),
    ],
    monitor: () => ({
      end({ history }): CheckResult {
        // If every run has only empty transactions, the coverage goal in `reaches` fails the campaign.
        if ((history as History).every(isEmpty)) return PASS
        try {
          return checkResultOf(judge((history as History).map(withEmptyReads), { level }))
        } catch (error) {
          if (!(error instanceof TransactionError)) throw error
          return { verdict: 'fail', message: `the history cannot be judged: ${error.message}` }
        }
      },
    }),
  }
}

/** Replaces `undefined` in reads with `null`. A client in a run that reads `undefined` has found nothing, and its response is not unknown. */
function withEmptyReads(operation: History[number]): History[number] {
  const { output } = operation
  const foundNothing = (step: Step): boolean => step[0] === 'r' && step.length > 2 && step[2] === undefined
  if (!areSteps(output) || !output.some(foundNothing)) return operation
  return {
    ...operation,
    output: output.map((step): Step => (foundNothing(step) ? ['r', step[1], null] : step)),
  }
}

function checkResultOf({ verdict, level, anomalies, missing = '' }: TransactionResult): CheckResult {
  if (verdict === 'ok') return PASS
  if (verdict === 'unknown') return { verdict: 'undecided', reason: `whether ${level} holds: ${missing}` }
  const [{ kind, description }] = anomalies
  return { verdict: 'fail', message: `${meaningOf(kind)}: ${description}`, details: anomalies }
}
