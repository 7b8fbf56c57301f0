import { InputError, findThrowLocation, unknownWord, appendLocation } from '../../engine/input/index.js'
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import Module, { createRequire } from 'node:module'
import { resolve } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import type { Jiti, JitiOptions } from 'jiti'
import { errorText } from '../files/error-text.js'
import { statOf } from '../files/write-whole.js'
import { builtFile, entryNames } from '../system/own-package.js'
import { toOneLine } from '../report/text/safe-text.js'
import { asLoading, refuseEndings } from './supervised.js'
import { countingSteps } from './counting.js'
import { notingWhatStarts } from './left-open.js'

/**
 * Loads a TypeScript or JavaScript module of the user from any folder. Its imports of `seedbed` and `seedbed/…` always refer to
 * this installation of the package.
 *
 * @throws InputError when the file does not exist or cannot be loaded
 */
export async function loadModule(file: string, field: string): Promise<Record<string, unknown>> {
  assertFile(file, field)
  // The output of the user's code must not mix with the results on stdout.
  console.log = console.info = console.debug = console.error
  refuseEndings()
  const load = (): Promise<Record<string, unknown>> => notingWhatStarts(() => importModule(resolve(file)))
  try {
    return await asLoading(file, load)
  } catch (error) {
    throw new InputError(field, `${file} cannot be loaded: ${reason(error)}`)
  }
}

/** Loads a module. Errors that it throws are passed on. */
async function importModule(file: string): Promise<Record<string, unknown>> {
  // Scenarios of the package do not need the compiler.
  const { createJiti } = await import('../system/jiti.js')
  const { compile } = await import('./compile.js')
  const entries = await ownEntries()
  redirectRequire(entries)
  // Node's functions must be replaced before a package of the user stores references to them.
  if (readFileSync(file, 'utf8').includes('seedbed/node')) void entries['seedbed/node']
  const options = {
    fsCache: false,
    transform: compile,
    interopDefault: false,
    virtualModules: entries,
  }
  const create = (more: JitiOptions = {}): Jiti =>
    createJiti(pathToFileURL(file).href, { ...options, ...more })
  const jiti = withPaths(create) ?? create()
  const found = await countingSteps(() => jiti.import<Record<string, unknown>>(file))
  // ES modules that were compiled to CommonJS have their exports one level deeper.
  const inner = found.default as Record<string, unknown> | null | undefined
  if (inner?.__esModule === true) return inner
  // Node finds the names that a CommonJS module exports only in simple assignments.
  return inner && createRequire(import.meta.url).cache[file]?.exports === inner
    ? { ...inner, ...found }
    : found
}

let isRedirected = false

/** Gives these entries also to the CommonJS modules that Node itself loads. They would get a second copy of the package. */
function redirectRequire(entries: Record<string, unknown>): void {
  if (isRedirected) return
  isRedirected = true
  const names = new Set(Object.keys(entries))
  const loader = Module.prototype as { require: (this: unknown, id: string) => unknown }
  const { require } = loader
  loader.require = function (id) {
    return names.has(id) ? entries[id] : require.call(this, id)
  }
}

/** Returns a loader that resolves the `paths` of the nearest `tsconfig.json`; undefined if that file cannot be read. */
function withPaths(create: (more: JitiOptions) => Jiti): Jiti | undefined {
  try {
    return create({ tsconfigPaths: true })
  } catch {
    return undefined
  }
}

/** Lists the loaded modules that belong neither to this package nor to an installed one. */
export function usersModules(): string[] {
  const own = builtFile('')
  return Object.keys(createRequire(import.meta.url).cache).filter(
    (path) => !path.includes('node_modules') && !path.startsWith(own),
  )
}

/**
 * Returns a hash over the code of a module of the user and of the modules it has loaded, to recognise runs of other code. Installed packages
 * are not included, nor are modules that Node itself has loaded, except for the file itself.
 */
export function codeOf(file: string): string {
  const hash = createHash('sha256')
  for (const path of [...new Set([file, ...usersModules()])].sort())
    if (statOf(path)?.isFile()) hash.update(readFileSync(path))
  return hash.digest('hex').slice(0, 16)
}

/**
 * Returns the entries of this package. Each is loaded on first use, because loading all of them takes longer than a short run. The adapter for
 * vitest is missing, because it works only within vitest.
 */
export async function ownEntries(): Promise<Record<string, unknown>> {
  const names = entryNames().filter((name) => name !== 'seedbed/vitest')
  const entries: Record<string, unknown> = {}
  const require = createRequire(import.meta.url)
  for (const name of names) {
    // Node 22 before 22.12 cannot load ES modules on demand, and `require` of an ES module bypasses the loader of Yarn's Plug'n'Play.
    if (!process.features.require_module || process.versions.pnp !== undefined)
      entries[name] = await import(name)
    else
      Object.defineProperty(entries, name, {
        enumerable: true,
        configurable: true,
        get: () => require(fileURLToPath(import.meta.resolve(name))) as unknown,
      })
  }
  return entries
}

export function assertFile(file: string, field: string): void {
  const stat = statOf(file)
  if (stat === undefined) throw new InputError(field, `there is no file ${file}`)
  if (!stat.isFile()) throw new InputError(field, `${file} is not a file`)
}

function reason(error: unknown): string {
  if (!(error instanceof Error)) return `it threw ${errorText(error)}`
  const [what, where = ''] = error.message.split('\n')
  // The compiler writes the position of a syntax error on a separate line.
  const place = what.startsWith('ParseError') ? /([^/\\]+:\d+):\d+$/.exec(where)?.[1] : undefined
  if (place !== undefined) return appendLocation(toOneLine(`${error.name}: ${what}`), { place })
  return appendLocation(errorText(error).replace(/^(.*)\.(?=\n|$)/, '$1'), findThrowLocation(error))
}

/** Describes the kind of export to find in a file. */
interface ExportKind<T extends { readonly name: string }> {
  /** The kind, such as `scenario`. */
  readonly what: string
  /** A sentence that explains how to create one, for errors. */
  readonly made: string
  readonly is: (value: unknown) => value is T
}

/**
 * Returns the export of this kind: the one with this name, the default export, or the only one.
 *
 * @throws InputError when there is none or several
 */
export function exported<T extends { readonly name: string }>(
  { what, made, is }: ExportKind<T>,
  exports: Record<string, unknown>,
  file: string,
  member: string | undefined,
  field: string,
): T {
  const found = Object.entries(exports).filter((entry): entry is [string, T] => is(entry[1]))
  if (member !== undefined) {
    const named = found.find(([key, one]) => key === member || one.name === member)
    if (named !== undefined) return named[1]
    const keys = found.map(([key]) => key)
    throw unknownWord(field, member, keys, `a ${what} that ${file} exports`)
  }
  // In CommonJS, the module itself may be the wanted object.
  for (const main of [exports.default, exports]) if (is(main)) return main
  const different = new Set(found.map(([, one]) => one))
  if (different.size === 1) return found[0][1]
  if (different.size > 1) {
    const names = found.map(([key]) => key).join(', ')
    throw new InputError(
      field,
      `${file} exports several ${what}s (${names}): name one of them, as in ${file}#${found[0][0]}`,
    )
  }
  const none = Object.keys(exports).length === 0 ? 'exports nothing' : `exports no ${what}`
  throw new InputError(field, `${file} ${none}: ${made}`)
}
