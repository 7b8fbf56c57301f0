import { unescape } from 'node:querystring'
import { CHECKSUM, checksumElements, checksumOf, checksumsOf } from '../checksums.js'
import { checkRead, checkWrite } from '../conditions.js'
import type { StoredObject } from '../contents.js'
import { invalidArgument, preconditionFailed, S3Error } from '../errors.js'
import type { S3Answer, S3Request } from '../request.js'
import { md5, type Store } from '../store.js'
import { documentOf, timeOf } from '../xml.js'
import { checkVersion } from './supported.js'

/** Headers of an object that a copy takes from its request, never from its source. */
const SETTINGS =
  /^x-amz-(storage-class|website-redirect-location|server-side-encryption(-aws-kms-key-id|-bucket-key-enabled)?)$/
const KEPT = /^(content-(type|disposition|encoding|language)|cache-control|expires|x-amz-meta-.*)$/
const TAGS = 'x-amz-tagging-count'

type Headers = Readonly<Record<string, string>>

const only = (headers: Headers, fits: (name: string) => boolean): Headers =>
  Object.fromEntries(Object.entries(headers).filter(([name]) => fits(name)))

/** Returns the headers of a request that are stored with the object. */
export function ownHeaders(headers: S3Request['headers']): Record<string, string> {
  const own = Object.entries(headers).filter(
    ([name, value]) =>
      KEPT.test(name) || CHECKSUM.test(name) || (SETTINGS.test(name) && value !== 'STANDARD'),
  )
  const tags = new URLSearchParams(headers['x-amz-tagging']).size
  const { 'content-encoding': encoding = '', ...rest } = Object.fromEntries(own) as Record<string, string>
  const left = encoding.split(/, */).filter((one) => one !== '' && one !== 'aws-chunked')
  return {
    'content-type': 'binary/octet-stream',
    ...rest,
    ...(tags > 0 && { [TAGS]: String(tags) }),
    ...(left.length > 0 && { 'content-encoding': left.join(',') }),
  }
}

const withoutChecksums = (headers: Headers): Headers =>
  only(headers, (name) => !name.startsWith('x-amz-checksum-'))

export function putObject(store: Store, { bucket, key, headers, body }: S3Request): S3Answer {
  checkWrite(headers, store.bucket(bucket).get(key))
  const own = ownHeaders(headers)
  const etag = `"${md5(body)}"`
  store.change({ bucket, key, object: { data: body, etag, modified: store.now(), headers: own } })
  return { headers: { etag, ...only(own, (name) => /^x-amz-(checksum|server-side)/.test(name)) } }
}

/** Returns the source of a copy. */
export function sourceOf(store: Store, { headers }: S3Request): StoredObject {
  const [given, query] = headers['x-amz-copy-source']!.split('?')
  checkVersion(new URLSearchParams(query).get('versionId'))
  const path = unescape(given).replace(/^\//, '')
  const slash = path.indexOf('/')
  if (slash < 1) throw invalidArgument('Invalid copy source object key')
  const source = store.object(path.slice(0, slash), path.slice(slash + 1))
  if (!checkRead(headers, source, 'x-amz-copy-source-')) throw preconditionFailed()
  return source
}

export function copyObject(store: Store, request: S3Request): S3Answer {
  const { bucket, key, headers } = request
  checkWrite(headers, store.bucket(bucket).get(key))
  const source = sourceOf(store, request)
  const isReplaced = headers['x-amz-metadata-directive']?.toUpperCase() === 'REPLACE'
  if (
    !isReplaced &&
    !Object.keys(headers).some((name) => SETTINGS.test(name)) &&
    store.bucket(bucket).get(key) === source
  )
    throw new S3Error(
      400,
      'InvalidRequest',
      "This copy request is illegal because it is trying to copy an object to itself without changing the object's metadata, storage class, website redirect location or encryption attributes.",
    )
  const etag = `"${md5(source.data)}"`
  const modified = store.now()
  const given = ownHeaders(headers)
  const algorithm =
    headers['x-amz-checksum-algorithm']?.toLowerCase() ??
    CHECKSUM.exec(Object.keys(checksumsOf(source.headers))[0] ?? '')?.[1]
  const own = {
    ...only(isReplaced ? given : source.headers, (name) => KEPT.test(name)),
    ...only(
      headers['x-amz-tagging-directive']?.toUpperCase() === 'REPLACE' ? given : source.headers,
      (name) => name === TAGS,
    ),
    ...only(given, (name) => SETTINGS.test(name)),
    ...(algorithm !== undefined && { [`x-amz-checksum-${algorithm}`]: checksumOf(algorithm, source.data) }),
  }
  store.change({ bucket, key, object: { data: source.data, etag, modified, headers: own } })
  const LastModified = timeOf(modified)
  return { body: documentOf('CopyObjectResult', { ETag: etag, LastModified, ...checksumElements(own) }) }
}

/** Returns the headers that the request sets for its answer, such as `response-content-disposition`. */
const chosenHeaders = (query: URLSearchParams): Record<string, string> =>
  Object.fromEntries(
    [...query]
      .filter(([name]) => name.startsWith('response-'))
      .map(([name, value]) => [name.slice('response-'.length), value]),
  )

/**
 * Returns the bytes of a part that the request asks for by its number, and the number of parts; undefined if it asks for none.
 *
 * @throws S3Error when the object has fewer parts
 */
function partOf({ data, parts = [data.length] }: StoredObject, query: URLSearchParams) {
  const number = Number(query.get('partNumber') ?? 0)
  if (number === 0) return undefined
  if (number > parts.length)
    throw new S3Error(416, 'InvalidPartNumber', 'The requested partnumber is not satisfiable')
  const from = parts.slice(0, number - 1).reduce((sum, size) => sum + size, 0)
  return {
    range: [from, from + parts[number - 1]] as const,
    ...(parts.length > 1 && { 'x-amz-mp-parts-count': String(parts.length) }),
  }
}

/** Returns an object, or the bytes of it that the request asks for. */
export function getObject(store: Store, { bucket, key, headers, query }: S3Request): S3Answer {
  const object = store.object(bucket, key)
  const { data, etag, modified } = object
  const common = { etag, 'last-modified': new Date(modified).toUTCString(), 'accept-ranges': 'bytes' }
  if (!checkRead(headers, object)) return { status: 304, headers: common }
  if (headers.range !== undefined && query.has('partNumber'))
    throw new S3Error(
      400,
      'InvalidRequest',
      'Cannot specify both Range header and partNumber query parameter',
    )
  const chosen = chosenHeaders(query)
  const { range, ...count } = partOf(object, query) ?? { range: rangeOf(headers.range, data.length) }
  if (range !== undefined) {
    const [from, to] = range
    const part = { 'content-range': `bytes ${from}-${to - 1}/${data.length}` }
    const all = { ...withoutChecksums(object.headers), ...common, ...part, ...count, ...chosen }
    return { status: 206, headers: all, body: data.slice(from, to) }
  }
  const [sum] = Object.values(checksumsOf(object.headers))
  const shown =
    headers['x-amz-checksum-mode'] === 'ENABLED' && sum !== undefined
      ? { ...object.headers, 'x-amz-checksum-type': sum.includes('-') ? 'COMPOSITE' : 'FULL_OBJECT' }
      : withoutChecksums(object.headers)
  return { headers: { ...shown, ...common, ...chosen }, body: data }
}

/**
 * Returns the first position of a range and the position after its end; undefined for the complete object.
 *
 * @throws S3Error when the range begins after the end of the object
 */
export function rangeOf(header: string | undefined, size: number): readonly [number, number] | undefined {
  const [, first, last] = /^bytes=(\d*)-(\d*)$/.exec(header ?? '') ?? []
  if (first === undefined || (first === '' && last === '')) return undefined
  const from = first === '' ? Math.max(0, size - Number(last)) : Number(first)
  const to = first === '' || last === '' ? size : Math.min(size, Number(last) + 1)
  if (from >= size) throw new S3Error(416, 'InvalidRange', 'The requested range is not satisfiable')
  return from < to ? [from, to] : undefined
}

/** Deletes an object. This succeeds too if it does not exist. */
export function deleteObject(store: Store, { bucket, key, headers }: S3Request): S3Answer {
  const present = store.bucket(bucket).get(key)
  if (headers['if-match'] !== undefined) checkWrite({ 'if-match': headers['if-match'] }, present)
  if (present !== undefined) store.change({ bucket, key, object: null })
  return { status: 204 }
}
