/**
 * Mixes the failures of ten mutants of one scenario, and shows how well kinds and causes sort them. The grouping does not know the mutant of a run.
 * Usage: npm run bench -- causes [scenario] [failures of each mutant]
 */
import { availableParallelism } from 'node:os'
import { mutants } from 'seedbed/scenarios'
import { groupFailures, type RunSummary, seedRunner } from 'seedbed/search'
import { findCauses, type RunSample } from '../src/tools/cli/causes/find-causes.js'
import { parseReference } from '../src/tools/files/reference.js'
import { loadScenario } from '../src/tools/load/scenario.js'
import { formatTable } from '../src/tools/cli/output/table.js'

const [name = 'flash-sale', each = '300'] = process.argv.slice(2)
const MUTANTS = 10
/** Each mutant has its own range of seeds, so that a seed tells its mutant. */
const RANGE = 1_000_000

const reference = parseReference(name, process.cwd())
const scenario = await loadScenario(reference, 'scenario')
const mixed = mutants
  .filter((mutant) => mutant.scenario === name)
  .sort((one, other) => one.difficulty.localeCompare(other.difficulty))
  .slice(0, MUTANTS)

const samples: RunSample[] = []
for (const [i, mutant] of mixed.entries()) {
  const runSeed = seedRunner(scenario, { mutant })
  const runs: RunSummary[] = []
  for (let failed = 0, seed = i * RANGE; failed < Number(each); seed++) {
    const summary = await runSeed(seed)
    if (summary.verdict === 'fail') failed++
    if (summary.verdict !== 'undecided') runs.push(summary)
  }
  console.error(`${mutant.name}: ${each} failures in ${runs.length} runs`)
  const { parameters } = scenario
  samples.push({ subject: { reference, parameters, strategy: 'portfolio', mutant: mutant.name }, runs })
}

/** Returns the mutant with most failures in a group, and their number. */
function mainOf(seeds: readonly number[]): readonly [string, number] {
  return mixed
    .map(
      ({ name: mutant }, i) =>
        [mutant, seeds.filter((seed) => Math.floor(seed / RANGE) === i).length] as const,
    )
    .reduce((most, next) => (next[1] > most[1] ? next : most))
}

function printGroups(what: string, groups: readonly (readonly [string, readonly number[]])[]): void {
  const rows = groups.map(([title, seeds]) => [title, seeds.length, ...mainOf(seeds)])
  const sorted = groups.reduce((sum, [, seeds]) => sum + mainOf(seeds)[1], 0)
  console.log(formatTable([what, 'failures', 'main mutant', 'of these'], rows))
  console.log(`${groups.length} groups; ${sorted} failures belong to the main mutant of their group\n`)
}

const kinds = groupFailures(samples.flatMap(({ runs }) => runs))
printGroups(
  'kind',
  kinds.map(({ violation, seeds }) => [violation.check, seeds]),
)
const causes = await findCauses(samples, { processes: availableParallelism(), signal: { aborted: false } })
printGroups(
  'cause',
  causes!.map(({ suspect, failures }) => [suspect?.place ?? '-', failures.map(({ seed }) => seed)]),
)
