/** Judges whether a changed request has come further than the one before. */
import type { SentField } from '../builder.js'
import { complaintsIn } from '../complaints.js'
import { shapeOf } from '../data/comparisons.js'
import { isDenied, isSuccess, plain, textIn } from '../operation.js'
import type { Exchange } from '../sender.js'
import { TAKEN } from '../words/answers.js'

/**
 * How much is changed after a refusal. Each level adds to those before it: hints and the rows that were looked up; any value; rights, after any
 * refusal; new rows, first those that refer to the fewest others; the states of rows.
 */
export const EFFORT = { none: 0, hints: 1, values: 2, rights: 3, rows: 4, full: 7 }

/** Returns a refusal without the values of its request, and without ids and times. */
export function refusalOf({ answer, built }: Exchange): string {
  const sent = built.fields.map(({ value }) => textIn(value)).filter(({ length }) => length >= 4)
  const text = sent.reduce((all, value) => all.replaceAll(value, ''), answer.text.slice(0, 2000))
  return `${answer.status} ${text.replace(/"(path|url|stack)":"(\\.|[^"\\])*"|[\w-]*\d[\w-]*/g, '')}`
}

/** Returns the point up to which a request has come. */
export const stageOf = (exchange: Exchange): string => `${exchange.statements.length} ${refusalOf(exchange)}`

/** Returns whether a refusal names a field, or quotes its value. */
export function mentions({ answer }: Exchange, { name, value }: SentField): boolean {
  const text = answer.text.slice(0, 3000).replace(/"(path|url|instance)":"\/[^"]*"/g, '')
  const isNamed = complaintsIn(answer).some(({ path }) => path.includes(name))
  const words = text
    .replace(/"\w+":(?![[{])/g, '')
    .split(/[^\p{L}\d_]+/u)
    .map(plain)
  return isNamed || words.includes(plain(name)) || (textIn(value).length >= 6 && text.includes(textIn(value)))
}

export const isTaken = ({ answer }: Exchange): boolean =>
  answer.status === 409 || TAKEN.test(answer.text.slice(0, 500))

export const isSetback = (next: Exchange, before: Exchange): boolean =>
  [0, 429].includes(next.answer.status) ||
  (next.answer.status === 401 && before.answer.status !== 401) ||
  next.statements.length < before.statements.length

/** The statements and refusals that the requests of a route have met. */
export class Reached {
  private readonly shapes = new Set<string>()
  private readonly stages = new Set<string>()

  add(exchange: Exchange): void {
    this.stages.add(stageOf(exchange))
    for (const statement of exchange.statements) this.shapes.add(shapeOf(statement))
  }

  /**
   * A request has come further if it reaches a new statement, or is no longer denied. Without either, it must get a new refusal that the change explains.
   *
   * @param aim - the field that was varied, or true if the change has supplied something that the service has asked for
   */
  isFurther(next: Exchange, before: Exchange, aim: SentField | boolean): boolean {
    const { status } = next.answer
    if (isSuccess(next.answer)) return true
    if (isSetback(next, before)) return false
    if (next.statements.some((statement) => !this.shapes.has(shapeOf(statement)))) return true
    if (this.stages.has(stageOf(next)) || (isTaken(next) && !isTaken(before))) return false
    if (isDenied(before.answer) && status !== before.answer.status && status < 500) return true
    if (typeof aim === 'boolean') return aim
    const now = next.built.fields.find(({ name }) => name === aim.name) ?? aim
    return mentions(before, aim) ? !mentions(next, now) : passesCheck(next, before)
  }
}

const passesCheck = ({ answer, error, branches }: Exchange, before: Exchange): boolean =>
  answer.status < 500 && !error && Number(branches?.length) > Number(before.branches?.length)
