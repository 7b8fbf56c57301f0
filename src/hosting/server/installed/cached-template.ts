import { createHash } from 'node:crypto'
import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { outsideHandlers } from '../../../engine/kernel/guard/index.js'
import { cacheFolder } from '../../../tools/system/own-package.js'
import { digestOf } from './folder-digest.js'

/** The beginning of the names of templates. */
const PREFIX = 'server-'

/** For how long a template is kept after its last use, ms. */
const KEPT_MS = 7 * 24 * 3600 * 1000

/**
 * Returns a folder with the files that a server begins with. It is built once, and kept in the project's cache folder until it has been unused for a week.
 * If one of its files has changed or is missing, it is built again. Processes that need it at the same time build one each, and never wait for each other.
 *
 * @param name - the beginning of the folder's name, such as `redis-7.0.15`
 * @param key - everything that the files depend on, as a JSON value
 * @param build - fills an empty folder, usually with `InstalledServer.saveTo`. If it throws, nothing is kept
 * @public
 */
export function cachedTemplate(name: string, key: unknown, build: (folder: string) => void): string {
  return outsideHandlers(() => {
    // Other users cannot read the files, so each has its own.
    const hash = createHash('sha256').update(JSON.stringify([key, process.getuid?.()]))
    const all = templatesFolder()
    const folder = path.join(all, `${PREFIX}${name}-${hash.digest('hex').slice(0, 16)}`)
    if (isIntact(folder)) return folder
    const own = mkdtempSync(`${folder}.`)
    try {
      build(own)
      writeFileSync(sealOf(folder, digestOf(own)), '')
      renameUnlessPresent(own, folder)
    } finally {
      rmSync(own, { recursive: true, force: true })
    }
    deleteOld(all)
    return folder
  })
}

/** Returns the name of the empty file which states that a builder has finished a template with this digest. */
const sealOf = (folder: string, digest: string): string => `${folder}.${digest}`

/** Returns whether a template is as it was built, and notes its use. A damaged one is removed. */
function isIntact(folder: string): boolean {
  const found = statSync(folder, { throwIfNoEntry: false, bigint: true })
  if (found === undefined) return false
  try {
    for (const file of [sealOf(folder, digestOf(folder)), folder]) utimesSync(file, new Date(), new Date())
    return true
  } catch {
    if (found.isDirectory()) discard(folder, `${folder}.damaged-${found.ino}`)
    else rmSync(folder, { force: true })
    return false
  }
}

/**
 * Moves a damaged template aside. Another process may have replaced it meanwhile, and the new one must stay. So the grave is named after the damaged folder and
 * is never empty: a second move to it fails.
 */
function discard(folder: string, grave: string): void {
  const MARK = 'damaged'
  try {
    // An empty folder can stay: the new template is renamed over it.
    if (readdirSync(folder).length === 0) return
    if (`${folder}.damaged-${statSync(folder, { bigint: true }).ino}` !== grave) return
    renameSync(folder, grave)
  } catch (error) {
    if (existsSync(grave) || !existsSync(folder)) return
    throw error
  }
  writeFileSync(path.join(grave, MARK), '')
  for (const name of readdirSync(grave))
    if (name !== MARK) rmSync(path.join(grave, name), { recursive: true, force: true })
}

function renameUnlessPresent(from: string, to: string): void {
  try {
    renameSync(from, to)
  } catch (error) {
    if (!existsSync(to)) throw error
  }
}

/** Returns the project's cache folder, or a folder of this user for temporary files if the cache folder is read-only. */
function templatesFolder(): string {
  const cache = cacheFolder()
  try {
    mkdirSync(cache, { recursive: true })
    accessSync(cache, constants.W_OK)
    return cache
  } catch {
    const own = path.join(tmpdir(), `seedbed-cache-${process.getuid!()}`)
    mkdirSync(own, { recursive: true, mode: 0o700 })
    if (statSync(own).uid !== process.getuid!()) throw new Error(`${own} belongs to another user`)
    return own
  }
}

/** Deletes templates that have not been used for a long time. */
function deleteOld(folder: string): void {
  for (const name of readdirSync(folder).filter((one) => one.startsWith(PREFIX))) {
    const template = path.join(folder, name)
    const used = statSync(template, { throwIfNoEntry: false })?.mtimeMs ?? Infinity
    if (used < Date.now() - KEPT_MS) rmSync(template, { recursive: true, force: true })
  }
}
