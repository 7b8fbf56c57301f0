/** Finds the module of a Go program: in memory, in the cache folder, or by a build. */
import { createHash, randomUUID } from 'node:crypto'
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { createRequire } from 'node:module'
import path from 'node:path'
import { outsideHandlers } from '../../../engine/kernel/guard/index.js'
import { cacheFolder } from '../own-package.js'
import { reportUse } from '../used-files.js'
import { OVERLAY } from './internals.js'
import { type GoModule, moduleOf } from './module.js'
import { type Build, build, stampOf } from './toolchain.js'

/** Returns whether a path is a Go package, one of its files, or a module. A folder that Node can run is a Node program. */
export function isGo(file: string): boolean {
  if (!statSync(file).isDirectory()) return /\.(go|wasm)$/.test(file)
  if (!readdirSync(file).some((name) => name.endsWith('.go') || name === 'go.mod')) return false
  try {
    createRequire(import.meta.url).resolve(file + path.sep)
    return false
  } catch {
    return true
  }
}

/** The most modules that stay compiled. */
const MOST_LOADED = 16
const loaded = new Map<string, Pick<Build, 'stamps'> & { readonly module: GoModule }>()

const isFresh = ({ stamps }: Pick<Build, 'stamps'>): boolean =>
  Object.entries(stamps).every(([file, stamp]) => stampOf(file) === stamp)

const hashOf = (value: unknown): string =>
  createHash('sha256')
    .update(
      JSON.stringify(value, (_, one: unknown) =>
        one instanceof RegExp || one instanceof Function ? String(one) : one,
      ),
    )
    .digest('hex')
    .slice(0, 32)

let overlayHash: string | undefined

/** Returns a name for a program and the environment of its build. */
function keyOf(source: string): string {
  const variables = Object.keys(process.env).filter((name) =>
    /^(GO|SEEDBED_(UNTESTED_)?GO$|PATH$|HOME$)/.test(name),
  )
  return hashOf([
    source,
    (overlayHash ??= hashOf(OVERLAY)),
    variables.sort().map((name) => [name, process.env[name]]),
  ])
}

/** Reads a stored build: a line of JSON, then the module. Returns undefined if it is missing, damaged or out of date. */
function stored(file: string): Build | undefined {
  try {
    const all = readFileSync(file)
    const end = all.indexOf('\n')
    const head = JSON.parse(all.toString('utf8', 0, end)) as Omit<Build, 'bytes'> & { readonly size: number }
    return head.size === all.length - end - 1 && isFresh(head)
      ? { ...head, bytes: all.subarray(end + 1) }
      : undefined
  } catch {
    return undefined
  }
}

/** Stores a build. Other processes see either the old file or the new one. */
function store(file: string, { bytes, ...head }: Build): void {
  const draft = `${file}.${randomUUID()}`
  try {
    mkdirSync(path.dirname(file), { recursive: true })
    writeFileSync(
      draft,
      Buffer.concat([Buffer.from(`${JSON.stringify({ ...head, size: bytes.length })}\n`), bytes]),
    )
    renameSync(draft, file)
  } catch {
    // Without a writable cache, each thread builds the program.
    if (stampOf(draft) !== '') rmSync(draft)
  }
}

function built(field: string, folder: string, key: string): Build {
  const file = path.resolve(process.env.SEEDBED_CACHE || cacheFolder(), 'go', key)
  const known = stored(file)
  if (known !== undefined) return known
  const made = build(field, folder)
  store(file, made)
  return made
}

/**
 * Returns the module for a path that `isGo` accepts.
 *
 * @throws InputError when it cannot be built or run
 */
export function loadGo(field: string, file: string): GoModule {
  return outsideHandlers(() => {
    const isFolder = statSync(file).isDirectory()
    const isModule = !isFolder && file.endsWith('.wasm')
    const source = realpathSync(isFolder || isModule ? file : path.dirname(file))
    const key = keyOf(source)
    let known = loaded.get(key)
    if (known === undefined || !isFresh(known)) {
      const { bytes, ownPackages, stamps } = isModule
        ? { stamps: { [source]: stampOf(source) }, bytes: readFileSync(source), ownPackages: [] }
        : built(field, source, key)
      loaded.set(key, (known = { stamps, module: moduleOf(field, file, bytes, ownPackages) }))
      if (loaded.size > MOST_LOADED) loaded.delete(loaded.keys().next().value!)
    }
    for (const used of Object.keys(known.stamps)) if (/(\.go|go\.mod)$/.test(used)) reportUse({ path: used })
    return known.module
  })
}
