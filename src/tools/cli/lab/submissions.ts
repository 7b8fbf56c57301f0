/** Finds the students in a folder of submissions, and the file to grade for each. */
import { basename, dirname, join, relative, resolve, sep } from 'node:path'
import type { Lab } from 'seedbed/lab'
import { InputError } from '../../../engine/input/index.js'
import { statOf } from '../../files/write-whole.js'
import { listArchive } from './archives.js'
import { SolutionLoadError } from './judging.js'
import { parseSubmissionName } from './platform-names.js'
import {
  rankSolutionFiles,
  parseCopyNumber,
  listUploads,
  isFolder,
  isListed,
  isProjectFolder,
  isSource,
  listFolder,
  stripExtension,
} from './solution-file.js'
import type { Candidate, Upload } from './solution-file.js'

const ARCHIVE_EXTENSION = /(\.tar)?\.(zip|7z|rar|tar|t?gz|bz2|xz)$/i

const isArchive = (name: string): boolean => ARCHIVE_EXTENSION.test(name)

/** Returns the name of a file without the extension of an archive or a source file. */
const stemOf = (name: string): string => stripExtension(name.replace(ARCHIVE_EXTENSION, ''))

/** @throws InputError if the path is an archive */
function rejectArchive(field: string, path: string): void {
  if (isArchive(path) && statOf(path)?.isFile() === true)
    throw new InputError(field, `${path} is an archive. Unpack it, and give the folder`)
}

/** The files of one student. */
export interface Submission {
  /** The name of the student's file or folder. */
  readonly student: string
  /** The file to grade; undefined if there is none. */
  readonly file: string | undefined
  /** The other files that could be the solution. */
  readonly passedOver: readonly string[]
  /** An archive that must be unpacked before the student can get a grade. */
  readonly archive?: string | undefined
  /** A folder of the submission that seems to hold the solutions of several students. */
  readonly classFolder?: string | undefined
  /** For a file beside those of other students: the paths of the student's own files, by their uploaded names. */
  readonly siblings?: Readonly<Record<string, string>> | undefined
}

/** A student's file, with the name of the top-level entry of the submissions folder that contains it. */
type StudentUpload = Upload & { readonly entry: string; readonly isLoose: boolean }

/**
 * Returns the file on which a student works.
 *
 * @param given - a file or a folder. Default: the file in this folder, or in the one that `lab init` creates
 * @throws Unloadable when a folder has no such file
 */
export function findSolutionFile(given: string | undefined, lab: Lab): string {
  const { name, file } = lab
  if (given === undefined) return [file, join(name, file)].find((path) => statOf(path)?.isFile()) ?? file
  rejectArchive('', given)
  if (!isFolder(given)) return given
  if (statOf(join(given, file))?.isFile() === true) return join(given, file)
  const found = rankSolutionFiles(listUploads(given), lab).at(0)
  if (found === undefined) throw new SolutionLoadError(`there is no file ${file} in ${given}`)
  return found.path
}

/** Finds the submission on a platform that grades one student at a time. The file may have a name such as `raft (1).ts`. */
export function findSingleSubmission(path: string, lab: Lab): Submission {
  const isRenamed = statOf(path) === undefined && basename(path) === lab.file && isFolder(dirname(path))
  const uploads = isRenamed ? listUploads(dirname(path)) : []
  const copies = uploads.filter(({ name }) => parseCopyNumber(name, lab.file) !== undefined)
  const archive = copies.length === 0 ? uploads.find(({ name }) => isArchive(name))?.path : undefined
  const [file = path, ...passedOver] = rankSolutionFiles(copies, lab).map((one) => one.path)
  return { student: stripExtension(basename(path)), file, passedOver, archive }
}

/** Returns the entries of a folder. A folder with the downloads of several students, such as an unpacked archive, is replaced by its entries. */
function listSubmissionEntries(folder: string, out: string): string[] {
  return listFolder(folder).flatMap((name) => {
    const path = join(folder, name)
    if (relative(path, out) === '') return []
    if (!isFolder(path) || parseSubmissionName(name)) return [path]
    const owners = new Set(listFolder(path).flatMap((one) => parseSubmissionName(one)?.owner ?? []))
    return owners.size > 1 ? listSubmissionEntries(path, out) : [path]
  })
}

function listStudentUploads(path: string): StudentUpload[] {
  const entry = basename(path)
  const { attempt = 0, upload = 0, file = entry } = parseSubmissionName(entry) ?? {}
  if (!isFolder(path)) return [{ path, name: file, depth: 0, attempt, upload, entry, isLoose: true }]
  return listUploads(path).map((one) => {
    const { file: name = one.name, ...inner } = parseSubmissionName(one.name) ?? {}
    return { attempt, upload, ...inner, ...one, name, entry, isLoose: false }
  })
}

/**
 * Returns the innermost folder with all these files, if several of its entries could be students. A file or a folder with the name that
 * the lab gives it is no student.
 *
 * @param isOwn - returns whether another entry is no student
 */
function findClassFolder(
  files: readonly Upload[],
  lab: Lab,
  isOwn?: (name: string) => boolean,
): string | undefined {
  if (files.length < 2) return undefined
  let folder = dirname(files[0].path)
  const entriesOf = (): string[] => files.map(({ path }) => relative(folder, path).split(sep)[0])
  while (entriesOf().includes('..')) folder = dirname(folder)
  const students = entriesOf().filter(
    (name) => parseCopyNumber(name, lab.file) === undefined && !isOwn?.(name),
  )
  return new Set(students.map(stemOf)).size > 1 && !students.includes(lab.name) ? folder : undefined
}

/** Returns the candidates between which no rule of precedence decides. */
const listTied = (candidates: readonly Candidate[]): Candidate[] =>
  candidates.filter(({ rank }) => String(rank) === String(candidates[0].rank))

/** @param isAlone - whether the class has no other submission, as if this one were the top folder of an export */
function buildSubmission(entries: readonly string[], lab: Lab, isAlone: boolean): Submission {
  const files = entries.flatMap(listStudentUploads)
  const candidates = rankSolutionFiles(files, lab)
  const rivals = isAlone ? [...candidates, ...files.filter(({ name }) => isArchive(name))] : []
  const chosen = candidates.at(0)
  const archive = files.find(({ name, attempt = 0 }) => isArchive(name) && attempt > (chosen?.attempt ?? -1))
  const loose = files.filter(({ isLoose, attempt }) => isLoose && attempt === chosen?.attempt)
  const entry = chosen?.entry ?? basename(entries[0])
  return {
    student: chosen?.isLoose ? stripExtension(entry) : entry.replace(ARCHIVE_EXTENSION, ''),
    file: chosen?.path,
    passedOver: candidates.slice(1).map(({ path }) => path),
    archive: archive?.path,
    classFolder: parseSubmissionName(entry)
      ? undefined
      : (findClassFolder(rivals, lab, isProjectFolder) ?? findClassFolder(listTied(candidates), lab)),
    siblings: chosen?.isLoose ? Object.fromEntries(loose.map(({ name, path }) => [name, path])) : undefined,
  }
}

/** Returns whether a folder or a source file with the name of an archive is beside it. */
const isUnpacked = (archive: string, paths: readonly string[]): boolean =>
  isFolder(archive.replace(ARCHIVE_EXTENSION, '')) ||
  paths.some((path) => isSource(path) && stemOf(path) === stemOf(archive))

/** Matches the names that course platforms give to the download of a class. */
const CLASS_ARCHIVE = /submissions|gradebook|export/i

/** Returns whether the submissions beside an archive have come from it. Its name decides only if its files cannot be listed. */
function isArchiveOfClass(archive: string, paths: readonly string[], lab: Lab): boolean {
  const toId = (name: string): string => stemOf(name).normalize()
  const present = new Set(paths.filter((path) => path !== archive).map((path) => toId(basename(path))))
  const listed = listArchive(archive).map((path) =>
    path.split(/[/\\]/).filter((name) => name !== '' && name !== '.'),
  )
  if (listed.length === 0) {
    const name = stemOf(basename(archive))
    const isNamed = CLASS_ARCHIVE.test(name) || name === basename(resolve(archive, '..'))
    return isNamed && paths.some((path) => isFolder(path) || isSource(path))
  }
  const files = listed.filter(
    (names) => names.every(isListed) && names.some((name) => isSource(name) || isArchive(name)),
  )
  const isStudent = (name: string): boolean =>
    parseCopyNumber(name, lab.file) === undefined && name !== lab.name && !isProjectFolder(name)
  // The archive may have one folder around the class.
  const levels = new Set(files.map(([top]) => top)).size === 1 ? [0, 1] : [0]
  return levels.some((level) => {
    const entries = files.map((names) => names.at(level) ?? '')
    return entries.every((name) => present.has(toId(name))) && entries.some(isStudent)
  })
}

/**
 * Returns the submissions in a folder, and the names of other files.
 *
 * @param out - the folder for grades, which is not a submission
 * @throws InputError when the folder has no submissions, or two of one student that no platform has named
 */
export function findSubmissions(
  folder: string,
  out: string,
  lab: Lab,
): { found: Submission[]; others: string[] } {
  rejectArchive('--grade', folder)
  if (!isFolder(folder)) throw new InputError('--grade', `there is no folder ${folder}`)
  const students = new Map<string, string[]>()
  const others: string[] = []
  const paths = listSubmissionEntries(folder, out)
  for (const path of paths) {
    const name = basename(path)
    const owner = parseSubmissionName(name)?.owner
    const key = owner ?? (isFolder(path) ? name : stemOf(name))
    const isPacked =
      owner === undefined &&
      isArchive(name) &&
      !isUnpacked(path, paths) &&
      !isArchiveOfClass(path, paths, lab)
    if (owner === undefined && !isFolder(path) && !isSource(name) && !isPacked)
      others.push(relative(folder, path))
    else if (owner === undefined && students.has(key))
      throw new InputError('--grade', `${folder} has two submissions of ${key}`)
    else students.set(key, [...(students.get(key) ?? []), path])
  }
  if (students.size > 0)
    return {
      found: [...students.values()].map((own) => buildSubmission(own, lab, students.size === 1)),
      others,
    }
  throw new InputError(
    '--grade',
    `${folder} has no submissions: neither files such as ann.ts, nor folders such as ann/`,
  )
}
