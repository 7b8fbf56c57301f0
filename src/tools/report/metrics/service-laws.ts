import type { RunResult } from '../../../runs/run/index.js'
import { extractCalls, NODE_DOWN, type ServedRequest } from '../calls.js'
import { requireFullTrace } from '../../../engine/trace/whole-trace.js'
import { assertRunResult } from '../../../runs/search/result-arguments.js'

/** A mean number of requests: as predicted by a law of queues, and as measured. @public */
export interface LawAndMeasure {
  readonly law: number
  readonly measured: number
}

/** The load of a node that handles requests, over a whole run. @public */
export interface ServiceLaws {
  readonly node: string
  /** Requests answered per second: X. Rejected requests do not count. */
  readonly throughput: number
  /** Mean time of work on an answered request, in ms: S. */
  readonly serviceTime: number
  /** Mean time from the arrival of a request to its response, in ms: R. */
  readonly responseTime: number
  /** The mean number of requests in progress. The utilisation law predicts X · S. */
  readonly working: LawAndMeasure
  /** The mean number of requests in progress or waiting. Little's law predicts X · R. */
  readonly present: LawAndMeasure
  /** The number of requests that the node handles at the same time; absent if no request ever had to wait. */
  readonly places?: number
  /**
   * The response time for random arrivals and exponentially distributed work, by Erlang's C formula, in ms; `Infinity` if more requests arrive
   * than the node can answer. Absent without `places`.
   */
  readonly expected?: number
}

/**
 * Compares measured loads with the laws of queues, separately for every node that handles calls or HTTP requests. A measured number above
 * the prediction means that some requests took time but were never answered: they were rejected after a wait, lost in a crash, or still
 * open at the end of the run.
 *
 * @throws RangeError if the run has no complete trace
 *
 * @example
 * ```ts
 * import { run } from 'seedbed'
 * import { serviceLaws } from 'seedbed/report'
 * import { shop } from 'seedbed/scenarios'
 * const laws = serviceLaws(await run(shop, { seed: 7, trace: true }))
 * laws.map(({ node }) => node) // => ['n1', 'n4', 'n3', 'n2']
 * ```
 * @public
 */
export function serviceLaws(result: RunResult): ServiceLaws[] {
  assertRunResult('serviceLaws', result)
  const byNode = new Map<string, ServedRequest[]>()
  for (const { requests } of extractCalls(requireFullTrace(result))) {
    for (const request of requests) {
      const { node } = request
      byNode.set(node, byNode.get(node) ?? [])
      byNode.get(node)!.push(request)
    }
  }
  return [...byNode].map(([node, requests]) => computeServiceLaws(node, requests, result.virtualMs))
}

function computeServiceLaws(node: string, requests: readonly ServedRequest[], runEnd: number): ServiceLaws {
  const answered = requests.filter(
    ({ begun, end, outcome }) => begun !== undefined && end !== undefined && outcome !== NODE_DOWN,
  )
  const throughput = answered.length / runEnd
  const serviceTime = computeMean(answered.map(({ begun, end }) => end!.at - begun!.at))
  const responseTime = computeMean(answered.map(({ arrival, end }) => end!.at - arrival.at))
  const present = measureConcurrency(
    requests.map(({ arrival, end }) => [arrival.at, end?.at ?? runEnd]),
    runEnd,
  )
  const working = measureConcurrency(
    requests.flatMap(({ begun, end }) => (begun === undefined ? [] : [[begun.at, end?.at ?? runEnd]])),
    runEnd,
  )
  // Rejected requests need no work.
  const taken = requests.filter(({ begun, end }) => begun !== undefined || end === undefined)
  const queued = requests.some(({ arrival, begun }) => begun?.event !== arrival.event)
  return {
    node,
    throughput: throughput * 1000,
    serviceTime,
    responseTime,
    working: { law: throughput * serviceTime, measured: working.mean },
    present: { law: throughput * responseTime, measured: present.mean },
    ...(queued && {
      places: working.most,
      expected: serviceTime + computeErlangWait(working.most, taken.length / runEnd, serviceTime),
    }),
  }
}

function computeMean(values: readonly number[]): number {
  return values.length === 0 ? 0 : values.reduce((sum, value) => sum + value, 0) / values.length
}

/** Returns how many of these periods overlap: on average over the run, and at most. */
function measureConcurrency(
  spans: readonly (readonly number[])[],
  runEnd: number,
): { readonly mean: number; readonly most: number } {
  // At the same time, periods end before others begin.
  const changes = spans
    .filter(([from, to]) => to > from)
    .flatMap(([from, to]) => [
      { at: from, by: 1 },
      { at: to, by: -1 },
    ])
    .sort((a, b) => a.at - b.at || a.by - b.by)
  let now = 0
  let before = 0
  let area = 0
  let most = 0
  for (const { at, by } of changes) {
    area += now * (at - before)
    before = at
    now += by
    most = Math.max(most, now)
  }
  return { mean: area / runEnd, most }
}

/** Returns the mean waiting time in an M/M/c queue with `places` servers, in ms, by Erlang's C formula. Rates are per ms. */
function computeErlangWait(places: number, rate: number, serviceTime: number): number {
  const offered = rate * serviceTime
  if (offered >= places) return Infinity
  // The Erlang B recurrence gives the probability that an arrival finds all servers busy.
  let blocked = 1
  for (let n = 1; n <= places; n++) blocked = (offered * blocked) / (n + offered * blocked)
  const waits = blocked / (1 - (offered / places) * (1 - blocked))
  return (waits * serviceTime) / (places - offered)
}
