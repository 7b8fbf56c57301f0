import {
  accessSync,
  constants,
  mkdirSync,
  openSync,
  type Stats,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { dirname, relative, resolve, sep } from 'node:path'
import { followLinks } from '../system/follow-links.js'
import { replaceFile } from '../system/replace-file.js'
import { InputError } from '../../engine/input/index.js'
import { concealSecrets } from '../../runs/secrets/conceal.js'
import { FAILURES } from './reference.js'

/** Returns the stats of a path, or undefined if it does not exist or cannot be accessed. */
export function statOf(path: string): Stats | undefined {
  try {
    return statSync(path)
  } catch {
    return undefined
  }
}

/** Creates the missing folders of a file. The default folder for failure files ignores itself in git, because reports contain source code. */
function createFolderOf(path: string): void {
  mkdirSync(dirname(path), { recursive: true })
  // An ancestor of the working directory belongs to the user, even if it has the name of the default folder.
  const names = relative('', dirname(path)).split(sep)
  if (!names.includes(FAILURES)) return
  const file = resolve(names.slice(0, names.lastIndexOf(FAILURES) + 1).join(sep), '.gitignore')
  if (statOf(file) === undefined)
    writeFileSync(file, '# Created by seedbed. Empty this file to commit the folder.\n*\n')
}

/** Writes a text without secrets, as `writeVerbatim` does. Conceal JSON as data instead, because this may replace some of its numbers. */
export const writeWhole = (path: string, text: string): void => writeVerbatim(path, concealSecrets(text))

/**
 * Writes a file atomically: under a temporary name, which is then changed. Creates missing folders. Writes directly to devices such as
 * `/dev/stdout`. Use it for a text whose secrets are already concealed, such as a report, or replaced by references.
 */
export function writeVerbatim(path: string, text: string): void {
  if (isDevice(path)) return writeFileSync(path, text)
  createFolderOf(path)
  replaceFile(followLinks(path), text)
}

/**
 * Checks before the work begins that files can be written to a folder, without creating it.
 *
 * @throws InputError when this is not possible
 */
export function assertWritableFolder(path: string, option: string): void {
  let existing = resolve(path)
  // On Windows, even the root may be missing.
  while (statOf(existing) === undefined && existing !== dirname(existing)) existing = dirname(existing)
  if (!statOf(existing)?.isDirectory()) {
    throw new InputError(option, `nothing can be written to ${path}: ${existing} is not a folder`)
  }
  try {
    accessSync(existing, constants.W_OK | constants.X_OK)
  } catch {
    throw new InputError(option, `nothing can be written to ${path}: no permission to write in ${existing}`)
  }
}

/**
 * Checks before the work begins that a file can be written, without writing it.
 *
 * @throws InputError when this is not possible
 */
export function assertWritableFile(path: string, option: string): void {
  if (statOf(path)?.isDirectory()) {
    throw new InputError(option, `${path} is a folder; give the name of a file`)
  }
  if (isDevice(path)) return
  assertWritableFolder(dirname(path), option)
}

/** Returns whether a path is a terminal, a pipe or another device. */
export function isDevice(path: string): boolean {
  const stat = statOf(path)
  // In Node 20, `require` finds no packages while the result of the last `stat` call is a pipe, so make another call.
  statOf(dirname(path))
  return stat !== undefined && !stat.isFile() && !stat.isDirectory()
}

/**
 * Truncates a file and opens it for appending. Creates the file and missing folders.
 *
 * The file is truncated first, because Windows cannot truncate a file that is open for appending.
 */
export function openToAppend(path: string, length: number): number {
  createFolderOf(path)
  if (statOf(path) !== undefined) truncateSync(path, length)
  return openSync(path, 'a')
}
