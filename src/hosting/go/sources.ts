/** Finds the files on which the build of a Go program depends, and notices when they change. */
import { readdirSync, statSync } from 'node:fs'
import path from 'node:path'

/** The fields of `go list` that are used. */
export interface Package {
  readonly Dir?: string
  readonly ImportPath: string
  readonly Name?: string
  readonly Root?: string
  readonly Standard?: boolean
  /** Whether Go has to compile it. */
  readonly Stale?: boolean
  readonly Error?: { readonly Err: string }
  readonly Module?: { readonly Main?: boolean; readonly Replace?: { readonly Version?: string } } & Partial<
    Readonly<Record<'GoMod' | 'Dir' | 'Path' | 'Version', string>>
  >
  readonly Imports?: readonly string[]
  readonly GoFiles?: readonly string[]
  readonly TestGoFiles?: readonly string[]
  readonly XTestGoFiles?: readonly string[]
  readonly IgnoredGoFiles?: readonly string[]
  readonly SFiles?: readonly string[]
  readonly HFiles?: readonly string[]
  readonly IgnoredOtherFiles?: readonly string[]
  readonly EmbedFiles?: readonly string[]
}

const FILE_LISTS = [
  'GoFiles',
  'IgnoredGoFiles',
  'SFiles',
  'HFiles',
  'IgnoredOtherFiles',
  'EmbedFiles',
] as const
export const PACKAGE_FIELDS = [
  'Dir',
  'ImportPath',
  'Name',
  'Root',
  'Standard',
  'Error',
  'Module',
  'Imports',
  ...FILE_LISTS,
] as const

/** The results of `stampOf` by path. */
export type Stamps = Readonly<Record<string, string>>

/** As the last part of a path, it stands for the names of the source files in a folder. Other files, such as failures, may come and go there. */
const SOURCES = '*.go'
/** Stands for the names of its test files in the same way. */
export const TEST_SOURCES = '*_test.go'
const PATTERNS = new Map([
  [SOURCES, /^[^._].*(?<!_test)\.(go|s|pgo)$/],
  [TEST_SOURCES, /^[^._].*_test\.go$/],
])

/** Returns a text that changes whenever a file or the list of files in a folder does. It is empty if the file does not exist. */
export function stampOf(file: string): string {
  try {
    const pattern = PATTERNS.get(path.basename(file))
    if (pattern !== undefined)
      return readdirSync(path.dirname(file))
        .filter((name) => pattern.test(name))
        .join('/')
    const found = statSync(file, { throwIfNoEntry: false })
    return found === undefined ? '' : `${found.size} ${found.mtimeMs} ${found.ctimeMs}`
  } catch {
    return ''
  }
}

export const stampsOf = (files: readonly string[]): Stamps =>
  Object.fromEntries([...new Set(files)].map((file) => [file, stampOf(file)]))

export const isFresh = (stamps: Stamps): boolean =>
  Object.entries(stamps).every(([file, stamp]) => stampOf(file) === stamp)

/** Returns a folder and all folders above it. */
const upFrom = (folder: string): string[] =>
  path.dirname(folder) === folder ? [folder] : [folder, ...upFrom(path.dirname(folder))]

/** Returns the folder of the module that contains a program, or else the program's own folder. */
export function projectOfGo(file: string): string {
  const folder = statSync(file).isDirectory() ? file : path.dirname(file)
  return upFrom(folder).find((one) => stampOf(path.join(one, 'go.mod')) !== '') ?? folder
}

/** Returns a folder and all folders below it. */
const downFrom = (folder: string): string[] => [
  folder,
  ...readdirSync(folder, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? downFrom(path.join(folder, entry.name)) : [],
  ),
]

function filesOf(one: Package): string[] {
  const { Dir, Module, EmbedFiles = [] } = one
  if (Dir === undefined) return []
  const names = [SOURCES, 'default.pgo', ...FILE_LISTS.flatMap((list) => one[list] ?? [])]
  // A new file in one of these folders may match a pattern of `go:embed`.
  const tops = new Set(EmbedFiles.flatMap((name) => (name.includes('/') ? [name.split('/')[0]] : [])))
  return [
    ...names.map((name) => path.join(Dir, name)),
    ...(EmbedFiles.length > 0 ? [Dir] : []),
    ...[...tops].flatMap((name) => downFrom(path.join(Dir, name))),
    ...(Module?.GoMod === undefined ? [] : [Module.GoMod]),
  ]
}

type Places = Readonly<Record<'GOMOD' | 'GOMODCACHE' | 'GOPATH' | 'GOWORK', string>>

/**
 * Returns the files that decide what Go builds, including some whose absence does.
 *
 * @param packages - the packages of the program outside the standard library
 */
export function inputsOf(folder: string, packages: readonly Package[], places: Places): string[] {
  const { GOMOD, GOMODCACHE, GOPATH, GOWORK } = places
  const work = path.isAbsolute(GOWORK) ? [GOWORK, path.join(GOWORK, '../vendor/modules.txt')] : []
  const above = upFrom(folder)
  const ofModules = above.flatMap((one) =>
    ['go.mod', 'go.sum', 'go.work', 'vendor/modules.txt'].map((name) => path.join(one, name)),
  )
  // Without modules, Go takes the first copy of a package that it finds.
  const roots = [
    ...above.map((one) => path.join(one, 'vendor')),
    ...GOPATH.split(path.delimiter).map((one) => path.join(one, 'src')),
  ]
  const copies =
    GOMOD === ''
      ? packages.flatMap(({ ImportPath }) => roots.map((root) => firstMissing(root, ImportPath)))
      : []
  const changeable = packages.filter(
    ({ Dir }) => GOMODCACHE === '' || !Dir?.startsWith(GOMODCACHE + path.sep),
  )
  return [path.join(folder, SOURCES), ...work, ...ofModules, ...copies, ...changeable.flatMap(filesOf)]
}

/** Returns the outermost folder that has to be created before a package exists in this root, or else the sources of the package. */
function firstMissing(root: string, importPath: string): string {
  const folder = path.join(root, importPath)
  return upFrom(folder).findLast((one) => stampOf(one) === '') ?? path.join(folder, SOURCES)
}
