import { InputError, unknownWord } from '../../../engine/input/index.js'
import type { Lab } from 'seedbed/lab'
import { readdirSync, readFileSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { builtFile } from '../../system/own-package.js'
import { statOf } from '../../files/write-whole.js'
import { exported, loadModule } from '../../load/module.js'

const BUILT_IN_LABS_FOLDER = resolve(builtFile(''), '..', 'labs')

const EXPECTED_LAB_EXPORT = {
  what: 'lab',
  made: 'a lab is made by lab({ … }) and exported, best as the default',
  is: (value: unknown): value is Lab =>
    Array.isArray((value as Partial<Lab> | null | undefined)?.stages) &&
    typeof (value as Lab).solution === 'string',
}

/** Returns the names of the labs in this package. */
export function listLabNames(): string[] {
  const isLab = (name: string): boolean => statOf(join(BUILT_IN_LABS_FOLDER, name, 'lab.ts')) !== undefined
  return readdirSync(BUILT_IN_LABS_FOLDER).filter(isLab).sort()
}

/** Returns the `lab.ts` of a lab: one of this package, or the folder or file of another one. @throws InputError */
export function resolveLabFile(reference: string, field = 'lab'): string {
  if (listLabNames().includes(reference)) return join(BUILT_IN_LABS_FOLDER, reference, 'lab.ts')
  const stat = statOf(reference)
  if (statOf(join(reference, 'lab.ts')) !== undefined) return join(reference, 'lab.ts')
  if (stat?.isFile() === true) return reference
  throw unknownWord(field, reference, listLabNames(), 'a lab, nor the path of one')
}

export async function loadLab(file: string): Promise<Lab> {
  return exported(EXPECTED_LAB_EXPORT, await loadModule(resolve(file), 'lab'), file, undefined, 'lab')
}

const GUIDE_FILE = 'GUIDE.md'

/** The paths of the built-in lab guide and course outline. */
export const [BUILT_IN_GUIDE, BUILT_IN_COURSE] = [
  join(BUILT_IN_LABS_FOLDER, GUIDE_FILE),
  join(BUILT_IN_LABS_FOLDER, 'course.md'),
]

/** Returns the files for students, by name: all in the folder of the lab except for the rubric and subfolders. Labs of this package share a guide. */
export function readStudentFiles(file: string): Map<string, Buffer | string> {
  const folder = dirname(file)
  const names = readdirSync(folder).filter(
    (name) => name !== basename(file) && statOf(join(folder, name))?.isFile(),
  )
  if (names.length === 0) throw new InputError('lab', `${folder} has no files for students`)
  const files = new Map<string, Buffer | string>(
    names.map((name) => [name, readFileSync(join(folder, name))]),
  )
  if (dirname(resolve(folder)) !== BUILT_IN_LABS_FOLDER) return files
  const task = String(files.get('README.md')).replaceAll(`../${GUIDE_FILE}`, GUIDE_FILE)
  return files.set('README.md', task).set(GUIDE_FILE, readFileSync(BUILT_IN_GUIDE))
}
