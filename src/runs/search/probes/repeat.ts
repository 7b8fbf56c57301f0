/** Tests that passing runs are reproducible. A pass that depends on more than its seed says nothing about the next run of that seed. */
import { findNondeterministicCall } from '../../../engine/kernel/guard/saved-calls.js'
import { run, seedPlanner } from '../../run/run.js'
import { withExemption } from '../../run/run-record.js'
import { type RunSummary, summarize } from '../../run/run-result.js'
import type { Scenario } from '../../scenario/index.js'
import { outlives, runFromSnapshot } from './confirm.js'
import {
  type Candidate,
  LOAD_MODULE_REMEDY,
  type SharedStateFindings,
  SharedStateTest,
} from './shared-state-test.js'
import type { SharingTrial } from './sharing.js'
import { getClusterMetadata } from '../../../engine/kernel/member-state.js'
import { OuterStateSnapshot, type Outliving } from '../reflection/outer-state.js'
import { runTwice, type VerifyOptions } from './verify-run.js'
import { instantiateScenario, type ScenarioInstance } from '../../run/scenario-instance.js'
import { getHosting } from '../../run/hosting.js'

/**
 * Every 53rd seed is rerun to test determinism, which costs about 2 %. Strategies rotate with the seed, so a prime samples different
 * ones.
 */
const RERUN_SEED_INTERVAL = 53
const MAX_RERUN_SEEDS = 40
/**
 * How many of a campaign's first seeds may be rerun to look for shared variables, or for calls through a saved reference to `Date.now`
 * or the like.
 */
const MAX_WATCHED_SEEDS = 100

/** The result of a seed that no earlier run has affected. */
interface IsolatedRunResult {
  readonly summary: Pick<RunSummary, 'digest'>
  readonly outliving: readonly Outliving[]
}

/** The options for rerunning a campaign's seeds to test determinism. */
export interface RepeatOptions extends Omit<VerifyOptions, 'seed'> {
  readonly signal?: { readonly aborted: boolean } | undefined
  /** Whether the scenario is built into seedbed. Those hold no reference to a real clock, so the search for one is skipped. */
  readonly isListed?: boolean
  /** The snapshot of module and closure state from the start of the campaign. Default: the scenario's latest snapshot. */
  readonly outer?: OuterStateSnapshot | undefined
  /** Runs a seed without any state that earlier runs have left. Default: restores the state snapshot and runs it in this thread. */
  readonly runFirst?: (seed: number) => Promise<IsolatedRunResult | undefined>
}

type FailedRun = Omit<SharingTrial, 'verdict'>

/** Where a run was made: in this process, or in an earlier one by this version of seedbed or by any version. */
type RunProvenance = 'here' | 'this-version' | 'any-version'

/**
 * Tests determinism by rerunning a sample of a campaign's seeds and comparing the results. Sharding does not change the sample.
 * @internal
 */
export class Repetition {
  private readonly selected = new Map<
    number,
    { readonly first: RunSummary; readonly origin: RunProvenance }
  >()
  private readonly early = new Set<number>()
  /** The seeds whose results another version of seedbed may have given. */
  private readonly outdated = new Set<number>()
  /** The runs of the campaign's first `MAX_WATCHED_SEEDS` seeds, with any verdict. The test for shared variables reports on one of them. */
  private readonly firstRuns: RunSummary[] = []
  private readonly subject: ScenarioInstance
  private readonly sharingTest: SharedStateTest | undefined
  private sharedRun: Promise<RunSummary | undefined> | undefined
  /** What the test for shared state has found, once `sharing` has run. */
  sharedState: SharedStateFindings = {}

  /** @param from - the first seed of all shards */
  constructor(
    private readonly scenario: Scenario,
    private readonly from: number,
    private readonly options: RepeatOptions,
  ) {
    this.subject = instantiateScenario(scenario, options)
    if (!options.isListed && options.mutant === undefined)
      this.sharingTest = new SharedStateTest(this.subject)
  }

  /** Records a run, and may select it for a rerun. Call it for each run of the campaign. */
  look(first: RunSummary, origin: RunProvenance = 'here'): void {
    const { seed, verdict } = first
    const offset = seed - this.from
    if (offset < MAX_WATCHED_SEEDS) this.firstRuns.push(first)
    if (origin === 'any-version') this.outdated.add(seed)
    if (verdict !== 'pass') return
    if (offset < MAX_WATCHED_SEEDS) this.early.add(seed)
    // Skip seeds that end in 9. They are coverage-guided, so rebuilding their plan would take three more runs.
    const isCheap = offset === 0 || seed % 10 !== 9
    if (offset % RERUN_SEED_INTERVAL === 0 && offset < RERUN_SEED_INTERVAL * MAX_RERUN_SEEDS && isCheap)
      this.selected.set(seed, { first, origin })
  }

  /** Returns the first run that is not reproducible, marked as failed or undecided; undefined if all are reproducible. */
  async failure(): Promise<RunSummary | undefined> {
    const shared = await this.sharing()
    if (shared !== undefined) return shared
    const work = async (): Promise<RunSummary | undefined> =>
      (await this.differing()) ?? (this.reachesSavedFunction() ? this.calling() : undefined)
    const failure = await this.withoutSideEffects(work)
    return failure && this.addAdvice(failure)
  }

  /**
   * Tests whether servers depend on a shared variable. If so, returns a run that is marked as failed for that reason.
   *
   * @param failure - a failure of the campaign. Only its run is compared. If it also fails without sharing, the result is undefined
   * @param undecided - the seeds that have ended undecided. One that had failed at first depends on earlier runs
   */
  async sharing(failure?: FailedRun, undecided: readonly number[] = []): Promise<RunSummary | undefined> {
    const { sharingTest: test } = this
    return (
      test && (this.sharedRun ??= this.withoutSideEffects(() => this.findSharing(test, failure, undecided)))
    )
  }

  /** Adds the modules that members share to a violation of `determinism`, as a possible cause. */
  addAdvice(failed: RunSummary): RunSummary {
    const [first, ...others] = failed.violations
    if (first?.check !== 'determinism' || this.starts.length === 0) return failed
    const advice = `a module or a package may keep state from one run to the next. If that changes the runs of members, ${LOAD_MODULE_REMEDY}`
    return { ...failed, violations: [{ ...first, message: `${first.message}\n${advice}` }, ...others] }
  }

  private async findSharing(
    test: SharedStateTest,
    failure: FailedRun | undefined,
    undecided: readonly number[],
  ): Promise<RunSummary | undefined> {
    const firstRuns = this.firstRuns.sort((a, b) => a.seed - b.seed)
    const candidates: Candidate[] = failure
      ? [{ events: 0, toTrial: () => Promise.resolve({ ...failure, verdict: 'fail' }) }]
      : this.listCandidates(test, undecided)
    const { violation, failsApart } = (this.sharedState = await test.compare(candidates, (trial) =>
      this.differsNow(trial),
    ))
    if (violation === undefined || (failure && failsApart)) return undefined
    const { seed, ...found } = violation
    const first = firstRuns.find((one) => one.seed === seed) ?? firstRuns[0]
    return { ...first, verdict: 'fail', violations: [found], undecided: [] }
  }

  private listCandidates(test: SharedStateTest, undecided: readonly number[]): Candidate[] {
    const { parameters, strategy, plan } = this.options
    const planSeed = seedPlanner(this.scenario, { parameters, strategy })
    // The run of an accepted failure has another plan than its seed.
    const usable = this.firstRuns.filter(
      ({ seed, verdict, violations }) =>
        verdict === 'pass' ||
        violations.at(0)?.check === 'determinism' ||
        (verdict === 'fail' && undecided.includes(seed)),
    )
    return test.select(usable).map((first) => ({
      events: first.events,
      toTrial: async () => ({
        ...(this.outdated.has(first.seed) ? await this.run(first.seed) : first),
        plan: plan ?? (await planSeed(first.seed)),
      }),
    }))
  }

  /** Returns whether a run that has been reported is different if it is made again. */
  private async differsNow({ seed, plan, digest }: SharingTrial): Promise<boolean> {
    const options = { parameters: this.options.parameters, seed, plan, outsideModel: true, quiet: true }
    const again = await run(withExemption(this.scenario, 'reported'), options)
    return again.digest !== digest || again.violations.at(0)?.check === 'determinism'
  }

  /** The user's functions that start the members of a cluster. */
  private get starts(): readonly object[] {
    return getClusterMetadata(this.subject.parts.servers.process)?.starts ?? []
  }

  /**
   * Returns whether to look for calls through saved references, as in `const now = Date.now`. In members, only a reference to the real
   * function is suspect. In other processes, one to the simulated replacement is too.
   */
  private reachesSavedFunction(): boolean {
    if (this.options.isListed) return false
    const { process, count } = this.subject.parts.servers
    if (this.starts.length > 0 && OuterStateSnapshot.of(this.starts)?.reachesOriginal) return true
    const areAllMembers = this.starts.length > 0 && getClusterMetadata(process)!.members.length === count
    return !areAllMembers && this.restorable?.reachesSaved === true
  }

  /** Hides the side effects of reruns, because a test may collect values in its checks and expect them only once per seed. */
  private withoutSideEffects<T>(work: () => Promise<T>): Promise<T> {
    return this.restorable?.withoutChanges(work) ?? work()
  }

  /** The snapshot, unless the scenario has no variables in this thread. */
  private get restorable(): OuterStateSnapshot | undefined {
    return getHosting(this.subject.parts).isIsolated || this.options.isListed ? undefined : this.outer
  }

  private get outer(): OuterStateSnapshot | undefined {
    return this.options.outer ?? OuterStateSnapshot.latest(this.scenario, this.options.parameters)
  }

  private optionsOf(seed: number): VerifyOptions {
    const { signal: _, isListed: __, runFirst: ___, outer: ____, ...code } = this.options
    return { ...code, seed }
  }

  private async run(seed: number): Promise<RunSummary> {
    return summarize(await run(this.scenario, { ...this.optionsOf(seed), quiet: true }))
  }

  private async differing(): Promise<RunSummary | undefined> {
    for (const [seed, { first, origin }] of [...this.selected].sort(([a], [b]) => a - b)) {
      if (this.options.signal?.aborted) break
      // Rerun a seed from a resumed journal twice. The old run and the first rerun may both start from clean state, which would hide a leak.
      const runs = origin === 'any-version' ? [] : [first]
      if (origin !== 'here') runs.push(await this.run(seed))
      runs.push(await this.run(seed))
      if (runs.every(({ digest, verdict }) => digest === runs[0].digest && verdict === runs[0].verdict))
        continue
      const failure = await this.explained(first, origin)
      if (failure !== undefined) return failure
    }
    return undefined
  }

  /** Looks for a handler that calls a real clock or random source through a saved reference. Equal runs do not rule that out: a clock may change the run only once a minute. */
  private async calling(): Promise<RunSummary | undefined> {
    let last: RunSummary | undefined
    const call = await findNondeterministicCall(async (isFound) => {
      for (const seed of [...this.early].sort((a, b) => a - b))
        if (!isFound() && !this.options.signal?.aborted) last = await this.run(seed)
    })
    return call?.byHandler ? markNondeterministic(last!, call.sentence) : undefined
  }

  /** Finds the reason why two runs of a seed have differed. */
  private async explained(first: RunSummary, origin: RunProvenance): Promise<RunSummary | undefined> {
    const { seed, software } = first
    const head = 'a second run of this seed differed'
    const call = await findNondeterministicCall(() => this.run(seed))
    if (call?.byHandler) return markNondeterministic(first, `${head}: ${call.sentence}`)
    const { differences, result } = await runTwice(this.scenario, this.optionsOf(seed))
    const [difference] = differences
    if (software !== undefined)
      // With a real installed server, other activity on the machine can cause a difference. So report undecided, and only if it recurs.
      return difference === undefined ? undefined : markUndecided(first, `${head}: ${difference}`)
    if (difference !== undefined && call !== undefined)
      return markNondeterministic(first, `${head}: ${call.sentence}\n${difference}`)
    const alone = await this.runFirst(seed)
    const outliving = this.outlivingIn(alone)
    if (difference !== undefined) {
      const isNamed = outliving === undefined || difference.includes(outliving)
      return markNondeterministic(first, `${head}: ${isNamed ? '' : `${outliving}\n`}${difference}`)
    }
    if (origin === 'this-version' && alone?.summary.digest === result.digest)
      return markUndecided(
        first,
        'the journal has a different result for this seed, so the code or its data has changed. Delete the journal to start again',
      )
    return markNondeterministic(first, `${head}: ${outliving ?? call?.sentence ?? outlives([])}`)
  }

  private outlivingIn(alone: IsolatedRunResult | undefined): string | undefined {
    const variables = alone?.outliving ?? this.outer?.changed() ?? []
    return variables.length > 0 ? outlives(variables) : undefined
  }

  private async runFirst(seed: number): Promise<IsolatedRunResult | undefined> {
    if (this.options.runFirst !== undefined) return this.options.runFirst(seed)
    const { result, outliving } = await runFromSnapshot(this.outer, this.scenario, {
      ...this.optionsOf(seed),
      quiet: true,
    })
    return { summary: result, outliving }
  }
}

const markNondeterministic = (passed: RunSummary, message: string): RunSummary => ({
  ...passed,
  verdict: 'fail',
  violations: [{ check: 'determinism', message }],
  undecided: [],
})

const markUndecided = (passed: RunSummary, reason: string): RunSummary => ({
  ...passed,
  verdict: 'undecided',
  undecided: [reason],
})
