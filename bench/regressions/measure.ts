/** Stores a failure of one flaw with a test, and runs that test with changed code. index.mjs loads this file in a project of its own. */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { configure, run, type Scenario } from 'seedbed'
import { type Failure, parseFailure, searchNearby } from 'seedbed/search'
import { assertPasses, type AssertPassesOptions } from 'seedbed/test'
import { type Edit, edits } from './edits.js'

type Answer = 'fails' | 'occurred again' | 'no longer occurs' | 'passes'

/** The answer of a test, and that of a deep search if the test has passed. */
export type Answers = readonly [test: Answer, deep?: Answer]

export interface Measured {
  readonly edits: Readonly<Record<string, Answers>>
  readonly incomplete: Answers
  readonly repair: Answers
  /** The answers for the edited faulty code after the repair has been recorded. */
  readonly returned: readonly Answer[]
}

const FILE = 'flaw.test.ts.seedbed.json'

/** All versions call from this line. Calls from two lines would be two tests, each with its own failures. */
const test = (scenario: Scenario, options: AssertPassesOptions): Promise<void> =>
  assertPasses(scenario, { file: 'flaw.test.ts', name: 'flaw', ...options })

/** Returns a scenario without parameters, so that all versions share their stored failures. */
function version(scenario: Scenario, bug: string, fixed: boolean, edit: Edit = (parts) => parts): Scenario {
  const parameters = configure(scenario, { fixed, ...('bug' in scenario.parameters && { bug }) })
  return { ...scenario, parameters: {}, choices: {}, options: () => edit(scenario.options(parameters)) }
}

/** Runs a test with one seed that passes, as when a bug is too rare for the seeds of CI. */
async function answerOf(scenario: Scenario, stored: string, isDeep = false): Promise<Answer> {
  let [from, warned] = [0, '']
  while ((await run(scenario, { seed: from })).verdict !== 'pass')
    if (++from > 100) throw new Error('no seed passes')
  writeFileSync(FILE, stored)
  process.env.SEEDBED_NEARBY = isDeep ? '1' : ''
  console.warn = (text: string) => (warned += text)
  try {
    await test(scenario, { from, seeds: 1, shrink: 0 })
  } catch (error) {
    if (/^\S+ violates /.test((error as Error).message)) return 'fails'
    throw error
  }
  return (/occurred again|no longer occurs/.exec(warned)?.[0] as Answer | undefined) ?? 'passes'
}

/** Returns the text of a file with the first failure. */
async function store(flawed: Scenario): Promise<string> {
  rmSync(FILE, { force: true })
  await test(flawed, { seeds: 10_000 }).catch((error: unknown) => {
    if (!existsSync(FILE)) throw error
  })
  return readFileSync(FILE, 'utf8')
}

export async function measure(
  bug: string,
  scenario: Scenario,
  patched: Scenario,
  hasDeep: boolean,
): Promise<Measured> {
  const stored = await store(version(scenario, bug, false))
  const both = async (changed: Scenario): Promise<Answers> => {
    const first = await answerOf(changed, stored)
    return first === 'fails' || !hasDeep ? [first] : [first, await answerOf(changed, stored, true)]
  }
  const incomplete = await both(version(patched, bug, true))
  const repair = await both(version(scenario, bug, true))
  const recorded = readFileSync(FILE, 'utf8')
  const [answers, returned]: [Record<string, Answers>, Answer[]] = [{}, []]
  for (const [name, edit] of Object.entries(edits)) {
    const edited = version(scenario, bug, false, edit)
    answers[name] = await both(edited)
    returned.push(await answerOf(edited, recorded))
  }
  return { edits: answers, incomplete, repair, returned }
}

/** Returns the CPU times of 50 tests with one fixed failure and one seed each, s: for the repair, and after a later edit of it. */
export async function cost(
  bug: string,
  scenario: Scenario,
  _patched: Scenario,
  hasDeep: boolean,
): Promise<number[]> {
  const repaired = version(scenario, bug, true)
  await answerOf(repaired, await store(version(scenario, bug, false)), hasDeep)
  process.env.SEEDBED_NEARBY = ''
  const [line] = (JSON.parse(readFileSync(FILE, 'utf8')) as { regressions: object[] }).regressions
  const regressions = Array.from({ length: 50 }, (_, i) => ({ ...line, test: `flaw ${i}` }))
  writeFileSync(FILE, JSON.stringify({ regressions }))
  const seconds: number[] = []
  for (const code of [repaired, version(scenario, bug, true, edits['more writes'])]) {
    const before = process.cpuUsage()
    for (const { test: name } of regressions) await test(code, { name, seeds: 1 })
    const { user, system } = process.cpuUsage(before)
    seconds.push((user + system) / 1e6)
  }
  return seconds
}

const STAGES = ['further faults', 'similar plans', 'fresh seeds'] as const
const STAGE_CPU_SECONDS = 1.5

/** Returns whether each stage alone finds the bug in the same CPU time; undefined if the stored plan already does. */
async function compareStages(failure: Failure, scenario: Scenario): Promise<boolean[] | undefined> {
  const found: boolean[] = []
  for (const only of STAGES) {
    const begun = process.cpuUsage()
    const signal = {
      get aborted(): boolean {
        return process.cpuUsage(begun).user > 1e6 * STAGE_CPU_SECONDS
      },
    }
    const { failed, runs } = await searchNearby(failure, scenario, undefined, { only, signal })
    if (failed !== undefined && runs === 1) return undefined
    found.push(failed !== undefined)
  }
  return found
}

/** Compares the stages on the incomplete fix, and on the first two edits that hide the bug from the stored plan. */
export async function stages(
  bug: string,
  scenario: Scenario,
  patched: Scenario,
): Promise<Record<'incomplete' | 'edits', boolean[][]>> {
  rmSync('seedbed-failures', { recursive: true, force: true })
  await store(version(scenario, bug, false))
  const file = readdirSync('seedbed-failures').find((name) => name.endsWith('.json'))!
  const failure = parseFailure(readFileSync(`seedbed-failures/${file}`, 'utf8'))
  const incomplete = await compareStages(failure, version(patched, bug, true))
  const ofEdits: boolean[][] = []
  for (const edit of Object.values(edits)) {
    const found = ofEdits.length < 2 && (await compareStages(failure, version(scenario, bug, false, edit)))
    if (found) ofEdits.push(found)
  }
  return { incomplete: incomplete ? [incomplete] : [], edits: ofEdits }
}
