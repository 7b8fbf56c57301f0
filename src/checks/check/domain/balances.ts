import { InputError, formatValue } from '../../../engine/input/index.js'
import { selectDataOperations } from '../operator-commands.js'
import {
  optionWhere,
  parseOptions,
  BOOLEAN_OPTION,
  NUMBER_OPTION,
  type OptionRule,
} from '../../../engine/input/parse-options.js'
import type { Operation } from '../../history/operation.js'
import type { Check } from '../check.js'
import { getKey, groupByKey } from '../keys.js'
import { formatHistoryValue } from '../values.js'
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

/** Options of {@link checkBank}. @public */
export interface BankOptions {
  /** The sum of all balances. Default: the sum of the first read, so that a verdict needs two reads. */
  readonly total?: number
  /** The account ids that every read must return. Default: the accounts in the first read of the history. */
  readonly accounts?: readonly (string | number)[]
  /** Whether a balance may be below zero. Default: false. */
  readonly overdraft?: boolean
}

const BANK_OPTIONS: Readonly<Record<keyof BankOptions, OptionRule>> = {
  total: NUMBER_OPTION,
  accounts: optionWhere('a non-empty array of accounts', (value) => Array.isArray(value) && value.length > 0),
  overdraft: BOOLEAN_OPTION,
}

/**
 * Checks transfers between accounts: every read (`{ f: 'read' }`, which returns `{ account: balance, … }`) must show all accounts with the same
 * sum. A different sum means that money was created or lost, because transactions saw each other's partial results.
 *
 * @example
 * ```ts
 * checkBank(history, { total: 100 }).verdict
 * ```
 * @public
 */
export function checkBank(
  history: readonly Operation<{ f: string }, Record<string, number>>[],
  options: BankOptions = {},
): DomainResult<'wrong-total' | 'negative-balance' | 'wrong-accounts'> {
  history = selectDataOperations(history, { timed: false })
  parseOptions('checkBank', options, BANK_OPTIONS)
  return checkMeaningsOfKey(fillEmptyResponses(history, 'read', {}), (some) => {
    // The key of a transfer may name an account, so only the reads tell banks apart.
    const reads = some.filter(({ input, outcome }) => input.f === 'read' && outcome === 'ok')
    const banks = reads.every((read) => getKey(read) !== undefined) ? groupByKey(reads) : [reads]
    return mergeResults(banks.map((ofBank) => judgeBank(ofBank, options)))
  })
}

function judgeBank(
  reads: readonly Operation<{ f: string }, Record<string, number>>[],
  options: BankOptions,
): DomainResult<'wrong-total' | 'negative-balance' | 'wrong-accounts'> {
  const { total: given, accounts, overdraft = false } = options
  const problems: Problem<'wrong-total' | 'negative-balance' | 'wrong-accounts'>[] = []
  const first = reads.find(({ output }) => Object.keys(output ?? {}).length > 0)?.output ?? {}
  const total = given ?? sumBalances(first)
  const expected = new Set((accounts ?? Object.keys(first)).map(String))
  for (const read of reads) {
    const balances = Object.entries(read.output ?? {})
    const add = (kind: (typeof problems)[number]['kind'], what: string) =>
      problems.push({
        kind,
        operations: [read],
        description: `${kind}: operation ${read.id} read ${formatHistoryValue(read.output)}: ${what}`,
      })
    if (balances.length !== expected.size || !balances.every(([account]) => expected.has(account))) {
      add('wrong-accounts', `the accounts are ${[...expected].join(', ')}`)
      continue
    }
    const sum = sumBalances(read.output ?? {})
    const strange = balances.find(([, balance]) => typeof balance !== 'number')
    if (strange) add('wrong-total', `the balance of ${strange[0]} is not a number`)
    else if (sum !== total) add('wrong-total', `that is ${sum}, not ${total}`)
    const below = balances.find(([, balance]) => balance < 0)
    if (below && !overdraft) add('negative-balance', `${below[0]} is below zero`)
  }
  return createCheckerResult(problems, reads.length > (given === undefined ? 1 : 0) && expected.size > 0)
}

function sumBalances(balances: Readonly<Record<string, number>>): number {
  return Object.values(balances).reduce((all, balance) => all + balance, 0)
}

/**
 * Checks that the sum of all balances stays the same. Runs `checkBank` with these options on the clients' `read` operations at the end
 * of each run.
 *
 * @example
 * ```ts
 * import { bank } from 'seedbed/check'
 * bank({ total: 100 }).name // => 'bank'
 * ```
 * @public
 */
export function bank(options: HistoryCheckOptions & BankOptions = {}): Check {
  const own = parseCheckOptions('bank', options, BANK_OPTIONS)
  return createHistoryCheck(
    {
      name: 'bank',
      judge: (history) => checkBank(history as never, own),
      telling: ['read'],
      isUsable: ({ output }) => Object.keys(Object(output) as object).length > 0,
    },
    options,
  )
}

/** Returns whether an output represents a number. Stores such as Redis return a string of digits, or null for a counter that does not exist yet. */
export function isCounterValue(output: unknown): boolean {
  if (typeof output === 'string') return /\d/.test(output)
  return output === null || typeof output === 'number' || typeof output === 'bigint'
}

type CounterOperation = Operation<{ f: string; value?: number | null }, number>

function getAddedAmount({ id, input: { value } }: CounterOperation): number {
  if (Number.isFinite(value)) return value!
  throw new InputError(`operation ${id}: value`, `${formatValue(value)} is not a number to add`)
}

/**
 * Checks a counter by bounds, in O(n log n) and without a search: a read must return a value between the smallest and the largest that the
 * counter can have had during the read. Additions with unknown outcome may take effect at any time after their invocation. This is weaker
 * than linearizability, because each read is checked alone.
 *
 * @example
 * ```ts
 * checkCounterBounds(history).verdict   // operations { f: 'add', value } and { f: 'read' }
 * ```
 * @public
 */
export function checkCounterBounds(
  history: readonly CounterOperation[],
  options: { initial?: number } = {},
): DomainResult<'out-of-bounds'> {
  parseOptions('checkCounterBounds', options, { initial: NUMBER_OPTION })
  return checkInRealTime(history, (ordered) => {
    assertOperationNames('counter-bounds', ordered, ['add', 'read'])
    return checkMeaningsOfKey(fillEmptyResponses(ordered, 'read', options.initial ?? null), (some) =>
      mergeResults(splitByKey(some).map((ofCounter) => judgeCounter(ofCounter, options.initial ?? 0))),
    )
  })
}

function judgeCounter(history: readonly CounterOperation[], initial: number): DomainResult<'out-of-bounds'> {
  const events: { at: number; order: number; operation: CounterOperation; end: boolean }[] = []
  for (const operation of history) {
    const { input, outcome, invoked, completed } = operation
    if (outcome === 'fail' || (input.f === 'read' && outcome !== 'ok')) continue
    // With equal timestamps, additions begin before reads, and end after them.
    const add = input.f === 'add'
    events.push({ at: invoked, order: add ? 0 : 1, operation, end: false })
    if (outcome === 'ok') events.push({ at: completed!, order: add ? 3 : 2, operation, end: true })
  }
  events.sort((a, b) => a.at - b.at || a.order - b.order)
  let least = initial
  let most = initial
  // For each open read, the smallest and the largest value that the counter can have had since its invocation.
  const lowest = new Map<CounterOperation, number>()
  const highest = new Map<CounterOperation, number>()
  const problems: Problem<'out-of-bounds'>[] = []
  let reads = 0
  for (const { operation, end } of events) {
    const { input, output, id } = operation
    if (input.f !== 'read') {
      const value = getAddedAmount(operation)
      // A positive addition raises the upper bound when it is invoked, and the lower bound when it completes. A negative one lowers the lower
      // bound first.
      if (value > 0 === end) least += value
      else most += value
      for (const [read, bound] of highest) highest.set(read, Math.max(bound, most))
      for (const [read, bound] of lowest) lowest.set(read, Math.min(bound, least))
    } else if (!end) {
      lowest.set(operation, least)
      highest.set(operation, most)
    } else {
      if (hasOutput(operation)) reads++
      const from = lowest.get(operation)!
      const to = highest.get(operation)!
      lowest.delete(operation)
      highest.delete(operation)
      if (isCounterValue(output) && output! >= from && output! <= to) continue
      problems.push({
        kind: 'out-of-bounds',
        operations: [operation],
        description: `out-of-bounds: operation ${id} read ${formatHistoryValue(output)}, when the counter was at least ${from} and at most ${to}`,
      })
    }
  }
  return createCheckerResult(problems, reads > 0)
}

/**
 * Checks that reads of a counter agree with the additions. Runs `checkCounterBounds` on the clients' `add` and `read` operations at the
 * end of each run. `initial` is the counter's starting value.
 *
 * @example
 * ```ts
 * import { counterBounds } from 'seedbed/check'
 * counterBounds().name // => 'counter-bounds'
 * ```
 * @public
 */
export function counterBounds(options: HistoryCheckOptions & { readonly initial?: number } = {}): Check {
  const own = parseCheckOptions('counterBounds', options, { initial: NUMBER_OPTION })
  return createHistoryCheck(
    {
      name: 'counter-bounds',
      judge: (history) => checkCounterBounds(history as never, own),
      telling: ['read'],
    },
    options,
  )
}
