import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { basename, dirname, join } from 'node:path'

const manifestPath = createRequire(import.meta.url).resolve('seedbed/package.json')

interface Manifest {
  readonly version: string
  readonly exports: Readonly<Record<string, unknown>>
}

function manifest(): Manifest {
  return JSON.parse(readFileSync(manifestPath, 'utf8')) as Manifest
}

export function version(): string {
  return manifest().version
}

let build: string | undefined

/** Returns the version with a hash of the built code, as `VERSION+HASH`. Builds of different commits may share a version. */
export function buildName(): string {
  if (build !== undefined) return build
  const hashOf = (data: string | Uint8Array): string => createHash('sha256').update(data).digest('hex')
  const files = readdirSync(builtFile(''), { recursive: true, encoding: 'utf8' })
  const hashes = files
    .filter((name) => name.endsWith('.js'))
    .map((name) => hashOf(readFileSync(builtFile(name))))
  return (build = `${version()}+${hashOf(hashes.sort().join()).slice(0, 8)}`)
}

/** Returns the public entries of this package: `seedbed`, `seedbed/check`, … */
export function entryNames(): string[] {
  const keys = Object.entries(manifest().exports).flatMap(([key, target]) => {
    if (target === null || key.endsWith('.json')) return []
    if (!key.endsWith('/*')) return [key]
    // A pattern stands for the entries that were built into its folder.
    const parent = builtFile(dirname(key))
    const folders = existsSync(parent) ? readdirSync(parent) : []
    return folders
      .filter((name) => existsSync(join(parent, name, 'index.js')))
      .map((name) => key.replace('*', name))
  })
  return keys.map((key) => key.replace(/^\./, 'seedbed'))
}

/** Returns the path of a file that this package contains, from its root. */
export const packedFile = (path: string): string => join(dirname(manifestPath), path)

/** Returns the path of a built file of this package. It does not depend on the location of the calling code. */
export function builtFile(path: string): string {
  return join(dirname(manifestPath), 'dist', path)
}

/** Returns the cache folder: `.cache/seedbed` in the `node_modules` folder that contains this package, or in its own. */
export function cacheFolder(): string {
  const own = dirname(manifestPath)
  const modules = basename(dirname(own)) === 'node_modules' ? dirname(own) : join(own, 'node_modules')
  return join(modules, '.cache', 'seedbed')
}
