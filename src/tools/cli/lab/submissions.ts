import { readdirSync } from 'node:fs'
import { basename, dirname, join, parse, relative } from 'node:path'
import type { Lab } from 'seedbed/lab'
import { InputError } from '../../../engine/input/index.js'
import { statOf } from '../../files/write-whole.js'
import { Unloadable } from './judging.js'

export const isSource = (name: string): boolean => /\.[cm]?[jt]s$/i.test(name)

const isFolder = (path: string): boolean => statOf(path)?.isDirectory() === true

/** Lists a folder without what editors, archives and npm leave there. */
const namesIn = (folder: string): string[] =>
  readdirSync(folder)
    .filter((name) => !name.startsWith('.') && name !== 'node_modules' && name !== '__MACOSX')
    .sort()

/** Returns the source files of a folder and of `depth` levels of folders below it. */
export function sourcesIn(folder: string, depth: number): string[] {
  return namesIn(folder).flatMap((name) => {
    const path = join(folder, name)
    if (isFolder(path)) return depth > 0 ? sourcesIn(path, depth - 1) : []
    return isSource(name) ? [path] : []
  })
}

/**
 * Returns the file of a solution. In a folder, it may be in a subfolder, in JavaScript, or have capitals in its name.
 *
 * @param given - a file or a folder. Default: the file in this folder, or in the one that `lab init` creates
 * @throws Unloadable when a folder has no such file, or several
 */
export function solutionFile(given: string | undefined, { name, file }: Pick<Lab, 'name' | 'file'>): string {
  if (given === undefined) return [file, join(name, file)].find((path) => statOf(path)?.isFile()) ?? file
  if (!isFolder(given)) return given
  if (statOf(join(given, file))?.isFile() === true) return join(given, file)
  const stem = (path: string): string => parse(path).name.toLowerCase()
  const all = sourcesIn(given, 3).filter((path) => stem(path) === stem(file))
  const labFiles = all.filter((path) => basename(dirname(path)) === name)
  const found = labFiles.length > 0 ? labFiles : all
  if (found.length === 1) return found[0]
  const names = found.map((path) => relative(given, path)).join(', ')
  throw new Unloadable(
    found.length === 0 ? `there is no file ${file} in ${given}` : `${given} has several solutions: ${names}`,
  )
}

/** A file or folder of one student. */
export interface Submission {
  readonly student: string
  readonly path: string
  /** Whether it is a file beside those of other students. */
  readonly isAlone: boolean
}

/**
 * Returns the submissions in a folder, and the names of other files, such as archives.
 *
 * @param out - the folder for grades, which is no submission
 * @throws InputError when the folder has no submissions, or two of one student
 */
export function submissionsIn(folder: string, out: string): { found: Submission[]; others: string[] } {
  if (!isFolder(folder)) throw new InputError('--grade', `there is no folder ${folder}`)
  const found: Submission[] = []
  const others: string[] = []
  for (const name of namesIn(folder)) {
    const path = join(folder, name)
    const isAlone = !isFolder(path)
    const student = isAlone ? parse(name).name : name
    if (isAlone && !isSource(name)) others.push(name)
    else if (found.some((one) => one.student === student))
      throw new InputError('--grade', `${folder} has two submissions of ${student}`)
    else if (relative(path, out) !== '') found.push({ student, path, isAlone })
  }
  if (found.length > 0) return { found, others }
  throw new InputError(
    '--grade',
    `${folder} has no submissions: neither files such as ann.ts, nor folders such as ann/`,
  )
}
