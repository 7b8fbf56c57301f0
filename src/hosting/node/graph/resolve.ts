import { isBuiltin } from 'node:module'
import path from 'node:path'
import { outsideHandlers } from '../../../engine/kernel/guard/index.js'
import { nodeError } from '../../machine/errors.js'
import { reportUse } from '../../../tools/system/used-files.js'
import { Cache } from './cache.js'
import { isInstalled, isTypeScript } from './packages.js'
import { type By, inPackages, isPath, search } from './search.js'
import { inputsOf } from './stamps.js'
import { errorOnMachine, onHost, onMachine } from '../../../tools/system/paths.js'

/** The results so far, by the importing file and the name. */
const found: Record<By, Map<string, Map<string, string>>> = { import: new Map(), require: new Map() }

/**
 * Returns the file that a module imports by a name, or the name of one of Node's modules with the prefix `node:`. Paths are those of the machine.
 *
 * @param by - the kind of import. Packages may have different files for `import` and `require`
 * @param nodePath - further folders with packages
 * @throws Error with Node's code, `MODULE_NOT_FOUND` or `ERR_MODULE_NOT_FOUND`, when the module does not exist
 */
export function resolve(from: string, id: string, by: By, nodePath: readonly string[] = []): string {
  try {
    return remembered(from, id, by)
  } catch (error) {
    // Node ignores NODE_PATH for `import`, but TypeScript is usually compiled to `require`.
    const folders = !isPath(id) && (by === 'require' || isTypeScript(from)) ? nodePath : []
    for (const folder of folders) {
      const file = outsideHandlers(() => inPackages(onHost(folder), id, by))
      if (file !== undefined) return onMachine(file)
    }
    reportUse({ notFound: id })
    throw errorOnMachine(error)
  }
}

function remembered(from: string, id: string, by: By): string {
  let ofFile = found[by].get(from)
  if (ofFile === undefined) found[by].set(from, (ofFile = new Map<string, string>()))
  let file = ofFile.get(id)
  if (file === undefined) ofFile.set(id, (file = find(from, id, by)))
  return file
}

/** Lists what the project's own files have imported in the programs of this thread. */
export function ownImports(): { from: string; id: string; files: string[] }[] {
  const filesOf = (from: string, id: string, by: By): string[] => {
    try {
      return [search(from, id, by)]
    } catch {
      return []
    }
  }
  const lists = [...found.import, ...found.require].map(([path, ids]) => {
    const from = onHost(path)
    const own = isInstalled(from) ? [] : [...ids].filter(([, file]) => !isOfNode(file))
    return own.map(([id, file]) => ({
      from,
      id,
      files: [onHost(file), ...filesOf(from, id, 'import'), ...filesOf(from, id, 'require')],
    }))
  })
  return lists.flat()
}

/** Returns whether a result of `resolve` is one of Node's modules. */
export const isOfNode = (file: string): boolean => file.startsWith('node:')

/** Returns the name of a built-in module with the prefix `node:`. */
export const nodeName = (id: string): string => (isOfNode(id) ? id : `node:${id}`)

function find(from: string, id: string, by: By): string {
  if (isBuiltin(id)) return nodeName(id)
  if (isOfNode(id)) throw nodeError(Error, 'ERR_UNKNOWN_BUILTIN_MODULE', `No such built-in module: ${id}`)
  return onMachine(outsideHandlers(() => cached(onHost(from), onHost(id), by)))
}

/** Uses the cache for installed packages. The project's own files are few, change often and depend on `tsconfig.json`. */
function cached(from: string, id: string, by: By): string {
  if (!isInstalled(from) || isTypeScript(from)) return search(from, id, by)
  const folder = path.dirname(from)
  const cache = Cache.of(folder)
  const key = `${by} ${folder}\0${id}`
  const known = cache.resolved(key)
  if (known !== undefined) return known
  const file = search(from, id, by)
  const inputs = inputsOf(folder, id, file)
  if (inputs !== undefined) cache.keepResolved(key, file, inputs)
  return file
}
