/**
 * Settings are configuration values that the seed normally chooses; a scenario can pin them with `setting` entries in `faults`. Every
 * generated plan contains those entries, so mutated and shrunk plans must keep them.
 */
import { toPlainFaults, listSettingFaults } from '../../engine/faults/combine.js'
import type { Fault } from '../../engine/faults/index.js'
import type { SettingFault } from '../../engine/faults/kinds/settings.js'
import type { ScenarioOptions } from './options.js'

export const getFixedSettings = ({ faults }: ScenarioOptions): readonly SettingFault[] =>
  toPlainFaults(listSettingFaults(faults)) as readonly SettingFault[]

/** Returns whether a plan entry has the same name and value as one of these pinned configuration values. It ignores `at` and `until`. */
export const hasSameSetting = (settings: readonly SettingFault[], fault: Fault): boolean =>
  fault.fault === 'setting' &&
  settings.some(
    ({ name, value, probability }) =>
      name === fault.name && value === fault.value && probability === fault.probability,
  )

/** Returns the pinned configuration values that a plan's `faults` already contain. */
export const filterPresentSettings = (
  faults: readonly Fault[],
  settings: readonly SettingFault[],
): SettingFault[] => settings.filter((one) => faults.some((fault) => hasSameSetting([one], fault)))

/** Adds pinned configuration values to a plan, replacing other values of the same names. Returns the same object if it has them all. */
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
