/** The worker tasks of mutation testing. Such a worker runs no other tasks, because its modules are instrumented. */
import { relative } from 'node:path'
import { type Plan, run, type RunResult } from 'seedbed'
import { seedRunner } from 'seedbed/search'
import { seedPlanner } from '../../../runs/search/internal.js'
import { InputError } from '../../../engine/input/index.js'
import { waitForMacrotask } from '../../../engine/kernel/macrotask.js'
import { preventsCampaignPass } from '../../../runs/run/run-result.js'
import { getRunReasons } from '../../../runs/search/verdict.js'
import { cannotRun } from '../../files/bad-input.js'
import { loaded, type Subject } from '../../load/subject.js'
import { MutationSwitchboard, type UnreachedLines } from './switchboard.js'
import type { MutationSwitch } from './switches.js'
import { canInstrument } from './supported.js'

export interface MutationTestTask extends Subject {
  readonly files?: readonly string[] | undefined
  readonly from: number
  readonly seeds: number
}

/** The results of the baseline runs, without any mutation. */
export interface MutationBaseline {
  readonly mistakes: readonly (MutationSwitch & { readonly number: number })[]
  readonly unreached: readonly UnreachedLines[]
  /** The names of the checks of the scenario. */
  readonly checks: readonly string[]
}

/** The results of the runs with one mutation. */
export interface MutationResult {
  readonly caughtBy?: string
  readonly seed?: number
  readonly changedRuns: number
}

interface BaselineRun extends Pick<RunResult, 'seed' | 'digest' | 'reached'> {
  readonly again: () => Promise<RunResult>
  readonly switches: ReadonlySet<number>
}

/**
 * A mutation also counts as caught if a `sometimes` condition is never met with it, but was met in at least this many runs without it. A
 * longer campaign would probably miss the condition too, and fail for that reason.
 */
const MIN_RUNS_REACHING_STATE = 10

let currentBaseline: { readonly board: MutationSwitchboard; readonly runs: BaselineRun[] } | undefined

async function loadInstrumented({ files, ...subject }: MutationTestTask) {
  const board = new MutationSwitchboard(files)
  const { scenario, ...options } = await loaded(subject)
  const parts = scenario.options(options.parameters)
  if (!canInstrument(parts))
    throw new InputError(
      '',
      `"${scenario.name}" has programs; expected processes that use Env, or a cluster()`,
    )
  return { board, scenario, options, parts }
}

/** @throws InputError if processes have run no code from one of the selected files, or from any file at all */
function rejectUnreachedFiles(board: MutationSwitchboard, { files }: MutationTestTask): void {
  const used = board.files()
  const idle = files?.find((file) => !used.includes(file))
  if (idle !== undefined)
    throw new InputError(
      '',
      `no process has run code of ${relative('', idle)}; expected a file that the scenario imports`,
    )
  if (used.length === 0) throw new InputError('', 'no process has run code of your own files')
}

/** Repeats the seeds of a campaign, and returns the lines that none of them has reached. */
export async function unreached(task: MutationTestTask): Promise<readonly UnreachedLines[]> {
  const { board, scenario, options } = await loadInstrumented(task)
  const runSeed = seedRunner(scenario, options)
  for (let seed = task.from; seed < task.from + task.seeds; seed++) await runSeed(seed).catch(cannotRun(seed))
  board.take()
  rejectUnreachedFiles(board, task)
  return board.unreached()
}

/** Runs all seeds without a mutation, as a baseline. @throws InputError if a seed does not pass */
export async function survey(task: MutationTestTask): Promise<MutationBaseline> {
  const { board, scenario, options, parts } = await loadInstrumented(task)
  const planOf = seedPlanner(scenario, options)
  const runs = [] as BaselineRun[]
  for (let seed = task.from; seed < task.from + task.seeds; seed++) {
    // Build each seed's plan once and reuse it for all mutations, because a strategy may derive plans from runs that a mutation changes.
    // Tests with `furtherFaults` get no fixed plan, which would turn off their search for extra faults.
    const plan: Plan | undefined = parts.story?.furtherFaults
      ? undefined
      : await planOf(seed).catch(cannotRun(seed))
    const again = (): Promise<RunResult> => run(scenario, { ...options, seed, plan, quiet: true })
    const result = await again().catch(cannotRun(seed))
    if (preventsCampaignPass(result))
      throw new InputError(
        '',
        `the scenario must pass before it is mutated, but ${getRunReasons([result])[0].message}`,
      )
    runs.push({
      seed,
      digest: result.digest,
      reached: listRequiredStates(result),
      again,
      switches: board.take(),
    })
  }
  rejectUnreachedFiles(board, task)
  currentBaseline = { board, runs }
  return {
    mistakes: board.reachedMistakes().map((number) => ({ ...board.switches[number], number })),
    unreached: board.unreached(),
    checks: [...new Set(parts.checks.map(({ name }) => name))],
  }
}

const listRequiredStates = ({ reached, optionalStates = [] }: RunResult): string[] =>
  reached.filter((state) => !optionalStates.includes(state))

/** Tests one mutation with the seeds that reach it, until a seed does not pass. Call `survey` first. */
export async function judge({ number }: { readonly number: number }): Promise<MutationResult> {
  const { board, runs } = currentBaseline!
  const states = new Set<string>()
  let changedRuns = 0
  let isVacuous = true
  board.on = number
  for (const correct of runs) {
    const { seed, digest, switches, again } = correct
    await waitForMacrotask()
    const result = switches.has(number) ? await again().catch((error: unknown) => ({ error })) : correct
    if ('error' in result) return { caughtBy: 'an error that ends the campaign', seed, changedRuns }
    if (result.digest !== digest) changedRuns++
    if ('verdict' in result && preventsCampaignPass(result))
      return { caughtBy: result.violations[0]?.check ?? 'an undecided run', seed, changedRuns }
    isVacuous &&= 'vacuousChecks' in result
    for (const state of result.reached) states.add(state)
  }
  if (isVacuous) return { caughtBy: 'an undecided run', seed: runs[0].seed, changedRuns }
  const lost = runs.flatMap(({ reached }) => reached).filter((state) => !states.has(state))
  const isMissed = lost.some(
    (state) => lost.filter((other) => other === state).length >= MIN_RUNS_REACHING_STATE,
  )
  return isMissed ? { caughtBy: 'a state that is never reached', changedRuns } : { changedRuns }
}
