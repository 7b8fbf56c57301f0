import { strategyNamed } from 'seedbed/search'
import { formatCount } from '../../../engine/input/format-count.js'
import { InputError } from '../../../engine/input/index.js'
import { getDefaultSeedCount } from '../../campaign/declared-options.js'
import { getDefaultWorkerCount } from '../../campaign/executor.js'
import { runMutationTests, resolveRealPaths } from '../../campaign/plant/plant.js'
import { parseRunnable } from '../../files/reference.js'
import { loadScenario, settings } from '../../load/scenario.js'
import { Exit } from '../exit-code.js'
import { print, printJson, printNote } from '../output/print.js'
import { Progress } from '../output/progress.js'
import { Interrupt } from '../supervised/supervision.js'
import { formatMutationReport } from './planting-text.js'

export interface MutateFilesArguments {
  /** The files to mutate; true if `--plant` has no value. */
  readonly plant: true | readonly string[]
  readonly runs?: number | undefined
  readonly workers?: number
  readonly strategy: string
  readonly set?: Readonly<Record<string, string>>
  readonly json?: boolean
}

/** Mutates the code that a scenario runs, and prints the mutations that its checks miss. */
export async function mutateFiles(file: string | undefined, options: MutateFilesArguments): Promise<Exit> {
  const reference = file === undefined ? undefined : parseRunnable(file)
  if (reference?.file === undefined)
    throw new InputError(
      '--plant',
      'name the file of your scenario first, as in: seedbed mutants ./store.ts --plant',
    )
  const files = options.plant === true ? undefined : resolveRealPaths(options.plant, '--plant')
  const strategy = strategyNamed(options.strategy, '--strategy').name
  const scenario = await loadScenario(reference, 'scenario')
  const parameters = settings(scenario, options.set ?? {})
  const {
    runs: seeds = getDefaultSeedCount(scenario.options(parameters)),
    workers = getDefaultWorkerCount(),
  } = options
  const signal = new Interrupt()
  const progress = new Progress()
  const onProgress = (tried: number, all: number): void => {
    const text = `${tried} of ${formatCount(all, 'mistake')} tried`
    // Without a terminal, print about ten progress lines in total.
    if (process.stderr.isTTY) progress.show(() => text)
    else if (tried % Math.ceil(all / 10) === 0) printNote(text)
  }
  try {
    progress.show(() => `running ${formatCount(seeds, 'seed')} without mistakes`)
    const task = { reference, parameters, strategy, files, from: 0, seeds }
    const planting = await runMutationTests({ ...task, workers, signal, onProgress })
    progress.clear()
    if (options.json) printJson({ scenario: scenario.name, seeds, ...planting })
    else print(formatMutationReport(planting, scenario.name, seeds).join('\n'))
    return planting.skipped > 0 ? Exit.interrupted : Exit.passed
  } finally {
    progress.clear()
    signal.release()
  }
}
