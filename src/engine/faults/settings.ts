import type { RandomStreams } from '../kernel/index.js'
import type { SettingsSource, SettingValue } from '../kernel/settings.js'
import type { Fault } from './fault.js'
import type { SettingFault } from './kinds/settings.js'

/** When a seed enables a code path guarded by `rarely()`, it picks the probability of taking that path from these. */
const RARE_BRANCH_PROBABILITIES = [0.02, 0.1, 0.25, 0.6]

/** One alternative that a seed can choose: a return value for `setting()`, or a probability that `rarely()` returns true. */
export type SettingChoice = Pick<SettingFault, 'value' | 'probability'>

/** The dependencies of `SeededSettings` on the current run. */
interface SettingsContext {
  /** The random streams for choosing configuration values that the plan does not specify. If undefined, such values keep their defaults. */
  readonly streams: RandomStreams | undefined
  /** Returns whether fault injection is still active. `rarely(env, path)` can return true only while it is. */
  readonly faultsLast: (path: string) => boolean
  /** Called when a process first reads a configuration value that the plan or the seed has overridden. */
  readonly used: (fault: SettingFault, isDrawn: boolean) => void
}

/** Decides the results of `setting()` and `rarely()`: from the fault plan, or else at random on first use, like FoundationDB's BUGGIFY. */
export class SeededSettings implements SettingsSource {
  /** For each name passed to `setting()` or `rarely()`, the values or probabilities that this run did not use. */
  readonly untried = new Map<string, readonly SettingChoice[]>()
  private readonly planned: readonly SettingFault[]
  private readonly values = new Map<string, SettingValue | undefined>()
  private readonly rates = new Map<string, number>()

  constructor(
    faults: readonly Fault[],
    private readonly site: SettingsContext,
  ) {
    this.planned = faults.filter((fault) => fault.fault === 'setting')
  }

  valueOf(name: string, values: readonly SettingValue[]): SettingValue {
    if (!this.values.has(name)) {
      // A saved plan may be older than the code, so ignore its value if that is no longer among the allowed `values`.
      const planned = this.planned.find((one) => one.name === name && values.includes(one.value!))
      const others = values.slice(1).map((value) => ({ value }))
      const chosen = this.decide(name, planned, others)?.value
      this.values.set(name, chosen)
      const unused = values.filter((value) => value !== (chosen ?? values[0]))
      this.untried.set(
        name,
        unused.map((value) => ({ value })),
      )
    }
    const value = this.values.get(name)
    return value !== undefined && values.includes(value) ? value : values[0]
  }

  plannedValueOf(name: string): SettingValue | undefined {
    const value = this.planned.find((one) => one.name === name)?.value
    return value === undefined ? undefined : this.valueOf(name, [value])
  }

  rateOf(name: string): number {
    if (!this.site.faultsLast(name)) return 0
    if (!this.rates.has(name)) {
      const planned = this.planned.find((one) => one.name === name && one.probability !== undefined)
      const others = RARE_BRANCH_PROBABILITIES.map((probability) => ({ probability }))
      const rate = this.decide(name, planned, others)?.probability ?? 0
      this.rates.set(name, rate)
      this.untried.set(
        name,
        others.filter(({ probability }) => probability !== rate),
      )
    }
    return this.rates.get(name)!
  }

  private decide(
    name: string,
    planned: SettingFault | undefined,
    others: readonly SettingChoice[],
  ): SettingFault | undefined {
    const fault = planned ?? this.draw(name, others)
    if (fault !== undefined) this.site.used(fault, planned === undefined)
    return fault
  }

  private draw(name: string, others: readonly SettingChoice[]): SettingFault | undefined {
    const random = this.site.streams?.get(`plan/settings/${name}`)
    if (random === undefined || others.length === 0 || random.chance(0.5)) return undefined
    return { fault: 'setting', at: 0, name, ...random.pick(others) }
  }
}
