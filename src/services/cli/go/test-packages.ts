/** `seedbed go test`: finds the tests of packages, runs their campaigns, and prints the outcomes in the order of the tests. */
import { goTestPackages } from '../../../hosting/node-internal.js'
import { parseShard, seedsOfShard } from 'seedbed/search'
import { InputError, formatValue } from '../../../engine/input/index.js'
import { getDefaultWorkerCount } from '../../../tools/campaign/executor.js'
import { assertWritableFile, assertWritableFolder, writeWhole } from '../../../tools/files/write-whole.js'
import { Exit } from '../../../tools/cli/exit-code.js'
import { tryWrite } from '../../../tools/cli/files/unwritten.js'
import { rejectCombination } from '../../../tools/cli/options.js'
import { toJsonLine, print, toPrintable } from '../../../tools/cli/output/print.js'
import { Progress } from '../../../tools/cli/output/progress.js'
import { printResult, saveInterimResult } from '../../../tools/cli/supervised/known.js'
import { selectTests } from './select-tests.js'
import { type CampaignOptions, type GoTest, type Outcome, TestCampaign } from './test-campaign.js'
import { packageLine, testJson, testsJunit, testText, verdictOf, worstOf } from './test-output.js'
import { rejectConflictingShrinkOptions } from '../../../tools/cli/campaign-options.js'
import { COMMAND_LINE, declareVariables } from '../../../runs/secrets/variables.js'

/** The options of `seedbed go test`. Times are in ms. */
export interface GoTestArguments
  extends
    Partial<
      Readonly<
        Record<'run' | 'skip' | 'list' | 'tags' | 'args' | 'shard' | 'spare' | 'delayIn' | 'junit', string>
      >
    >,
    Partial<Readonly<Record<'seeds' | 'seed' | 'from' | 'count' | 'workers' | 'parallel' | 'steps', number>>>,
    Partial<Readonly<Record<'timeout' | 'budget' | 'shrinkFor' | 'longestDelay', number>>>,
    Partial<Readonly<Record<'verbose' | 'short' | 'failfast' | 'json', true>>> {
  readonly env?: Readonly<Record<string, string>>
  readonly bail: boolean
  readonly shrink: boolean
  readonly out: string
}

const EXITS = { FAIL: Exit.failed, UNDECIDED: Exit.undecided, SKIP: Exit.undecided, PASS: Exit.passed }

export async function testPackages(
  patterns: readonly string[],
  given: GoTestArguments,
  usualSeeds: number,
): Promise<Exit> {
  const { tags = '', list, run = '', junit } = given
  const options = campaignOptions(given, usualSeeds)
  assertWritableFolder(given.out, '--out')
  if (junit !== undefined) assertWritableFile(junit, '--junit')
  const packages = goTestPackages(process.cwd(), patterns.length === 0 ? ['.'] : patterns, tags)
  const output = new Output(given)
  const campaign = new TestCampaign(options, (outcome, shrinkingRuns) =>
    output.progress(outcome, shrinkingRuns),
  )
  try {
    const tests: GoTest[] = []
    for (const { name, folder } of packages.filter(({ hasTests }) => hasTests)) {
      const selected = await selectTests(list ?? run, (argument) => {
        const args = JSON.stringify([argument, ...argumentsOf(given)])
        return campaign.run({ folder, seed: 0, logs: true, parameters: { ...options.parameters, args } })
      })
      tests.push(...selected.map((one) => ({ ...one, folder, package: name })))
      if (list === undefined && selected.length > 1)
        tests.push({ name: 'ParallelTests', run: '', together: [], folder, package: name })
    }
    if (list !== undefined && tests.length > 0) return listTests(tests, given)
    output.outcomes = tests.map((test) => ({ test, runs: [], open: [] }))
    await Promise.all(
      output.outcomes.map((one, i) => campaign.complete(one, i).then(() => output.ended(one))),
    )
  } finally {
    output.clear()
    await campaign.dismiss()
  }
  const { shown: outcomes } = output
  if (outcomes.length === 0) throw noTests(packages, given)
  const seeds = `${options.from} to ${Math.max(...outcomes.map(({ runs }) => runs.at(-1)?.seed ?? 0))}`
  if (junit !== undefined) tryWrite('--junit', junit, () => writeWhole(junit, testsJunit(outcomes, seeds)))
  const exit = EXITS[worstOf(outcomes)]
  if (given.json) printResult(toJsonLine(jsonOf(outcomes)), exit)
  else saveInterimResult('', exit)
  return exit
}

const jsonOf = (outcomes: readonly Outcome[]): object => ({
  verdict: worstOf(outcomes).toLowerCase(),
  tests: outcomes.map(testJson),
})

function listTests(tests: readonly GoTest[], { json }: GoTestArguments): Exit {
  print(
    json
      ? toJsonLine({ tests: tests.map((one) => ({ package: one.package, test: one.name })) })
      : tests.map(({ name }) => name).join('\n'),
  )
  return Exit.passed
}

function noTests(
  packages: readonly { name: string; hasTests: boolean }[],
  { run, list, skip }: GoTestArguments,
): InputError {
  const names = packages.length === 1 ? packages[0].name : `${packages.length} packages`
  if (!packages.some(({ hasTests }) => hasTests))
    return new InputError(
      '',
      `there are no test files in ${names}; name a package with tests, or "./..." for all`,
    )
  const pattern = list ?? run
  const problem =
    pattern === undefined
      ? `no test is left in ${names}`
      : `${formatValue(pattern)} matches no test in ${names}`
  return new InputError(
    list === undefined ? '-run' : '-list',
    `${problem}${skip === undefined ? '' : ' after -skip'}; "-list ." prints all tests`,
  )
}

/** Returns the arguments of the test program, except for `-test.run`. */
function argumentsOf({ skip, short, parallel, args = '[]' }: GoTestArguments): string[] {
  return [
    ...(skip === undefined ? [] : [`-test.skip=${skip}`]),
    ...(short ? ['-test.short'] : []),
    ...(parallel === undefined ? [] : [`-test.parallel=${parallel}`]),
    ...(JSON.parse(args) as string[]),
  ]
}

/** @throws InputError for options that contradict each other */
function campaignOptions(given: GoTestArguments, usualSeeds: number): CampaignOptions {
  const {
    seed,
    shard,
    budget,
    tags,
    timeout,
    steps,
    spare,
    delayIn,
    env = {},
    shrinkFor,
    longestDelay,
  } = given
  // Users give -count=1 to avoid Go's cache of results.
  const count = given.count === 1 ? undefined : given.count
  rejectCombination(seed, '--seed, which runs one seed', {
    seeds: given.seeds,
    count,
    from: given.from,
    shard,
    budget,
  })
  rejectCombination(given.seeds, '--seeds', { count })
  rejectConflictingShrinkOptions(given)
  const seeds = seed === undefined ? (given.seeds ?? count ?? (budget === undefined ? usualSeeds : 1e9)) : 1
  const all = { from: seed ?? given.from ?? 0, seeds }
  const own = shard === undefined ? all : seedsOfShard(parseShard(shard, '--shard'), all)
  if (own.seeds === 0)
    throw new InputError(
      '--shard',
      `${shard} has none of the ${seeds} seeds; give more seeds or fewer shards`,
    )
  declareVariables(Object.entries(env), COMMAND_LINE)
  const variables = JSON.stringify(Object.entries(env).map((pair) => pair.join('=')))
  const parameters = Object.entries({
    tags,
    timeout,
    steps,
    spare,
    'delay-in': delayIn,
    shared: 1,
    env: variables,
    processes: 1,
    args: JSON.stringify(argumentsOf(given)),
  })
  return {
    ...own,
    parameters: Object.fromEntries(
      parameters.filter((pair): pair is [string, string | number] => pair[1] !== undefined),
    ),
    workers: given.workers ?? getDefaultWorkerCount(),
    bail: given.bail,
    failfast: given.failfast === true,
    logs: given.verbose === true && own.seeds === 1,
    shrink: given.shrink,
    out: given.out,
    budget,
    shrinkFor,
    longestDelay,
  }
}

/** Prints each test when those before it have ended. With a budget, failures do not wait. */
class Output {
  outcomes: readonly Outcome[] = []
  private readonly line = new Progress()
  private readonly finished = new Set<Outcome>()
  private readonly printed = new Set<Outcome>()
  private next = 0
  private packageBegun = performance.now()

  constructor(private readonly given: GoTestArguments) {}

  /** The tests that count: neither left out by Go, nor after the failure that ends `-failfast`. */
  get shown(): Outcome[] {
    const { failfast, budget } = this.given
    const failed = this.outcomes.findIndex((one) => verdictOf(one) === 'FAIL')
    const isLeftOut = ({ test, runs }: Outcome, i: number): boolean =>
      test.together?.length === 0 ||
      runs[0]?.end === 'absent' ||
      (failfast === true && failed !== -1 && (budget === undefined ? i > failed : runs.length === 0))
    return this.outcomes.filter((one, i) => !isLeftOut(one, i))
  }

  progress({ test, kept }: Outcome, shrinkingRuns?: number): void {
    if (kept !== undefined && shrinkingRuns === undefined) this.saveInterim()
    const work = (): string =>
      shrinkingRuns === undefined
        ? `${this.outcomes.reduce((sum, { runs }) => sum + runs.length, 0)} runs`
        : `shrinking, ${shrinkingRuns} runs`
    this.line.show(() => `${this.finished.size} of ${this.outcomes.length} tests · ${test.name} · ${work()}`)
  }

  ended(outcome: Outcome): void {
    this.finished.add(outcome)
    const { shown: all, outcomes } = this
    if (this.given.budget !== undefined && outcome.kept !== undefined) this.print(outcome)
    while (this.finished.has(outcomes[this.next])) {
      const one = outcomes[this.next++]
      const { package: name } = one.test
      if (all.includes(one)) this.print(one)
      const own = all.filter(({ test }) => test.package === name)
      if (outcomes[this.next]?.test.package === name || own.length === 0 || this.given.json) continue
      print(packageLine(name, own, (performance.now() - this.packageBegun) / 1000))
      this.packageBegun = performance.now()
    }
    this.saveInterim()
  }

  clear(): void {
    this.line.clear()
  }

  private print(outcome: Outcome): void {
    if (this.given.json || this.printed.has(outcome)) return
    this.printed.add(outcome)
    this.clear()
    print(testText(outcome, this.given.verbose === true))
  }

  /** Stores the failures that are still to be printed if the command is interrupted. */
  private saveInterim(): void {
    const failed = this.outcomes.filter(({ kept }) => kept !== undefined)
    if (failed.length === 0) return
    const texts = failed.filter((one) => !this.printed.has(one)).map((one) => testText(one, false))
    saveInterimResult(
      this.given.json ? toJsonLine({ ...jsonOf(failed), interrupted: true }) : toPrintable(texts.join('\n')),
      worstOf(failed) === 'FAIL' ? Exit.failed : Exit.interrupted,
    )
  }
}
