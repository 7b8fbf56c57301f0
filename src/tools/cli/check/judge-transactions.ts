import {
  checkListAppend,
  checkRwRegister,
  meaningOf,
  TransactionError,
  verifyTransactions,
  type Anomaly,
  type ConsistencyLevel,
  type Step,
  type Transaction,
  type TransactionInput,
  type TransactionModel,
  type TransactionResult,
} from 'seedbed/check'
import type { Operation } from 'seedbed/history'
import { InputError, formatValue } from '../../../engine/input/index.js'
import { wrapWords } from '../output/table.js'
import { getElapsedMs, type HistoryChecker, type HistoryResult } from './judged.js'

const checkers = {
  'list-append': { check: checkListAppend, writes: 'append' },
  'rw-register': { check: checkRwRegister, writes: 'w' },
}

/** The models whose operations are transactions. */
export const transactionModels: readonly string[] = Object.keys(checkers)

/** Returns a function that checks a history of transactions against a consistency level. */
export function createTransactionChecker(
  name: string,
  level: ConsistencyLevel,
  verify: boolean,
): HistoryChecker {
  const model = name as TransactionModel
  const { check, writes } = checkers[model]
  return (source, history, { completionsOnly }) => {
    const getLine: LineGetter = ({ invoked, completed }) => (completionsOnly ? completed! : invoked)
    assertTransactions(history, writes, source, getLine)
    const recorded = history as readonly Operation<TransactionInput, readonly Step[]>[]
    const begun = performance.now()
    const result = runWithErrorLocation(source, getLine, () => check(recorded, { level }))
    const ms = getElapsedMs(begun)
    const wrong = verify ? verifyTransactions(recorded, model, result) : undefined
    if (wrong !== undefined)
      throw new InputError(source, `internal error in seedbed: the certificate does not verify: ${wrong}`)
    const { verdict, transactions, strongest, broken, undecided } = result
    const kinds = groupAnomalies(result.anomalies)
    const story =
      verdict === 'ok'
        ? describeMissingCertificate(source, result, verify)
        : describeResult(source, result, kinds)
    const [first] = kinds.filter(({ anomaly }) => verdict === 'violation' && anomaly.transactions.length > 0)
    return {
      operations: transactions,
      verdict,
      ms,
      algorithm: 'cycles',
      counterexample:
        verdict !== 'violation'
          ? null
          : {
              partition: null,
              operations: first?.anomaly.transactions.map(({ operation }) => operation) ?? [],
              summary: first?.anomaly.description ?? `${level} does not hold`,
            },
      ...(verify && { verified: isCertified(result) ? true : null }),
      more: {
        level,
        strongest,
        broken,
        anomalies: kinds.map(anomalyToJson),
        undecided,
        ...(result.missing !== undefined && { missing: result.missing }),
        ...(verify && { certified: result.certificate()?.level ?? null }),
      },
      ...(story && { story }),
    }
  }
}

/** Returns whether the verdict has a certificate: anomalies, or an order of the transactions for this level or a stronger one. */
function isCertified(result: TransactionResult): boolean {
  if (result.verdict !== 'ok') return result.verdict === 'violation'
  return result.certificate()?.shows.includes(result.level) ?? false
}

/** Returns the note that a verdict could not be verified, because there is no order of the transactions that proves it. */
function describeMissingCertificate(
  source: string,
  result: TransactionResult,
  verify: boolean,
): HistoryResult['story'] {
  if (!verify || isCertified(result)) return undefined
  const why = 'no anomaly was found, but there is no order of the transactions that proves the level'
  return { heading: `${source} · ${result.level} is not certified`, lines: wrapWords(why.split(' '), 100) }
}

interface AnomalyGroup {
  /** The first anomaly of this kind. */
  readonly anomaly: Anomaly
  readonly times: number
}

function groupAnomalies(anomalies: readonly Anomaly[]): AnomalyGroup[] {
  const kinds = new Map<string, AnomalyGroup>()
  for (const anomaly of anomalies) {
    const known = kinds.get(anomaly.kind)
    kinds.set(anomaly.kind, { anomaly: known?.anomaly ?? anomaly, times: (known?.times ?? 0) + 1 })
  }
  return [...kinds.values()]
}

function anomalyToJson({ anomaly, times }: AnomalyGroup): object {
  const { kind, description, transactions, cycle, key, values } = anomaly
  return {
    kind,
    meaning: meaningOf(kind),
    times,
    description,
    transactions: transactions.map(({ index, operation }) => ({ index, line: operation.invoked })),
    key,
    values,
    cycle: cycle?.map(({ kind: how, from, to, reason, evidence }) => ({
      kind: how,
      from: from.index,
      to: to.index,
      reason,
      ...(evidence && {
        evidence: {
          ...evidence,
          shownBy: evidence.shownBy?.index,
          order: evidence.order?.map((step) => ({
            kind: step.kind,
            from: step.from.index,
            to: step.to.index,
          })),
        },
      }),
    })),
  }
}

function describeResult(
  source: string,
  { verdict, level, strongest, certain, missing = '' }: TransactionResult,
  kinds: readonly AnomalyGroup[],
): HistoryResult['story'] {
  const uncertain = strongest.filter((name) => !certain.includes(name))
  const levelLines = [
    certain.length === 0 ? 'no level holds for certain' : `levels that still hold: ${certain.join(', ')}`,
    ...(uncertain.length === 0 ? [] : [`neither proved nor violated: ${uncertain.join(', ')}`]),
  ]
  const found = kinds.flatMap(({ anomaly, times }) => ['', ...describeAnomaly(anomaly, times)])
  if (verdict === 'unknown')
    return {
      heading: `${source} · unknown whether ${level}`,
      lines: [...wrapWords(missing.split(' '), 100), levelLines[0], ...found],
    }
  return {
    heading: `${source} · not ${level}`,
    lines: [...(strongest.length === 0 ? ['no level holds'] : levelLines), ...found],
  }
}

/** Describes an anomaly and lists the transactions that the description mentions. */
function describeAnomaly(anomaly: Anomaly, times: number): string[] {
  const { kind, description } = anomaly
  const countText = times === 1 ? '' : ` (the first of ${times})`
  const named = listInvolvedTransactions(anomaly).map(({ operation, steps }) => {
    const words = steps
      .map(
        ([f, key, value]) => `${f} ${typeof key === 'string' ? key : formatValue(key)} ${formatValue(value)}`,
      )
      .join(', ')
    return `  T${operation.id}, line ${operation.invoked}: ${words}`
  })
  const more =
    named.length > MAX_LISTED_TRANSACTIONS ? [`  and ${named.length - MAX_LISTED_TRANSACTIONS} more`] : []
  return [
    `${meaningOf(kind)}:`,
    ...wrapWords(`${description}${countText}`.split(' '), 100),
    ...named.slice(0, MAX_LISTED_TRANSACTIONS),
    ...more,
  ]
}

const MAX_LISTED_TRANSACTIONS = 12

/** Returns the transactions of an anomaly and of its explanation. */
function listInvolvedTransactions({ transactions, shownBy, cycle = [] }: Anomaly): Transaction[] {
  const others = cycle.flatMap(({ evidence }) => [
    ...(evidence?.order ?? []).flatMap(({ from, to }) => [from, to]),
    ...(evidence?.order && evidence.shownBy ? [evidence.shownBy] : []),
  ])
  return [...new Set([...transactions, ...(shownBy ? [shownBy] : []), ...others])]
}

/** Returns the first line of an operation. */
type LineGetter = (operation: Operation) => number

/** Runs `work`, and converts a `TransactionError` to an `InputError` with the file and line. */
function runWithErrorLocation<T>(source: string, getLine: LineGetter, work: () => T): T {
  try {
    return work()
  } catch (error) {
    if (!(error instanceof TransactionError)) throw error
    const lines = error.operations.map(getLine)
    const both = lines.length > 1 ? ` (lines ${lines.join(' and ')})` : ''
    throw new InputError(`${source}:${lines.at(-1)}`, `${error.message}${both}`)
  }
}

function assertTransactions(
  history: readonly Operation<unknown, unknown>[],
  writes: string,
  source: string,
  getLine: LineGetter,
): void {
  const assertSteps = (steps: unknown, line: number): void => {
    const wrong: unknown = Array.isArray(steps) ? steps.find((step) => !isStep(step, writes)) : steps
    if (Array.isArray(steps) && wrong === undefined) return
    throw new InputError(
      `${source}:${line}`,
      `expected a transaction, a list of steps [${writes} key value] and [r key value]; found ${Array.isArray(steps) ? 'the step ' : ''}${formatValue(wrong)}`,
    )
  }
  for (const operation of history) {
    const { input, output, invoked, completed = invoked } = operation
    assertSteps((input as { value?: unknown }).value, getLine(operation))
    if (output !== undefined) assertSteps(output, completed)
  }
}

function isStep(step: unknown, writes: string): boolean {
  return Array.isArray(step) && step.length >= 2 && (step[0] === 'r' || step[0] === writes)
}
