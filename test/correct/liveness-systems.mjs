import { readdirSync } from 'node:fs'
import { basename } from 'node:path'
import { fileURLToPath } from 'node:url'

/** Correct systems with tight time limits. The parameter `buggy` plants a liveness bug in each. */
export const livenessSystems = ['processes', 'clusters'].flatMap((kind) => {
  const folder = fileURLToPath(new URL(`${kind}/`, import.meta.url))
  return readdirSync(folder).map((file) => ({ name: basename(file, '.ts'), file: folder + file }))
})
