import { createHash } from 'node:crypto'
import { closeSync, openSync, readdirSync, readSync, statSync } from 'node:fs'
import path from 'node:path'

/** Returns a digest of the names and contents of everything in a folder. */
export function digestOf(folder: string): string {
  const hash = createHash('sha1')
  const chunk = Buffer.allocUnsafe(1 << 18)
  const add = (name: string): void => {
    const file = path.join(folder, name)
    const stats = statSync(file)
    hash.update(`${name}\0${stats.isDirectory() || stats.size}\0`)
    if (stats.isDirectory())
      return readdirSync(file)
        .sort()
        .forEach((inner) => add(`${name}/${inner}`))
    const fd = openSync(file, 'r')
    try {
      for (let size; (size = readSync(fd, chunk)) > 0;) hash.update(chunk.subarray(0, size))
    } finally {
      closeSync(fd)
    }
  }
  add('')
  return hash.digest('hex').slice(0, 16)
}
