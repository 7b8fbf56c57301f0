import { createHash } from 'node:crypto'
import { closeSync, openSync, readdirSync, readSync, type Stats, statSync } from 'node:fs'
import path from 'node:path'

/** The resolution of the times of files, ms. A file that has changed more recently could change again and keep its time. */
const RESOLUTION = 2000

/** The digests that this thread has computed, by folder, with the state of the files at that time. */
const known = new Map<string, { readonly state: string; readonly digest: string }>()

function* entriesOf(folder: string, name = ''): Generator<readonly [name: string, stats: Stats]> {
  for (const inner of readdirSync(path.join(folder, name)).sort()) {
    const stats = statSync(path.join(folder, name, inner))
    yield [`${name}/${inner}`, stats]
    if (stats.isDirectory()) yield* entriesOf(folder, `${name}/${inner}`)
  }
}

/** Returns a digest of the names and contents of everything in a folder. It reads the files again only if one may have changed. */
export function digestOf(folder: string): string {
  const entries = [...entriesOf(folder)]
  const state = entries.map(([name, { ino, size, ctimeMs }]) => [name, ino, size, ctimeMs]).join()
  if (known.get(folder)?.state === state) return known.get(folder)!.digest
  const isSettled = entries.every(([, { ctimeMs }]) => ctimeMs < Date.now() - RESOLUTION)
  const hash = createHash('sha1')
  const chunk = Buffer.allocUnsafe(1 << 18)
  for (const [name, stats] of entries) {
    hash.update(`${name}\0${stats.isDirectory() || stats.size}\0`)
    if (stats.isDirectory()) continue
    const fd = openSync(path.join(folder, name), 'r')
    try {
      for (let size; (size = readSync(fd, chunk)) > 0;) hash.update(chunk.subarray(0, size))
    } finally {
      closeSync(fd)
    }
  }
  const digest = hash.digest('hex').slice(0, 16)
  if (isSettled) known.set(folder, { state, digest })
  return digest
}
