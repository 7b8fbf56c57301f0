/** Stores a failure of one flaw with a test, and searches near it with changed code. index.mjs loads this file in a project of its own. */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { configure, type Plan, run, type Scenario } from 'seedbed'
import { campaign, type Failure, failureOf, parseFailure } from 'seedbed/search'
import { type Nearby, searchNearby } from '../../src/runs/search/nearby/search.js'
import { assertPasses, type AssertPassesOptions } from 'seedbed/test'
import { getSharedWork } from '../../src/runs/search/work.js'
import { keepRegression, readRegressions } from '../../src/tools/files/regressions.js'
import { type Edit, edits } from './edits.js'

type Answer = 'fails' | 'occurred again' | 'no longer occurs' | 'passes'

/** The answer of a test, and that of a deep search if the test has passed. */
export type Answers = readonly [test: Answer, deep?: Answer]

export interface Measured {
  readonly edits: Readonly<Record<string, Answers>>
  readonly incomplete: Answers
  /** Whether the search or the 100 seeds of a test reject the incomplete fix. */
  readonly failsTest: boolean
  readonly repair: Answers
  /** The answers for the edited faulty code after the repair has been recorded. */
  readonly returned: readonly Answer[]
}

const ANSWERS: Readonly<Record<string, Answer | undefined>> = {
  fails: 'fails',
  survived: 'occurred again',
  'no-longer-occurs': 'no longer occurs',
}
const toAnswer = ({ answer = 'unknown' }: Nearby): Answer => ANSWERS[answer] ?? 'passes'

const FILE = 'flaw.test.ts.seedbed.json'

/** All versions call from this line. Calls from two lines would be two tests, each with its own failures. */
const test = (scenario: Scenario, options: AssertPassesOptions): Promise<void> =>
  assertPasses(scenario, { file: 'flaw.test.ts', name: 'flaw', ...options })

/** Returns a scenario without parameters, so that all versions share their stored failures. */
function version(scenario: Scenario, bug: string, fixed: boolean, edit: Edit = (parts) => parts): Scenario {
  const parameters = configure(scenario, { fixed, ...('bug' in scenario.parameters && { bug }) })
  return { ...scenario, parameters: {}, choices: {}, options: () => edit(scenario.options(parameters)) }
}

/** Writes the regression file with the first failure. */
async function store(flawed: Scenario): Promise<void> {
  rmSync(FILE, { force: true })
  await test(flawed, { seeds: 10_000 }).catch((error: unknown) => {
    if (!existsSync(FILE)) throw error
  })
}

export async function measure(
  bug: string,
  scenario: Scenario,
  patched: Scenario,
  hasDeep: boolean,
): Promise<Measured> {
  await store(version(scenario, bug, false))
  const [{ failure }] = readRegressions('flaw.test.ts')
  const repaired = version(scenario, bug, true)
  // The search runs without the seeds of its test, as when a bug is too rare for them.
  const maxWork = getSharedWork(await campaign(repaired, { seeds: 100 }), false)
  let fix: Nearby['fix']
  const both = async (changed: Scenario): Promise<Answers> => {
    const first = await searchNearby(failure, changed, undefined, { maxWork })
    const deep =
      hasDeep && !first.failed ? await searchNearby(failure, changed, undefined, { isDeep: true }) : undefined
    if (changed === repaired) fix = (deep ?? first).fix
    return deep ? [toAnswer(first), toAnswer(deep)] : [toAnswer(first)]
  }
  const halfFixed = version(patched, bug, true)
  const incomplete = await both(halfFixed)
  const failsTest =
    incomplete[0] === 'fails' || (await campaign(halfFixed, { seeds: 100, bail: true })).failed > 0
  const repair = await both(repaired)
  const [answers, returned]: [Record<string, Answers>, Answer[]] = [{}, []]
  for (const [name, edit] of Object.entries(edits)) {
    const edited = version(scenario, bug, false, edit)
    answers[name] = await both(edited)
    returned.push(toAnswer(await searchNearby(failure, edited, undefined, { maxWork, fix })))
  }
  return { edits: answers, incomplete, failsTest, repair, returned }
}

/** The result of a test for changed code: the test fails, names a step that no longer occurs, or passes without that. */
export type Response = 'fails' | 'warns' | 'passes'

/** Runs a test with 100 seeds, as after a change of the code. The file of stored failures stays as it is. */
async function respond(changed: Scenario): Promise<Response> {
  const stored = readFileSync(FILE)
  let warnings = ''
  console.log = console.warn = (text: string) => void (warnings += text)
  return test(changed, { seeds: 100, shrink: 0, report: false })
    .then(
      (): Response => (warnings.includes('occurs neither with its plan') ? 'warns' : 'passes'),
      (error: Error): Response => {
        if (!error.message.includes(' violates ')) throw error
        return 'fails'
      },
    )
    .finally(() => writeFileSync(FILE, stored))
}

export interface Responses {
  readonly repair: Response
  readonly incomplete?: Response | undefined
}

/** Returns the responses of a test to the repair and the incomplete fix. With a known `failing` run, no seeds have to find the flaw. */
export async function fixes(
  bug: string,
  scenario: Scenario,
  patched: Scenario | undefined,
  _hasDeep: boolean,
  failing?: { readonly seed: number; readonly plan: Plan },
): Promise<Responses> {
  const flawed = version(scenario, bug, false)
  if (failing === undefined) await store(flawed)
  else {
    const result = await run(flawed, { ...failing, trace: true, outsideModel: true, quiet: true })
    keepRegression('flaw.test.ts', { test: 'flaw', failure: failureOf(result, flawed.name) })
  }
  const repair = await respond(version(scenario, bug, true))
  return { repair, incomplete: patched && (await respond(version(patched, bug, true))) }
}

/** Returns the CPU times of 50 tests with one fixed failure and one seed each, s: for the repair, and after a later edit of it. */
export async function cost(
  bug: string,
  scenario: Scenario,
  _patched: Scenario,
  hasDeep: boolean,
): Promise<number[]> {
  const repaired = version(scenario, bug, true)
  await store(version(scenario, bug, false))
  console.warn = () => {}
  process.env.SEEDBED_NEARBY = hasDeep ? '1' : ''
  await test(repaired, { seeds: 1 })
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
