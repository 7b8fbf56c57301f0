/** Makes a workload from a function that returns one request. */
import { invalidValue, refuseUnknownFields, unknownWord } from '../../engine/input/index.js'
import type { RandomStream } from '../../engine/kernel/index.js'
import { withFurtherRequests, type Workload } from './workload.js'

/** The client and the number of a request. @public */
export interface RequestSite {
  /** The client: c1, c2, … */
  readonly client: string
  /** The number of the request, from 1 for each client. */
  readonly n: number
  readonly random: RandomStream
}

/** The distribution of requests over a run. @public */
export type Load = 'steady' | 'bursts' | 'peak'

/** For each load shape, a function that draws a request's time as a fraction of the run. */
const loads: Readonly<Record<Load, (random: RandomStream) => number>> = {
  steady: (random) => random.next(),
  // Three quarters of the requests are sent within a hundredth of the run.
  bursts: (random) =>
    random.chance(0.25) ? random.next() : random.pick([0.2, 0.5, 0.8]) + random.next() / 300,
  peak: (random) => (random.next() + random.next()) / 2,
}

/**
 * Creates a workload from a function that returns a client's request, as plain data. The function also generates the requests of the recovery phase.
 *
 * @param options - `requests`, `load` and `keepsTimes`, as for `callers`
 * @throws InputError for an unknown option or an invalid value
 *
 * @example
 * ```ts
 * import { workloadOf } from 'seedbed'
 * workloadOf(({ client, n }) => ({ append: `${client}-${n}` }), { requests: 10 })
 * ```
 * @public
 */
export function workloadOf(
  request: (site: RequestSite) => unknown,
  options: { readonly requests?: number; readonly load?: Load; readonly keepsTimes?: boolean } = {},
): Workload {
  refuseUnknownFields('workloadOf', options, { requests: true, load: true, keepsTimes: true })
  return checkedWorkload('workloadOf', request, options)
}

/** Validates the options, and creates the workload. @param field - the name of the calling function, for error messages */
export function checkedWorkload(
  field: string,
  ...[request, { requests = 20, load = 'steady', keepsTimes = false } = {}]: Parameters<typeof workloadOf>
): Workload {
  if (typeof request !== 'function')
    throw invalidValue(`${field}.request`, 'a function that returns a request', request)
  if (!Number.isInteger(requests) || requests < 0)
    throw invalidValue(`${field}.requests`, 'a non-negative integer', requests)
  if (!Object.hasOwn(loads, load)) throw unknownWord(`${field}.load`, load, Object.keys(loads), 'a load')
  if (typeof keepsTimes !== 'boolean') throw invalidValue(`${field}.keepsTimes`, 'true or false', keepsTimes)
  // Each recovery probe gets a new request number. Otherwise the client would send the same request twice.
  const probe: Workload['probe'] = ({ client, random, asked = 0 }) =>
    request({ client, n: requests + 1 + asked, random })
  const workload: Workload = {
    ...(keepsTimes && { keepsTimes }),
    draw({ client, random, duration }) {
      const times = Array.from({ length: requests }, () => Math.round(duration * loads[load](random)))
      return times
        .sort((a, b) => a - b)
        .map((at, i) => ({ at, input: request({ client, n: i + 1, random }) }))
    },
    probe,
  }
  return withFurtherRequests(workload, { count: requests, request: probe })
}
