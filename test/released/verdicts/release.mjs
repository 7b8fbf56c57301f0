// @ts-nocheck
import { createRequire } from 'node:module'

export const { version } = createRequire(import.meta.url)('seedbed/package.json')

export const isAtLeast = (release) => version.localeCompare(release, 'en', { numeric: true }) >= 0

export class UnsupportedError extends Error {}

/** Gives the calling program the verdict `unsupported` in earlier releases. */
export function requireRelease(release) {
  if (!isAtLeast(release)) throw new UnsupportedError(`requires seedbed ${release}`)
}
