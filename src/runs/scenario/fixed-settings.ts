/** Handles the settings that a scenario fixes in `faults`. Every generated plan has them, so every modified plan must keep them. */
import { toPlainFaults, listSettingFaults } from '../../engine/faults/combine.js'
import type { Fault } from '../../engine/faults/index.js'
import type { SettingFault } from '../../engine/faults/kinds/settings.js'
import type { ScenarioOptions } from './options.js'

export const getFixedSettings = ({ faults }: ScenarioOptions): readonly SettingFault[] =>
  toPlainFaults(listSettingFaults(faults)) as readonly SettingFault[]

/** Returns whether a plan entry has the same name and value as one of these settings. It ignores `at` and `until`. */
export const hasSameSetting = (settings: readonly SettingFault[], fault: Fault): boolean =>
  fault.fault === 'setting' &&
  settings.some(
    ({ name, value, probability }) =>
      name === fault.name && value === fault.value && probability === fault.probability,
  )

/** Returns those of `settings` that occur in `faults`. */
export const filterPresentSettings = (
  faults: readonly Fault[],
  settings: readonly SettingFault[],
): SettingFault[] => settings.filter((one) => faults.some((fault) => hasSameSetting([one], fault)))

/** Returns a plan with these settings, and with no other value for their names; the same object if it has them all. */
export function applyFixedSettings<P extends { readonly faults: readonly Fault[] }>(
  plan: P,
  settings: readonly SettingFault[],
): P {
  if (filterPresentSettings(plan.faults, settings).length === settings.length) return plan
  const others = plan.faults.filter(
    (fault) => fault.fault !== 'setting' || settings.every(({ name }) => name !== fault.name),
  )
  return { ...plan, faults: [...settings.map(({ until: _, ...one }) => ({ ...one, at: 0 })), ...others] }
}
