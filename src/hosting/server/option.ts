import { InputError, rejectUnknownFields, formatValue } from '../../engine/input/index.js'

/** One option of a server: its default, and the values that it accepts. @public */
export interface ServerOption<T> {
  /** Its value if it is not given. */
  readonly default: T
  /** Completes the error `… is not`, as in `a list of names, such as ["photos"]`. */
  readonly expected: string
  accepts(value: unknown): boolean
  /** Whether it must be given. Default: false. */
  readonly isRequired?: boolean
}

/** The options of a server, by name. */
export type ServerOptions<T> = { readonly [K in keyof T]: ServerOption<T[K]> }

const inRange = (min: number, max: number): string => `from ${min}${max === Infinity ? '' : ` to ${max}`}`

/**
 * Creates the usual kinds of options. The first argument is the default.
 *
 * @example
 * ```ts
 * import { option } from 'seedbed/server'
 * option.integer(2, { min: 1, max: 100 }).expected // => 'an integer from 1 to 100'
 * ```
 * @public
 */
export const option = {
  /** A TCP port. */
  port: <T extends number | undefined>(port: T): ServerOption<number | T> => ({
    ...option.integer(port, { min: 1, max: 65_535 }),
    expected: 'a port: use an integer from 1 to 65535',
  }),
  /** An integer. Default range: from 0, without a limit. */
  integer: <T extends number | undefined>(
    value: T,
    { min = 0, max = Infinity }: { readonly min?: number; readonly max?: number } = {},
  ): ServerOption<number | T> => ({
    default: value,
    expected: `an integer ${inRange(min, max)}`,
    accepts: (given) => Number.isInteger(given) && (given as number) >= min && (given as number) <= max,
  }),
  /** A finite time from 0, ms. */
  duration: (ms: number): ServerOption<number> => ({
    default: ms,
    expected: 'a number of ms from 0',
    accepts: (given) => typeof given === 'number' && given >= 0 && given < Infinity,
  }),
  /** True or false. */
  flag: <T extends boolean | undefined>(value: T): ServerOption<boolean | T> => ({
    default: value,
    expected: 'true or false',
    accepts: (given) => typeof given === 'boolean',
  }),
  /** Any other option. `expected` completes the error `… is not`. */
  other: <T>(value: T, expected: string, accepts: (given: unknown) => boolean): ServerOption<T> => ({
    default: value,
    expected,
    accepts,
  }),
}

/**
 * Returns the given options together with the defaults of the others. An option with the value undefined counts as not given.
 *
 * @throws InputError when an option is unknown, missing or invalid
 */
export function checkedOptions<T>(server: string, options: ServerOptions<T>, given: unknown): T {
  const all = Object.entries<ServerOption<unknown>>(options)
  rejectUnknownFields(server, given, Object.fromEntries(all.map(([name]) => [name, true])))
  const values = all.map(([name, one]) => {
    const value = (given as Readonly<Record<string, unknown>>)[name]
    if (value === undefined && one.isRequired !== true) return [name, one.default]
    if (value !== undefined && one.accepts(value)) return [name, value]
    const problem = value === undefined ? 'it is missing; expected' : `${formatValue(value)} is not`
    throw new InputError(`${server}.${name}`, `${problem} ${one.expected}`)
  })
  return Object.fromEntries(values) as T
}
