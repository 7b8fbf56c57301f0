import type { StoredObject } from './contents.js'
import { noSuchKey, preconditionFailed, S3Error } from './errors.js'
import type { S3Request } from './request.js'
import type { Store } from './store.js'

type Headers = S3Request['headers']

export const matches = (header: string, { etag }: StoredObject): boolean =>
  header === '*' || header.split(',').some((one) => one.trim().replaceAll('"', '') === etag.slice(1, -1))

/**
 * Checks the conditions of a request that writes an object.
 *
 * @param present - the object that it replaces
 * @throws S3Error when `If-Match` or `If-None-Match: *` does not hold
 */
export function checkWrite(headers: Headers, present: StoredObject | undefined): void {
  const { 'if-match': match, 'if-none-match': noneMatch } = headers
  if (match !== undefined) {
    if (present === undefined) throw noSuchKey()
    if (!matches(match, present)) throw preconditionFailed()
  }
  if (noneMatch === undefined) return
  if (noneMatch !== '*')
    throw new S3Error(
      501,
      'NotImplemented',
      'A header you provided implies functionality that is not implemented',
    )
  if (present !== undefined) throw preconditionFailed()
}

/**
 * Lets a conditional write fail if its object was changed while its body arrived. S3 may also just check the condition, so the seed decides.
 *
 * @param atStart - the object when the request began
 * @throws S3Error in half of these cases
 */
export function checkOverlap(
  store: Store,
  { method, bucket, key, headers }: S3Request,
  atStart: StoredObject | undefined,
): void {
  const isConditional =
    (method === 'PUT' || method === 'POST') && (headers['if-match'] ?? headers['if-none-match']) !== undefined
  if (isConditional && store.buckets.get(bucket)?.get(key) !== atStart && store.random() < 0.5)
    throw new S3Error(
      409,
      'ConditionalRequestConflict',
      'The conditional request cannot succeed due to a conflicting operation against this resource.',
    )
}

/**
 * Checks the conditions of a request that reads an object. Returns false if the client already has this version.
 *
 * @param prefix - `x-amz-copy-source-` for the source of a copy
 * @throws S3Error when the object is not the expected version
 */
export function checkRead(headers: Headers, object: StoredObject, prefix = ''): boolean {
  const seconds = Math.floor(object.modified / 1000)
  const given = (name: string): string | undefined => headers[prefix + name]
  const time = (name: string): number => Date.parse(given(name) ?? '') / 1000
  const match = given('if-match')
  const noneMatch = given('if-none-match')
  if (match === undefined ? seconds > time('if-unmodified-since') : !matches(match, object))
    throw preconditionFailed()
  return noneMatch === undefined ? !(seconds <= time('if-modified-since')) : !matches(noneMatch, object)
}
