import { findSharing, type Sharing } from 'seedbed/search'
import { basename } from 'node:path'
import { colour, print, printJson } from '../output/print.js'
import { verdictWord } from '../output/describe.js'
import { label } from '../output/layout.js'
import { importAgain } from '../../load/module.js'
import { scenarioIn } from '../../load/scenario.js'
import type { Job } from './prepare.js'

/** The maximum number of seeds to compare. */
const MOST_SEEDS = 50

/**
 * Looks for servers that depend on shared variables, after their runs have passed: such a pass proves nothing about a system of several
 * machines.
 *
 * @param from - the first seed to compare
 * @param runs - how many seeds have run
 * @returns whether it has found and printed any
 */
export async function reportSharedVariables(job: Job, from: number, runs: number): Promise<boolean> {
  const sharing = await sharedVariables(job, from, runs)
  if (sharing === undefined) return false
  const { scenario, subject } = job
  const { nodes, at, seed } = sharing
  const message = sentenceOf(sharing)
  const violation = { seed, check: 'shared-state', message, at, node: nodes[0], file: null }
  const counts = { runs: 1, passed: 0, failed: 1, undecided: 0 }
  const { parameters } = subject
  if (job.json)
    printJson({
      scenario: scenario.name,
      parameters,
      seed,
      ...counts,
      verdict: 'fail',
      failures: [violation],
    })
  else {
    print(`${colour.bold(scenario.name)} · seed ${seed} · ${verdictWord('fail')}\n`)
    print(`${label('violated')}shared-state`)
    print(`${label('')}${message}`)
    print(`${label('compared')}${sharing.sentence}`)
    print(`${label('instead')}keep state in fields of the process; nodes share nothing but messages`)
  }
  return true
}

function sentenceOf({ nodes, variables }: Sharing): string {
  const byFile = new Map<string, string[]>()
  for (const { name, file } of variables) {
    const known = byFile.get(file ?? '') ?? []
    byFile.set(file ?? '', [...known, name])
  }
  const descriptions = [...byFile].map(
    ([file, names]) => `${names.slice(0, 3).join(', ')}${file === '' ? '' : ` of ${basename(file)}`}`,
  )
  const what = descriptions.length === 0 ? 'variables outside of their processes' : descriptions.join(', ')
  return `${[...nodes].sort().join(' and ')} share ${what}: the run is different when each of them has its own`
}

/** Returns undefined if there are none, or if the modules cannot be loaded again. */
async function sharedVariables(
  { subject, mutant, scenario, loadsOnce }: Job,
  from: number,
  runs: number,
): Promise<Sharing | undefined> {
  const { reference, parameters } = subject
  const { file, member } = reference
  if (file === undefined || mutant !== undefined || loadsOnce) return undefined
  const talking = { ...console }
  try {
    // The modules have already printed their output when they were loaded first.
    for (const name of ['log', 'info', 'debug', 'warn', 'error'] as const) console[name] = () => undefined
    const seeds = Array.from({ length: Math.min(runs, MOST_SEEDS) }, (_, i) => from + i)
    const instance = async () => scenarioIn(await importAgain(file), file, member, scenario.name)
    return await findSharing(scenario, instance, { seeds, parameters })
  } catch {
    // Some modules can be loaded only once. Errors of runs were already reported by the normal run.
    return undefined
  } finally {
    Object.assign(console, talking)
  }
}
