/** Removes from observed text what differs between runs, or changes when lines move. */
import { createHash } from 'node:crypto'
import { reasonOf } from '../../runs/smoke/reasons.js'
import { routeOf } from '../../runs/smoke/traffic.js'

/** The observed signs of one cause of a violation. */
export interface Symptom {
  /** The id without its check. */
  readonly text: string
  /** Symptoms with the same group are listed as one cause. Default: the text. */
  readonly group?: string
  /** Replaces the message of the violation in the list of causes. */
  readonly detail?: string
  /** Set to the failing program if the text says too little, so that the needed faults are part of the id. */
  readonly unexplainedIn?: string
  /** The time from which it has failed, ms. Default: after the last success. */
  readonly since?: number
  /** The program whose last error in the log is part of the id. */
  readonly logger?: string
}

/** The most characters of observed text in an id. */
const LONGEST = 100

/** Returns a text on one line. A hash replaces the end of a long one, so that different texts stay different. */
export function shortened(text: string): string {
  const line = text.replace(/\s+/g, ' ').trim()
  if (line.length <= LONGEST) return line
  return `${line.slice(0, LONGEST - 8)}… ${createHash('sha256').update(line).digest('hex').slice(0, 6)}`
}

/** Matches the numbers that tell errors apart (a status, and the port of an address), or else a word with a digit. */
const VALUE = /(\b(?:status(?: ?code)?"?:? ?|HTTP )\d{3}\b|(?<=\d\.\d+):\d{2,4}\b)|[\w-]*\d[\w-]*/gi

/** Returns a text on one line, with `*` for each value and without the folders of paths. */
export function withoutValues(text: string): string {
  const plain = text
    .slice(0, 2_000)
    .replace(/(?<![\w:/])(?:file:\/\/)?(?:\/[\w@.+-]+)+\/(?=[\w.-]+\.\w+)/g, '')
    .replace(VALUE, (_, kept?: string) => kept ?? '*')
    .replace(/\*(?:[ .,:/]+\*)+/g, '*')
  return shortened(plain)
}

/** Returns the error that a client got. Of an HTML page it keeps the visible text, and of a stack trace the message. */
export function answerText(output: unknown): string {
  const text = typeof output === 'string' ? output : (JSON.stringify(output) ?? 'no answer')
  const [, status, body] = /^((?:\w*Error: )?status \d+),(.*)$/s.exec(text) ?? []
  if (status === undefined) return withoutValues(text)
  const reason = reasonOf(Buffer.from(body).toString('latin1'))
  return withoutValues(reason === '' ? status : `${status}, ${reason}`)
}

/** Returns the name of a node, which is the same for the numbered instances of a service. */
export const serviceOf = (node: string): string => node.replace(/-\d+$/, '-*')

/** Returns the file of `file:line`. */
export const fileOf = (place: string): string => place.replace(/(:\d+)+$/, '')

/** Returns the route of a request such as `GET http://shop:3000/orders/7`. */
export const routeIn = (request: string): string => routeOf(request.replace(/ \w+:\/\/[^/]+\/?/, ' /'))

/** Returns the innermost of some calls. It ends at a space, also within a path, because accepted ids have that form. */
export const firstPlace = (calls: string | undefined): string | undefined => calls?.split(/[\s,]/, 1)[0]
