import { counted } from '../../../runs/run/further/tally.js'
import { strategyNamed } from 'seedbed/search'
import { InputError } from '../../../engine/input/index.js'
import { usualSeedsOf } from '../../campaign/declared-options.js'
import { defaultWorkers } from '../../campaign/executor.js'
import { placeText, shortened, unreachedText } from '../../campaign/plant/lines-text.js'
import { plant, type PlantedMistake, type Planting, realFiles } from '../../campaign/plant/plant.js'
import { parseRunnable } from '../../files/reference.js'
import { loadScenario, settings } from '../../load/scenario.js'
import { Exit } from '../exit-code.js'
import { colour, print, printJson, printNote } from '../output/print.js'
import { Progress } from '../output/progress.js'
import { table } from '../output/table.js'
import { Interrupt } from '../supervised/supervision.js'

export interface PlantArguments {
  /** True if no file is named. */
  readonly plant: true | readonly string[]
  readonly runs?: number | undefined
  readonly workers?: number
  readonly strategy: string
  readonly set?: Readonly<Record<string, string>>
  readonly json?: boolean
}

/** Plants mistakes in the code that a scenario runs, and prints those that its checks miss. */
export async function plantFiles(file: string | undefined, options: PlantArguments): Promise<Exit> {
  const reference = file === undefined ? undefined : parseRunnable(file)
  if (reference?.file === undefined)
    throw new InputError(
      '--plant',
      'name the file of your scenario first, as in: seedbed mutants ./store.ts --plant',
    )
  const files = options.plant === true ? undefined : realFiles(options.plant, '--plant')
  const strategy = strategyNamed(options.strategy, '--strategy').name
  const scenario = await loadScenario(reference, 'scenario')
  const parameters = settings(scenario, options.set ?? {})
  const { runs: seeds = usualSeedsOf(scenario.options(parameters)), workers = defaultWorkers() } = options
  const [signal, progress] = [new Interrupt(), new Progress()]
  const onProgress = (tried: number, all: number): void => {
    const text = `${tried} of ${counted(all, 'mistake')} tried`
    // A log gets ten lines.
    if (process.stderr.isTTY) progress.show(() => text)
    else if (tried % Math.ceil(all / 10) === 0) printNote(text)
  }
  try {
    progress.show(() => `running ${counted(seeds, 'seed')} without mistakes`)
    const task = { reference, parameters, strategy, files, from: 0, seeds }
    const planting = await plant({ ...task, workers, signal, onProgress })
    progress.clear()
    if (options.json) printJson({ scenario: scenario.name, seeds, ...planting })
    else print(plantingLines(planting, scenario.name, seeds).join('\n'))
    return planting.skipped > 0 ? Exit.interrupted : Exit.passed
  } finally {
    progress.clear()
    signal.release()
  }
}

/** The survivors come last, directly above the sums. */
function plantingLines(planting: Planting, name: string, seeds: number): string[] {
  const { caught, survivors, unchanged, unreached, skipped } = planting
  const byCheck = new Map<string, number>()
  for (const { caughtBy } of caught) byCheck.set(caughtBy!, (byCheck.get(caughtBy!) ?? 0) + 1)
  const rows = (mistakes: readonly PlantedMistake[]): [string, string, number][] =>
    mistakes.map((one) => [placeText(one), changeText(one), one.changedRuns])
  const sections = [
    caught.length > 0 &&
      table(
        ['caught by', 'mistakes'],
        [...byCheck].sort((a, b) => b[1] - a[1]),
      ),
    unchanged.length > 0 &&
      table(
        ['changed no run', 'mistake'],
        rows(unchanged).map((row) => row.slice(0, 2)),
      ),
    unreached.length > 0 &&
      unreachedText(unreached)
        .map((line) => `  ${line}`)
        .join('\n'),
    survivors.length > 0 && table(['survived', 'mistake', 'changed runs'], rows(survivors)),
  ]
  const all = caught.length + survivors.length + unchanged.length
  const sums = [
    `${caught.length} caught`,
    `${survivors.length} survived`,
    `${unchanged.length} changed no run`,
  ]
  return [
    ...sections.flatMap((text) => (text ? [text, ''] : [])),
    `${colour.bold(name)} · ${counted(all, 'mistake')}, each with up to ${counted(seeds, 'seed')} · ${sums.join(', ')}`,
    ...(survivors.length > 0 ? [ADVICE] : []),
    ...(skipped > 0 ? [`interrupted: ${skipped} more were not tried`] : []),
  ]
}

const ADVICE =
  'A survivor may be harmless. If it is not, add a check, a kind of request, a fault or more seeds.'

const WIDTH = 60

/** Puts long code into two lines. Both then begin near their first difference. */
function changeText({ before, after }: PlantedMistake): string {
  if (after === '') return `without ${shortened(before, WIDTH - 8)}`
  if (before.length + after.length + 3 <= WIDTH) return `${before} → ${after}`
  const same = [...before].findIndex((letter, i) => letter !== after[i])
  const skipped = same > WIDTH - 20 ? same - 20 : 0
  const [one, other] = [before, after].map((code) =>
    shortened(`${skipped > 0 ? '…' : ''}${code.slice(skipped)}`, WIDTH - 2),
  )
  return `${one}\n→ ${other}`
}
