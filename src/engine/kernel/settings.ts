import type { Env } from './env.js'

/** The value of a setting. @public */
export type SettingValue = number | string | boolean

/** The source of a run's settings. */
export interface SettingsSource {
  valueOf(name: string, values: readonly SettingValue[]): SettingValue
  /** Returns the current probability that `rarely` returns true for this name. */
  rateOf(name: string): number
}

/** An environment in which the seed decides settings. */
export interface EnvWithSettings extends Env {
  settings(): SettingsSource | undefined
}

const isSettingValue = (value: unknown): boolean =>
  typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value)

/** Returns the run's settings; undefined in a real environment. */
function getRunSettings(env: object, caller: string, name: string): SettingsSource | undefined {
  if (typeof name !== 'string' || name === '')
    throw new TypeError(`${caller}: ${JSON.stringify(name)} is not a name; expected a text such as "batch"`)
  return (env as Partial<EnvWithSettings>).settings?.()
}

/**
 * Returns one of the legal values of a setting, such as the size of a batch. The first value is the usual one, and the only one outside a
 * simulation. Some seeds choose another. All nodes get the same value for a name, during the whole run. The choice is part of the plan, so
 * shrinking removes it if the failure does not need it.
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
 * Returns whether to take a rare but legal path, such as sending a snapshot although the log would do. Some seeds switch the path on, and it
 * is then taken in a part of the cases, until the faults end. Outside a simulation, the result is always false.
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
