import { S3Error } from './errors.js'

/** The parameters of the signature itself, and checksums: S3 ignores those in a URL. */
const SIGNATURE =
  /^x-amz-(algorithm|credential|date|expires|signedheaders|signature|security-token|content-sha256|checksum-(crc|sha).*)$/

/** Returns the headers that a presigned URL contains as parameters, such as `x-amz-meta-by`. */
export function presignedHeaders(query: URLSearchParams): Record<string, string> {
  const given = [...query].map(([name, value]) => [name.toLowerCase(), value] as const)
  return Object.fromEntries(given.filter(([name]) => name.startsWith('x-amz-') && !SIGNATURE.test(name)))
}

/**
 * Checks whether a presigned URL is still valid.
 *
 * @param now - ms since 1970
 * @throws S3Error when it has expired
 */
export function checkExpiry(query: URLSearchParams, now: number): void {
  const [date, seconds] = [query.get('X-Amz-Date'), query.get('X-Amz-Expires')]
  if (date === null || seconds === null) return
  const signed = Date.parse(date.replace(/^(\d{4})(\d\d)(\d\dT\d\d)(\d\d)(\d\dZ)$/, '$1-$2-$3:$4:$5'))
  if (now > signed + Number(seconds) * 1000) throw new S3Error(403, 'AccessDenied', 'Request has expired')
}
