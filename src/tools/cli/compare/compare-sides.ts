import { cutIn, givenUp, lanesOf, measuresOf, type Met } from 'seedbed/report'
import { compare, type Comparison, strategyNamed } from 'seedbed/search'
import { colour, print, printJson } from '../output/print.js'
import { formatTable, wrapWords } from '../output/table.js'
import type { Scenario } from 'seedbed'
import { InputError, unknownWord } from '../../../engine/input/index.js'
import { describeMeasures } from '../../report/comparison-legend.js'
import { Exit } from '../exit-code.js'
import { tryWrite } from '../files/unwritten.js'
import { assertWritableFile, writeVerbatim } from '../../files/write-whole.js'
import { Interrupt } from '../supervised/supervision.js'
import { parseRunnable } from '../../files/reference.js'
import { loadScenario, settings } from '../../load/scenario.js'
import { Progress } from '../output/progress.js'
import { refused } from '../../files/bad-input.js'

/** The width of the timeline of a run, in characters. */
const TIMELINE_WIDTH = 60
/** The maximum number of pictures in the terminal. The HTML report has all. */
const MAX_TIMELINES = 3
/** The preferred width of a column's heading. */
const HEADING_WIDTH = 9

const OUTCOME_SYMBOLS: Readonly<Record<Met, string>> = {
  nothing: ' ',
  answered: colour.green('·'),
  unanswered: colour.yellow('x'),
  stale: colour.red('S'),
}

/** Returns the text of a comparison: the table, a picture of one seed, and the disadvantages of each value. */
export function formatComparison(found: Comparison): string[] {
  const { scenario, by, sides } = found
  const seeds = sides[0].runs
  const names = sides.map(({ value }) => String(value))
  const widest = Math.max(...names.map((name) => name.length))
  return [
    `${colour.bold(scenario)} by ${by} · ${seeds} ${seeds === 1 ? 'seed' : 'seeds'} each`,
    '',
    formatMeasuresTable(found, names),
    '',
    ...describeMeasures(found).flatMap((text) => wrapWords(text.split(' '), 98).map((line) => `  ${line}`)),
    '',
    ...(sides.length > MAX_TIMELINES ? [] : [...drawTimelines(found), '']),
    ...givenUp(found).flatMap((words, i) => formatParagraph(names[i].padEnd(widest), words)),
  ]
}

/** Returns a table with one line for each value. */
function formatMeasuresTable(found: Comparison, names: readonly string[]): string {
  const shown = measuresOf(found)
  const head = shown.map(({ name }) => wrapWords(name.split(' '), HEADING_WIDTH).join('\n'))
  return formatTable(
    ['', ...head],
    names.map((name, side) => [name, ...shown.map(({ cells }) => cells[side])]),
  )
}

function formatParagraph(name: string, words: string): string[] {
  const width = (process.stdout.columns ?? 100) - name.length - 4
  return wrapWords(words.split(' '), width).map(
    (line, i) => `  ${i === 0 ? colour.bold(name) : ' '.repeat(name.length)}  ${line}`,
  )
}

function drawTimelines({ sides }: Comparison): string[] {
  const [{ shown }] = sides
  const seconds = new Set(sides.map((side) => side.shown.duration / 1000))
  const drawCuts = (run: typeof shown): string =>
    cutIn(run, TIMELINE_WIDTH)
      .map((is) => (is ? '▔' : ' '))
      .join('')
  return [
    `  what clients saw in seed ${shown.seed}, ${[...seconds].join(' or ')} s from left to right`,
    `  ${OUTCOME_SYMBOLS.answered} answered   ${OUTCOME_SYMBOLS.unanswered} failed or late   ${OUTCOME_SYMBOLS.stale} stale read   ▔ partition`,
    ...sides.flatMap(({ value, shown: run }) => [
      '',
      `  ${colour.bold(String(value))}`,
      `${' '.repeat(6)}${drawCuts(run).trimEnd()}`,
      ...lanesOf(run, TIMELINE_WIDTH).map(
        ({ client, met }) => `  ${client.padEnd(4)}${met.map((one) => OUTCOME_SYMBOLS[one]).join('')}`,
      ),
    ]),
  ]
}

/** Runs the scenario with each value and prints the comparison. */
export async function runComparison(named: string, options: CompareArguments): Promise<Exit> {
  const { seeds, from, within, set = {}, report, json = false } = options
  const scenario = await loadScenario(parseRunnable(named), 'scenario')
  const { name: by, values } = resolveComparedParameter(scenario, options.by)
  if (Object.hasOwn(set, by)) throw new InputError('--set', `${by} is the parameter to compare`)
  const parameters = settings(scenario, set)
  const strategy = strategyNamed(options.strategy, '--strategy').name
  if (report !== undefined) assertWritableFile(report, '--report')
  const interrupt = new Interrupt()
  const progress = new Progress()
  try {
    const found = await compare(scenario, {
      by,
      values: values.map((value) => settings(scenario, { ...set, [by]: value }, '--by')[by]),
      seeds,
      from,
      within,
      parameters,
      strategy,
      signal: interrupt,
      // Let signals be handled between runs.
      onRun: async (runs) => {
        progress.show(() => `${runs}/${seeds * values.length} runs`)
        await new Promise((resolve) => setImmediate(resolve))
      },
    }).catch((error: unknown) => {
      throw refused(error, 'the scenario cannot be run')
    })
    progress.clear()
    const written = report !== undefined && (await writeComparison(report, found))
    if (json) printJson(comparisonToJson(found))
    else for (const line of formatComparison(found)) print(line)
    if (!json && written) print(`\nreport to open: ${report}`)
    return getExitCode(found)
  } finally {
    progress.clear()
    interrupt.release()
  }
}

/** Returns the parameter and its values from `--by`, or the choices of the scenario. */
function resolveComparedParameter(
  { name, parameters, choices = {} }: Scenario,
  by?: ComparedParameter,
): Required<ComparedParameter> {
  const chosen = by?.name ?? Object.keys(choices)[0]
  if (chosen === undefined)
    throw new InputError(
      '--by',
      `"${name}" has no parameter with choices: name one and its values, such as ${formatExampleOption(parameters)}`,
    )
  if (!Object.hasOwn(parameters, chosen))
    throw unknownWord('--by', chosen, Object.keys(parameters), `a parameter of "${name}"`)
  const values = by?.values ?? choices[chosen]?.map(String)
  if (values === undefined || new Set(values).size < Math.max(2, values.length))
    throw new InputError(
      '--by',
      `give two different values or more, such as ${formatExampleOption({ [chosen]: parameters[chosen] })}`,
    )
  return { name: chosen, values }
}

function formatExampleOption(parameters: Scenario['parameters']): string {
  const [[name, value] = ['name', 'a']] = Object.entries(parameters)
  return `--by ${name}=${value},${typeof value === 'number' ? value + 1 : '…'}`
}

async function writeComparison(path: string, found: Comparison): Promise<boolean> {
  const { comparisonReport } = await import('seedbed/report')
  return tryWrite('--report', path, () => writeVerbatim(path, comparisonReport(found)))
}

function getExitCode({ sides, seeds }: Comparison): Exit {
  if (sides.some(({ runs }) => runs < seeds)) return Exit.interrupted
  if (sides.every(({ runs, passed }) => passed === runs)) return Exit.passed
  return sides.some(({ failed }) => failed > 0) ? Exit.failed : Exit.undecided
}

function comparisonToJson({ sides, ...rest }: Comparison): object {
  return { ...rest, sides: sides.map(({ shown: _, ...side }) => side) }
}

/** The options of `seedbed compare`. */
export interface CompareArguments {
  readonly by?: ComparedParameter
  readonly seeds: number
  readonly from: number
  /** The response timeout, in ms. */
  readonly within: number
  readonly strategy: string
  readonly set?: Readonly<Record<string, string>>
  readonly report?: string
  readonly json?: boolean
}

/** The parameter to compare, and its values if they are given. */
export interface ComparedParameter {
  readonly name: string
  readonly values?: readonly string[]
}
