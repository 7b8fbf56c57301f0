/** Makes a workload from a function that returns one request. */
import { invalidValue, rejectUnknownFields, unknownWord } from '../../engine/input/index.js'
import { copyData } from '../../engine/input/copy-data.js'
import type { RandomStream } from '../../engine/kernel/index.js'
import { attachExtraRequests, type Workload } from './workload.js'

/** The argument of a function that generates requests: the client, the request's serial number, and a random stream. @public */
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
const LOAD_SHAPES: Readonly<Record<Load, (random: RandomStream) => number>> = {
  steady: (random) => random.next(),
  // Three quarters of the requests are sent within a hundredth of the run.
  bursts: (random) =>
    random.chance(0.25) ? random.next() : random.pick([0.2, 0.5, 0.8]) + random.next() / 300,
  peak: (random) => (random.next() + random.next()) / 2,
}

/**
 * Creates a workload from a function that returns a client's request, as plain data. The function also generates the requests that test
 * recovery after the faults.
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
  rejectUnknownFields('workloadOf', options, { requests: true, load: true, keepsTimes: true })
  return createRequestWorkload('workloadOf', request, options)
}

/** Validates the options, and creates the workload. @param field - the name of the calling function, for error messages */
export function createRequestWorkload(
  field: string,
  ...[request, { requests = 20, load = 'steady', keepsTimes = false } = {}]: Parameters<typeof workloadOf>
): Workload {
  if (typeof request !== 'function')
    throw invalidValue(`${field}.request`, 'a function that returns a request', request)
  if (!Number.isInteger(requests) || requests < 0)
    throw invalidValue(`${field}.requests`, 'a non-negative integer', requests)
  if (!Object.hasOwn(LOAD_SHAPES, load))
    throw unknownWord(`${field}.load`, load, Object.keys(LOAD_SHAPES), 'a load')
  if (typeof keepsTimes !== 'boolean') throw invalidValue(`${field}.keepsTimes`, 'true or false', keepsTimes)
  // Requests sent after the faults continue the numbering, so that none repeats an earlier request.
  const probe: Workload['probe'] = ({ client, random, asked = 0 }) =>
    request({ client, n: requests + 1 + asked, random })
  const workload: Workload = {
    ...(keepsTimes && { keepsTimes }),
    draw({ client, random, duration }) {
      const times = Array.from({ length: requests }, () => Math.round(duration * LOAD_SHAPES[load](random)))
      return times
        .sort((a, b) => a - b)
        .map((at, i) => ({ at, input: copyData(request({ client, n: i + 1, random })) }))
    },
    probe,
  }
  return attachExtraRequests(workload, { count: requests, request: probe })
}
