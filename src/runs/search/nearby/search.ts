/** Tests whether the bug of a stored failure is gone. A small plan needs exact timing, so a change of the code can hide its bug without fixing it. */
import * as v from 'valibot'
import type { Violation } from '../../../checks/check/index.js'
import { InputError, schemaError } from '../../../engine/input/index.js'
import { keepingTraps } from '../../../engine/kernel/guard/guard.js'
import type { Plan, RunResult } from '../../run/index.js'
import { planSchema } from '../../run/plan.js'
import { Runner } from '../../run/run.js'
import { simulate } from '../../run/simulate.js'
import { portfolio, strategies } from '../../run/strategies/index.js'
import { CHECKS_OF_ALL_RUNS } from '../../run/violations.js'
import type { Mutant, Scenario, ScenarioOptions } from '../../scenario/index.js'
import { type Failure, storedPlan } from '../failure.js'
import { sameViolation } from '../shrink/same-violation.js'
import { DEFAULT_WORK, MOST_WORK, workOf } from '../work.js'
import { Happenings } from './happenings.js'
import { SimilarPlans, type Tried } from './similar-plans.js'
import { progressIn } from './situation.js'
import { type Subject, subjectOf } from '../../run/subject.js'
import { hostingOf } from '../../run/hosting.js'

/** The result of a deep search without a failure. With it, later searches are short. @internal */
export interface Fix {
  /** The largest number of stored steps that a run has followed. */
  readonly followed: number
  /** The plan of that run, unless it is the stored one. */
  readonly plan?: Plan
  /** The digests of the stored plan and of `plan`. */
  readonly digests: readonly string[]
}

const fixSchema = v.strictObject({
  followed: v.number('a number of steps'),
  plan: v.optional(planSchema),
  digests: v.array(v.string('a digest'), 'a list of digests'),
})

/** Reads a fix from its data. @throws InputError @internal */
export function parseFix(data: unknown): Fix {
  const result = v.safeParse(fixSchema, data, { abortEarly: true })
  if (result.success) return result.output as Fix
  throw schemaError(fixSchema, result.issues[0], { field: 'fixed', whole: 'a tested fix' })
}

/** The result of `searchNearby`. @internal */
export interface Nearby {
  /** The number of plans that were run. */
  readonly runs: number
  /** The first run that showed the bug; absent if none did. */
  readonly failed?: RunResult
  /** `unknown` if the failure has no stored steps, and `unchecked` if the scenario no longer has its check. */
  readonly answer?: 'fails' | 'survived' | 'no-longer-occurs' | 'unknown' | 'unchecked'
  /** The position of the first stored step that the closest run lacks. */
  readonly missing?: number | undefined
  /** Present after a deep search without a failure, and if the given fix still applies. */
  readonly fix?: Fix | undefined
}

/** @internal */
export interface NearbyOptions {
  /** Whether to do the work of a default campaign. */
  readonly isDeep?: boolean
  readonly fix?: Fix | undefined
  /** Returns whether a failed run ends the search. Default: each does. */
  readonly confirms?: (failed: RunResult) => Promise<boolean>
  /** Called after each run, with the part of the work that is done. */
  readonly onRun?: (runs: number, part: number) => void
}

/** The work of a test for a failure whose fix has had no deep search. */
const QUICK_WORK = MOST_WORK / 2
/** The work that a plan counts if it cannot run, so that every search ends. */
const OF_MISFIT = 100
/** The number of passing runs that show that a fix still applies to changed code. */
const CONFIRMING_RUNS = 20
/** If a fix prevents the situation, later runs must follow this part of the steps that the best run of the deep search has followed. */
const NEARLY = 0.8
/** The first of the fresh seeds. Campaigns rarely get that far. */
const FRESH = 1_000_000

/**
 * Runs plans that are similar to the plan of a stored failure, until one shows its bug. The plans are always the same, and their number is limited by work.
 *
 * @internal
 */
export function searchNearby(
  failure: Failure,
  scenario: Scenario,
  mutant?: Mutant,
  options: NearbyOptions = {},
): Promise<Nearby> {
  return new Search(
    failure,
    () => subjectOf(scenario, { parameters: failure.parameters, mutant }),
    options,
  ).run()
}

class Search {
  private readonly parts: ScenarioOptions
  private readonly isCostly: boolean
  private readonly hasCheck: boolean
  private runs = 0
  private work = 0
  private failed: RunResult | undefined
  private best: Tried | undefined
  private confirming = 0

  constructor(
    private readonly failure: Failure,
    private readonly subject: () => Subject,
    private readonly options: NearbyOptions,
  ) {
    this.parts = subject().parts
    this.isCostly = hostingOf(this.parts).isCostly
    this.hasCheck = [...this.parts.checks.map(({ name }) => name), ...CHECKS_OF_ALL_RUNS].includes(
      failure.violation.check,
    )
  }

  async run(): Promise<Nearby> {
    const { fix } = this
    const first = [await this.attempt(storedPlan(this.failure))]
    if (fix?.plan !== undefined) first.push(...(await this.attemptIfItFits(fix.plan)))
    if (first.map(({ digest }) => digest).join() === fix?.digests.join()) this.confirming = Infinity
    if (!this.isOver) await keepingTraps(() => this.search(first))
    const { runs, failed, best } = this
    if (failed !== undefined) return { runs, failed, answer: 'fails' }
    if (!this.hasCheck) return { runs, answer: 'unchecked' }
    const isKnown = best !== undefined && this.failure.situation !== undefined
    const answer = !isKnown ? 'unknown' : best.missing === undefined ? 'survived' : 'no-longer-occurs'
    return { runs, answer, missing: best?.missing, fix: this.fixAfter(first[0]) }
  }

  private get fix(): Fix | undefined {
    return this.options.isDeep ? undefined : this.options.fix
  }

  private fixAfter(stored: Tried): Fix | undefined {
    if (!this.options.isDeep) return this.confirming >= CONFIRMING_RUNS ? this.fix : undefined
    const { followed, plan, digest } = this.best ?? stored
    return digest === stored.digest
      ? { followed, digests: [digest] }
      : { followed, plan, digests: [stored.digest, digest] }
  }

  /** A test searches again if the situation has not occurred. */
  private get mostWork(): number {
    if (this.options.isDeep) return this.isCostly ? DEFAULT_WORK / 2 : DEFAULT_WORK
    return this.best?.missing === undefined || this.confirming > 0 ? QUICK_WORK : 3 * QUICK_WORK
  }

  private get isOver(): boolean {
    return this.failed !== undefined || this.work >= this.mostWork || this.confirming >= CONFIRMING_RUNS
  }

  /** After the work of a quick search, fresh seeds get half of the work. */
  private async search(first: readonly Tried[]): Promise<void> {
    const { seed, situation, strategy: name } = this.failure
    const plans = new SimilarPlans(first, this.parts, seed, situation).attempts()
    let tried: Tried | undefined
    const known = strategies.find((one) => one.name === name && one.member === undefined)
    // An incomplete fix may need another kind of fault, so the portfolio takes turns with the strategy of the failure.
    const runners = [...(known ? [{ ...known, needsUsage: !this.isCostly }] : []), portfolio].map(
      (one) => new Runner(this.subject, one, true),
    )
    for (let seeds = 0, ofSeeds = 0; !this.isOver;) {
      const before = this.work
      if (2 * ofSeeds >= before - QUICK_WORK) {
        tried = (await this.attemptIfItFits(plans.next(tried).value)).at(0)
        continue
      }
      const result = await runners[seeds % runners.length].run(FRESH + Math.floor(seeds++ / runners.length), {
        quiet: true,
      })
      await this.judge(result, this.options.isDeep === true && !this.isCostly)
      ofSeeds += this.work - before
    }
  }

  /** Ignores a plan that does not fit the scenario, such as one with a fault after its end. */
  private async attemptIfItFits(plan: Plan | undefined): Promise<Tried[]> {
    try {
      if (plan !== undefined) return [await this.attempt(plan)]
    } catch (error) {
      if (!(error instanceof InputError)) throw error
    }
    this.work += OF_MISFIT
    return []
  }

  private async attempt(plan: Plan): Promise<Tried> {
    const { seed, situation = { steps: [], waits: {} } } = this.failure
    const result = await simulate(this.subject(), plan, seed, {
      outsideModel: true,
      quiet: true,
      events: true,
    })
    await this.judge(result, false)
    const run = new Happenings(result.trace!)
    const tried = {
      plan: { ...plan, duration: plan.duration ?? this.parts.duration },
      run,
      digest: result.digest,
      ...progressIn(run, situation),
    }
    if (result.verdict !== 'pass') return tried
    if (tried.followed > (this.best?.followed ?? -1)) this.best = tried
    const needed = this.fix?.followed ?? Infinity
    if (tried.followed >= (needed === situation.steps.length ? needed : NEARLY * needed)) this.confirming++
    return tried
  }

  /** @param countsAll - whether any violation counts. In a similar plan, other checks may need parts that shrinking has removed */
  private async judge(result: RunResult, countsAll: boolean): Promise<void> {
    const { confirms, onRun } = this.options
    const work = workOf(result, this.isCostly)
    this.work += work
    this.runs++
    onRun?.(this.runs, Math.min(1, this.work / this.mostWork))
    if (!result.violations.some((one) => countsAll || this.isOfBug(one))) return
    if ((await confirms?.(result)) ?? true) this.failed ??= result
    else this.work += 4 * work
  }

  /** A check with a new name is recognised by its message. */
  private isOfBug(other: Violation): boolean {
    const { violation, plan } = this.failure
    if (this.hasCheck) return other.check === violation.check
    return sameViolation({ check: other.check, message: violation.message }, plan.operations)(other)
  }
}
