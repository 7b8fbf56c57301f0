/** Describes the files that runs use, so that machines with different folders and package managers can compare them. */
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { relative, resolve, sep } from 'node:path'
import { onUse } from '../system/used-files.js'
import { statOf } from '../files/write-whole.js'

export interface FileState {
  /** A path from the working directory; for a package, the path within `node_modules`; for a module that was not found, its name. */
  readonly name: string
  readonly kind: 'project' | 'package' | 'not found'
  /** A hash of the content. Absent if there is no such file. */
  readonly hash?: string | undefined
  /** The version of the package. */
  readonly version?: string | undefined
}

const IN_PACKAGE = /^((?:.*\/)?node_modules\/)((?:@[^/]+\/)?[^/]+)(.*)$/
/** Larger files are compared by their size, in bytes. */
const LARGEST_HASHED = 2 ** 26

/** The hash of each file when this thread first used it. A thread keeps the code that it has loaded, even if the file changes. */
const firstHashes = new Map<string, string>()

/** Records the files that the runs of this thread use, each of them once. */
export class FileRecorder {
  private readonly paths = new Set<string>()
  private readonly notFound = new Set<string>()
  private readonly taken = new Set<string>()
  readonly stop = onUse((use) => ('path' in use ? this.paths.add(use.path) : this.notFound.add(use.notFound)))

  /** Returns the files that are new since the last call. `modules` are those of the scenario. */
  take(modules: readonly string[]): FileState[] {
    const isNew = (name: string): boolean => !this.taken.has(name) && Boolean(this.taken.add(name))
    const missing = [...this.notFound].filter(isNew).map((name): FileState => ({ name, kind: 'not found' }))
    const states = [...modules, ...this.paths]
      .filter(isNew)
      .flatMap((path) => stateOf(path, modules.includes(path)) ?? [])
    this.paths.clear()
    this.notFound.clear()
    return [...states, ...missing]
  }
}

/** Returns undefined for paths that depend on the installation only: native add-ons, and the places at which packages are searched. */
function stateOf(path: string, isOfScenario: boolean): FileState | undefined {
  let hash = hashOfFile(path)
  if (hash !== undefined && !firstHashes.has(path)) firstHashes.set(path, hash)
  if (hash !== firstHashes.get(path)) hash = 'changed'
  const [, modules, name, file] = IN_PACKAGE.exec(relativePath(path)) ?? []
  if (name === undefined || isOfScenario) return { name: relativePath(path), kind: 'project', hash }
  if (hash === undefined || file.endsWith('.node')) return undefined
  return { name: name + file, kind: 'package', hash, version: versionOf(modules + name) }
}

function versionOf(folder: string): string | undefined {
  try {
    return (JSON.parse(readFileSync(`${folder}/package.json`, 'utf8')) as { version?: string }).version
  } catch {
    return undefined
  }
}

export const keyOf = ({ kind, name, hash }: FileState): string => `${kind} ${name} ${hash}`

/** Returns the state that a file of the project has on this machine. */
export function localState(name: string): FileState {
  return { name, kind: 'project', hash: hashOfFile(resolve(name)) }
}

/** Returns how a worker's files differ from the expected ones. A file that only one side lists is no difference. */
export function difference(expected: readonly FileState[], found: readonly FileState[]): string | undefined {
  const keys = new Set(expected.map(keyOf))
  for (const file of found.filter((one) => !keys.has(keyOf(one)))) {
    const wanted = expected.find(({ kind, name }) => kind === file.kind && name === file.name)
    if (wanted !== undefined) return describe(wanted, file)
  }
  return undefined
}

function describe(wanted: FileState, { name, kind, hash, version }: FileState): string {
  if (hash === undefined) return `the worker's folder has no file ${name}`
  if (wanted.hash === undefined)
    return `the worker's folder has a file ${name}, and the campaign was started without it`
  if (version !== wanted.version) {
    const [id] = /^(?:@[^/]+\/)?[^/]+/.exec(name)!
    return `the campaign needs ${id} ${wanted.version}, and this is ${id} ${version}`
  }
  return `${kind === 'package' ? 'node_modules/' : ''}${name} differs from the file with which the campaign was started`
}

export function relativePath(path: string): string {
  return relative(process.cwd(), path).split(sep).join('/')
}

/** By path: the hash of a file, and the state of the file for which it holds. Workers ask for it every second. */
const hashed = new Map<string, { readonly state: string; readonly hash: string }>()

/** Returns a hash that does not depend on the line endings of a checkout; undefined if there is no such file. */
export function hashOfFile(path: string): string | undefined {
  const stat = statOf(path)
  if (stat?.isFile() !== true) return undefined
  if (stat.size > LARGEST_HASHED) return String(stat.size)
  const state = `${stat.ctimeMs} ${stat.size}`
  if (hashed.get(path)?.state !== state)
    hashed.set(path, { state, hash: hashOf(readFileSync(path, 'latin1').replaceAll('\r\n', '\n')) })
  return hashed.get(path)!.hash
}

export function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 16)
}
