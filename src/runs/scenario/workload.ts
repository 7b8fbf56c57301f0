import type { RandomStream } from '../../engine/kernel/index.js'

/** The operations of clients. @public */
export interface Workload {
  /** Draws the operations of one client, in order, each with its earliest time, ms. */
  draw(site: WorkloadSite): readonly { readonly at: number; readonly input: unknown }[]
  /** Returns an operation for the recovery phase. It must succeed once faults have ended. */
  probe(site: WorkloadSite): unknown
  /** Whether each operation must be sent, and at its time. Default: false, so that some seeds move operations, or leave some out. */
  readonly keepsTimes?: boolean
  /** An operation that checks use to observe the clients. Each client repeats it shortly before the end of each stage of the recovery phase. @internal */
  readonly poll?: unknown
  /**
   * Returns simpler operations for shrinking. Each item can replace all given inputs, with the same number of inputs in the same order; the
   * simplest comes first. The simplification must end: simpler operations never become the earlier ones again.
   */
  simpler?(inputs: readonly unknown[]): readonly (readonly unknown[])[]
}

/** The client, the random numbers and the time for which a workload is drawn. @public */
export interface WorkloadSite {
  readonly client: string
  readonly random: RandomStream
  /** The time during which clients send requests, ms. */
  readonly duration: number
  /** The number of earlier `probe` calls for this client. */
  readonly asked?: number
}

/** The operations of one client: the times of all of them, and a function for their inputs. @public */
export interface Timetable {
  /** The earliest time of each operation, ms, in ascending order. */
  readonly times: ArrayLike<number>
  /** Returns the input of the n-th operation, from 0. It is called in order and at most once for each operation. */
  readonly input: (n: number) => unknown
}

type DrawWithTimetable = Workload['draw'] & { readonly timetable?: (site: WorkloadSite) => Timetable }

/**
 * Creates the method `draw` of a workload whose inputs are generated when clients need them. A run then needs no time or memory for the
 * inputs of operations that never start. Timetables of different clients must share no variables, because their calls may come in any order.
 *
 * @example
 * ```ts
 * import { onDemand } from 'seedbed'
 * const workload = {
 *   draw: onDemand(({ client }) => ({ times: new Float64Array(1_000_000), input: (n) => `${client}-${n}` })),
 *   probe: () => 'last',
 * }
 * ```
 * @public
 */
export function onDemand(timetable: (site: WorkloadSite) => Timetable): Workload['draw'] {
  const draw = (site: WorkloadSite) => {
    const { times, input } = timetable(site)
    return Array.from(times, (at, n) => ({ at, input: input(n) }))
  }
  // The timetable is attached to the method, so a copy of the workload with another `draw` does not keep it.
  return Object.assign(draw, { timetable })
}

/** Returns the function that was given to `onDemand`; undefined for any other workload. */
export function getTimetable(workload: Workload): DrawWithTimetable['timetable'] {
  return (workload as { readonly draw: DrawWithTimetable }).draw.timetable
}

/** Generates additional requests, so that a workload can continue after the faults have ended. */
export interface ExtraRequests {
  /** The number of requests that a client sends in the duration of a run. */
  readonly count: number
  /** Returns a new request. Its argument's `asked` is the number of additional requests so far. */
  readonly request: Workload['probe']
}

const EXTRA_REQUESTS_KEY = Symbol.for('seedbed.further-requests')

/** Lets a workload continue after the faults. Other workloads have only `probe`, which may be a final request that must not be repeated. */
export function attachExtraRequests(workload: Workload, further: ExtraRequests): Workload {
  // Attach the generator to both methods, so that a copy of the workload that replaces either one loses it.
  if (further.count > 0)
    for (const name of ['draw', 'probe'])
      Reflect.set(Reflect.get(workload, name), EXTRA_REQUESTS_KEY, further)
  return workload
}

export function getExtraRequests(workload: Workload): ExtraRequests | undefined {
  const of = (name: 'draw' | 'probe'): unknown =>
    Reflect.get(Object(Reflect.get(workload, name)) as object, EXTRA_REQUESTS_KEY)
  return of('draw') === of('probe') ? (of('draw') as ExtraRequests | undefined) : undefined
}
