import { isReading, isScalar, type Operation, textIn } from './operation.js'
import { type Decision, when } from './rules.js'
import type { HttpAnswer } from './source.js'
import { BARE_ANSWER } from './words/answers.js'

/** A request that has succeeded. */
interface Exchange {
  readonly operation: Operation
  readonly inPath: unknown
  readonly answer: HttpAnswer
}

const LAST_PART = /([^/?#]+)\/?(?:[?#].*)?$/

/** Finds the values that may name the thing which a request was about, the most reliable first. */
export const RESULTS: readonly Decision<Exchange, readonly unknown[]>[] = [
  {
    name: 'JSON of the answer',
    reason: 'It usually has the thing or its id. A single value that is read is rather a count.',
    decide: ({ operation, answer: { json } }) => when(!(isScalar(json) && isReading(operation)), [json]),
  },
  {
    name: 'location',
    reason: 'Status 201 may come without a body.',
    decide: ({ answer: { status, headers } }) =>
      when(status === 201, [LAST_PART.exec(textIn(headers.location))?.[1]]),
  },
  {
    name: 'id as text',
    reason: 'Some services answer with nothing but the id.',
    decide: ({ operation, answer: { json, text } }) =>
      when(json === undefined && !isReading(operation) && BARE_ANSWER.test(text), [text]),
  },
  {
    name: 'id of the client',
    reason: 'A PUT may create the thing that its path names.',
    decide: ({ operation, inPath }) => when(operation.method === 'PUT', [inPath]),
  },
]
