import { invalidArgument } from '../errors.js'
import type { S3Answer, S3Request } from '../request.js'
import type { Store } from '../store.js'
import { documentOf, timeOf } from '../xml.js'

/** The largest number of entries in one answer. */
const MOST = 1000

/** S3 sorts keys by their bytes in UTF-8. */
export const inOrder = (a: string, b: string): number => Buffer.compare(Buffer.from(a), Buffer.from(b))

/** Lists the objects of a bucket with `ListObjectsV2` or `ListObjects`, one page at a time. */
export function listObjects(store: Store, { bucket, query }: S3Request): S3Answer {
  const objects = store.bucket(bucket)
  const isV2 = query.get('list-type') === '2'
  const prefix = query.get('prefix') ?? ''
  const delimiter = query.get('delimiter') ?? ''
  const most = Math.min(Number(query.get('max-keys') ?? MOST), MOST)
  const token = isV2 ? query.get('continuation-token') : null
  /** The last entry of the page before this one. */
  const last = isV2 ? Buffer.from(token ?? '', 'base64url').toString() : (query.get('marker') ?? '')
  if (token !== null && (token === '' || Buffer.from(last).toString('base64url') !== token))
    throw invalidArgument('The continuation token provided is incorrect')
  const after = last === '' && isV2 ? (query.get('start-after') ?? '') : last
  /** Returns the common prefix that represents this key; undefined if the key is listed itself. */
  const groupOf = (key: string): string | undefined => {
    const end = delimiter === '' ? -1 : key.indexOf(delimiter, prefix.length)
    return end === -1 ? undefined : key.slice(0, end + delimiter.length)
  }
  const keys = [...objects.keys()]
    .filter((key) => key.startsWith(prefix) && inOrder(groupOf(key) ?? key, after) > 0)
    .sort(inOrder)
  const entries = [...new Map(keys.map((key) => [groupOf(key) ?? key, groupOf(key) !== undefined]))]
  const page = entries.slice(0, most)
  const isTruncated = most > 0 && entries.length > most
  const next = isTruncated ? page.at(-1)![0] : undefined
  const encoded = (text: string): string =>
    query.get('encoding-type') === 'url'
      ? encodeURIComponent(text).replaceAll('%2F', '/').replaceAll('%20', '+')
      : text
  const place = isV2
    ? {
        KeyCount: page.length,
        ContinuationToken: token ?? undefined,
        NextContinuationToken: next && Buffer.from(next).toString('base64url'),
        StartAfter: query.get('start-after') ?? undefined,
      }
    : { Marker: encoded(last), NextMarker: delimiter === '' ? undefined : next && encoded(next) }
  const body = documentOf('ListBucketResult', {
    Name: bucket,
    Prefix: encoded(prefix),
    Delimiter: delimiter === '' ? undefined : encoded(delimiter),
    MaxKeys: most,
    IsTruncated: isTruncated,
    EncodingType: query.get('encoding-type') ?? undefined,
    ...place,
    Contents: page
      .filter(([, isGroup]) => !isGroup)
      .map(([Key]) => {
        const { etag, data, modified, headers } = objects.get(Key)!
        return {
          Key: encoded(Key),
          LastModified: timeOf(modified),
          ETag: etag,
          Size: data.length,
          StorageClass: headers['x-amz-storage-class'] ?? 'STANDARD',
          Owner: isV2 && query.get('fetch-owner') !== 'true' ? undefined : { ID: 'seedbed' },
        }
      }),
    CommonPrefixes: page.filter(([, isGroup]) => isGroup).map(([entry]) => ({ Prefix: encoded(entry) })),
  })
  return { body }
}
