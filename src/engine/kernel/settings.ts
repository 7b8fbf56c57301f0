import type { Env } from './env.js'

/** A configuration value that `setting()` lets the seed choose. @public */
export type SettingValue = number | string | boolean

/** Decides what `setting()` and `rarely()` return in a run. */
export interface SettingsSource {
  valueOf(name: string, values: readonly SettingValue[]): SettingValue
  /** Returns the value in the plan. Unlike `valueOf`, it never lets the seed choose one. @internal */
  plannedValueOf?(name: string): SettingValue | undefined
  /** Returns the current probability that `rarely` returns true for this name. */
  rateOf(name: string): number
}

/** A simulated `Env`, in which the seed chooses the results of `setting()` and `rarely()`. */
export interface EnvWithSettings extends Env {
  settings(): SettingsSource | undefined
}

const isSettingValue = (value: unknown): boolean =>
  typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value)

/** Validates `name`, and returns the source of the run's seed-chosen configuration values; undefined outside a simulation. */
function getRunSettings(env: object, caller: string, name: string): SettingsSource | undefined {
  if (typeof name !== 'string' || name === '')
    throw new TypeError(`${caller}: ${JSON.stringify(name)} is not a name; expected a text such as "batch"`)
  return (env as Partial<EnvWithSettings>).settings?.()
}

/**
 * Lets the seed choose a configuration value, such as a batch size. The first value is the default, and is always used outside a simulation.
 * Some seeds choose another. All nodes get the same value for a name, during the whole run. The choice is recorded in the fault plan, so
 * shrinking resets it to the default if the failure does not need it.
 *
 * @throws TypeError if there are no values, or one is not a number, a string or a boolean
 *
 * @example
 * ```ts
 * import { setting, type Env } from 'seedbed'
 * const batchSize = (env: Env) => setting(env, 'batch', [64, 1, 2])
 * ```
 * @public
 */
export function setting<T extends SettingValue>(
  env: Omit<Env, 'send' | 'call'>,
  name: string,
  values: readonly T[],
): T {
  if (!Array.isArray(values as unknown) || values.length === 0 || !values.every(isSettingValue))
    throw new TypeError(
      `setting "${name}": ${JSON.stringify(values)} is not a list of values; expected one or more finite numbers, strings or booleans`,
    )
  return (getRunSettings(env, 'setting', name)?.valueOf(name, values) ?? values[0]) as T
}

/**
 * Returns whether to take a rare but legal code path, such as sending a snapshot although the log would do. Some seeds enable the path, and a
 * random fraction of the calls then return true until fault injection ends. Outside a simulation, the result is always false.
 *
 * @example
 * ```ts
 * import { rarely, type Env } from 'seedbed'
 * const shouldCompact = (env: Env, entries: number) => entries > 10_000 || rarely(env, 'compact early')
 * ```
 * @public
 */
export function rarely(env: Omit<Env, 'send' | 'call'>, name: string): boolean {
  const rate = getRunSettings(env, 'rarely', name)?.rateOf(name) ?? 0
  return rate > 0 && env.random(`seedbed/rarely/${name}`).chance(rate)
}

/** Returns the value of a setting that only a plan can change. */
export const getPlannedSetting = (env: object, name: string): SettingValue | undefined =>
  getRunSettings(env, 'setting', name)?.plannedValueOf?.(name)
