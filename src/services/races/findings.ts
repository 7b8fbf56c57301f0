import type { MessageFormat } from '../../engine/trace/message-format.js'
import type { DataRow } from '../../hosting/server/index.js'
import type { Disturbance } from './experiment.js'
import type { Difference } from './judge/judge.js'
import { canonical, compared, type Normal, type NormalRow } from './judge/normalise.js'
import { meet } from './judge/schedules.js'
import type { HttpRequest } from '../requests/index.js'
import type { RaceFinding, RaceKind, RaceOutcome } from './result.js'
import { withoutValues } from '../../hosting/node/waits/places.js'
import { placesOf, stepsOf } from './steps.js'
import { shownAnswer, statusText } from './trials/http.js'
import type { StatementInFlight } from './trials/line.js'

/** Returns the requests of a trial as text. */
export const subjectOf = ([request, other]: readonly HttpRequest[], how: Disturbance): string =>
  'schedule' in how
    ? nameOfPair(request, other)
    : `${request.route} ${'crowd' in how ? 'many times' : 'interrupted'}`

/** Returns the name under which a finding is accepted. */
export function idOf(
  { kind, tables, trial, failed, starvation }: Difference,
  requests: readonly HttpRequest[],
  how: Disturbance,
): string {
  const { death } = trial.outcome
  if (kind === 'died' && death === undefined) return `no answer: ${subjectOf(requests, how)}`
  // The tables in which a failed request lacks its writes say nothing about the cause.
  const server = kind === 'deadlock' ? failed?.step?.server : starvation?.step.server
  const place = death?.node ?? server
  const where = place === undefined ? (kind === 'error' || kind === 'leak' ? [] : tables) : [place]
  return `${kind}${where.length === 0 ? '' : ` in ${where.join(', ')}`}: ${subjectOf(requests, how)}`
}

/** The kinds that a difference may have had while the names of tables decided what is minor. */
const FORMER_KINDS: Partial<Record<RaceKind, readonly RaceKind[]>> = {
  data: ['logged', 'leftover'],
  partial: ['leftover'],
  logged: ['data'],
  leftover: ['data', 'partial'],
}

/** Returns the ids that accept a difference: its own, and those that earlier releases may have given it. */
export function acceptedIdsOf(
  difference: Difference,
  requests: readonly HttpRequest[],
  how: Disturbance,
): string[] {
  const { kind, minorKind = kind } = difference
  return [...new Set([kind, minorKind, ...(FORMER_KINDS[minorKind] ?? [])])].map((one) =>
    idOf({ ...difference, kind: one }, requests, how),
  )
}

/** Returns one sentence about a difference. */
export function summaryOf(
  difference: Difference,
  requests: readonly HttpRequest[],
  how: Disturbance,
): string {
  const { kind, trial, references, starvation } = difference
  const { death } = trial.outcome
  const tables = difference.tables.join(', ')
  const statusesOf = ({ outcome }: Normal): string =>
    outcome.answers.map((one) => one && statusText(one)).join(' and ')
  const statuses = `the statuses are ${statusesOf(trial)}, but ${statusesOf(references[0])} one after the other`
  const effects: Record<RaceKind, string> = {
    died: death ? `${death.node} ends with "${death.reason}"` : 'a request is never answered',
    data: `no serial order leaves such data in ${tables}`,
    partial: `it is neither done nor undone in ${tables}`,
    ...effectsOnRequest(difference),
    leftover: `rows in ${tables} are left over or lack`,
    logged: `only the log ${tables} differs`,
    overwritten: `one overwrites a value of the other in ${tables}`,
    accepted: statuses,
    refused: difference.isDeclined ? 'one request writes nothing, and its answer says so' : statuses,
    answer: 'an answer differs from those of all serial orders',
    repaired: `${tables} is incomplete until the client retries`,
    repeated: 'a retry carries it out a second time',
  }
  const subject =
    'interruption' in how
      ? `${requests[0].route} loses a connection`
      : starvation === undefined
        ? `${subjectOf(requests, how)} at the same time`
        : `${requests[0].route} ${starvation.size} times at once`
  return `${subject}: ${effects[kind]}`
}

/** Returns the ends of the sentences about one of the requests. */
function effectsOnRequest({
  trial,
  failed,
  leak,
  starvation,
}: Difference): Record<'pool' | 'leak' | 'deadlock' | 'error', string> {
  const { by = 0 } = failed ?? leak ?? {}
  const [own, other] = by === 0 ? 'AB' : 'BA'
  const gets = trial.statuses[by] ? `gets status ${statusText(trial.outcome.answers[by]!)}` : 'gets no answer'
  const { server } = failed?.step ?? starvation?.step ?? {}
  const { value, path = '' } = leak ?? {}
  return {
    pool: `each holds a connection to ${server} and waits for a second one, until the pool is empty and a request ${gets}`,
    leak: `the answer to ${own} has ${JSON.stringify(value)}${path && ` in ${path}`}, which belongs to ${other}`,
    deadlock: `${server} reports a deadlock, and ${own} ${gets}`,
    error: `${own} ${gets}, although it succeeds in both serial orders`,
  }
}

/** Returns the step that was reset, refused or never sent, or else the write that comes after another request has changed what its own request has read. */
export function decisiveOf({
  trial,
  tables,
  kind,
  failed,
  leak,
  starvation,
}: Difference): StatementInFlight | undefined {
  const { steps } = trial.outcome
  const byOf = ({ cause }: StatementInFlight): number => cause.owner.by
  const isOutdated = (step: StatementInFlight, at: number): boolean =>
    steps
      .slice(0, at)
      .some(
        (other, k) =>
          byOf(other) !== byOf(step) &&
          steps.slice(0, k).some((read) => byOf(read) === byOf(step) && meet(read.reads, other.writes)),
      )
  const writes = steps.filter((step, at) => step.writes.length > 0 && isOutdated(step, at))
  const resumed = steps.find(
    (step, at) => at > 1 && byOf(step) === byOf(steps[0]) && byOf(steps[at - 1]) !== byOf(step),
  )
  return (
    steps.find(({ reset }) => reset !== undefined) ??
    starvation?.step ??
    failed?.step ??
    (leak && heldIn(steps, leak.by)) ??
    (kind === 'died' ? steps.at(-1) : undefined) ??
    writes.find((step) => meet(step.writes, tables)) ??
    steps.findLast((step) => meet(step.writes, tables)) ??
    writes[0] ??
    resumed ??
    steps.findLast((step) => step.writes.length > 0)
  )
}

/** Returns the statement of a request during which the other one has begun to run, or else its first. */
function heldIn(steps: readonly StatementInFlight[], by: number): StatementInFlight | undefined {
  const isOwn = ({ cause }: StatementInFlight): boolean => cause.owner.by === by
  return (
    steps.find((step, at) => isOwn(step) && at + 1 < steps.length && !isOwn(steps[at + 1])) ??
    steps.find(isOwn)
  )
}

/** Returns the innermost lines of a step, and the one that has asked for it if those are only helpers. */
function linesOf(step: StatementInFlight, steps: readonly StatementInFlight[]): string[] {
  const { lines, isInPackage } = placesOf(steps)(step)
  return isInPackage
    ? lines.slice(0, 2)
    : [...new Set([...step.cause.place.slice(0, 2), ...lines.slice(0, 1)])]
}

/** Returns a text that is equal for differences with the same cause. With lines of the service, it finds more such differences. */
export function causeOf(difference: Difference, how: Disturbance): string {
  const { kind, tables, trial } = difference
  const { death } = trial.outcome
  if (death !== undefined) return `${'schedule' in how} ${death.node} ${withoutValues(death.reason)}`
  const step = decisiveOf(difference)
  // The statement of a leak is often that of a login, which many routes share.
  if (difference.leak !== undefined) return `${kind} ${difference.leak.path} ${difference.leak.route}`
  const lines = step === undefined || !meet(step.writes, tables) ? [] : linesOf(step, trial.outcome.steps)
  if (lines.length > 0) return `${kind} ${step!.writes.join()} ${lines.join()}`
  return `${kind} ${tables.join()} ${withoutValues(step?.text ?? '')}`
}

/** Returns the parts of a finding that a difference determines. */
export function findingOf(
  difference: Difference,
  { requests, reads }: { readonly requests: readonly HttpRequest[]; readonly reads: readonly HttpRequest[] },
  how: Disturbance,
  formats: ReadonlyMap<string, MessageFormat>,
): Omit<RaceFinding, 'isAccepted' | 'also' | 'script'> {
  const { kind, trial, references, breaks, leak, starvation } = difference
  const { death, steps } = trial.outcome
  const decisive = decisiveOf(difference)
  const own = compared(trial, references[0])
  const isRace = !('interruption' in how)
  const broken = breaks === undefined ? undefined : trial.outcome.reads![breaks]
  return {
    id: idOf(difference, requests, how),
    kind,
    summary: summaryOf(difference, requests, how),
    isInterrupted: !isRace,
    requests,
    steps: stepsOf(steps, decisive, formats),
    outcome: outcomeOf(isRace ? 'at the same time' : 'interrupted', trial, own.a, own.extra),
    serial: references.slice(0, requests[0] === requests[1] && isRace ? 1 : undefined).map((reference) => {
      const { b, missing } = compared(trial, reference)
      return outcomeOf(reference.label, reference, b, missing)
    }),
    ...(broken && { breaks: { route: reads[breaks!].route, status: broken.status, text: broken.text } }),
    ...(leak && { leak: { by: leak.by, path: leak.path, value: leak.value } }),
    ...(starvation && { pool: { size: starvation.size, waited: Math.round(starvation.waited) } }),
    ...(death && { death }),
  }
}

function outcomeOf(
  label: string,
  { outcome }: Normal,
  rows: readonly NormalRow[],
  differing: readonly NormalRow[],
): RaceOutcome {
  return {
    label,
    answers: outcome.answers.map((answer) => (answer ? shownAnswer(answer) : null)),
    rows: rows.map((one) => {
      const { table, change, row, before } = one
      return {
        table,
        change,
        row,
        ...(before && { before: changedIn(before, row) }),
        differs: differing.includes(one),
      }
    }),
  }
}

const changedIn = (before: DataRow, row: DataRow): DataRow =>
  Object.fromEntries(
    Object.keys({ ...before, ...row })
      .filter((field) => canonical(before[field]) !== canonical(row[field]))
      .map((field) => [field, before[field] ?? null]),
  )

/** Returns the routes of two requests as text. It does not depend on which of them is A. */
export function nameOfPair({ route, user }: HttpRequest, other: HttpRequest): string {
  const users = user !== undefined && other.user !== undefined && user !== other.user ? ' by two users' : ''
  return other.route === route
    ? `${route} twice${users}`
    : `${[route, other.route].sort().join(' and ')}${users}`
}
