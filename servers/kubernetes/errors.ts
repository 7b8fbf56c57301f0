import { notSimulated } from '../../src/hosting/server/internal.js'
import { groupOf, KINDS } from './kinds.js'

/** The error that a request gets, as an object of kind `Status`. */
export class ApiError extends Error {
  constructor(
    readonly code: number,
    readonly reason: string,
    message: string,
    readonly details?: object,
  ) {
    super(message)
  }

  get status(): object {
    const { code, reason, message, details } = this
    return {
      kind: 'Status',
      apiVersion: 'v1',
      metadata: {},
      status: 'Failure',
      message,
      reason,
      details,
      code,
    }
  }
}

/** The error for a feature that Kubernetes has and this server lacks. */
export class NotSimulated extends ApiError {
  constructor(feature: string) {
    super(400, 'BadRequest', notSimulated(feature))
  }
}

/** Returns the fields by which a `Status` names an object. */
export function detailsOf(resource: string, name: string): { name: string; group?: string; kind: string } {
  const [kind, ...rest] = resource.split('.')
  const group = rest.join('.') || groupOf(KINDS.find((one) => one.resource === resource)?.apiVersion ?? '')
  return { name, ...(group !== '' && { group }), kind }
}

/** Returns an error about an object. `message` gets its name in the form `deployments.apps "web"`. */
function about(
  code: number,
  reason: string,
  resource: string,
  name: string,
  message: (object: string) => string,
  causes?: readonly Cause[],
): ApiError {
  const details = detailsOf(resource, name)
  const qualified = [details.kind, details.group].filter(Boolean).join('.')
  return new ApiError(code, reason, message(`${qualified} "${name}"`), { ...details, causes })
}

export const notFound = (resource: string, name: string): ApiError =>
  about(404, 'NotFound', resource, name, (object) => `${object} not found`)

export const alreadyExists = (resource: string, name: string, isEnding: boolean): ApiError =>
  about(
    409,
    'AlreadyExists',
    resource,
    name,
    (object) => `${isEnding ? 'object is being deleted: ' : ''}${object} already exists`,
  )

export const forbidden = (resource: string, name: string, why: string, causes?: readonly Cause[]): ApiError =>
  about(403, 'Forbidden', resource, name, (object) => `${object} is forbidden: ${why}`, causes)

export const notAllowed = (): ApiError =>
  new ApiError(405, 'MethodNotAllowed', 'the server does not allow this method on the requested resource')

/** The error for a path that names no kind. Its answer is text, unlike that of all other errors. */
export class NoSuchPage extends Error {
  override readonly message = '404 page not found\n'
}

export const badRequest = (message: string): ApiError => new ApiError(400, 'BadRequest', message)

export const conflict = (resource: string, name: string, why: string): ApiError =>
  about(409, 'Conflict', resource, name, (object) => `Operation cannot be fulfilled on ${object}: ${why}`)

/** One reason why an object is invalid. */
export interface Cause {
  readonly reason: string
  readonly message: string
  readonly field: string
}

export function invalid(apiVersion: string, kind: string, name: string, causes: readonly Cause[]): ApiError {
  const group = groupOf(apiVersion)
  const all = causes.map(({ field, message }) => `${field}: ${message}`).join(', ')
  const message = `${kind}${group && `.${group}`} "${name}" is invalid: ${causes.length > 1 ? `[${all}]` : all}`
  return new ApiError(422, 'Invalid', message, { name, ...(group !== '' && { group }), kind, causes })
}

/** The error for a revision that the server has forgotten. The client must list again. */
export const expired = (revision: number, oldest: number): ApiError =>
  new ApiError(410, 'Expired', `too old resource version: ${revision} (${oldest})`)
