import http from 'node:http'
import {
  effectiveStatus,
  type HttpAnswer,
  type HttpRequest,
  jsonIn,
  redirectedStatus,
} from '../../requests/index.js'
import type { ShownAnswer } from '../result.js'

/** The time after which a request counts as never answered, ms. */
export const FOR_EVER = 30_000

export const noAnswer = (text: string): HttpAnswer => ({ status: 0, headers: {}, text })

export const isSuccess = (answer: HttpAnswer | undefined): boolean =>
  answer !== undefined && answer.status > 0 && answer.status < 400

/** Returns whether a request is a GET or a query. */
export const isFetching = ({ method, route }: HttpRequest): boolean =>
  method === 'GET' || route.startsWith('query ')

const isRedirection = (status = 0): boolean => status >= 300 && status < 400

/** Returns the part of an answer that results contain. */
export const shownAnswer = ({ status, httpStatus, text, headers }: HttpAnswer): ShownAnswer => ({
  status,
  ...(httpStatus !== undefined && { httpStatus }),
  text: isRedirection(httpStatus) ? String(headers.location ?? '') : text,
})

/** Returns the status that the service has sent. */
export const statusText = ({ status, httpStatus }: Omit<ShownAnswer, 'text'>): string =>
  httpStatus === undefined
    ? String(status)
    : `${httpStatus} ${isRedirection(httpStatus) ? 'to another page' : 'with an error'}`

/** Begins the name of work in the background, which stands in place of a route. */
export const WORK = 'background work'

/** Returns whether a party of a race is a request. Work in the background has no method. */
export const isRequest = (party: HttpRequest | undefined): boolean =>
  party !== undefined && party.method !== ''

export const NEVER_ANSWERED = `no answer within ${FOR_EVER / 1000} s`

/** Sends a request on a connection of its own. Errors become an answer with status 0. Its time-out begins again while `waits` returns true. */
export function ask(given: HttpRequest, waits = (): boolean => false): Promise<HttpAnswer> {
  const { method, url, headers, body, isBinary } = given
  const bytes = body === undefined ? undefined : Buffer.from(body, isBinary === true ? 'latin1' : 'utf8')
  const all = { ...headers, ...(bytes && { 'content-length': bytes.length }) }
  return new Promise<HttpAnswer>((resolve, reject) => {
    const request = http.request(url, { method, headers: all, agent: false }, (response) => {
      const chunks: Buffer[] = []
      response.on('data', (chunk: Buffer) => chunks.push(chunk))
      response.on('error', reject)
      response.on('end', () => resolve(answerOf(given, response, Buffer.concat(chunks).toString())))
    })
    const expire = (): unknown => (waits() ? timer.refresh() : request.destroy(new Error(NEVER_ANSWERED)))
    const timer = setTimeout(expire, FOR_EVER)
    request.on('error', reject)
    request.on('close', () => {
      clearTimeout(timer)
      setImmediate(reject, new Error('the connection was closed'))
    })
    request.end(bytes)
  }).catch((error: Error) => noAnswer(error.message))
}

function answerOf(
  request: HttpRequest,
  { statusCode = 0, headers }: http.IncomingMessage,
  text: string,
): HttpAnswer {
  const status = redirectedStatus(request, effectiveStatus(request.route, statusCode, text), headers.location)
  const shown = { status, ...(status !== statusCode && { httpStatus: statusCode }) }
  return { ...shown, headers: { ...headers }, text, json: jsonIn(text) }
}
