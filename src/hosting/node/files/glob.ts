import fs from 'node:fs'
import path from 'node:path/posix'
import { pathOf } from './arguments.js'
import type { Calls, FileOperation } from './calls.js'
import { entryOf, Folder, type Inode } from '../../machine/files/inodes.js'

interface GlobOptions {
  readonly cwd?: string | URL
  readonly exclude?: readonly string[] | ((entry: unknown) => boolean)
  readonly withFileTypes?: boolean
  readonly followSymlinks?: boolean
  readonly maxDepth?: number
}

// The originals, before the simulation replaces them. Node 20 has no `globSync`.
const { globSync } = fs as unknown as { globSync: (patterns: unknown, options?: unknown) => unknown }
const { matchesGlob } = path as unknown as { matchesGlob: (file: string, pattern: string) => boolean }

/** Returns the function `glob` of `fs`. Node's own one cannot be used: it keeps the functions of `fs` that it finds when it is first loaded. */
export function globOf(calls: Calls): FileOperation {
  return function* (given: unknown, options: GlobOptions | undefined) {
    const patterns = [given].flat()
    // Node's own function throws the errors. Without a pattern, it reads no files.
    globSync(patterns.every((one) => typeof one === 'string') ? [] : given, options)
    const search = new Search(calls, pathOf(options?.cwd ?? '.').full, options ?? {})
    yield
    for (const pattern of patterns.flatMap(withoutBraces)) search.add(pattern)
    return [...search.found].map(([file, inode]) => search.shown(file, inode))
  }
}

/** Returns a pattern for each alternative in braces, because an alternative may contain several names, as in `{a,b/c}`. */
function withoutBraces(pattern: unknown): string[] {
  const [, before, list, after] = /^(.*)\{([^{}]*,[^{}]*)\}(.*)$/s.exec(pattern as string) ?? []
  if (list === undefined) return [pattern as string]
  return list.split(',').flatMap((one) => withoutBraces(before + one + after))
}

const HAS_WILDCARD = /[*?[{(]/

/** The files that match some patterns. It reads only folders that a pattern can lead through. */
class Search {
  /** The files by their paths, which are absolute if the pattern is. */
  readonly found = new Map<string, Inode>()

  constructor(
    private readonly calls: Calls,
    private readonly root: string,
    private readonly options: GlobOptions,
  ) {}

  add(pattern: string): void {
    const start = path.isAbsolute(pattern) ? '/' : '.'
    const parts = pattern.split('/').filter((part, i, all) => part !== '' || i === all.length - 1)
    if (pattern !== '') this.match(start, parts, [])
  }

  shown(file: string, inode: Inode): unknown {
    if (this.options.withFileTypes !== true) return file
    const full = path.resolve(this.root, file)
    return entryOf(path.basename(full), inode, path.dirname(full))
  }

  /**
   * Adds the files below `at` that match the remaining parts of a pattern.
   *
   * @param above - the folders through which `**` has led, so that a link to one of them is not followed again
   */
  private match(at: string, parts: readonly string[], above: readonly Inode[]): void {
    const [part, ...rest] = parts
    const inode = this.inodeAt(at, parts.length > 0)
    if (inode === undefined || this.isTooDeep(at) || this.isListed(at, parts.length > 0)) return
    if (part === undefined) return void this.found.set(at, inode)
    if (!(inode instanceof Folder)) return
    if (!HAS_WILDCARD.test(part)) return this.match(path.join(at, part), rest, above)
    if (part === '**') this.match(at, rest, above)
    if (part === '**' && above.includes(inode)) return
    for (const [name, child] of this.calls.files.list(path.resolve(this.root, at))) {
      if (part === '**' ? name.startsWith('.') : !matchesGlob(name, part)) continue
      const file = path.join(at, name)
      const leadsOn = this.inodeAt(file, this.options.followSymlinks === true) instanceof Folder
      if ((part === '**' || (leadsOn && rest.length > 0)) && this.isRejected(file, child)) continue
      if (leadsOn) this.match(file, part === '**' ? parts : rest, [...above, inode])
      else if (rest.length === 0) this.match(file, rest, above)
    }
  }

  private inodeAt(file: string, follow: boolean): Inode | undefined {
    return this.calls.find({ shown: file, full: path.resolve(this.root, file) }, follow)
  }

  private isTooDeep(file: string): boolean {
    const below = path.relative(this.root, path.resolve(this.root, file))
    return below !== '' && below.split('/').length > (this.options.maxDepth ?? Infinity)
  }

  /** Returns whether one of the patterns of `exclude` matches a file, or all of a folder that is to be read. */
  private isListed(file: string, isRead: boolean): boolean {
    const { exclude } = this.options
    if (typeof exclude !== 'object' || exclude === null) return false
    const forms = (one: string): string[] => (isRead ? [one, `${one}/`] : [one])
    const full = path.resolve(this.root, file)
    // The name of the working directory may contain wildcards.
    return exclude.some((pattern) =>
      forms(path.isAbsolute(pattern) ? full : path.relative(this.root, full)).some((one) =>
        matchesGlob(one, path.normalize(pattern)),
      ),
    )
  }

  /** Returns whether the function `exclude` rejects a file. As in Node, it gets the name of each file, and also the path of a folder. */
  private isRejected(file: string, inode: Inode): boolean {
    const { exclude, withFileTypes } = this.options
    if (typeof exclude !== 'function') return false
    if (withFileTypes === true) return exclude(this.shown(file, inode))
    return exclude(path.basename(file)) || (inode instanceof Folder && exclude(file))
  }
}
