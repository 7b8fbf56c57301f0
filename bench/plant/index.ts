import { existsSync, rmSync } from 'node:fs'
import { relative, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { strategyNamed } from 'seedbed/search'
import { Tinypool } from 'tinypool'
import { InputError } from '../../src/engine/input/index.js'
import { parseReference } from '../../src/tools/files/reference.js'
import { wholeNumber } from '../../src/tools/cli/options.js'
import { sentence } from '../../src/tools/cli/sentence.js'
import { builtWithMistakes } from './build.js'
import { baselineOf, judged, type Run } from './judge.js'
import type { Built, Outcome } from './trial.js'

const OUT = `build/plant-${process.pid}`
/** The folder in which the command was typed. npm runs it in the root of the package. */
const { INIT_CWD: here = process.cwd() } = process.env

/** Plants small mistakes in the given files, one at a time, and reports which of them the given scenarios do not detect. */
async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      file: { type: 'string', multiple: true, default: [] },
      scenario: { type: 'string', multiple: true, default: [] },
      seeds: { type: 'string', default: '20' },
      from: { type: 'string', default: '0' },
      each: { type: 'string', default: '20' },
      only: { type: 'string', multiple: true },
    },
  })
  const [count, from] = [
    wholeNumber('--seeds', 1, 1e6)(values.seeds),
    wholeNumber('--from', 0, 1e9)(values.from),
  ]
  const each = wholeNumber('--each', 1, 1e6)(values.each)
  const files = values.file.map((file) => existing(file, '--file'))
  if (files.length === 0) throw new InputError('--file', 'name the files in which mistakes are made')
  if (values.scenario.length === 0)
    throw new InputError('--scenario', 'name the scenarios that run these files')

  // Scenarios in files are also built with the mistakes.
  const modules: Record<string, string> = {}
  const built = new Map<string, Built>()
  for (const [i, typed] of values.scenario.entries()) {
    const { file, member } = parseReference(typed, here)
    if (file === undefined) continue
    modules[`scenario-${i}`] = existing(file, '--scenario')
    built.set(typed, { module: resolve(OUT, `scenario-${i}.js`), member })
  }
  const mistakes = await builtWithMistakes(files, OUT, modules)
  const threads = new Tinypool({ filename: resolve(OUT, 'trial.js'), minThreads: 1, maxThreads: 1 })

  /** Runs a trial. It is stopped together with its thread if it exceeds the time limit. */
  const run: Run = async (trial) => {
    const signal = AbortSignal.timeout(1_000 * each)
    const task = { ...trial, ...built.get(trial.scenario) }
    return (threads.run(task, { signal }) as Promise<Outcome>).catch((error: Error) => {
      // Errors lose their class when they pass between threads.
      if (!signal.aborted) throw new InputError('', error.message)
      return { caughtBy: 'its time' }
    })
  }

  try {
    // Seeds that learn from other runs would repeat these.
    const seeds = Array.from({ length: count }, (_, k) => from + k).filter(
      (seed) => strategyNamed('portfolio-1').learnsFrom!(seed).length === 0,
    )
    const baselines = []
    for (const scenario of values.scenario) baselines.push(await baselineOf(scenario, seeds, run))

    const sums: Record<string, number> = {}
    for (const mistake of mistakes.filter(({ number }) => values.only?.includes(String(number)) ?? true)) {
      const { number, file, line, before, after } = mistake
      const verdict = await judged(mistake, baselines, run)
      console.log(`${number}  ${relative(here, file)}:${line}  ${before}  →  ${after}\n      ${verdict}`)
      const [is] = verdict.split(' ') as [string]
      sums[is] = (sums[is] ?? 0) + 1
    }
    console.log(sums)
  } finally {
    await threads.destroy()
    rmSync(OUT, { recursive: true, force: true })
  }
}

/** Returns the path of a file relative to the root of the package. @throws InputError when the file does not exist */
function existing(path: string, field: string): string {
  const found = resolve(here, path)
  if (!existsSync(found)) throw new InputError(field, `there is no file ${found}`)
  return relative('', found)
}

await main().catch((error: unknown) => {
  console.error(`plant: ${sentence(error)}`)
  process.exitCode = 2
})
