/** Recognises a request that does nothing and says so with a status below 400, as after a try-lock. Statuses and words do not decide. */
import escapeStringRegexp from 'escape-string-regexp'
import type { HttpRequest } from '../../requests/index.js'
import { isSuccess } from '../trials/http.js'
import type { StatementInFlight } from '../trials/line.js'
import type { Normal, Race, Reply } from './normalise.js'
import { meet } from './schedules.js'

/** Returns whether the data is that of one request alone, and the other request has neither written nor claimed its success. */
export function hasStoodBack({ trial, serial, alone, requests }: Race): boolean {
  const declines = (by: number): boolean =>
    answersOtherwise(
      trial.replies[by],
      serial.map(({ replies }) => replies[by]),
      requests[by],
    ) && !repeatsWrites(trial, by, alone[by])
  if (trial.state === '') return [0, 1].every(declines)
  return [0, 1].some(
    (by) => alone[by].state === trial.state && isSuccess(trial.outcome.answers[by]) && declines(1 - by),
  )
}

/** Returns whether a request has sent all writes of its success, and the servers have answered as they did then. Such a write was overwritten. */
function repeatsWrites({ outcome }: Normal, by: number, alone: Normal): boolean {
  const tables = alone.rows.map(({ table }) => table)
  const writes = alone.outcome.steps.filter((step) => step.commits === true || meet(step.writes, tables))
  const own = outcome.steps.filter(({ cause }) => cause.owner.by === by)
  // If two requests send at once on one connection, the later step gets both answers.
  const isRepeated = ({ writes: written, answer }: StatementInFlight): boolean =>
    own.some(
      (step) => (step.answer === '' || step.answer.includes(answer)) && step.writes.join() === written.join(),
    )
  return writes.length > 0 && writes.every(isRepeated)
}

/** Views of a value, from exact to rough: the value, the value without its numbers, and its type. Zero and an empty text stay distinct. */
const VIEWS: readonly ((value: unknown) => unknown)[] = [
  (value) => value,
  (value) =>
    value ? JSON.stringify(value).replace(/-?\d[\d.]*/g, (n) => (Number(n) === 0 ? '0' : '1')) : value,
  (value) => (value ? typeof value : value),
]

/**
 * Returns whether an answer lacks something that all successful answers have in common. A balance that differs among them cannot say that a request was
 * declined. Nor can the old value in place of one that the request has sent.
 */
export function answersOtherwise(
  reply: Reply | undefined,
  others: readonly (Reply | undefined)[],
  { body = '' }: HttpRequest,
): boolean {
  const successes = others.filter((one) => one !== undefined && one.status > 0 && one.status < 400)
  if (reply === undefined || successes.length === 0) return false
  if (successes.every((one) => one!.status !== reply.status)) return true
  const [own, ...all] = [reply, ...successes].map((one) => new Map(leavesOf(one, '')))
  return [...new Set([...own.keys(), ...all[0].keys()])].some((path) => {
    const values = all.map((leaves) => leaves.get(path))
    const isEcho =
      typeof values[0] !== 'boolean' && new RegExp(`[:=]\\s*${literal(values[0])}\\s*([,}&]|$)`).test(body)
    return VIEWS.slice(isEcho ? -1 : 0).some((view) => {
      const [first, ...rest] = values.map(view)
      return rest.every((one) => one === first) && view(own.get(path)) !== first
    })
  })
}

/** Returns the pattern for a value in JSON. */
const literal = (value: unknown): string => escapeStringRegexp(String(JSON.stringify(value)))

/** Returns the scalars of a value by path. Of a list, only whether it is empty counts, because it may also show the work of the other request. */
function leavesOf(value: unknown, path: string): [string, unknown][] {
  if (Array.isArray(value)) return [[path, value.length > 0]]
  if (typeof value !== 'object' || value === null) return [[path, value]]
  return Object.entries(value).flatMap(([key, one]) => leavesOf(one, `${path}.${key}`))
}
