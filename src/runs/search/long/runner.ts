/** Runs sketches, and decides whether a failure of a long run counts. A shortcut may search, but never judges. */
import { getHosting } from '../../run/hosting.js'
import { withExemption } from '../../run/run-record.js'
import type { RunResult } from '../../run/run-result.js'
import { instantiateScenario, type ScenarioInstance, withOverrides } from '../../run/scenario-instance.js'
import { simulate } from '../../run/simulate.js'
import type { Stretching } from '../../run/stretches.js'
import { estimateCampaignWork } from '../../run/work.js'
import { serverIds } from '../../scenario/index.js'
import { BurstMeter } from './burst-meter.js'
import { type Sketch, toLongPlan } from './sketch.js'
import { Stages } from './stages.js'

type Pauses = Stretching['pauses']

/** The events of a confirming run: up to which it has no pauses, and at most. Those of programs cost more. */
const CONFIRMING_EVENTS = { usual: 150_000, most: 1_500_000 }
const COSTLY_FACTOR = 10

/** The length of a failing stretch is measured to within this factor. */
const PRECISION = 1.1

export class LongRunner {
  /** The estimated work of all runs so far. */
  work = 0
  readonly stages = new Stages()
  /** For each check that has failed only under the warp, a length of the stretch that was enough for that. */
  readonly unconfirmed = new Map<string, number>()
  private readonly isCostly: boolean

  /**
   * @param longestPause - see `Sketcher`
   * @param mostEvents - the limit of a run that searches
   */
  constructor(
    private readonly subject: ScenarioInstance,
    private readonly longestPause: number | undefined,
    private readonly mostEvents: number,
  ) {
    this.isCostly = getHosting(subject.parts).isCostly
  }

  /** Runs a sketch, and lets its cost decide on the next stage. */
  async search(sketch: Sketch, pauses: Pauses, events?: number): Promise<RunResult> {
    const inspects = this.stages.isDeciding(sketch)
    const measure = async (length: number): Promise<{ result: RunResult; burst: number }> => {
      const meter = new BurstMeter(sketch.cut, inspects)
      const result = await this.run({ ...sketch, length }, pauses, events, meter)
      return { result, burst: meter.conclude() }
    }
    const { result, burst } = await measure(sketch.length)
    // The budget already allows for the usual cost of events.
    this.work += serverIds(this.subject.parts).length * Math.max(0, burst - result.events / 10)
    await this.stages.add(sketch, burst, async (length) => (await measure(length)).burst)
    return result
  }

  private async run(
    sketch: Sketch,
    pauses: Pauses,
    events = this.mostEvents,
    meter?: BurstMeter,
  ): Promise<RunResult> {
    const { scenario, parts } = this.subject
    // The caller reports what counts.
    const fresh = instantiateScenario(withExemption(scenario, 'altered-system'), this.subject)
    const limits = { ...parts.limits, events: Math.min(Math.ceil(events), parts.limits?.events ?? Infinity) }
    const plan = toLongPlan(sketch, parts.duration, pauses)
    const options = { quiet: true, outsideModel: true, meter }
    const result = await simulate(withOverrides(fresh, { limits }), plan, sketch.seed, options)
    this.work += estimateCampaignWork({ ...result, runs: 1 }, this.isCostly)
    return result
  }

  /**
   * Returns the failing run that counts, with the shortest stretch that it needs. Otherwise returns whether the failure remains
   * unconfirmed, or was only a slow recovery.
   */
  async confirm(
    found: Sketch,
    failed: RunResult,
    pauses: Pauses,
  ): Promise<RunResult | 'unconfirmed' | 'slow'> {
    const { check } = failed.violations[0]
    const { checks } = this.subject.parts
    const events = Math.max(this.mostEvents, 4 * failed.events)
    const fails = async (one: Sketch): Promise<boolean> =>
      (await this.run(one, pauses, events)).violations.at(0)?.check === check
    const isLiveness = checks.some((one) => one.name === check && one.fairPhase && !one.isSafety)
    let sketch: Sketch = { ...found, hasGrace: isLiveness && found.outage !== undefined }
    if (sketch.hasGrace && !(await fails(sketch))) return 'slow'
    const known = pauses && this.unconfirmed.get(check)
    if (known && (await fails({ ...sketch, length: Math.min(known, sketch.length) }))) return 'unconfirmed'

    sketch = await this.shorten(sketch, fails)
    if (pauses) sketch = { ...sketch, length: Math.min(found.length, Math.round(PRECISION * sketch.length)) }

    // Only the age of the run may matter, so first try it without the outage, and with a short one after the stretch.
    const { outage, cut } = found
    const simpler = outage ? [undefined, { ...outage, at: cut + 1, until: outage.until! + 1 }] : []
    for (const one of [...simpler.map((other) => ({ ...sketch, outage: other })), sketch]) {
      if (one !== sketch && !(await fails(one))) continue
      const result = await (pauses ? this.repeatWithoutWarp(one, fails) : this.run(one, pauses, events))
      if (result?.verdict === 'fail') return result
    }
    this.unconfirmed.set(check, Math.max(sketch.length, known ?? 0))
    return 'unconfirmed'
  }

  /** Bisects the length of a failing sketch. */
  private async shorten(failing: Sketch, fails: (sketch: Sketch) => Promise<boolean>): Promise<Sketch> {
    let sketch = failing
    for (let low = this.subject.parts.duration / 2; sketch.length > PRECISION * low;) {
      const length = Math.round(Math.sqrt(low * sketch.length))
      if (await fails({ ...sketch, length })) sketch = { ...sketch, length }
      else low = length
    }
    return sketch
  }

  private async repeatWithoutWarp(
    sketch: Sketch,
    failsWarped: (sketch: Sketch) => Promise<boolean>,
  ): Promise<RunResult | undefined> {
    const factor = this.isCostly ? COSTLY_FACTOR : 1
    const [usual, most] = [CONFIRMING_EVENTS.usual / factor, CONFIRMING_EVENTS.most / factor]
    const real = await this.estimateEvents(sketch, undefined)
    const pauses = real <= usual ? undefined : this.longestPause
    const events = pauses === undefined ? real : await this.estimateEvents(sketch, pauses)
    if (events > most) return undefined
    // Random latencies depend on the number of messages in the stretch, and median ones do not.
    const calm = { ...sketch, plan: { ...sketch.plan, calm: true } }
    const attempts = (await failsWarped(calm)) ? [calm, sketch] : [sketch]
    for (const attempt of attempts.slice(0, events <= usual / 5 ? 2 : 1)) {
      const result = await this.run(attempt, pauses, 2 * most)
      if (result.verdict !== 'fail') continue
      if (result.events > usual / 5) return result
      // A threshold that counts ticks needs a longer stretch under the warp.
      const { check } = result.violations[0]
      const fails = async (one: Sketch): Promise<boolean> =>
        (await this.run(one, pauses, usual)).violations.at(0)?.check === check
      return this.run(await this.shorten(attempt, fails), pauses, usual)
    }
    return undefined
  }

  /** Extrapolates the events of a run from two short stretches. */
  async estimateEvents(sketch: Sketch, pauses: Pauses): Promise<number> {
    const { duration } = this.subject.parts
    const { plan, cut, length } = sketch
    if (length <= 10 * duration) return 0
    const operations = plan.operations.filter(({ at }) => at <= cut)
    const count = async (times: number): Promise<number> =>
      (await this.run({ ...sketch, plan: { ...plan, operations }, length: times * duration }, pauses)).events
    const times = pauses === undefined ? 3 : 10
    return ((await count(times + 1)) - (await count(1))) * (length / (times * duration))
  }
}
