import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { InputError } from 'seedbed'
import { writeWhole } from '../../src/tools/files/write-whole.js'
import { flaws } from './flaws/index.js'
import { type Cell, cellOf, keepMeasurement, readMeasurements, writeMeasurements } from './measurements.js'
import { COMPARED, type Options, optionsOf } from './options.js'
import { aligned, count, pageOf, tableOf } from './table.js'
import { lastSeed, type Measurement, tasks } from './tasks.js'

type Tasks = typeof tasks

/** Does a task in a new process, so that it gains nothing from the code that earlier tasks have compiled. */
async function inChild<K extends keyof Tasks>(
  task: K,
  argument: Parameters<Tasks[K]>[0],
): Promise<Awaited<ReturnType<Tasks[K]>>> {
  const args = [fileURLToPath(import.meta.url), 'task', task, JSON.stringify(argument)]
  const { stdout } = await promisify(execFile)(process.execPath, args, { maxBuffer: Infinity })
  return JSON.parse(stdout) as Awaited<ReturnType<Tasks[K]>>
}

/** Calls `work` for each selected flaw and strategy, `workers` at a time. Returns the results in the order of the selection. */
async function forEachPair<R>(
  options: Options,
  work: (flaw: string, strategy: string) => Promise<R>,
): Promise<R[]> {
  const pairs = options.strategies.flatMap((strategy) =>
    options.flaws.map(({ name }) => ({ name, strategy })),
  )
  const waiting = pairs.entries()
  const results: R[] = []
  const worker = async (): Promise<void> => {
    for (const [index, { name, strategy }] of waiting) {
      console.error(`[${index + 1}/${pairs.length}] ${name}, ${strategy}`)
      results[index] = await work(name, strategy)
    }
  }
  await Promise.all(Array.from({ length: Math.min(options.workers, pairs.length) }, worker))
  return results
}

/** Measures missing ranges until the median is decided or `isEnough` says so. Stores each result at once. */
async function measure(
  { file, method }: Options,
  flaw: string,
  strategy: string,
  isEnough: (cell: Cell) => boolean = () => false,
): Promise<Cell> {
  for (;;) {
    const cell = cellOf(readMeasurements(file), flaw, strategy, method)
    if (cell.next === undefined || isEnough(cell)) return cell
    const measurement = await inChild('find', { ...cell.next, limit: method.limit })
    keepMeasurement(file, measurement)
    const { from, check, seconds, runs } = measurement
    const outcome = check === null ? 'no failure' : `${check} failed`
    console.error(
      `  ${flaw} from seed ${from}: ${outcome} after ${seconds.toFixed(1)} s and ${count(runs)} runs`,
    )
  }
}

async function compare(options: Options): Promise<void> {
  await forEachPair(options, (flaw, strategy) => measure(options, flaw, strategy))
  const all = readMeasurements(options.file)
  writeWhole(options.file.replace(/\.json$/, '.md'), pageOf(all, flaws, COMPARED))
  console.log(tableOf(all, options))
}

async function runRepaired(options: Options, seeds: number): Promise<void> {
  const rows = await forEachPair(options, async (flaw, strategy) => {
    const { pass, undecided, failed } = await inChild('runRepaired', {
      flaw,
      strategy,
      from: options.method.from,
      seeds,
    })
    if (failed.length > 0) process.exitCode = 1
    const first = failed.length > 0 ? `seed ${failed[0].seed}: ${failed[0].check}` : ''
    return [flaw, strategy, count(pass), count(undecided), count(failed.length), first]
  })
  console.log(
    aligned([['repair of', 'strategy', 'passed', 'undecided', 'failed', 'first failure'], ...rows], 2),
  )
}

async function shrinkFirstFailures(options: Options): Promise<void> {
  const rows = await forEachPair(options, async (flaw, strategy) => {
    const first = (await measure(options, flaw, strategy, ({ found }) => found.length > 0)).found.at(0)
    if (first === undefined) return [flaw, strategy, '', '', '', '', 'not found']
    const seed = String(lastSeed(first))
    const shrunk = await inChild('shrinkFound', first)
    if (shrunk === null) return [flaw, strategy, seed, '', '', '', 'passes now; use --again']
    const { before, after, runs } = shrunk
    const sizes = (['faults', 'operations'] as const).map((part) => `${before[part]} → ${after[part]}`)
    return [
      flaw,
      strategy,
      seed,
      ...sizes,
      count(runs),
      `${first.check}; ${after.decisions} single decisions`,
    ]
  })
  console.log(aligned([['flaw', 'strategy', 'seed', 'faults', 'operations', 'runs', 'result'], ...rows], 2))
}

function discardSelected({ file, flaws, strategies }: Options): void {
  const isSelected = ({ flaw, strategy }: Measurement): boolean =>
    strategies.includes(strategy) && flaws.some(({ name }) => name === flaw)
  writeMeasurements(
    file,
    readMeasurements(file).filter((measurement) => !isSelected(measurement)),
  )
}

/** Measures how soon strategies find published flaws. `pageOf` describes the method and the options. */
async function main(args: readonly string[]): Promise<void> {
  if (args[0] === 'task')
    return console.log(JSON.stringify(await tasks[args[1] as keyof Tasks](JSON.parse(args[2]) as never)))
  const options = optionsOf(args)
  if (options.repaired !== undefined) return runRepaired(options, options.repaired)
  if (options.again) discardSelected(options)
  return options.shrink ? shrinkFirstFailures(options) : compare(options)
}

try {
  await main(process.argv.slice(2))
} catch (error) {
  if (!(error instanceof InputError)) throw error
  console.error(error.message)
  process.exitCode = 2
}
