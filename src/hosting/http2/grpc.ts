import { fieldOf } from './frames.js'
import type { Field } from './hpack.js'

/** The statuses of gRPC by their number, each with the HTTP status that `google.rpc.Code` gives for it. */
export const GRPC_STATUSES: readonly (readonly [name: string, http: number])[] = [
  ['OK', 200],
  ['CANCELLED', 499],
  ['UNKNOWN', 500],
  ['INVALID_ARGUMENT', 400],
  ['DEADLINE_EXCEEDED', 504],
  ['NOT_FOUND', 404],
  ['ALREADY_EXISTS', 409],
  ['PERMISSION_DENIED', 403],
  ['RESOURCE_EXHAUSTED', 429],
  ['FAILED_PRECONDITION', 400],
  ['ABORTED', 409],
  ['OUT_OF_RANGE', 400],
  ['UNIMPLEMENTED', 501],
  ['INTERNAL', 500],
  ['UNAVAILABLE', 503],
  ['DATA_LOSS', 500],
  ['UNAUTHENTICATED', 401],
]

/** Returns whether the headers of a request or a response are those of gRPC. */
export const isGrpc = (fields: readonly Field[]): boolean =>
  /^application\/grpc($|[+;])/.test(fieldOf(fields, 'content-type') ?? '')
