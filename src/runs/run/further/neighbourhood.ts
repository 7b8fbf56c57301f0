/** Runs a plan that passes again and again, each time with one or two further faults at its steps. */
import type { Fault } from '../../../engine/faults/index.js'
import { RandomStreams } from '../../../engine/kernel/index.js'
import { serverIds } from '../../scenario/index.js'
import { hostingOf } from '../hosting.js'
import { simulate } from '../simulate.js'
import type { Subject } from '../subject.js'
import { PROBE_PERIOD } from '../live-clients.js'
import type { Plan } from '../plan.js'
import type { RunResult } from '../run-result.js'
import { postponed } from '../story/plan-times.js'
import type { AllowedFaults } from './allowed.js'
import type { Further } from './faults-at.js'
import { type Happening, Happenings } from './happenings.js'
import { type Step, stepsOf } from './steps.js'
import type { Tally } from './tally.js'

/** A plan that goes on after its accident or its story. */
export interface Centre {
  /** Its times count from the end of the story. It has `furtherFaults` if they may strike the story too. */
  readonly plan: Plan & { readonly duration: number }
  /** The time of the run at which the accident is complete, ms. Default: the end of the story. */
  readonly accident?: number
  /** The longest duration of a plan, ms. */
  readonly longest: number
  /** The time after which servers give up on each other, ms. */
  readonly timeout: number
  /** The largest numbers of steps until the end of the accident or the story, and after it. */
  readonly mostSteps: { readonly until: number; readonly after: number }
  readonly allowed: AllowedFaults
  readonly subject: () => Subject
  readonly seed: number
}

/** Runs a plan for its verdict, and perhaps its events. Errors of protocols have no stacks, which saves time; programs may read theirs. */
export function runNear(
  { subject, seed }: Pick<Centre, 'subject' | 'seed'>,
  plan: Plan,
  events: boolean,
): Promise<RunResult> {
  const one = subject()
  return simulate(one, plan, seed, {
    quiet: true,
    outsideModel: true,
    events,
    stacks: hostingOf(one.parts).isIsolated,
  })
}

/** The time for which a run goes on after its last further fault has begun, in time-outs. Clients probe while the fault holds, and after it. */
const AFTERMATH = 2 * PROBE_PERIOD + 1

/** The largest number of the steps that a first fault causes at which second ones are tried. */
const MOST_CAUSED = 8

export class Neighbourhood {
  private readonly steps: readonly Step[]
  /** Those nearest to the end of the accident or the story come first. */
  private readonly singles: readonly Further[]
  private readonly storyEnd: number
  private readonly texts: ReadonlySet<string>
  private readonly serversTalk: boolean
  private readonly servers: ReadonlySet<string | undefined>
  /** The single faults that have led to new events among the servers, by their own kind and the kinds of these events. */
  private readonly causing = new Map<string, Further[]>()
  private readonly done = { singles: 0, pairs: 0 }

  /** @param base - the run of the plan of the centre, with its events */
  constructor(
    private readonly centre: Centre,
    base: RunResult,
  ) {
    const { plan, timeout, mostSteps, allowed } = centre
    const run = new Happenings(base.trace!)
    this.storyEnd = base.plan.storyEnd ?? 0
    const { accident: end = this.storyEnd } = centre
    const last = Math.min(end + timeout, this.lastTime)
    const distance = ({ at }: Step): number => Math.abs(at - end)
    this.steps = [
      ...stepsOf(run, [plan.furtherFaults ? 0 : this.storyEnd, Math.min(end, last)], mostSteps.until),
      ...stepsOf(run, [end + 0.0005, last], mostSteps.after),
    ].sort((a, b) => distance(a) - distance(b))
    this.singles = distinct(this.steps.flatMap((step) => allowed.at(step, this.planned)))
    this.servers = new Set(serverIds(centre.subject().parts))
    this.serversTalk = run.all.some(
      ({ event }) => this.servers.has(event.node) && this.servers.has(event.peer),
    )
    this.texts = new Set(beforeFairPhase(run, base).map(({ text }) => text))
  }

  get tally(): Tally {
    return { steps: this.steps.length, listed: this.singles.length, ...this.done }
  }

  /** Runs each single fault. @param beforePairs - whether to note the steps that each has caused, which takes time */
  async *runSingles(beforePairs: boolean): AsyncGenerator<RunResult, void> {
    for (const further of new Set([...(beforePairs ? [] : this.restarts), ...this.singles])) {
      const result = await this.runWith(further, beforePairs)
      this.done.singles++
      yield result
      if (!beforePairs) continue
      const kinds = this.causedIn(new Happenings(result.trace!), result).map(({ text }) =>
        text.replace(/^\S+ | from \S+/g, ''),
      )
      const key = [formOf(further), ...new Set(kinds.sort())].join()
      if (kinds.length > 0) this.causing.set(key, [...(this.causing.get(key) ?? []), further])
    }
  }

  /** Runs pairs, after all single faults. Two of three have their second fault at a step that the first one has caused. */
  async *runPairs(): AsyncGenerator<RunResult, void> {
    const [caused, independent] = [this.causedPairs(), this.independentPairs()]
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

  /** Runs the restarts, and one fault of each other kind. They notice a change of code that only faults reach. */
  async *runSample(): AsyncGenerator<RunResult, void> {
    const ofKinds = new Map(this.singles.toReversed().map((further) => [further[0].fault, further]))
    for (const further of new Set([...this.restarts, ...ofKinds.values()])) yield this.runWith(further, false)
  }

  /** The restarts after each step. Many fixes rely on memory, so these come first if a test may have no time for all faults. */
  private get restarts(): Further[] {
    const follows = ({ at }: Fault): boolean =>
      this.steps.some((step) => at > step.at && at < step.at + 0.0015)
    return this.singles.filter(([first]) => first.fault === 'crash' && follows(first))
  }

  /** Many faults have the same consequences, such as an election. So each set of consequences has its turn before any has a second one. */
  private async *causedPairs(): AsyncGenerator<Further, undefined> {
    const random = new RandomStreams(this.centre.seed).get('further')
    // Neighbouring steps are much alike, so only the first turn goes to the nearest fault.
    const groups = [...this.causing.values()].map(([nearest, ...others]) => [
      nearest,
      ...random.shuffle(others),
    ])
    const turns = Math.max(0, ...groups.map(({ length }) => length))
    for (let turn = 0; turn < turns; turn++)
      for (const first of groups.flatMap((group) => group.slice(turn, turn + 1))) {
        const result = await this.runWith(first, true)
        const run = new Happenings(result.trace!)
        const times = new Set(this.causedIn(run, result).map(({ event }) => event.at))
        const steps = stepsOf(run, [first[0].at, this.lastTime], Infinity).filter(({ at }) => times.has(at))
        const planned = [...this.planned, ...first]
        const seconds = steps
          .sort((a, b) => a.at - b.at)
          .slice(0, MOST_CAUSED)
          .flatMap((step) => this.centre.allowed.at(step, planned))
        for (const second of distinct(seconds)) yield [...first, ...second]
      }
  }

  /** Returns the first of each event of a server that the plan alone does not have. Retries of clients would crowd out all others. */
  private causedIn(run: Happenings, result: RunResult): Happening[] {
    const seen = new Set(this.texts)
    return beforeFairPhase(run, result).filter(({ text, disturbs, event: { node, peer = node } }) => {
      const isNew =
        !disturbs &&
        !seen.has(text) &&
        this.servers.has(node) &&
        (this.servers.has(peer) || !this.serversTalk)
      seen.add(text)
      return isNew
    })
  }

  private *independentPairs(): Generator<Further, undefined> {
    const { singles, planned } = this
    for (const [i, second] of singles.entries())
      for (const first of singles.slice(0, i))
        if (this.centre.allowed.allowsBoth(first, second, planned)) yield [...first, ...second]
  }

  /** The faults of the plan, with the times of its run. */
  private get planned(): Fault[] {
    const { faults, furtherFaults = [] } = this.centre.plan
    return [...faults.map((fault) => postponed(fault, this.storyEnd)), ...furtherFaults]
  }

  /** The latest time of a step. A fault just after it must still begin before the faults end. */
  private get lastTime(): number {
    return this.storyEnd + this.centre.longest - 0.01
  }

  private runWith(further: Further, events: boolean): Promise<RunResult> {
    const { plan, longest, timeout } = this.centre
    const begin = Math.max(...further.map(({ at }) => at)) - this.storyEnd
    const duration = Math.min(longest, Math.max(plan.duration, Math.ceil(begin + AFTERMATH * timeout)))
    if (plan.furtherFaults)
      return runNear(
        this.centre,
        { ...plan, duration, furtherFaults: [...plan.furtherFaults, ...further] },
        events,
      )
    const faults = further.map((fault) => endingBy(postponed(fault, -this.storyEnd), duration))
    return runNear(this.centre, { ...plan, duration, faults: [...plan.faults, ...faults] }, events)
  }
}

/** Tells the cut of a link from the cut of a node, besides the kinds of faults. */
const formOf = ([first]: Further): string =>
  `${first.fault} ${'groups' in first ? first.groups.flat().length : ''}`

const beforeFairPhase = ({ all }: Happenings, { plan }: RunResult): Happening[] =>
  all.filter(({ event }) => event.at < plan.duration!)

const endingBy = (fault: Fault, time: number): Fault =>
  (fault.until ?? 0) > time ? { ...fault, until: time } : fault

const distinct = (all: readonly Further[]): Further[] => [
  ...new Map(all.map((further) => [JSON.stringify(further), further])).values(),
]
