import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseDocument } from 'yaml'
import { decodeConfiguration, decodeSource } from '../../engine/input/decode-text.js'
import { InputError, isObject } from '../../engine/input/index.js'
import {
  fieldsOf,
  fromJson,
  lineAt,
  nameOf,
  SOURCE_FILE,
  statOf,
  textOf as documentText,
} from '../requests/index.js'
import { isAmong, type Listing, listOf } from './rules.js'

export { fieldsOf, lineAt, nameOf }

/** The size of the largest file that is read, in bytes. */
const LARGEST = 4_000_000

export const isFile = (path: string): boolean => statOf(path)?.isFile() === true
export const isFolder = (path: string): boolean => statOf(path)?.isDirectory() === true

/** Returns the sorted names in a folder; none if it cannot be read. */
export function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder).sort()
  } catch {
    return []
  }
}

/** Returns the first of these files that exists in a folder. */
export const firstFile = (folder: string, names: readonly string[]): string | undefined =>
  names.map((name) => join(folder, name)).find(isFile)

/** Returns the error for a line of a file. */
export const invalid = (file: string, line: number, cause: string): InputError =>
  new InputError(`${nameOf(file)}, line ${line}`, cause)

/**
 * Returns the text of a file of the project, with `\n` as its line break.
 *
 * @throws InputError when it is missing, too large or no text
 */
export function readText(file: string): string {
  if (isFile(file) && statOf(file)!.size > LARGEST)
    throw new InputError(nameOf(file), 'the file is larger than 4 MB')
  return documentText(file, decodeConfiguration)
}

/** Returns the strings in a list, or the one that stands in its place. */
export const stringsIn = (value: unknown): string[] => [value].flat().filter((one) => typeof one === 'string')

/** Returns the fields of an optional file in JSON or YAML; none if it is missing or invalid. */
export function settingsIn(file: string | undefined): Readonly<Record<string, unknown>> {
  try {
    const text = readText(file ?? '')
    return fieldsOf(/^\s*\{/.test(text) ? JSON.parse(text) : parseDocument(text, { merge: true }).toJS())
  } catch {
    return {}
  }
}

/** The parts of a package.json that tell how to run a package. */
export interface Package {
  readonly folder: string
  readonly name: string | undefined
  readonly main: string | undefined
  readonly scripts: ReadonlyMap<string, string>
  readonly dependencies: readonly string[]
  /** The names of `dependencies` and `devDependencies`. */
  readonly installed: readonly string[]
  readonly workspaces: readonly string[]
}

/**
 * Returns the package in a folder. Without a package.json, it is empty.
 *
 * @throws InputError when the file is invalid
 */
export function packageIn(folder: string): Package {
  const file = join(folder, 'package.json')
  const json = isFile(file) ? objectIn(file) : {}
  const scripts = Object.entries(fieldsOf(json.scripts)).filter(([, text]) => typeof text === 'string')
  const dependencies = Object.keys({ ...fieldsOf(json.dependencies), ...fieldsOf(json.optionalDependencies) })
  return {
    folder,
    name: stringsIn(json.name)[0],
    main: stringsIn(json.main)[0],
    scripts: new Map(scripts as [string, string][]),
    dependencies,
    installed: [...dependencies, ...Object.keys(fieldsOf(json.devDependencies))],
    workspaces: stringsIn(
      fieldsOf(json.workspaces).packages ??
        json.workspaces ??
        settingsIn(join(folder, 'pnpm-workspace.yaml')).packages,
    ),
  }
}

function objectIn(file: string): Readonly<Record<string, unknown>> {
  const json = fromJson(nameOf(file), readText(file))
  if (!isObject(json)) throw invalid(file, 1, 'expected an object')
  return json
}

/** Folders that are not read. */
export const SKIPPED: readonly Listing[] = [
  {
    name: 'folder-of-copies',
    reason: 'These folders hold builds, or the code of others.',
    list: '.* node_modules dist build out coverage public static vendor seedbed-failures',
  },
  {
    name: 'folder-of-tests',
    reason: 'Tests and examples have their own routes and variables.',
    list: 'test tests __* spec e2e fixtures example examples',
  },
]
/** The largest number of files that are listed for one folder. */
const MAX_FILES = 5000

/** Returns the files in a folder and below it, nearest first, without tests, builds and installed packages. */
function filesBelow(folder: string): string[] {
  const files: string[] = []
  for (let level = [folder], depth = 0; level.length > 0 && depth < 10 && files.length < MAX_FILES; depth++) {
    const paths = level.flatMap((one) =>
      namesIn(one).flatMap((name) => (isAmong(name, listOf(SKIPPED)) ? [] : [join(one, name)])),
    )
    files.push(...paths.filter(isFile))
    level = paths.filter(isFolder).slice(0, MAX_FILES)
  }
  return files.slice(0, MAX_FILES)
}

/** The files of a package, from which variables, addresses and routes are guessed. */
export interface Sources {
  readonly folder: string
  readonly files: readonly string[]
  /** The text of each JavaScript and TypeScript file. */
  readonly code: ReadonlyMap<string, string>
  /** The providers and engines in its Prisma schema. */
  readonly prisma: string
}

export function sourcesIn(folder: string): Sources {
  const files = filesBelow(folder)
  const isCode = (file: string): boolean => SOURCE_FILE.test(file) && statOf(file)!.size < 200_000
  const prisma = files
    .filter((file) => file.endsWith('.prisma'))
    .flatMap((file) => readText(file).match(/(provider|engineType|previewFeatures)\s*=.*/g) ?? [])
  return {
    folder,
    files,
    prisma: prisma.join(),
    code: new Map(files.filter(isCode).map((file) => [file, decodeSource(readFileSync(file))])),
  }
}

/** Returns all matches of a global pattern in the code of a package. */
export const matchesIn = ({ code }: Sources, pattern: RegExp): RegExpExecArray[] =>
  [...code.values()].flatMap((text) => [...text.matchAll(pattern)])
