/** Recognises a request that a race makes fail: by a deadlock, or with a server error. */
import { withoutValues } from '../../../hosting/node/waits/places.js'
import { isSuccess } from '../trials/http.js'
import type { StatementInFlight } from '../trials/line.js'
import type { Race } from './normalise.js'
import { meet } from './schedules.js'

/** The errors 40P01 of PostgreSQL and 1213 of MySQL, as they arrive. */
const DEADLOCKS = ['\0C40P01\0', '\xff\xbd\x04#40001']
/** Matches an error of PostgreSQL, MySQL, Redis or MongoDB, and the status of a call that has failed. */
const ERROR = /\0VERROR\0|\xff[^]{2}#[\dA-Z]{5}|^-[A-Z]|errmsg\0|^HTTP\/1\.\d [45]/

/** No framework answers an unexpected error with 503. A service that does so asks its client to try again, as with 409 or 429. */
const TRY_AGAIN = 503

/** A request that has failed, and the statement that a server has refused. */
export interface Failed {
  readonly kind: 'deadlock' | 'error'
  readonly by: number
  readonly step: StatementInFlight | undefined
}

export const isRefused = ({ answer }: StatementInFlight): boolean => ERROR.test(answer)

/** Returns the request that a deadlock has ended, or else one that gets a server error although it succeeds in all serial orders. */
export function failedIn({ trial: { outcome }, serial }: Race): Failed | undefined {
  const failed = outcome.answers.flatMap((answer, by) => {
    if (answer === undefined || isSuccess(answer)) return []
    return { by, status: answer.status, steps: outcome.steps.filter(({ cause }) => cause.owner.by === by) }
  })
  for (const { by, steps } of failed) {
    const step = steps.findLast(({ answer }) => DEADLOCKS.some((error) => answer.includes(error)))
    if (step !== undefined && !isRetried(step, steps)) return { kind: 'deadlock', by, step }
  }
  const broken = failed.find(
    ({ by, status }) =>
      status >= 500 && status !== TRY_AGAIN && serial.every((one) => isSuccess(one.outcome.answers[by])),
  )
  return broken && { kind: 'error', by: broken.by, step: broken.steps.findLast(isRefused) }
}

/** Returns whether a request has returned to a statement or its tables. Its failure then has another reason, such as a new version of a row. */
function isRetried(step: StatementInFlight, steps: readonly StatementInFlight[]): boolean {
  return steps
    .slice(steps.indexOf(step) + 1)
    .filter((later) => !isRefused(later))
    .some(
      ({ text, reads, writes }) =>
        withoutValues(text) === withoutValues(step.text) ||
        meet([...reads, ...writes], [...step.reads, ...step.writes]),
    )
}
