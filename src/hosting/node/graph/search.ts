/** Finds the file for the name of a module. */
import fs from 'node:fs'
import { createRequire, isBuiltin } from 'node:module'
import path from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { type PathConditionsMap, resolveExports, resolveImports } from 'resolve-pkg-maps'
import { nodeError } from '../../machine/errors.js'
import { isInstalled, isTypeScript, type Package, packageFolders, packageOf } from './packages.js'
import { tsconfigOf } from '../../../tools/system/compiler/tsconfig.js'
import { hasExactName } from '../../machine/host/checkout.js'
import { hostCwd, onHost, pathOfUrl } from '../../../tools/system/paths.js'

export type By = 'import' | 'require'

// The original functions, because the loader reads real files.
const { realpathSync, statSync } = fs

const EXTENSIONS = ['.js', '.mjs', '.cjs', '.ts', '.tsx', '.mts', '.cts', '.jsx', '.json']

export const isPath = (id: string): boolean => /^\.\.?(?:[/\\]|$)/.test(id) || path.isAbsolute(id)

/** Returns the name of the package in the name of a module, such as `@a/b` in `@a/b/c.js`. */
export const packageName = (id: string): string => /^(?:@[^/]+\/)?[^/]*/.exec(id)![0]

/**
 * Returns the file that a module imports by a name. `require` in JavaScript follows Node's rules. Other imports also follow those of TypeScript:
 * extensions are optional, `./b.js` may be the file `./b.ts`, and the nearest `tsconfig.json` may define `paths` such as `@/b`.
 *
 * @throws Error with Node's code, `MODULE_NOT_FOUND` or `ERR_MODULE_NOT_FOUND`, when the module does not exist
 */
export function search(from: string, id: string, by: By): string {
  if (by === 'require' && !isTypeScript(from)) return required(from, id)
  if (id.startsWith('file:')) return search(from, onHost(pathOfUrl(id)), by)
  const folder = path.dirname(from)
  const found = isPath(id)
    ? byPath(folder, id)
    : (first(tsconfigOf(from)?.aliases(id) ?? [], fileOrFolder) ??
      byName(folder, id, by) ??
      byName(folder, id, by === 'import' ? 'require' : 'import'))
  if (found !== undefined) return found.startsWith('node:') ? found : realpathSync.native(found)
  try {
    // Node also looks in NODE_PATH, and has its own errors for the `exports` of packages.
    return byNode(from, id)
  } catch (error) {
    throw by === 'import' && (error as { code?: unknown }).code === 'MODULE_NOT_FOUND'
      ? notFound(from, id)
      : error
  }
}

/** Follows Node's rules. But tools and workers name the sources of a project by their compiled names, which ts-node and tsx accept. */
function required(from: string, id: string): string {
  try {
    return byNode(from, id)
  } catch (error) {
    const target = path.resolve(path.dirname(from), id)
    const source = isPath(id) && /\.[cm]?js$/.test(id) && !isInstalled(target) ? asFile(target) : undefined
    if (source === undefined) throw error
    return realpathSync.native(source)
  }
}

/** Asks Node. As on Linux, a name in another case is not found. */
function byNode(from: string, id: string): string {
  const file = createRequire(from).resolve(id)
  if (hasExactCase(file)) return file
  throw nodeError(Error, 'MODULE_NOT_FOUND', `Cannot find module '${id}'\nRequire stack:\n- ${from}`, {
    requireStack: [from],
  })
}

/** Checks the names of an existing path within the project. */
const hasExactCase = (file: string): boolean =>
  isInstalled(file) ||
  !file.startsWith(hostCwd() + path.sep) ||
  (hasExactName(file) && hasExactCase(path.dirname(file)))

function byPath(folder: string, id: string): string | undefined {
  const target = path.resolve(folder, id)
  if (/(?:^|\/)\.{0,2}$/.test(id)) return inFolder(target)
  // The name in an `import` is a URL, which may have a query and escapes.
  const asUrl = (): string => fileURLToPath(new URL(id, pathToFileURL(folder + path.sep)))
  return fileOrFolder(target) ?? (/[%?#]/.test(id) ? fileOrFolder(asUrl()) : undefined)
}

function byName(folder: string, id: string, by: By): string | undefined {
  const own = packageOf(folder)
  if (id.startsWith('#')) return mapped(own, resolveImports, own.imports, id, by)
  const name = packageName(id)
  const inner = id.slice(name.length + 1)
  if (own.name === name && hasExports(own)) return mapped(own, resolveExports, own.exports, inner, by)
  for (const modules of packageFolders(folder)) {
    const file = inModules(modules, id, by)
    if (file !== undefined) return file ?? undefined
  }
  return undefined
}

/** Looks in one folder with packages. Returns null if the package is there, and does not export the name. */
function inModules(modules: string, id: string, by: By): string | null | undefined {
  const name = packageName(id)
  const root = path.join(modules, name)
  const found = kindAt(root) === 'folder' ? packageOf(root) : undefined
  return found?.folder === root && hasExports(found)
    ? (mapped(found, resolveExports, found.exports, id.slice(name.length + 1), by) ?? null)
    : fileOrFolder(path.join(modules, id))
}

/** Returns the file of a module in a folder of NODE_PATH. */
export function inPackages(folder: string, id: string, by: By): string | undefined {
  const file = inModules(folder, id, by) ?? undefined
  return file && realpathSync.native(file)
}

const hasExports = ({ exports }: Package): boolean => exports !== undefined && exports !== null

/** Looks a name up in the `exports` or `imports` of a package. */
function mapped(
  { folder }: Package,
  lookUp: typeof resolveImports,
  map: unknown,
  id: string,
  by: By,
): string | undefined {
  let targets: string[]
  try {
    targets = lookUp(map as PathConditionsMap, id, ['node', by, 'module-sync'])
  } catch {
    return undefined
  }
  return first(targets, (target) => {
    if (isPath(target)) return fileOrFolder(path.join(folder, target))
    if (isBuiltin(target)) return `node:${target.replace(/^node:/, '')}`
    return target.startsWith('#') ? undefined : byName(folder, target, by)
  })
}

const fileOrFolder = (target: string): string | undefined => asFile(target) ?? inFolder(target)

function asFile(target: string): string | undefined {
  if (kindAt(target) === 'file') return target
  const typed = /\.[cm]?jsx?$/.test(target) ? target.replace(/js(x?)$/, 'ts$1') : undefined
  const names = [
    ...(typed === undefined ? [] : [typed, `${typed}x`]),
    ...EXTENSIONS.map((end) => target + end),
  ]
  return names.find((name) => kindAt(name) === 'file')
}

function inFolder(target: string): string | undefined {
  if (kindAt(target) !== 'folder') return undefined
  const { folder, main } = packageOf(target)
  const start = folder === target && typeof main === 'string' ? path.resolve(target, main) : undefined
  const names = [
    ...(start === undefined ? [] : [start, path.join(start, 'index')]),
    path.join(target, 'index'),
  ]
  return first(names, asFile)
}

function kindAt(name: string): 'file' | 'folder' | undefined {
  try {
    const found = statSync(name, { throwIfNoEntry: false })
    if (found === undefined || !hasExactCase(name)) return undefined
    return found.isDirectory() ? 'folder' : 'file'
  } catch {
    return undefined
  }
}

function first(all: readonly string[], find: (one: string) => string | undefined): string | undefined {
  for (const one of all) {
    const found = find(one)
    if (found !== undefined) return found
  }
  return undefined
}

/** Returns the error of `import` for a missing module. */
function notFound(from: string, id: string): Error {
  const missing = (what: string): Error =>
    nodeError(Error, 'ERR_MODULE_NOT_FOUND', `Cannot find ${what} imported from ${from}`)
  if (id.startsWith('#')) {
    const message = `Package import specifier "${id}" is not defined imported from ${from}`
    return nodeError(TypeError, 'ERR_PACKAGE_IMPORT_NOT_DEFINED', message)
  }
  if (isPath(id)) {
    const file = path.resolve(path.dirname(from), id)
    if (kindAt(file) !== 'folder')
      return Object.assign(missing(`module '${file}'`), { url: pathToFileURL(file).href })
    const message = `Directory import '${file}' is not supported resolving ES modules imported from ${from}`
    return nodeError(Error, 'ERR_UNSUPPORTED_DIR_IMPORT', message)
  }
  // A name such as `jsr:@std/json` or a URL has no package.
  if (/^\w+:/.test(id)) return missing(`module '${id}'`)
  const name = packageName(id)
  const folder = packageFolders(path.dirname(from)).find((one) => kindAt(path.join(one, name)) !== undefined)
  return missing(folder === undefined ? `package '${name}'` : `module '${path.join(folder, id)}'`)
}
