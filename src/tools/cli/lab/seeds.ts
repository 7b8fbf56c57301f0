import type { SeedOf } from 'seedbed/lab'
import { createHash } from 'node:crypto'

/** Returns the seeds for a secret, or the public seeds without one. */
export function createSeedSource(secret: string | undefined): SeedOf {
  if (secret === undefined) return (_property, index) => index
  return ({ name }, index) =>
    createHash('sha256').update(`${secret}\n${name}\n${index}`).digest().readUInt32BE()
}
