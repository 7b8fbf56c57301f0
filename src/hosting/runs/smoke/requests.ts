import { truncate } from '../../../engine/input/short-text.js'
import { getHttpStatus } from '../../../checks/check/confirmed.js'
import { formatHistoryValue } from '../../../checks/check/values.js'
import type { Operation } from '../../../checks/history/index.js'
import { statusesText } from './traffic.js'
import { type Traffic, type RouteAnswers, OTHER_ROUTES } from '../../../runs/run/traffic.js'

/** A reason why the smoke test does not pass. */
export interface SmokeProblem {
  readonly verdict: 'fail' | 'undecided'
  readonly sentence: string
  /** The programs whose output may explain it. Default: all. */
  readonly programs?: readonly string[]
  /** Whether a program has ended with an error before its first answer. */
  readonly isStart?: boolean
  /** Further lines: an example, and advice. */
  readonly advice?: readonly string[]
}

/** The requests of the clients of a run. */
export class Requests {
  private readonly routes: readonly RouteAnswers[]

  /** @param expected - the statuses from 400 on that count as success */
  constructor(
    private readonly history: readonly Operation[],
    { answers }: Traffic,
    private readonly expected: readonly number[],
  ) {
    this.routes = answers.filter(({ from }) => from === 'clients')
  }

  /**
   * Whether a request has succeeded. The client must say so, and the HTTP answers must agree, because a client may ignore their status. A
   * client may throw for an expected status.
   */
  get hasSucceeded(): boolean {
    const statuses = this.routes.flatMap(statusesOf)
    if (statuses.some((status) => this.expected.includes(status))) return true
    const isConfirmed = (one: Operation): boolean =>
      one.outcome === 'ok' && this.isSuccess(getHttpStatus(one) ?? 200)
    return (
      this.history.some(isConfirmed) && (statuses.length === 0 || statuses.some((status) => status < 400))
    )
  }

  /** Returns the problem, if no request has succeeded or a route has only server errors. */
  problem(): SmokeProblem | undefined {
    if (this.history.length === 0) return undefined
    const broken = this.routes.filter((route) => this.isBroken(route))
    const isServerError = (one: Operation): boolean => (getHttpStatus(one) ?? 0) >= 500
    if (this.hasSucceeded) {
      if (broken.length === 0) return undefined
      return {
        verdict: 'fail',
        sentence: `${broken.length === 1 ? 'a route answers' : `${broken.length} routes answer`} only with errors, even without faults: ${listed(broken)}`,
        advice: [...this.example(isServerError), ifExpected(broken)],
      }
    }
    const answered = this.routes.filter((route) => statusesOf(route).length > 0)
    const isRefused =
      answered.length > 0
        ? broken.length === 0 && answered.flatMap(statusesOf).some((status) => status >= 400)
        : this.history.some(({ outcome }) => outcome === 'fail' || outcome === 'ok')
    const answers = this.routes.length === 0 ? '' : `: ${listed(this.routes)}`
    if (!isRefused)
      return {
        verdict: 'fail',
        sentence: `no request succeeds, even without faults${answers}`,
        advice: this.example(broken.length > 0 ? isServerError : () => true),
      }
    return {
      verdict: 'undecided',
      sentence: `every request is refused, even without faults, so faults would test nothing${answers}`,
      advice: [...this.example(() => true), ...(answered.length > 0 ? this.remedies(answered) : [])],
    }
  }

  /** Returns the routes on which no request has succeeded. */
  unsuccessful(): RouteAnswers[] {
    return this.routes.filter((route) => !statusesOf(route).some((status) => this.isSuccess(status)))
  }

  private isSuccess(status: number): boolean {
    return status < 400 || this.expected.includes(status)
  }

  private isBroken(route: RouteAnswers): boolean {
    const statuses = statusesOf(route)
    if (route.route === OTHER_ROUTES || statuses.length === 0) return false
    return statuses.every((status) => status >= 500 && !this.isSuccess(status))
  }

  private remedies(answered: readonly RouteAnswers[]): string[] {
    const needsLogin = answered.flatMap(statusesOf).some((status) => status === 401 || status === 403)
    return [
      `name real requests: seedbed node --ask 'POST http://HOST:PORT/orders {"id":"{id}"}', or visitors([…]) in a scenario`,
      ...(needsLogin
        ? [
            `send credentials: seedbed node --header 'authorization: Bearer …', or the headers of a visitor's request`,
          ]
        : []),
      ifExpected(answered),
    ]
  }

  /** Describes the last operation that has ended and fits; otherwise the last one that has ended. */
  private example(fits: (operation: Operation) => boolean): string[] {
    const ended = this.history.filter(({ outcome }) => outcome !== undefined)
    const failed = ended.filter(({ outcome }) => outcome !== 'ok')
    const operation = ended.findLast(fits) ?? failed.at(-1)
    if (operation === undefined) return ended.length === 0 ? ['no request has ended'] : []
    const { process, output } = operation as Operation<unknown, unknown>
    const { status, body } = Object(output) as { readonly status?: unknown; readonly body?: unknown }
    const text =
      typeof status === 'number' && typeof body === 'string'
        ? `status ${status}, ${body}`
        : typeof output === 'string'
          ? output
          : formatHistoryValue(output)
    const line = text.replace(/\s+/g, ' ').trim()
    return [`${String(process).split('.')[0]} got: ${truncate(line, 400)}`]
  }
}

export const statusesOf = ({ statuses }: RouteAnswers): number[] =>
  Object.keys(statuses).flatMap((status) => (status === 'none' ? [] : [Number(status)]))

function ifExpected(routes: readonly RouteAnswers[]): string {
  const statuses = [...new Set(routes.flatMap(statusesOf))].filter((status) => status >= 400)
  const flag = statuses.every((status) => status < 500)
    ? `, or use seedbed node --expect ${statuses.join()}`
    : ''
  return `if this is expected, add smokeTest({ statuses: [${statuses.join(', ')}] }) to the checks${flag}`
}

/** The largest number of routes in a sentence. */
const MOST = 3

/** Describes routes with their answers. */
export function listed(routes: readonly RouteAnswers[]): string {
  const texts = routes.slice(0, MOST).map((one) => `${one.route} of ${one.server} (${statusesText(one)})`)
  return [...texts, ...(routes.length > MOST ? [`and ${routes.length - MOST} more`] : [])].join(', ')
}
