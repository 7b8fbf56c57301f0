/** Recognises an answer with a value that belongs to the other request, as after a variable that both requests use. */
import { rowIdOf } from '../trials/changes.js'
import { isSuccess } from '../trials/http.js'
import type { StatementInFlight } from '../trials/line.js'
import type { Normal, NormalRow, Race, Reply } from './normalise.js'
import { meet } from './schedules.js'

/** A value in the answer to a request that belongs to the other one. */
export interface Leak {
  readonly by: number
  readonly route: string
  /** Its place in the answer, such as `user.name`. Empty for an answer that is not JSON. */
  readonly path: string
  /** A number, a flag, or one word of a text. */
  readonly value: string
}

type Value = Pick<Leak, 'path' | 'value'>

/** A shorter text occurs in the bytes of a statement by chance. */
const SHORTEST = 3

/** Returns a value that a request gets in no serial order, and the other one in all. Times, counters and random values are not the same in all orders. */
export function leakIn({ trial, serial, alone, requests }: Race): Leak | undefined {
  for (const by of [0, 1].filter((one) => isSuccess(trial.outcome.answers[one]))) {
    const [own, others] = [by, 1 - by].map((one) => serial.map(({ replies }) => valuesOf(replies[one])))
    for (const [key, { path, value }] of valuesOf(trial.replies[by])) {
      const isForeign = own.every((values) => !values.has(key)) && others.every((values) => values.has(key))
      if (isForeign && !isSharedData(value, by, trial, alone))
        return { by, route: requests[by].route, path, value }
    }
  }
  return undefined
}

/** Returns the values of an answer, by their path and value. Positions in lists do not count. */
function valuesOf(reply: Reply | undefined): Map<string, Value> {
  const found = new Map<string, Value>()
  const add = (part: unknown, path: string): void => {
    if (Array.isArray(part)) for (const item of part) add(item, path)
    else if (typeof part === 'object' && part !== null)
      for (const [name, field] of Object.entries(part)) add(field, path === '' ? name : `${path}.${name}`)
    else if (part !== undefined && part !== null && part !== '<varies>')
      for (const value of typeof part === 'string' ? wordsOf(part) : [JSON.stringify(part)])
        found.set(`${path} ${value}`, { path, value })
  }
  add(reply?.body, '')
  add(reply?.location, 'Location')
  return found
}

/** Returns the words of a text. A known token counts as one; the neutral names of new ids and of times do not count. */
const wordsOf = (text: string): string[] =>
  text.replace(/<n[eo]w\b[^<>]*>/g, ' ').match(/<token [^<>]*>|[^\s<>"',;:=!?&()/]+/g) ?? []

/** Returns whether a request may have a value because the other one has stored it: in a row that both change, or in a table that it reads afterwards. */
function isSharedData(value: string, by: number, { outcome }: Normal, alone: readonly Normal[]): boolean {
  const isAlsoOwn = ({ table, change, row }: NormalRow): boolean =>
    change !== 'added' &&
    alone[by].rows.some((own) => own.table === table && rowIdOf(own.row) === rowIdOf(row))
  if (alone[1 - by].rows.some((row) => isAlsoOwn(row) && row.text.includes(value))) return true
  const isOwn = ({ cause }: StatementInFlight): boolean => cause.owner.by === by
  const firstWrite = outcome.steps.findIndex((step) => !isOwn(step) && step.writes.length > 0)
  const written = alone[1 - by].outcome.changes.map(({ table }) => table)
  const later = firstWrite === -1 ? [] : outcome.steps.slice(firstWrite).filter(isOwn)
  if (!later.some(({ reads }) => meet(reads, written))) return false
  // A text that the servers know literally, and have not given to this request, has not come from them.
  const bytes = Buffer.from(value).toString('latin1')
  const isLiteral =
    value.length >= SHORTEST &&
    !/^([-\d.]+|true|false)$/.test(value) &&
    outcome.steps.some((step) => !isOwn(step) && (step.asked + step.answer).includes(bytes))
  return !isLiteral || outcome.steps.some((step) => isOwn(step) && step.answer.includes(bytes))
}
