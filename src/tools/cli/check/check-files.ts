import { type ConsistencyLevel, consistencyLevels, type Counterexample, modelNames } from 'seedbed/check'
import { InputError, unknownWord } from '../../../engine/input/index.js'
import { type CheckArguments, type HistoryJudge, type Judged, noted, type Refused } from './judged.js'
import { domainChecks, domainJudge } from './judge-domain.js'
import { judgeApart, mayExceedHeap } from './judge-apart.js'
import { judgeInOrder } from './judge-in-order.js'
import { linearizabilityJudge } from './judge-linearizability.js'
import { transactionJudge, transactionModels } from './judge-transactions.js'
import { assertAnswers, assertValues } from './answer-forms.js'
import { aboutFailedWrites, aboutInitialValue, aboutTypes } from './hints.js'
import { forKeys, stockModel, withInitial } from './stock-model.js'
import { colour, print, printJson } from '../output/print.js'
import { table } from '../output/table.js'
import { isInputError } from '../../files/bad-input.js'
import { Exit } from '../exit-code.js'
import { Progress } from '../output/progress.js'
import { delayV8Optimisation } from '../../campaign/threads/engine-settings.js'
import { assertHistoryFiles, readHistoryFile, sourceOf } from './read-history-file.js'

const ORDERS: readonly string[] = ['lines', 'time']

/**
 * Returns the function that checks a history against the selected model.
 *
 * @throws InputError when the model does not exist or does not support an option
 */
export function chooseJudge(options: CheckArguments): HistoryJudge {
  const { model, initial, level, every, verify, steps } = options
  if (options.order !== undefined && !ORDERS.includes(options.order))
    throw unknownWord('--order', options.order, ORDERS, 'an order')
  const domain = domainJudge(options)
  if (domain !== undefined) return domain
  const transactions = transactionModels.includes(model)
  if (!transactions && !modelNames.includes(model))
    throw unknownWord('--model', model, [...modelNames, ...transactionModels, ...domainChecks], 'a model')
  const useless = transactions ? { initial, every, steps } : { level }
  for (const [name, value] of Object.entries(useless))
    if (value !== undefined) throw new InputError(`--${name}`, `it has no effect on the model ${model}`)
  if (transactions) return transactionJudge(model, levelOf(level), verify ?? false)
  const stock = stockModel(model, initial)
  const asked = { every: every ?? false, verify: verify ?? false, ...(steps !== undefined && { steps }) }
  return (source, history) => {
    const judged = linearizabilityJudge(forKeys(stock, history, source), asked)(source, history)
    if (judged.verdict !== 'violation') return judged
    const { blocked } = (judged.counterexample ?? {}) as Partial<Counterexample>
    const failed = blocked && aboutFailedWrites(history, blocked, model)
    if (failed !== undefined) return noted(judged, source, failed)
    if (!withInitial.includes(model)) return judged
    const hint = aboutTypes(history) ?? (initial === undefined ? aboutInitialValue(history) : undefined)
    return hint === undefined ? judged : noted(judged, source, hint)
  }
}

function levelOf(name = 'strict-serializable'): ConsistencyLevel {
  const found = consistencyLevels.find((level) => level === name)
  if (found === undefined) throw unknownWord('--level', name, consistencyLevels, 'a level')
  return found
}

const paint = { ok: colour.green, violation: colour.red, unknown: colour.yellow, error: colour.red }

/** Prints the verdicts as a table, then the details of those that are not ok, and a summary. */
export function printJudged(sources: readonly string[], judged: readonly (Judged | Refused)[]): void {
  const times = judged.map((one) => (one.verdict === 'error' ? '' : one.ms.toFixed(1)))
  const width = Math.max(...times.map((text) => text.length))
  const rows = judged.map((one, i) => [
    sources[i],
    one.verdict === 'error' ? '' : one.operations,
    paint[one.verdict](one.verdict),
    one.verdict === 'error' ? '' : one.algorithm,
    times[i].padStart(width),
  ])
  print(table(['file', 'operations', 'verdict', 'algorithm', 'ms'], rows))
  for (const one of judged) {
    if (one.verdict === 'error') {
      print(`\n${colour.bold(one.error)}`)
      continue
    }
    const { story } = one
    if (story === undefined) continue
    print(`\n${colour.bold(story.heading)}`)
    for (const line of story.lines) print(`  ${line}`.trimEnd())
  }
  print(`\n${sum(judged)}`)
}

function sum(judged: readonly (Judged | Refused)[]): string {
  const of = (verdict: (Judged | Refused)['verdict']): number =>
    judged.filter((one) => one.verdict === verdict).length
  const parts = [
    judged.length === 1 ? '1 history' : `${judged.length} histories`,
    `${of('ok')} ok`,
    `${of('violation')} in violation`,
    ...(of('unknown') > 0 ? [`${of('unknown')} unknown`] : []),
    ...(of('error') > 0 ? [`${of('error')} in error`] : []),
  ]
  const certified = judged.map((one) => (one.verdict === 'error' ? undefined : one.verified))
  const verified = certified.filter(Boolean).length
  if (certified.some((one) => one !== undefined)) parts.push(`${verified} certificates verified`)
  return parts.join(' · ')
}

/** Checks the histories in turn and prints the verdicts. An unreadable file is reported as an error, and the others are still checked. */
export async function checkFiles(files: readonly string[], options: CheckArguments): Promise<Exit> {
  const judge = chooseJudge(options)
  assertHistoryFiles(files)
  delayV8Optimisation()
  const progress = new Progress()
  const judged: (Judged | Refused)[] = []
  try {
    for (const file of files) {
      progress.show(() => `${judged.length}/${files.length} histories · ${file}`)
      const judging = mayExceedHeap(file) ? judgeApart(file, options) : judgeFile(judge, file, options)
      const one = await judging.catch((error: unknown): Refused => {
        // For a single file, the command prints only the error.
        if (!isInputError(error) || (files.length === 1 && !options.json)) throw error
        return { verdict: 'error', error: error.message }
      })
      judged.push(one)
      if (!options.json) continue
      progress.clear()
      printJson(asJson(file, options.model, one))
    }
  } finally {
    progress.clear()
  }
  if (!options.json) printJudged(files.map(sourceOf), judged)
  const any = (verdict: (Judged | Refused)['verdict']): boolean =>
    judged.some((one) => one.verdict === verdict)
  if (any('error')) return Exit.badInput
  if (any('violation')) return Exit.failed
  return any('unknown') ? Exit.undecided : Exit.passed
}

/** @throws InputError when the file cannot be read, or the model cannot check it */
export async function judgeFile(
  judge: HistoryJudge,
  file: string,
  options: CheckArguments,
  source = sourceOf(file),
): Promise<Judged> {
  const { model, independent = 'auto' } = options
  const order = options.order === 'lines' && { order: 'lines' as const }
  const read = await readHistoryFile(file, { model, independent, ...order }, source)
  const { history, countsEvents, completionsOnly } = read
  if (completionsOnly && !transactionModels.includes(model))
    throw new InputError(
      source,
      `expected invocations, without which the model ${model} cannot tell what overlapped`,
    )
  assertValues(model, history, source)
  assertAnswers(model, history, source)
  try {
    const judged = judgeInOrder((ordered) => judge(source, ordered), read, source, options.order)
    if (judged.verdict === 'ok' && history.every(({ outcome }) => outcome !== 'ok'))
      return noted(
        { ...judged, verdict: 'unknown', ...(judged.verified && { verified: null }) },
        source,
        'No operation completed with ok, so there is nothing to check.',
      )
    if (read.ignoredTime !== undefined)
      return noted(
        judged,
        source,
        `The time in line ${read.ignoredTime} is neither a number nor a date, so the order of the lines decides.`,
      )
    if (judged.verdict === 'ok' && read.lacksAnswers)
      return noted(judged, source, 'No read has the field value, so each counts as having found null.')
    if (judged.verdict === 'ok' || !countsEvents) return judged
    return noted(
      judged,
      source,
      'Some lines have several events, so the numbers below and after the file name count events, not lines.',
    )
  } catch (error) {
    // The checkers do not know the name of the file.
    if (isAboutFile(error, source)) throw error
    const keyed = independent === 'auto' && history.some(({ input }) => 'key' in (input as object))
    const hint = keyed
      ? '. Values were read as pairs [key value] of independent keys; if they are not, use --no-independent'
      : ''
    throw new InputError(source, `the history cannot be checked: ${(error as Error).message}${hint}`)
  }
}

/** Returns whether the field of an error is the file, or a line of it. */
function isAboutFile(error: unknown, source: string): boolean {
  return isInputError(error) && `${(error as InputError).field}:`.startsWith(`${source}:`)
}

function asJson(file: string, model: string, judged: Judged | Refused): object {
  if (judged.verdict === 'error') return { file, model, ...judged }
  const { operations, verdict, ms, algorithm, counterexample, verified, notes, more } = judged
  return {
    file,
    model,
    operations,
    verdict,
    ms,
    algorithm,
    counterexample,
    ...(verified !== undefined && { verified }),
    ...(notes && { notes }),
    ...more,
  }
}
