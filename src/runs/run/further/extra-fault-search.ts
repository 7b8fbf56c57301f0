/** Reruns a passing plan many times, each time with one or two additional faults at its steps. */
import type { Fault } from '../../../engine/faults/index.js'
import { RandomStreams } from '../../../engine/kernel/index.js'
import { serverIds } from '../../scenario/index.js'
import type { ScenarioInstance } from '../scenario-instance.js'
import { PROBE_PERIOD } from '../live-clients.js'
import type { Plan } from '../plan.js'
import type { RunResult } from '../run-result.js'
import { shiftFault } from '../story/plan-times.js'
import type { AllowedFaults } from './allowed-faults.js'
import type { WeightedFault, ExtraFault } from './step-faults.js'
import { type EventDescription, DescribedRun } from './described-run.js'
import { countSteps, type NodeStep, selectNodeSteps } from './steps.js'
import { runPlanVariant, type RunSurvey, surveyRun } from './survey.js'
import type { ExtraFaultCounts } from './extra-fault-counts.js'

/** The base plan to which faults are added. It continues past the original failure or the end of the story. */
export interface FaultSearchBase {
  /** The plan, with times relative to the end of the story. It has `furtherFaults` if faults may also be injected during the story. */
  readonly plan: Plan & { readonly duration: number }
  /** The time of the last step of the original failure, ms. Default: the end of the story. */
  readonly accident?: number
  /** The longest duration of a plan, ms. */
  readonly longest: number
  /** The time after which servers consider each other failed, ms. */
  readonly timeout: number
  /** The maximum number of distinct steps before and after the end of the original failure or the story. */
  readonly mostSteps: { readonly until: number; readonly after: number }
  readonly allowed: AllowedFaults
  readonly subject: () => ScenarioInstance
  readonly seed: number
}

/** How long a run continues after its last additional fault begins, in server timeouts. Clients send probes during and after the fault. */
const TIMEOUTS_AFTER_LAST_FAULT = 2 * PROBE_PERIOD + 1

/** The maximum number of steps caused by a first fault at which a second fault is tried. */
const MAX_CAUSED_STEPS = 8

/** The maximum number of repeated steps with a write or a role change, before the end of the original failure or the story. */
const MAX_REPEATED_STEPS = 100

/** The maximum number of restarts and of settings that `runSample` tries. */
const SAMPLE_LIMITS = { restarts: 48, settings: 8 }

export class ExtraFaultSearch {
  /** The steps at which faults are injected, sorted by distance from the end of the original failure or the story. */
  private readonly steps: readonly NodeStep[]
  private readonly skippedSteps: number
  private readonly settings: readonly ExtraFault[]
  /** All single faults and setting changes to try. The most promising come first, because a test may not have time for all. */
  private readonly singles: readonly ExtraFault[]
  private readonly storyEnd: number
  private readonly texts: ReadonlySet<string>
  private readonly serversTalk: boolean
  private readonly servers: ReadonlySet<string | undefined>
  /** The single faults that caused new server events, grouped by the kind of the fault and the kinds of those events. */
  private readonly causing = new Map<string, ExtraFault[]>()
  private readonly done = { singles: 0, pairs: 0, failedAssertions: 0 }

  /** @param base - the run of the base plan, without additional faults */
  constructor(
    private readonly centre: FaultSearchBase,
    base: RunSurvey,
  ) {
    const { plan, timeout, mostSteps, allowed } = centre
    const { run, result } = base
    this.storyEnd = result.plan.storyEnd ?? 0
    const { accident: end = this.storyEnd } = centre
    const first = plan.furtherFaults ? 0 : this.storyEnd
    const last = Math.min(end + timeout, this.lastTime)
    const distance = ({ at }: NodeStep): number => Math.abs(at - end)
    this.steps = selectNodeSteps(base, [
      { from: first, until: Math.min(end, last), mostNew: mostSteps.until, mostRepeated: MAX_REPEATED_STEPS },
      { from: end + 0.0005, until: last, mostNew: mostSteps.after, mostRepeated: mostSteps.after },
    ]).sort((a, b) => distance(a) - distance(b))
    this.skippedSteps = countSteps(result.trace!, first, last) - this.steps.length
    this.settings = allowed.settingsOf(base)
    this.singles = rankFaults([
      this.settings.map((further, i) => ({ further, weight: i / 2 })),
      ...this.steps.map((step) => this.faultsAt(step, this.planned, base)),
    ])
    this.servers = new Set(serverIds(centre.subject().parts))
    this.serversTalk = run.all.some(
      ({ event }) => this.servers.has(event.node) && this.servers.has(event.peer),
    )
    this.texts = new Set(getEventsBeforeRecovery(run, result).map(({ text }) => text))
  }

  get tally(): ExtraFaultCounts {
    const { steps, singles, skippedSteps } = this
    return { steps: steps.length, listed: singles.length, ...this.done, skippedSteps }
  }

  /** Runs each single fault. @param beforePairs - whether to record the steps that each fault causes, which takes time */
  async *runSingles(beforePairs: boolean): AsyncGenerator<RunResult, void> {
    for (const further of this.singles) {
      const result = await this.runWith(further, beforePairs)
      this.done.singles++
      yield result
      if (!beforePairs) continue
      const kinds = this.causedIn(new DescribedRun(result.trace!), result).map(({ text }) =>
        text.replace(/^\S+ | from \S+/g, ''),
      )
      const key = [getFaultGroupKey(further), ...new Set(kinds.sort())].join()
      if (kinds.length > 0) this.causing.set(key, [...(this.causing.get(key) ?? []), further])
    }
  }

  /** Runs fault pairs, after all single faults. In two of three pairs, the second fault is at a step that the first fault caused. */
  async *runPairs(): AsyncGenerator<RunResult, void> {
    const caused = this.causedPairs()
    const independent = this.independentPairs()
    for (let hasRun = true; hasRun;) {
      hasRun = false
      for (const pairs of [caused, caused, independent]) {
        const { value: pair } = await pairs.next()
        if (pair === undefined) continue
        hasRun = true
        this.done.pairs++
        yield this.runWith(pair, false)
      }
    }
  }

  /** Runs restarts after steps, other settings, and one fault of each other kind. These runs detect changes in code that only faults reach. */
  async *runSample(): AsyncGenerator<RunResult, void> {
    const followsStep = ({ fault, at }: Fault): boolean =>
      fault === 'crash' && this.steps.some((step) => at > step.at && at < step.at + 0.0015)
    const restarts = this.singles.filter(
      (one) => one.length === 1 && isInstantFault(one[0]) && followsStep(one[0]),
    )
    const ofKinds = new Map(this.singles.toReversed().map((further) => [further[0].fault, further]))
    const sample = [
      ...restarts.slice(0, SAMPLE_LIMITS.restarts),
      ...this.settings.slice(0, SAMPLE_LIMITS.settings),
    ]
    for (const further of new Set([...sample, ...ofKinds.values()]))
      yield runPlanVariant(this.centre, this.planWith(further), false)
  }

  /** Yields pairs whose second fault is at a step that the first caused. Many faults have equal consequences, such as an election, so it cycles through the distinct consequences. */
  private async *causedPairs(): AsyncGenerator<ExtraFault, undefined> {
    const random = new RandomStreams(this.centre.seed).get('further')
    // Neighbouring steps are similar, so each group starts with its nearest fault and continues in random order.
    const groups = [...this.causing.values()].map(([nearest, ...others]) => [
      nearest,
      ...random.shuffle(others),
    ])
    const turns = Math.max(0, ...groups.map(({ length }) => length))
    for (let turn = 0; turn < turns; turn++)
      for (const first of groups.flatMap((group) => group.slice(turn, turn + 1))) {
        const disturbed = await surveyRun(this.centre, this.planWith(first))
        const times = new Set(this.causedIn(disturbed.run, disturbed.result).map(({ event }) => event.at))
        const from = Math.max(first[0].at, this.centre.plan.furtherFaults ? 0 : this.storyEnd)
        const planned = [...this.planned, ...first]
        const seconds = selectNodeSteps(disturbed, [
          { from, until: this.lastTime, mostNew: Infinity, mostRepeated: 0 },
        ])
          .filter(({ at }) => times.has(at))
          .sort((a, b) => a.at - b.at)
          .slice(0, MAX_CAUSED_STEPS)
          .map((step) => this.faultsAt(step, planned, disturbed).filter(({ weight }) => weight <= 1))
        for (const second of rankFaults(seconds)) yield [...first, ...second]
      }
  }

  /** Returns the first occurrence of each server event that the base run lacks. Client events are ignored, because retries would outnumber all others. */
  private causedIn(run: DescribedRun, result: RunResult): EventDescription[] {
    const seen = new Set(this.texts)
    return getEventsBeforeRecovery(run, result).filter(({ text, disturbs, event: { node, peer = node } }) => {
      const isNew =
        !disturbs &&
        !seen.has(text) &&
        this.servers.has(node) &&
        (this.servers.has(peer) || !this.serversTalk)
      seen.add(text)
      return isNew
    })
  }

  private *independentPairs(): Generator<ExtraFault, undefined> {
    const { singles, planned } = this
    for (const [i, second] of singles.entries())
      for (const first of singles.slice(0, i))
        if (this.centre.allowed.allowsBoth(first, second, planned)) yield [...first, ...second]
  }

  /** Returns the allowed faults at a step that begin before the faults end. */
  private faultsAt(step: NodeStep, planned: readonly Fault[], run: RunSurvey): WeightedFault[] {
    const all = this.centre.allowed.at(step, planned, run)
    return all.filter(({ further }) => further.every(({ at }) => at < this.lastTime + 0.005))
  }

  /** The plan's faults, with absolute times. Settings are excluded, because they do not count towards a nemesis's limits. */
  private get planned(): Fault[] {
    const { faults, furtherFaults = [] } = this.centre.plan
    const own = faults.filter(({ fault }) => fault !== 'setting')
    return [...own.map((fault) => shiftFault(fault, this.storyEnd)), ...furtherFaults]
  }

  /** The latest time of a step. A fault just after it must still begin before the faults end. */
  private get lastTime(): number {
    return this.storyEnd + this.centre.longest - 0.01
  }

  private async runWith(further: ExtraFault, events: boolean): Promise<RunResult> {
    const result = await runPlanVariant(this.centre, this.planWith(further), events)
    if (result.failedAssertion) this.done.failedAssertions++
    return result
  }

  private planWith(further: ExtraFault): Plan {
    const { plan, longest, timeout } = this.centre
    const settings = further.filter((one) => one.fault === 'setting')
    const faults = further.filter(({ fault }) => fault !== 'setting')
    const isKept = (one: Fault): boolean =>
      one.fault !== 'setting' || settings.every(({ name }) => name !== one.name)
    const own = [...plan.faults.filter(isKept), ...settings]
    const ends = faults.flatMap((one) => [
      one.at + TIMEOUTS_AFTER_LAST_FAULT * timeout,
      getLastEffectTime(one) + PROBE_PERIOD * timeout,
    ])
    const duration = Math.min(longest, Math.max(plan.duration, Math.ceil(Math.max(...ends) - this.storyEnd)))
    if (plan.furtherFaults)
      return { ...plan, duration, faults: own, furtherFaults: [...plan.furtherFaults, ...faults] }
    const added = faults.map((fault) => clampFaultEnd(shiftFault(fault, -this.storyEnd), duration))
    return { ...plan, duration, faults: [...own, ...added] }
  }
}

/** Returns the time at which a fault ends, or at which the message arrives that it delays. */
const getLastEffectTime = (fault: Fault): number =>
  (fault.until ?? fault.at) +
  (fault.fault === 'latency' && fault.extra.model === 'constant' ? fault.extra.ms : 0)

const isInstantFault = (fault: Fault): boolean => getLastEffectTime(fault) - fault.at < 0.0015

/** Returns a grouping key for a fault: its kind, and a node count that distinguishes a cut link from an isolated node. */
const getFaultGroupKey = ([first]: ExtraFault): string =>
  `${first.fault} ${'groups' in first ? first.groups.flat().length : ''}`

const getEventsBeforeRecovery = ({ all }: DescribedRun, { plan }: RunResult): EventDescription[] =>
  all.filter(({ event }) => event.at < plan.duration!)

const clampFaultEnd = (fault: Fault, time: number): Fault =>
  (fault.until ?? 0) > time ? { ...fault, until: time } : fault

/** Orders faults by their weight times the position of their step, and leaves out repetitions. */
function rankFaults(bySteps: readonly (readonly WeightedFault[])[]): ExtraFault[] {
  const ranked = bySteps
    .flatMap((all, i) => all.map(({ further, weight }) => ({ further, rank: weight * (i + 1) })))
    .sort((a, b) => a.rank - b.rank)
  return [...new Map(ranked.map(({ further }) => [JSON.stringify(further), further])).values()]
}
