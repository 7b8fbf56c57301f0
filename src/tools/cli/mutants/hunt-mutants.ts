import { availableParallelism } from 'node:os'
import type { Check, Mutant } from 'seedbed'
import { type Failure, type PlanSize, type Signal, strategyNamed } from 'seedbed/search'
import { InputError, unknownWord } from '../../../engine/input/index.js'
import type { LimitedShrinkResult } from '../../campaign/shrink-within.js'
import { assertWritableFolder } from '../../files/write-whole.js'
import { kindOfCatcher, loadMutants, type Target } from '../../load/mutant.js'
import { loadScenario } from '../../load/scenario.js'
import { Exit } from '../exit-code.js'
import { saveFailure, saveShrunkFailure } from '../files/keep-failures.js'
import { colour, print, printJson } from '../output/print.js'
import { Progress } from '../output/progress.js'
import { formatThousands, formatTable } from '../output/table.js'
import { Interrupt } from '../supervised/supervision.js'
import { startThreads, currentThreadPool, type ThreadPool } from '../threads/pool.js'
import type { HuntOutcome } from '../threads/tasks.js'

/** A mutant, the results of its campaigns, and the stored failure of the first one that caught it. */
export interface MutantResult extends SavedMutantFailure {
  readonly mutant: Mutant
  /** The kind of the check that must catch it. */
  readonly kind: NonNullable<Check['kind']>
  readonly outcomes: readonly HuntOutcome[]
}

/** Returns the number of faults, operations and decisions in a plan. */
export function countPlanEvents({ faults, operations, decisions }: PlanSize): number {
  return faults + operations + decisions
}

/** Returns the median number of runs until the mutant was caught. Returns null if at least half of the campaigns did not catch it. */
export function getMedianRuns(outcomes: readonly HuntOutcome[]): number | null {
  const runs = outcomes
    .map(({ seed, runs: needed }) => (seed === undefined ? Infinity : needed))
    .sort((a, b) => a - b)
  const middle = (runs.length - 1) / 2
  const median = (runs[Math.floor(middle)] + runs[Math.ceil(middle)]) / 2
  return median === Infinity ? null : median
}

/** Counts the violations of each check other than the one that the mutant is expected to violate. */
export function countOtherViolations(outcomes: readonly HuntOutcome[]): Record<string, number> {
  const sum: Record<string, number> = {}
  for (const { others } of outcomes)
    for (const [check, runs] of Object.entries(others)) sum[check] = (sum[check] ?? 0) + runs
  return sum
}

/** Prints the results as a table, and how many mutants were caught. */
export function printMutantResults(
  hunted: readonly MutantResult[],
  asked: number,
  runs: number,
  campaigns: number,
): void {
  const rows = hunted.map(({ mutant, kind, outcomes, shrunk }) => {
    const { name, caughtBy } = mutant
    const { difficulty = '-' } = mutant as Partial<Mutant>
    const caught = outcomes.filter(({ seed }) => seed !== undefined)
    const by =
      caught.length === outcomes.length
        ? 'same'
        : caught.length > 0
          ? `${caught.length} of ${outcomes.length}`
          : 'no check'
    const paint = caught.length === outcomes.length ? colour.green : colour.red
    const plan = caught[0]?.planEvents ?? '-'
    const small = shrunk === undefined ? '-' : countPlanEvents(shrunk.after)
    return [name, difficulty, caughtBy, paint(by), getMedianRuns(outcomes) ?? '-', plan, small, kind]
  })
  print(formatTable(['mutant', 'level', 'expected', 'caught by', 'runs', 'plan', 'shrunk', 'kind'], rows))
  for (const { mutant, outcomes } of hunted) {
    const others = Object.entries(countOtherViolations(outcomes))
    if (outcomes.every(({ seed }) => seed !== undefined) || others.length === 0) continue
    print(
      `\n  ${mutant.name} was caught by other checks: ${others.map(([check, times]) => `${check} (${times} runs)`).join(', ')}`,
    )
  }
  const good = hunted.filter(wasCaught)
  const byRules = good.filter(({ kind }) => kind === 'conformance').length
  const how = campaigns === 1 ? '' : `, median of ${campaigns} campaigns`
  print(
    `\n${colour.bold(`${good.length} of ${hunted.length} mutants`)} caught by the expected check within ${formatThousands(runs)} runs${how}`,
  )
  print(`${good.length - byRules} by guarantees, ${byRules} by conformance rules`)
  if (hunted.length < asked) print(`interrupted: ${asked - hunted.length} more were not tested`)
}

/** The stored failure of the first run that caught a mutant. */
export interface SavedMutantFailure {
  /** Its failure file, if `--out` is given. */
  readonly file?: string
  readonly shrunk?: LimitedShrinkResult
}

/** The first run that caught a mutant. */
interface CaughtMutant extends Target {
  readonly strategy: string
  readonly seed: number
}

/** Runs the seed that caught a mutant again, shrinks the failure if `shrink` is true, and writes both to `out` if it is given. */
export async function saveMutantFailure(
  threads: ThreadPool,
  { mutant, reference, strategy, seed }: CaughtMutant,
  { out, shrink, signal }: { readonly out?: string; readonly shrink: boolean; readonly signal: Signal },
): Promise<SavedMutantFailure> {
  if (out === undefined && !shrink) return {}
  const { name: scenario, parameters } = await loadScenario(reference, 'scenario')
  const recorded = await threads.ask('record', { reference, parameters, mutant: mutant.name, strategy, seed })
  if (recorded === undefined) return {}
  const failure: Failure = { ...recorded.failure, scenario }
  const file = out === undefined ? undefined : saveFailure(failure, reference, out)
  if (!shrink || signal.aborted) return { ...(file !== undefined && { file }) }
  const task = { reference, mutant: mutant.name, failure: withExpectedCheck(mutant, failure) }
  const shrunk = await threads.ask('shrink', task, { signal })
  if (file !== undefined && shrunk !== null) saveShrunkFailure(shrunk, { failure, file }, reference)
  return { ...(file !== undefined && { file }), ...(shrunk && { shrunk }) }
}

/** Returns the failure with the check that must catch the mutant, even if the run violated another check first. */
function withExpectedCheck({ caughtBy: check }: Mutant, failure: Failure): Failure {
  return failure.violation.check === check ? failure : { ...failure, violation: { check, message: '' } }
}

const MAX_WORKERS_BY_DEFAULT = 4

/** Runs the mutants of a file or of the package until they are caught, and prints the results. */
export async function huntMutants(file: string | undefined, options: MutantsArguments): Promise<Exit> {
  const { runs, campaigns, out, shrink, json = false } = options
  const chosen = selectMutants(await loadMutants(file), options)
  const strategy = strategyNamed(options.strategy, '--strategy').name
  if (out !== undefined) assertWritableFolder(out, '--out')
  const size =
    options.workers ?? Math.min(availableParallelism(), MAX_WORKERS_BY_DEFAULT, chosen.length * campaigns)
  const threads = size === 1 ? currentThreadPool : startThreads(size)
  const interrupt = new Interrupt()
  const progress = new Progress()
  const hunted: MutantResult[] = []
  let done = 0
  const progressText = (): string =>
    `${done}/${chosen.length * campaigns} campaigns · ${hunted.length} mutants finished`
  try {
    const hunts = new ConcurrencyLimiter(threads.size, interrupt)
    const work = chosen.map(async ({ mutant, reference }) => {
      const outcomes = await Promise.all(
        Array.from({ length: campaigns }, (_, k) =>
          hunts.next(async () => {
            const outcome = await threads.ask('huntMutant', {
              mutant: mutant.name,
              reference,
              strategy,
              from: k * runs,
              runs,
            })
            done++
            progress.show(progressText)
            return outcome
          }),
        ),
      )
      const complete = outcomes.filter((outcome) => outcome !== undefined)
      if (complete.length < campaigns) return
      const seed = complete.find((outcome) => outcome.seed !== undefined)?.seed
      const keeping = { shrink, signal: interrupt, ...(out !== undefined && { out }) }
      const kept =
        seed === undefined
          ? {}
          : await saveMutantFailure(threads, { mutant, reference, strategy, seed }, keeping)
      const kind = await kindOfCatcher({ mutant, reference })
      const one: MutantResult = { mutant, kind, outcomes: complete, ...kept }
      hunted.push(one)
      if (!json) return
      progress.clear()
      printJson(mutantResultToJson(one))
    })
    await Promise.all(work)
    progress.clear()
    const inOrder = chosen.flatMap(({ mutant }) => hunted.filter((one) => one.mutant === mutant))
    if (!json) printMutantResults(inOrder, chosen.length, runs, campaigns)
    if (inOrder.some((one) => !wasCaught(one))) return Exit.failed
    return inOrder.length < chosen.length ? Exit.interrupted : Exit.passed
  } finally {
    progress.clear()
    interrupt.release()
    await threads.destroy()
  }
}

function selectMutants(all: readonly Target[], { family, only }: MutantsArguments): readonly Target[] {
  const families = [...new Set(all.map(({ mutant }) => mutant.family))]
  if (family !== undefined && !families.includes(family)) {
    throw unknownWord('--family', family, families, 'a protocol with mutants')
  }
  const familyMutants = all.filter(({ mutant }) => family === undefined || mutant.family === family)
  const names = familyMutants.map(({ mutant }) => mutant.name)
  for (const name of only ?? []) {
    if (!names.includes(name)) throw unknownWord('--only', name, names, 'a mutant')
  }
  const chosen = familyMutants.filter(({ mutant }) => only === undefined || only.includes(mutant.name))
  if (chosen.length === 0) throw new InputError('', 'there are no mutants')
  return chosen
}

/** Limits how many tasks run at the same time. Tasks start in order, and none after an interruption. */
class ConcurrencyLimiter {
  private busy = 0
  private readonly waiting: (() => void)[] = []

  constructor(
    private readonly width: number,
    private readonly signal: { readonly aborted: boolean },
  ) {}

  async next<R>(work: () => Promise<R>): Promise<R | undefined> {
    while (this.busy >= this.width) await new Promise<void>((resolve) => this.waiting.push(resolve))
    if (this.signal.aborted) {
      this.waiting.shift()?.()
      return undefined
    }
    this.busy++
    try {
      return await work()
    } finally {
      this.busy--
      this.waiting.shift()?.()
    }
  }
}

function wasCaught({ outcomes }: MutantResult): boolean {
  return outcomes.every(({ seed }) => seed !== undefined)
}

function mutantResultToJson(hunted: MutantResult): object {
  const { mutant, kind, outcomes, file, shrunk } = hunted
  const first = outcomes.find(({ seed }) => seed !== undefined)
  return {
    mutant: mutant.name,
    family: mutant.family,
    difficulty: (mutant as Partial<Mutant>).difficulty ?? null,
    scenario: mutant.scenario,
    expected: mutant.caughtBy,
    kind,
    caughtBy: wasCaught(hunted) ? mutant.caughtBy : null,
    medianRuns: getMedianRuns(outcomes),
    runs: outcomes.map(({ seed, runs }) => (seed === undefined ? null : runs)),
    planEvents: first?.planEvents ?? null,
    shrunkEvents: shrunk === undefined ? null : countPlanEvents(shrunk.after),
    ...(shrunk && {
      shrunk: { ...shrunk.after, minimal: shrunk.minimal, exhausted: shrunk.exhausted, runs: shrunk.runs },
    }),
    seed: first?.seed ?? null,
    others: countOtherViolations(outcomes),
    file: file ?? null,
  }
}

/** The options of `seedbed mutants`. */
export interface MutantsArguments {
  readonly family?: string
  readonly only?: readonly string[]
  readonly runs: number
  readonly campaigns: number
  readonly workers?: number
  readonly strategy: string
  readonly out?: string
  /** False with `--no-shrink`. */
  readonly shrink: boolean
  readonly json?: boolean
}
