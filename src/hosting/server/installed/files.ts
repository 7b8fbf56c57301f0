import {
  chownSync,
  copyFileSync,
  linkSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  rmSync,
  utimesSync,
  type Dirent,
} from 'node:fs'
import path from 'node:path'

/** The user that runs the server. */
export interface User {
  readonly uid: number
  readonly gid: number
}

/** The modification time of files that no server has changed since they were copied, in seconds. */
const UNTOUCHED = 1_000_000_000

const isUntouched = (file: string): boolean => lstatSync(file).mtimeMs === UNTOUCHED * 1000

/** Makes a data folder equal to its template. It copies only files that a server has changed, because most never change. */
export function restore(template: string, data: string, owner: User): void {
  const entries = (folder: string): Dirent[] => readdirSync(folder, { withFileTypes: true })
  const walk = (from: string, to: string): void => {
    const wanted = new Map(entries(from).map((one) => [one.name, one]))
    const present = new Set<string>()
    for (const { name } of entries(to)) {
      const file = path.join(to, name)
      if (!wanted.has(name)) rmSync(file, { recursive: true })
      else if (wanted.get(name)!.isDirectory() || isUntouched(file)) present.add(name)
    }
    for (const [name, entry] of wanted) {
      const source = path.join(from, name)
      const target = path.join(to, name)
      if (entry.isDirectory()) {
        if (!present.has(name)) createFolder(target, owner)
        walk(source, target)
      } else if (!present.has(name)) {
        copyFileSync(source, target)
        chownSync(target, owner.uid, owner.gid)
        utimesSync(target, UNTOUCHED, UNTOUCHED)
      }
    }
  }
  walk(template, data)
}

/** Creates a template from a data folder. Files that are still equal to those of the template `base` become links to them, which take no space. */
export function save(data: string, to: string, base: string | undefined): void {
  mkdirSync(to, { recursive: true })
  for (const entry of readdirSync(data, { withFileTypes: true })) {
    const source = path.join(data, entry.name)
    const target = path.join(to, entry.name)
    const original = base && path.join(base, entry.name)
    if (entry.isDirectory()) save(source, target, original)
    else if (!original || !isUntouched(source) || !isLinked(original, target)) copyFileSync(source, target)
  }
}

/** Creates a link. Returns false if the file system has none. */
function isLinked(file: string, link: string): boolean {
  try {
    linkSync(file, link)
    return true
  } catch {
    return false
  }
}

export function createFolder(folder: string, { uid, gid }: User): void {
  mkdirSync(folder, { mode: 0o700 })
  chownSync(folder, uid, gid)
}
