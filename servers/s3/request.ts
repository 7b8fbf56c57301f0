import type { IncomingMessage } from 'node:http'
import { unescape } from 'node:querystring'
import { presignedHeaders } from './presigned.js'

/** A request to the server. */
export interface S3Request {
  readonly method: string
  /** The name of the bucket; empty for requests about all buckets. */
  readonly bucket: string
  /** The key of the object; empty for requests about a bucket. */
  readonly key: string
  readonly query: URLSearchParams
  readonly headers: Readonly<Record<string, string | undefined>>
  /** The bytes of the body, one per character. */
  readonly body: string
}

export interface S3Answer {
  readonly status?: number
  readonly headers?: Readonly<Record<string, string>>
  /** The bytes of the body, one per character. */
  readonly body?: string
}

/**
 * Reads a request. The bucket is in the path, as in `http://s3/photos/cat.jpg`, or in the host name, as in `http://photos.s3/cat.jpg`.
 *
 * @param hostname - the host name of the server
 */
export function requestOf(
  { method = 'GET', url = '/', headers: given }: IncomingMessage,
  bytes: string,
  hostname: string,
): S3Request {
  // `URL` would resolve `..`, which is an ordinary part of a key.
  const [pathname, ...search] = url.split('?')
  const query = new URLSearchParams(search.join('?'))
  const headers = given as Readonly<Record<string, string | undefined>>
  const host = (headers.host ?? '').replace(/:\d+$/, '')
  const path = pathname.slice(1)
  const slash = path.indexOf('/')
  const [bucket, key] = host.endsWith(`.${hostname}`)
    ? [host.slice(0, -hostname.length - 1), path]
    : slash === -1
      ? [path, '']
      : [path.slice(0, slash), path.slice(slash + 1)]
  const { body, trailers } = isChunked(headers) ? withoutChunks(bytes) : { body: bytes, trailers: {} }
  return {
    method,
    bucket,
    key: unescape(key),
    query,
    headers: { ...presignedHeaders(query), ...headers, ...trailers },
    body,
  }
}

const isChunked = (headers: S3Request['headers']): boolean =>
  headers['x-amz-content-sha256']?.startsWith('STREAMING-') === true

/** Decodes `aws-chunked`: each chunk follows its length, and checksums follow the last one. */
function withoutChunks(bytes: string): { body: string; trailers: Record<string, string> } {
  const chunks: string[] = []
  for (let at = 0; ;) {
    const end = bytes.indexOf('\r\n', at)
    const size = Number.parseInt(bytes.slice(at, end), 16)
    if (!(size > 0)) {
      const lines = bytes.slice(end + 2).split('\r\n')
      const trailers = lines.filter((line) => line.includes(':')).map((line) => line.trim().split(/: */))
      return { body: chunks.join(''), trailers: Object.fromEntries(trailers) as Record<string, string> }
    }
    chunks.push(bytes.slice(end + 2, end + 2 + size))
    at = end + 2 + size + 2
  }
}
