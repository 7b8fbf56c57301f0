/**
 * Measures the lists of steps in the reports of failures: their length, their arrivals without a send, and whether they contain a guilty step.
 *
 * - `--each` also prints one line per failure.
 * - `--half tuning`, `held` or `programs` selects a group, and `--only NAME` single failures.
 * - `--show NAME` prints the steps of one failure, and its guilty steps.
 * - `--label` computes the labels of the selected failures again. It shrinks a new failure for a flaw whose stored run no longer fails, and for an example.
 *
 * It exits with 1 if a label is stale.
 */
import { parseArgs } from 'node:util'
import {
  type Entry,
  findFlaw,
  findShrunkFailure,
  loadFailure,
  readEntries,
  replay,
  writeEntries,
} from './failures.js'
import { computeLabel } from './label.js'
import { COLUMNS, measure, type Measurement } from './measure.js'
import { measureProgram, type ProgramEntry, readProgramEntries, storeProgramFailure } from './programs.js'

const HALVES = ['tuning', 'held', 'programs']

const { values } = parseArgs({
  options: {
    each: { type: 'boolean', default: false },
    half: { type: 'string' },
    only: { type: 'string', multiple: true },
    show: { type: 'string' },
    label: { type: 'boolean', default: false },
  },
})

function exitWithUsage(message: string): never {
  console.error(message)
  process.exit(2)
}

function selectEntries(): Entry[] {
  const entries = [...readEntries(), ...readProgramEntries()]
  const { half, show } = values
  const names = show === undefined ? values.only : [show]
  if (half !== undefined && !HALVES.includes(half))
    exitWithUsage(`--half must be tuning, held or programs, but got "${half}".`)
  const unknown = names?.find((name) => !entries.some((entry) => entry.name === name))
  if (unknown !== undefined) exitWithUsage(`Unknown failure "${unknown}". --each lists the names.`)
  const selected = entries.filter(
    (one) => one.half === (half ?? one.half) && (names?.includes(one.name) ?? true),
  )
  return selected.length > 0 ? selected : exitWithUsage(`The half "${half}" has none of these failures.`)
}

const isProgram = (entry: Entry): entry is ProgramEntry => entry.half === 'programs'

async function withFailingRun(entry: Entry): Promise<Entry> {
  const flaw = findFlaw(entry)
  if (flaw === undefined) return entry
  const fails = entry.run !== undefined && (await replay(loadFailure(entry), false)).verdict === 'fail'
  return fails ? entry : { ...entry, run: await findShrunkFailure(flaw) }
}

/** Labels a failure and stores it at once, so that an interruption loses little. */
async function relabel(entry: Entry): Promise<void> {
  if (isProgram(entry)) return storeProgramFailure(entry)
  const failing = await withFailingRun(entry)
  const label = await computeLabel(loadFailure(failing)).catch((error: Error) => {
    console.error(`${entry.name}: no label, because ${error.message}`)
    return undefined
  })
  const { name, half, run } = failing
  const labelled = { name, half, ...label, ...(run && { run }) }
  writeEntries(readEntries().map((one) => (one.name === name ? labelled : one)))
  if (label !== undefined) console.error(`${name}: rule ${label.rule}, guilty steps ${label.guilty.length}`)
}

function printRow(...cells: readonly (string | number)[]): void {
  console.log(`| ${cells.join(' | ')} |`)
}

function printSummaryRow(title: string, group: readonly Measurement[]): void {
  if (group.length === 0) return
  const sum = (count: (one: Measurement) => number): number => group.reduce((all, one) => all + count(one), 0)
  const [gaps, arrivals] = [sum((one) => one.gaps), sum((one) => one.arrivals)]
  printRow(
    title,
    group.length,
    isProgram(group[0].entry) ? '' : sum(({ listed }) => Number(listed === 'yes')),
    `${gaps} of ${arrivals} (${((100 * gaps) / arrivals).toFixed(1)} %)`,
    (sum(({ rows }) => rows) / group.length).toFixed(1),
    Math.max(...group.map(({ rows }) => rows)),
    (sum(({ lines }) => lines.length) / group.length).toFixed(1),
  )
}

function printSummary(measured: readonly Measurement[]): void {
  const sizes = ['mean rows', 'largest rows', `mean lines at ${COLUMNS} columns`]
  printRow('group', 'failures', 'guilty step listed', 'arrivals without their send', ...sizes)
  console.log(`|---|${'--:|'.repeat(6)}`)
  const ofHalf = (half: string): Measurement[] => measured.filter(({ entry }) => entry.half === half)
  const all = [...ofHalf('tuning'), ...ofHalf('held')]
  for (const half of ['tuning', 'held']) printSummaryRow(half, ofHalf(half))
  if (values.half === undefined) printSummaryRow('both halves', all)
  printSummaryRow('programs', ofHalf('programs'))
  if (all.length > 0)
    console.log(
      `\nThe figure has a guilty step in ${all.filter(({ guilty }) => guilty.some(({ isDrawn }) => isDrawn)).length} of ${all.length} failures.`,
    )
  const titles = { unlabelled: 'No label', stale: 'Stale label (the run has changed; use --label)' }
  for (const [state, title] of Object.entries(titles)) {
    const names = all.filter(({ listed }) => listed === state).map(({ entry }) => entry.name)
    if (names.length > 0) console.log(`\n${title}, counted as not listed: ${names.join(', ')}`)
  }
}

function printFailure({ entry, rows, lines, listed, guilty }: Measurement): void {
  console.log(`${lines.join('\n')}\n`)
  console.log(
    `${entry.name} (${entry.half}): ${rows} rows, ${lines.length} lines, guilty step listed: ${listed}`,
  )
  if (guilty.length === 0) return
  console.log(`Guilty steps (with the correct code in one of them, the run ${entry.rule}):`)
  for (const { at, node, isListed } of guilty)
    console.log(`${at.toFixed(3).padStart(11)} ms  ${node}  ${isListed ? 'listed' : 'omitted'}`)
}

function printEach(all: readonly Measurement[]): void {
  console.log(['failure', 'half', 'rows', 'lines', 'gaps', 'guilty listed'].join('\t'))
  for (const { entry, rows, lines, gaps, listed } of all)
    console.log([entry.name, entry.half, rows, lines.length, gaps, listed].join('\t'))
  console.log()
}

if (values.label) for (const entry of selectEntries()) await relabel(entry)
const measurements: Measurement[] = []
const missing: string[] = []
for (const entry of selectEntries())
  if (findFlaw(entry) !== undefined && entry.run === undefined) missing.push(entry.name)
  else measurements.push(await (isProgram(entry) ? measureProgram(entry) : measure(entry)))
if (values.each) printEach(measurements)
if (values.show === undefined) printSummary(measurements)
else measurements.forEach(printFailure)
if (missing.length > 0)
  console.log(`\nNot measured, because no run is stored (use --label): ${missing.join(', ')}`)
if (measurements.some(({ listed }) => listed === 'stale')) process.exitCode = 1
