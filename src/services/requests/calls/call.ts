import { type Call, fieldsOf, itemsOf, jsonIn, type Operation, type Schema } from '../operation.js'
import { flattened } from '../schemas.js'
import type { HttpAnswer, HttpRequest } from '../source.js'
import { refusalsIn } from './status.js'

/** A call that a request contains, with its input. */
export interface WrittenCall extends Call {
  readonly input: unknown
}

/** Returns the parts of the operation of a call. Its method and its path are those of a like route in REST, and are never sent. */
export const routeOfCall = (call: Call): { route: string; method: string; path: string; call: Call } => ({
  route: `${call.kind} ${call.name}`,
  method: call.kind === 'query' ? 'GET' : 'POST',
  path: `/${call.name.split('+')[0].replaceAll('.', '/')}`,
  call,
})

/** Returns the operation of a call whose input has a schema. A mutation that needs an id changes a thing, and does not create one. */
export function operationOfCall(call: Call, origin: string, input: Schema | undefined): Operation {
  const isUpdate = call.kind === 'mutation' && itemsOf(flattened(input).required).includes('id')
  return {
    ...routeOfCall(call),
    ...(isUpdate && { method: 'PATCH' }),
    servers: [origin],
    parameters: [],
    ...(input && { body: { type: 'application/json', schema: input } }),
    credentials: [],
  }
}

/**
 * Returns the request for a call, with the credentials of one that was built for its operation.
 *
 * @param urlOf - returns the URL of a path at the service
 */
export function wrapped(
  call: Call,
  input: unknown,
  { body: _, isBinary: __, ...request }: HttpRequest,
  urlOf: (path: string) => string,
): HttpRequest {
  const { method, target, body } = call.wrap(input)
  const headers = { ...request.headers, 'content-type': 'application/json' }
  return { ...request, method, url: urlOf(target), headers, ...(body !== undefined && { body }) }
}

/** Returns an answer with only the result or the errors of its call, as a route in REST would give it. */
export function unwrapped(
  { route, call }: { readonly route: string; readonly call?: Call | undefined },
  answer: HttpAnswer,
): HttpAnswer {
  if (call === undefined || answer.json === undefined) return answer
  const json = answer.status < 400 ? call.unwrap(answer.json) : errorsIn(route, answer)
  return { ...answer, json, text: JSON.stringify(json) ?? '' }
}

/** Returns the errors of a refusal without their places in the query and their stacks, which look like complaints about fields. */
function errorsIn(route: string, { json, text }: Pick<HttpAnswer, 'json' | 'text'>): unknown[] {
  const ofProcedures = [json].flat().flatMap((one) => fieldsOf(one).error ?? [])
  const all = [...refusalsIn(route, text), ...ofProcedures.map((one) => fieldsOf(one).json ?? one)]
  return (all.length === 0 ? [json] : all).map((error) => {
    if (typeof error === 'string') return { message: error }
    const { locations: _, path: __, extensions, data, ...own } = fieldsOf(error)
    const { stacktrace: _1, stack: _2, exception: _3, path: _4, ...details } = fieldsOf(extensions ?? data)
    return { ...own, ...details, ...issuesIn(own.message) }
  })
}

/** Returns the messages of a refused call; undefined for other answers. */
export function errorText({ status, httpStatus, text }: Omit<HttpAnswer, 'headers'>): string | undefined {
  const isError = /^\[?\{"error":\{.*"code":-32\d{3}|^\{"errors":\[\{"message":.*"locations":/.test(text)
  if (httpStatus === undefined && !(status >= 400 && isError)) return undefined
  return errorsIn('mutation any', { json: jsonIn(text) ?? text, text })
    .map(fieldsOf)
    .map((error) =>
      typeof error.message === 'string' ? error.message : JSON.stringify(error.issues ?? error),
    )
    .join('; ')
}

/** zod writes its issues as JSON into the message of its error. */
function issuesIn(message: unknown): object {
  const issues = jsonIn(String(message))
  return Array.isArray(issues) ? { message: undefined, issues } : {}
}
