import type { RandomStreams } from '../kernel/index.js'
import type { SettingsSource, SettingValue } from '../kernel/settings.js'
import type { Fault } from './fault.js'
import type { SettingFault } from './kinds/settings.js'

/** The possible probabilities of an enabled `rarely` path. */
const RARE_PATH_RATES = [0.02, 0.1, 0.25, 0.6]

/** A possible value of a `setting`, or a possible probability of a `rarely` path. */
export type SettingChoice = Pick<SettingFault, 'value' | 'probability'>

/** The dependencies of `SeededSettings` on the current run. */
interface SettingsContext {
  /** The random streams for settings that the plan does not fix. Without them, such settings keep their default values. */
  readonly streams: RandomStreams | undefined
  /** Returns whether fault injection is active now, so that this `rarely` path may be taken. */
  readonly faultsLast: (path: string) => boolean
  /** Called when a process first reads a setting that has a non-default value. */
  readonly used: (fault: SettingFault, isDrawn: boolean) => void
}

/** Gives processes the settings of the plan, and draws the others when they are first read, as FoundationDB's BUGGIFY does. */
export class SeededSettings implements SettingsSource {
  /** For each setting and rare path that was read, the choices that this run has not made. */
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
      // Ignore a value from a stored plan if the code no longer offers it.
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

  rateOf(name: string): number {
    if (!this.site.faultsLast(name)) return 0
    if (!this.rates.has(name)) {
      const planned = this.planned.find((one) => one.name === name && one.probability !== undefined)
      const others = RARE_PATH_RATES.map((probability) => ({ probability }))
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
