import { invalidValue, rejectUnknownFields } from '../../../engine/input/index.js'
import { type Check, PASS } from '../../../checks/check/check.js'

/** Options of `smokeTest`. @public */
export interface SmokeTestOptions {
  /** HTTP statuses from 400 on that count as success, such as `[404, 409]`. Default: none. */
  readonly statuses?: readonly number[]
  /** Programs that need not start or connect to anything, and hosts that programs need not reach. Default: none. */
  readonly optional?: readonly string[]
  /** The time that programs have to start and to answer, ms. Default: 60,000. */
  readonly within?: number
  /** Whether campaigns begin without the smoke test. Default: false. */
  readonly skip?: boolean
}

const known: Record<keyof SmokeTestOptions, true> = {
  statuses: true,
  optional: true,
  within: true,
  skip: true,
}

/** The name under which the smoke test reports a violation. */
export const SMOKE_TEST = 'smoke-test'

/**
 * Says what the smoke test expects. Every campaign of programs begins with this run without faults, and does not pass unless the programs
 * start and a request succeeds. Put the result into `checks`. It has no effect on the runs of seeds.
 *
 * @throws InputError for an unknown option or an invalid value
 *
 * @example
 * ```ts
 * import { smokeTest } from 'seedbed/node'
 * smokeTest({ statuses: [401], optional: ['audit'] }).name // => 'smoke-test'
 * ```
 * @public
 */
export function smokeTest(options: SmokeTestOptions = {}): Check {
  rejectUnknownFields('smokeTest', options, known)
  const { statuses = [], optional = [], within = 60_000, skip = false } = options
  const isError = (status: number): boolean => Number.isInteger(status) && status >= 400 && status < 600
  if (!Array.isArray(statuses) || !statuses.every(isError))
    throw invalidValue('smokeTest.statuses', 'an array of HTTP statuses from 400 to 599', statuses)
  if (!Array.isArray(optional) || !optional.every((name) => typeof name === 'string'))
    throw invalidValue('smokeTest.optional', 'an array of program names or host names', optional)
  if (!(typeof within === 'number' && within > 0 && within <= 3_600_000))
    throw invalidValue('smokeTest.within', 'a positive number of milliseconds, at most 3600000', within)
  if (typeof skip !== 'boolean') throw invalidValue('smokeTest.skip', 'true or false', skip)
  const check: Expecting = {
    name: SMOKE_TEST,
    expects: { statuses, optional, within, skip },
    // A monitor needs a hook.
    monitor: () => ({ end: () => PASS }),
  }
  return check
}

interface Expecting extends Check {
  readonly expects?: Required<SmokeTestOptions>
}

/** Returns the options of the smoke test among these checks, or its defaults. */
export function expectationsOf(checks: readonly Expecting[]): Required<SmokeTestOptions> {
  const byDefault: Expecting = smokeTest()
  return (checks.findLast(({ name, expects }) => name === SMOKE_TEST && expects) ?? byDefault).expects!
}

/** The name of a `ProgramRecord` among the belongings of its node. */
export const PROGRAM_RECORD = 'seedbed/program'

/** Facts about all incarnations of a hosted program. They are not events, so they do not change the digest of a run. */
export interface ProgramRecord {
  /** Whether it runs a file of the user, unlike a stub or a client. */
  readonly isFile: boolean
  /** The long delays of its timers, ms. */
  readonly delays: ReadonlySet<number>
  /** The number of its timers with each delay in ms that could be the time limit of a request. */
  readonly timeLimits: ReadonlyMap<number, number>
  /** Whether its options allow it to end with a non-zero status. */
  readonly mayExit: boolean
  /** The ports at which it has listened. */
  readonly ports: ReadonlySet<number>
  /** Those among them that belong to HTTP servers. */
  readonly httpPorts: ReadonlySet<number>
  /** The ports of its servers that speak only HTTP/2. */
  readonly http2Ports: ReadonlySet<number>
  /** The names and addresses that it has tried to reach, and that belong to no node. */
  readonly unknownHosts: ReadonlySet<string>
  /** The first function that was refused to it, such as `require of a native add-on (images.js:3)`. */
  readonly refused: string | undefined
  /** Returns the lines that it has written to standard output and standard error, without repetitions and shortened around errors. */
  lastOutput(): readonly string[]
}
