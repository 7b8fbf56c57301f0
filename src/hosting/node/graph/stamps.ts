/** Says on which files and folders the search for a module depends, and whether they have changed. */
import { hash } from 'node:crypto'
import fs from 'node:fs'
import path from 'node:path'
import { performance } from 'node:perf_hooks'
import { packageFolders, packageOf } from './packages.js'
import { isPath, packageName } from './search.js'

// The original functions, because the loader reads real files.
const { readdirSync, statSync } = fs
const { timeOrigin } = performance

const MISSING = ''
const stamps = new Map<string, string | undefined>()

/**
 * Returns a text that changes with a file, or with the names in a folder. Returns undefined if it has changed since this thread started,
 * because Node may still remember its earlier state.
 */
export function stampOf(name: string): string | undefined {
  if (!stamps.has(name)) stamps.set(name, read(name))
  return stamps.get(name)
}

function read(name: string): string | undefined {
  try {
    const found = statSync(name, { throwIfNoEntry: false })
    if (found === undefined) return MISSING
    // Tools change `node_modules` whenever they create a folder such as `.cache`.
    if (path.basename(name) === 'node_modules') return `/${hashOfNames(name)}`
    // Two changes within one tick of the file system's clock have the same time.
    const tick = found.ctimeMs % 1000 === 0 ? 2000 : 20
    return found.ctimeMs + tick < timeOrigin ? `${found.ino} ${found.size} ${found.ctimeMs}` : undefined
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOTDIR' ? MISSING : undefined
  }
}

const hashOfNames = (folder: string): string =>
  hash(
    'sha1',
    readdirSync(folder)
      .filter((name) => !name.startsWith('.'))
      .join('/'),
  )

/** Returns the files and folders that decide that `id` is `file` for the modules of a folder; undefined if they are not known. */
export function inputsOf(folder: string, id: string, file: string): string[] | undefined {
  if (isPath(id)) return around(path.resolve(folder, id), file)
  const name = packageName(id)
  const searched = packageFolders(folder)
  const having = searched.filter(
    (one) => stampOf(one) !== MISSING && stampOf(path.join(one, name)) !== MISSING,
  )
  // Such as the `imports` of a package, and NODE_PATH.
  if (having.length === 0) return undefined
  return [
    path.join(packageOf(folder).folder, 'package.json'),
    ...searched,
    ...searched.filter((one) => stampOf(one) !== MISSING).map((one) => path.join(one, name)),
    ...having.flatMap((one) => [path.join(one, name, 'package.json'), ...around(path.join(one, id), file)]),
  ]
}

/** Returns what decides that a path, which may lack its extension or name a folder, is `file`. */
function around(target: string, file: string): string[] {
  const inputs = [path.dirname(target), path.dirname(file)]
  if (file === target || file === `${target}.js`) return inputs
  const { folder, main } = packageOf(target)
  const start =
    folder === target && typeof main === 'string' ? [path.dirname(path.resolve(target, main))] : []
  return [...inputs, target, path.join(target, 'package.json'), path.dirname(path.dirname(file)), ...start]
}
