/** Finds the solution among the files of a student. */
import { readdirSync } from 'node:fs'
import { basename, dirname, join, parse, sep } from 'node:path'
import type { Lab } from 'seedbed/lab'
import { statOf } from '../../files/write-whole.js'
import { readSourceText } from './compile.js'

/** Matches a source file extension. Browsers and mail clients may append a copy number and `.txt`. */
const SOURCE_EXTENSION = /\.[cm]?[jt]s(?:(?: ?\(\d+\)|-\d+)?\.txt)?$/i

/** The number of levels of folders in which a solution may be. */
const MAX_FOLDER_DEPTH = 6

const BUILD_FOLDER = /^(build|dist|out|output|target|compiled)$/i
const SOURCE_FOLDER = /^(src|sources?|lib|tests?|old|backup)$/i

/** Returns whether a name is usual for a folder within one project. */
export const isProjectFolder = (name: string): boolean => BUILD_FOLDER.test(name) || SOURCE_FOLDER.test(name)

export const FILE_PRECEDENCE_TEXT =
  "the latest attempt, then the lab's file name, then the nearest folder, then the exact name or the highest number of a copy, then a file that is no build output"

export const isSource = (name: string): boolean => SOURCE_EXTENSION.test(name)

export const stripExtension = (name: string): string => name.replace(SOURCE_EXTENSION, '')

export const isFolder = (path: string): boolean => statOf(path)?.isDirectory() === true

/** Returns false for dotfiles, `node_modules` and `__MACOSX`. */
export const isListed = (name: string): boolean =>
  !name.startsWith('.') && name !== 'node_modules' && name !== '__MACOSX'

export const listFolder = (folder: string): string[] => readdirSync(folder).filter(isListed).sort()

/** A file of a student. */
export interface Upload {
  readonly path: string
  /** Its name without the part that a platform has added. */
  readonly name: string
  /** The number of folders between the student's folder and the file. */
  readonly depth: number
  /** As in `SubmissionName`. */
  readonly attempt?: number
  readonly upload?: number
}

/** Returns the files of a folder and of `levels` levels of folders below it. */
export function listUploads(folder: string, levels = MAX_FOLDER_DEPTH, depth = 0): Upload[] {
  return listFolder(folder).flatMap((name) => {
    const path = join(folder, name)
    if (!isFolder(path)) return [{ path, name, depth }]
    return depth < levels ? listUploads(path, levels, depth + 1) : []
  })
}

/** Returns the number of a copy such as `shop (2).ts`, 0 for the file itself, and undefined for another file. */
export function parseCopyNumber(name: string, file: string): number | undefined {
  const stem = parse(file).name.toLowerCase()
  if (!isSource(name) || !name.toLowerCase().startsWith(stem)) return undefined
  if (!/^(?:[ _(-]+\d+[)_]?)*$/.test(stripExtension(name).slice(stem.length))) return undefined
  return Math.max(0, ...(name.slice(stem.length).match(/\d+/g) ?? []).map(Number))
}

/** A file that may be the solution. A greater rank, compared element by element, has precedence. */
export type Candidate<U extends Upload = Upload> = U & { readonly rank?: readonly number[] }

/** Returns the files that may be the solution, in the order of `FILE_PRECEDENCE_TEXT`. The times of files do not count, because archives and copies change them. */
export function rankSolutionFiles<U extends Upload>(files: readonly U[], lab: Lab): Candidate<U>[] {
  const sources = files.filter(
    ({ name }) => isSource(name) && !/\.(d|test|spec|config)$/i.test(stripExtension(name)),
  )
  if (sources.length <= 1) return sources
  const exported = new RegExp(
    `\\bexport default\\b|\\bmodule\\.exports\\b|\\bexports?\\b.*\\b${lab.solution}\\b`,
  )
  const ranked = sources.flatMap((file) => {
    const { path, name, depth, attempt = 0, upload = 0 } = file
    const copy = parseCopyNumber(name, lab.file)
    const hasClass = statOf(path)?.isFile() === true && exported.test(readSourceText(path))
    const isNamed = copy !== undefined
    const isInPlace = depth === 0 ? 2 : basename(dirname(path)) === lab.name
    // A file with the expected name is a candidate even if the pattern finds no export in it.
    const rank = [
      attempt,
      isNamed,
      isInPlace,
      -depth,
      hasClass || copy === 0,
      upload,
      name === lab.file,
      copy ?? 0,
      !path
        .split(sep)
        .slice(-1 - depth, -1)
        .some((folder) => BUILD_FOLDER.test(folder)),
    ]
    return isNamed || hasClass ? [{ ...file, rank: rank.map(Number) }] : []
  })
  return ranked.sort((a, b) => b.rank.map((value, i) => value - a.rank[i]).find(Boolean) ?? 0)
}
