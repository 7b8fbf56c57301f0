import {
  checkLinearizability,
  drawHistory,
  verifyResult,
  type Counterexample,
  type LinearizabilityResult,
  type Model,
} from 'seedbed/check'
import type { Operation } from 'seedbed/history'
import { TOO_MANY_TO_VERIFY } from '../../../checks/check/linearizability/verify.js'
import { PARTITION_ADVICE } from '../../../checks/check/keys.js'
import { formatKey } from '../../../checks/check/values.js'
import { InputError, formatValue } from '../../../engine/input/index.js'
import { formatThousands, wrapWords } from '../output/table.js'
import { getElapsedMs, type HistoryChecker, type HistoryResult } from './judged.js'
import { assertInputs } from './stock-model.js'
import { describeSearchLimit } from '../../../checks/check/linearizability/search-limit.js'
import { nameViolation } from '../../../checks/check/linearizability/strict.js'

/** The options of the linearizability checker. */
export interface HistoryCheckSettings {
  readonly strict?: boolean
  readonly every: boolean
  readonly verify: boolean
  readonly steps?: number
  readonly memory?: number
}

/** Returns a function that checks whether a history is linearizable. */
export function createLinearizabilityChecker(
  model: Model,
  { every, verify, ...limits }: HistoryCheckSettings,
): HistoryChecker {
  return (source, history) => {
    assertInputs(model, history, source)
    const begun = performance.now()
    const result = checkLinearizability(history, model, { every, ...limits })
    const ms = getElapsedMs(begun)
    const { verdict, algorithm, operations, ordinaryVerdict } = result
    const wrong = verify ? verifyResult(history, model, result) : undefined
    const isTooMuch = wrong === TOO_MANY_TO_VERIFY
    if (wrong !== undefined && !isTooMuch)
      throw new InputError(source, `internal error in seedbed: the certificate does not verify: ${wrong}`)
    const counterexample = tryGetCounterexample(result)
    const story = describeResult(source, result, counterexample, model)
    return {
      operations,
      verdict,
      ms,
      algorithm,
      counterexample: counterexampleToJson(result, counterexample),
      ...(verify && { verified: verdict === 'unknown' || isTooMuch ? null : true }),
      more: {
        ...(ordinaryVerdict && { ordinaryVerdict }),
        ...(every && { partitions: partitionsToJson(result) }),
      },
      ...(story && { story }),
    }
  }
}

/** Returns the explanation of a violation. Returns undefined if it would take too many steps. */
function tryGetCounterexample(result: LinearizabilityResult): Counterexample | undefined {
  try {
    return result.counterexample
  } catch {
    return undefined
  }
}

function counterexampleToJson(
  { partition }: LinearizabilityResult,
  counterexample: Counterexample | undefined,
): object | null {
  if (counterexample === undefined) return null
  const { operations, minimal, notion, core, prefix, blocked, summary, description } = counterexample
  return {
    partition: partition ?? null,
    operations,
    minimal,
    notion,
    core,
    prefix,
    blocked,
    summary,
    description,
  }
}

function partitionsToJson({ partitions }: LinearizabilityResult): object[] {
  return partitions.map(({ partition = null, operations, verdict, algorithm, steps }) => ({
    partition,
    operations,
    verdict,
    algorithm,
    steps,
  }))
}

function describeResult(
  source: string,
  result: LinearizabilityResult,
  counterexample: Counterexample | undefined,
  model: Model,
): HistoryResult['story'] {
  const { verdict, partition, partitions, undecided, limit } = result
  if (verdict === 'ok') return undefined
  const of =
    partition === undefined ? '' : ` · ${model.name === 'kv' ? 'key' : 'partition'} ${formatValue(partition)}`
  const others = listPartitionsByVerdict(partitions)
  if (verdict === 'unknown') {
    const spent = limit
      ? describeSearchLimit(limit, (option) => `--${option}`)
      : undecided!.replace(PARTITION_ADVICE, 'add --independent')
    return { heading: `${source} · unknown${of}`, lines: [...wrapWords(spent.split(' '), 100), ...others] }
  }
  if (counterexample === undefined) {
    const why = 'the explanation would take too many steps'
    return { heading: `${source} · ${nameViolation(result)}${of}`, lines: [why, ...others] }
  }
  const line = counterexample.blocked.completed!
  return {
    heading: `${source}:${line} · ${nameViolation(result)}${of}`,
    lines: [
      ...others,
      ...wrapWords(counterexample.description!.split(' '), 100),
      '',
      ...drawCounterexample(counterexample, model),
    ],
  }
}

/** Lists the partitions by verdict, if there are several and not all are ok. */
function listPartitionsByVerdict(partitions: LinearizabilityResult['partitions']): string[] {
  if (partitions.length < 2) return []
  return (['violation', 'unknown', 'ok'] as const).flatMap((verdict) => {
    const names = partitions
      .filter((one) => one.verdict === verdict)
      .map(({ partition }) => formatKey(partition))
    if (names.length === 0) return []
    const listed = names.length <= 20 ? `: ${names.join(', ')}` : ''
    return [`${verdict}: ${names.length} of ${partitions.length} judged${listed}`]
  })
}

/** The maximum number of operations to draw. If there are more, only the last ones with contradictory responses are drawn. */
const MAX_DRAWN_OPERATIONS = 24

/** Returns a picture of the operations that cause the violation, each with its lines in the file. */
function drawCounterexample(
  { operations, essential, blocked, minimal }: Counterexample,
  model: Model,
): string[] {
  const all = operations.length <= MAX_DRAWN_OPERATIONS
  // The blocked operation completes last.
  const answered = essential.map(({ operation }) => operation).sort((a, b) => a.completed! - b.completed!)
  const some = all ? [...operations] : answered.slice(-MAX_DRAWN_OPERATIONS)
  some.sort((a, b) => a.invoked - b.invoked || a.id - b.id)
  const rows = drawHistory(some, { model, blocked }).split('\n')
  const others = formatThousands(operations.length - some.length)
  return [
    ...rows.map((row, i) => `${truncateRow(row)}  ${formatLineNumbers(some[i])}`),
    ...(all
      ? []
      : ['', `these depend on ${others} other operations, such as those that added what was read`]),
    ...(minimal
      ? []
      : ['', 'some of these may not be needed: the search for fewer reached its limit of steps']),
  ]
}

function formatLineNumbers({ invoked, completed, outcome, isBounded }: Operation): string {
  return outcome === 'ok' || isBounded ? `(lines ${invoked} and ${completed})` : `(line ${invoked})`
}

/** Shortens a row, so that each operation takes one line even if it read much data. */
function truncateRow(row: string): string {
  return row.length <= 120 ? row : `${row.slice(0, 100)} … ${row.slice(-17)}`
}
