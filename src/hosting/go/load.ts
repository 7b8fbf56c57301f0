/** Finds the module of a Go program: in memory, in the cache folder, or by a build. */
import { createHash } from 'node:crypto'
import { readdirSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { createRequire } from 'node:module'
import path from 'node:path'
import { outsideHandlers } from '../../engine/kernel/guard/index.js'
import { version } from '../../tools/system/own-package.js'
import { reportUse } from '../../tools/system/used-files.js'
import { cached } from './cache.js'
import { overlay } from './internals.js'
import { type GoModule, moduleOf } from './module.js'
import { overlayWithProcesses } from './processes/overlay.js'
import { isFresh, type Stamps, stampsOf } from './sources.js'
import { type Build, Go, type OfTests } from './toolchain.js'

/** Returns whether a path is a Go package, one of its files, or a module. A folder that Node can run is a Node program. */
export function isGo(file: string): boolean {
  if (!statSync(file).isDirectory()) return /\.(go|wasm)$/.test(file)
  if (!readdirSync(file).some((name) => /\.go$|^go\.(mod|work)$/.test(name))) return false
  try {
    createRequire(import.meta.url).resolve(file + path.sep)
    return false
  } catch {
    return true
  }
}

/** The most modules that stay compiled. */
const MAX_LOADED = 16
const loaded = new Map<string, { readonly stamps: Stamps; readonly module: GoModule }>()

const hashOf = (value: unknown): string =>
  createHash('sha256')
    .update(
      JSON.stringify(value, (_, one: unknown) =>
        one instanceof RegExp || one instanceof Function ? String(one) : one,
      ),
    )
    .digest('hex')
    .slice(0, 32)

function buildOf(field: string, source: string, tests?: OfTests): Build {
  const isFolder = statSync(source).isDirectory()
  if (!isFolder && source.endsWith('.wasm'))
    return { stamps: stampsOf([source]), bytes: readFileSync(source), ownPackages: [] }
  const go = new Go(field, isFolder ? source : path.dirname(source), tests)
  const overlays = [overlay(tests !== undefined), tests?.processes && overlayWithProcesses()]
  return cached(hashOf([source, version(), overlays, go.settings, tests]), () =>
    go.build(isFolder ? undefined : path.basename(source)),
  )
}

/**
 * Returns the module for a path that `isGo` accepts, or for the tests of a folder.
 *
 * @throws InputError when it cannot be built or run
 */
export function loadGo(field: string, file: string, tests?: OfTests): GoModule {
  return outsideHandlers(() => {
    const source = realpathSync(file)
    // A scenario asks again in each run. Within a thread, only these variables can select another Go.
    const variables = Object.keys(process.env).filter((name) => /^(GO|SEEDBED_|PATH$|HOME$)/.test(name))
    const key = JSON.stringify([source, tests, variables.map((name) => [name, process.env[name]])])
    let known = loaded.get(key)
    if (known === undefined || !isFresh(known.stamps)) {
      const { bytes, ownPackages, stamps, tested = [], hasProcesses = false } = buildOf(field, source, tests)
      const module = { ...moduleOf(field, file, bytes, ownPackages), tested, hasProcesses }
      loaded.set(key, (known = { stamps, module }))
      if (loaded.size > MAX_LOADED) loaded.delete(loaded.keys().next().value!)
    }
    for (const [used, stamp] of Object.entries(known.stamps))
      if (stamp !== '' && /^[^*]*(\.go|go\.mod)$/.test(path.basename(used))) reportUse({ path: used })
    return known.module
  })
}
