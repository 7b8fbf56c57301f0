import fs from 'node:fs'
import { sep } from 'node:path'
import path from 'node:path/posix'
import { outsideHandlers } from '../../../engine/kernel/guard/index.js'
import { hashString } from '../../../engine/kernel/hash.js'
import { Device, File, Folder, Link, type Inode } from './inodes.js'
import { MACHINE_FOLDERS } from './machine-folders.js'
import { Failure } from '../errors.js'
import { reportUse } from '../../../tools/system/used-files.js'
import { hasExactName, withCommittedLineEnds } from '../host/checkout.js'
import { absolute, onHost, onMachine } from '../../../tools/system/paths.js'

/** The modification time of all project files: a day before the run begins. Real times would differ between machines. */
const BUILT = Date.UTC(2029, 11, 31)
/** The maximum number of symbolic links in one path, as in Linux. */
const MAX_LINKS = 40
/** The lowest inode number of project files. New files have lower ones. */
const FIRST_OF_PROJECT = 2 ** 32
const PACKAGES = 'node_modules'

// The originals, before the simulation replaces them.
const { lstatSync, readdirSync, readlinkSync, realpathSync, statSync } = fs

/** The target of a path: a name in a folder, and the file there if it exists. */
export interface Place {
  readonly folder: Folder
  readonly name: string
  readonly inode: Inode | undefined
}

/** The folders and file names of a node. They include the real files of the program's project, which are never changed. */
export class Tree {
  private readonly root = new Folder(FIRST_OF_PROJECT, 0o755, BUILT, {
    path: '/',
    whole: false,
  })
  /** The real folders that lead from a folder of the machine to the project, by path. They depend on its location, so no listing shows them. */
  private readonly ways = new Map<string, Place>()

  /**
   * @param seen - the real folders that are visible to the program
   * @param given - files that exist from the beginning
   */
  constructor(
    private readonly seen: readonly string[],
    given: Readonly<Record<string, string | Uint8Array>>,
    devices: Readonly<Record<string, Device['take']>>,
  ) {
    for (const folder of MACHINE_FOLDERS) this.folderFor(folder)
    for (const [name, take] of Object.entries(devices))
      this.folderFor('/dev').entries.set(name, new Device(this.numberOf(`/dev/${name}`), BUILT, take))
    for (const folder of seen) this.folderFor(folder)
    for (const [file, content] of Object.entries(given)) {
      const bytes = typeof content === 'string' ? Buffer.from(content) : content
      const { dir, base } = path.parse(absolute(file))
      this.folderFor(dir).entries.set(base, new File(this.numberOf(file), 0o644, BUILT, bytes))
    }
  }

  /**
   * Looks up a path.
   *
   * @param follow - whether a symbolic link at its end is followed
   * @throws Failure when a folder on the way is missing
   */
  at(file: string, follow = true, links = 0): Place {
    if (links > MAX_LINKS) throw new Failure('ELOOP')
    const way = this.wayTo(file)
    const root = way ?? path.parse(file).root
    const names = file.slice(root.length).split(path.sep).filter(Boolean)
    let place = this.ways.get(root) ?? { folder: this.root, name: '', inode: this.root }
    for (const [i, name] of names.entries()) {
      const { inode: folder } = place
      if (folder === undefined) throw new Failure('ENOENT')
      if (!(folder instanceof Folder)) throw new Failure('ENOTDIR')
      place = { folder, name, inode: this.entry(folder, name, names.slice(i)) }
      const isLast = i === names.length - 1
      if (place.inode instanceof Link && (follow || !isLast)) {
        const rest = names.slice(i + 1)
        const target = path.resolve(root, ...names.slice(0, i), place.inode.target, ...rest)
        return this.at(target, follow, links + 1)
      }
    }
    return place
  }

  /** Returns the names in a folder, sorted as in Node. */
  namesIn(folder: Folder): string[] {
    const { real, removed, entries } = folder
    const inProject = real?.whole === true ? outsideHandlers(() => readdirSync(onHost(real.path))) : []
    const names = new Set([...entries.keys(), ...inProject.filter((name) => !removed.has(name))])
    for (const name of folder.unlisted) names.delete(name)
    return [...names].sort((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)))
  }

  /** Returns the path with all symbolic links resolved. */
  realpath(file: string): string {
    const full = absolute(file)
    let found = this.wayTo(full) ?? path.parse(full).root
    for (const part of full.slice(found.length).split(path.sep)) {
      if (part === '') continue
      found = path.join(found, part)
      const { inode } = this.at(found, false)
      if (inode === undefined) throw new Failure('ENOENT')
      if (inode instanceof Link) found = this.realpath(path.resolve(path.dirname(found), inode.target))
    }
    return found
  }

  /** Returns whether a path names the project or its surroundings, and thus depends on the location of the project. */
  isNearProject(file: string): boolean {
    return this.wayTo(file) !== undefined
  }

  private wayTo(file: string): string | undefined {
    for (const way of this.ways.keys()) if (isWithin(file, way)) return way
    return undefined
  }

  /** @param names - the rest of the path, beginning with this name */
  entry(folder: Folder, name: string, names: readonly string[] = [name]): Inode | undefined {
    const known = folder.entries.get(name)
    if (known !== undefined || folder.real === undefined || folder.removed.has(name)) return known
    const { path: above, whole } = folder.real
    if (!whole && !names.includes(PACKAGES)) return undefined
    if (whole) reportUse({ path: path.join(above, name) })
    const found = outsideHandlers(() => this.inProject(path.join(above, name), whole || name === PACKAGES))
    if (found === undefined) return undefined
    folder.entries.set(name, found)
    if (!whole && MACHINE_FOLDERS.has(above)) folder.unlisted.add(name)
    return found
  }

  /** Returns the simulated file, folder or link for a real one. */
  private inProject(file: string, whole: boolean): Inode | undefined {
    const real = onHost(file)
    const stats = lstatSync(real, { throwIfNoEntry: false })
    if (stats === undefined || (whole && !hasExactName(real))) return undefined
    const number = this.numberOf(file)
    if (stats.isSymbolicLink()) {
      const target = statSync(real, { throwIfNoEntry: false }) && onMachine(realpathSync(real))
      if (target !== undefined && !this.seen.some((folder) => isWithin(target, folder)))
        return this.inProject(target, whole)
      return new Link(number, BUILT, onMachine(readlinkSync(real)).replaceAll(sep, '/'))
    }
    if (stats.isDirectory()) return new Folder(number, 0o755, BUILT, { path: file, whole })
    // Real permissions of group and others depend on the umask with which the project was cloned.
    const mode = (stats.mode & 0o100) === 0 ? 0o644 : 0o755
    if (!stats.isFile()) return undefined
    return new File(number, mode, BUILT, withCommittedLineEnds(real) ?? { path: real, size: stats.size })
  }

  /** Returns the inode number of a file that exists from the beginning. It does not depend on the location of the project. */
  private numberOf(file: string): number {
    const moves = this.seen.some((one) => isWithin(absolute(file), one)) || this.isNearProject(file)
    return moves ? this.numberInProject(file) : numberFor(file)
  }

  private numberInProject(file: string): number {
    return numberFor(path.relative(this.seen[0], absolute(file)))
  }

  /** Creates a folder with all its parents. */
  private folderFor(folder: string): Folder {
    const full = path.resolve(folder)
    const { dir, base } = path.parse(full)
    if (base === '') return this.root
    const above = this.folderFor(dir)
    const known = this.ways.get(full)?.inode ?? above.entries.get(base)
    if (known instanceof Folder) return known
    const whole = this.seen.some((one) => isWithin(full, one))
    const leadsToProject = this.seen.some((one) => isWithin(one, full))
    const isWay = leadsToProject && MACHINE_FOLDERS.has(dir) && !MACHINE_FOLDERS.has(full)
    const number = isWay ? this.numberInProject(full) : this.numberOf(full)
    const made = new Folder(number, 0o755, BUILT, { path: full, whole })
    if (isWay) this.ways.set(full, { folder: above, name: base, inode: made })
    else {
      above.entries.set(base, made)
      above.links++
    }
    return made
  }
}

const numberFor = (name: string): number => FIRST_OF_PROJECT + (hashString(name) >>> 0)

const isWithin = (file: string, folder: string): boolean =>
  file === folder || file.startsWith(folder + path.sep)
