/** Builds a Go package with the user's own `go`. */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { devNull, tmpdir } from 'node:os'
import path from 'node:path'
import { InputError } from '../../../engine/input/index.js'
import { type Edit, OVERLAY, TESTED } from './internals.js'
import { assertTested } from './module.js'

/** The longest time for one command, ms. */
const PATIENCE = 600_000
/** The most lines of a compiler's output in an error. */
const MOST_LINES = 30
const TARGET = { GOOS: 'wasip1', GOARCH: 'wasm', CGO_ENABLED: '0' }

/** The result of a build. */
export interface Build {
  readonly bytes: Buffer
  /** The import paths of the user's packages. */
  readonly ownPackages: readonly string[]
  /** The files and folders on which the result depends, with their stamps before the build. */
  readonly stamps: Readonly<Record<string, string>>
}

/** Returns a text that changes whenever a file or the list of files in a folder does. */
export function stampOf(file: string): string {
  try {
    const found = statSync(file, { throwIfNoEntry: false })
    return found === undefined ? '' : `${found.size} ${found.mtimeMs} ${found.ctimeMs}`
  } catch {
    return ''
  }
}

/** The command `go` in the folder of a package. */
class Go {
  command = process.env.SEEDBED_GO || 'go'
  env: NodeJS.ProcessEnv = { ...process.env, ...TARGET }

  constructor(
    readonly field: string,
    readonly folder: string,
  ) {
    if (this.command.includes(path.sep)) this.command = path.resolve(this.command)
  }

  /** Returns the output of a subcommand. */
  run(args: readonly string[], env: NodeJS.ProcessEnv = {}): string {
    const { field, folder, command } = this
    const { error, status, stdout, stderr } = spawnSync(command, args, {
      cwd: folder,
      env: { ...this.env, PWD: folder, ...env },
      encoding: 'utf8',
      timeout: PATIENCE,
      maxBuffer: 2 ** 28,
    })
    if (error !== undefined && 'code' in error && error.code === 'ENOENT')
      throw new InputError(
        field,
        `${folder} is a Go package, but the command ${command} was not found. Install Go ${TESTED.at(-1)} and add it to PATH, or set SEEDBED_GO to its path`,
      )
    if (status === 0) return stdout
    const lines = (error?.message ?? stderr).trim().split('\n').slice(0, MOST_LINES)
    throw new InputError(field, `Go cannot build ${folder} for GOOS=wasip1 GOARCH=wasm:\n${lines.join('\n')}`)
  }
}

/** The fields of `go list` that are used here. */
interface Package {
  readonly Dir?: string
  readonly ImportPath: string
  readonly Name?: string
  readonly Root?: string
  readonly Standard?: boolean
  readonly Module?: { readonly Main?: boolean; readonly GoMod?: string }
  readonly GoFiles?: readonly string[]
  readonly IgnoredGoFiles?: readonly string[]
  readonly SFiles?: readonly string[]
  readonly EmbedFiles?: readonly string[]
}

const FIELDS = 'Dir,ImportPath,Name,Root,Standard,Module,GoFiles,IgnoredGoFiles,SFiles,EmbedFiles'

/** Returns the packages of a program outside the standard library. The last one is the program's own. */
function packagesOf(go: Go, target: readonly string[]): Package[] {
  const text = go.run(['list', '-e', '-deps', `-json=${FIELDS}`, ...target])
  return (JSON.parse(`[${text.replaceAll('\n}\n{', '},{')}]`) as Package[]).filter(
    (one) => one.Standard !== true,
  )
}

/** Returns a folder and all folders above it. */
const upFrom = (folder: string): string[] =>
  path.dirname(folder) === folder ? [folder] : [folder, ...upFrom(path.dirname(folder))]

function sourcesOf({
  Dir,
  Module,
  GoFiles = [],
  IgnoredGoFiles = [],
  SFiles = [],
  EmbedFiles = [],
}: Package): string[] {
  if (Dir === undefined) return []
  const files = [...GoFiles, ...IgnoredGoFiles, ...SFiles, ...EmbedFiles].map((name) => path.join(Dir, name))
  const folders = files.flatMap((file) => upFrom(path.dirname(file)).filter((one) => one.startsWith(Dir)))
  return [Dir, ...files, ...folders, ...(Module?.GoMod === undefined ? [] : [Module.GoMod])]
}

/** Returns a sentence about the first file that was left out because it needs cgo, or an empty text. */
function aboutCgo(packages: readonly Package[]): string {
  const ignored = packages.flatMap(({ Dir = '', IgnoredGoFiles = [] }) =>
    IgnoredGoFiles.map((name) => path.join(Dir, name)),
  )
  const file = ignored.find((one) => /^\s*(import\s+)?"C"\s*$/m.test(readFileSync(one, 'utf8')))
  return file === undefined
    ? ''
    : `\n${file} needs cgo, which seedbed cannot run: use a package in pure Go instead`
}

/** Returns the text of a file of Go after its edits, or undefined if the file or one of the places no longer exists. */
export function edited(file: string, edits: readonly Edit[]): string | undefined {
  if (stampOf(file) === '') return undefined
  let text = readFileSync(file, 'utf8')
  for (const [found, by] of edits) {
    if (text.search(found) === -1) return undefined
    text = text.replace(found, by)
  }
  return text
}

/** Writes the files of the overlay into a folder, and returns the file for the option `-overlay`. */
function writeOverlay(field: string, root: string, into: string): string {
  const replaced = Object.entries(OVERLAY).map(([name, change], i) => {
    const original = path.join(root, 'src', name)
    if (change === null) return [original, '']
    const text = typeof change === 'string' ? change : edited(original, change)
    if (text === undefined)
      throw new InputError(
        field,
        `seedbed cannot adapt ${original} of this version of Go; use Go ${TESTED.join(' or ')}`,
      )
    writeFileSync(path.join(into, `${i}.go`), text)
    return [original, path.join(into, `${i}.go`)]
  })
  const file = path.join(into, 'overlay.json')
  writeFileSync(file, JSON.stringify({ Replace: Object.fromEntries(replaced) as object }))
  return file
}

type Settings = Readonly<Record<'GOVERSION' | 'GOROOT' | 'GOMOD' | 'GOMODCACHE' | 'GOENV' | 'GOWORK', string>>

/** Returns the folder of the standard library. Go refuses overlays in its module cache, so a toolchain that it has downloaded is used through a link. */
function rootFor(go: Go, { GOROOT, GOMODCACHE }: Settings, scratch: string): string {
  if (GOMODCACHE === '' || !GOROOT.startsWith(GOMODCACHE + path.sep)) return GOROOT
  const link = path.join(scratch, 'goroot')
  symlinkSync(GOROOT, link, 'junction')
  go.command = path.join(GOROOT, 'bin', 'go')
  go.env = { ...go.env, GOROOT: link, GOTOOLCHAIN: 'local' }
  return link
}

/** Returns the files apart from sources that decide what Go builds. Most of them do not exist. */
function settingFiles({ command, folder }: Go, { GOROOT, GOENV, GOWORK }: Settings): string[] {
  const commands = path.isAbsolute(command)
    ? [command]
    : (process.env.PATH ?? '').split(path.delimiter).map((one) => path.resolve(one, command))
  const ofModules = upFrom(folder).flatMap((one) =>
    ['go.mod', 'go.sum', 'go.work', 'vendor/modules.txt'].map((name) => path.join(one, name)),
  )
  return [...commands, path.join(GOROOT, 'VERSION'), GOENV, GOWORK, ...ofModules].filter((one) =>
    path.isAbsolute(one),
  )
}

/**
 * Builds the package in a folder.
 *
 * @throws InputError when Go is missing or untested, or cannot build a program from the package
 */
export function build(field: string, folder: string): Build {
  const go = new Go(field, folder)
  const names = ['GOVERSION', 'GOROOT', 'GOMOD', 'GOMODCACHE', 'GOENV', 'GOWORK']
  const settings = JSON.parse(go.run(['env', '-json', ...names])) as Settings
  assertTested(field, settings.GOVERSION, `the command ${go.command} is`)
  const files = readdirSync(folder).filter((name) => /^[^._].*(?<!_test)\.go$/.test(name))
  if (files.length === 0)
    throw new InputError(
      field,
      `${folder} has no Go files; expected the folder of a package main, such as ./cmd/server`,
    )
  // Outside a module, Go builds only lists of files.
  const target = settings.GOMOD === devNull ? files.map((name) => `./${name}`) : ['.']
  const packages = packagesOf(go, target)
  const main = packages.at(-1)
  if (main?.Name !== undefined && main.Name !== 'main')
    throw new InputError(
      field,
      `${folder} is the package ${main.Name}; expected a package main, such as ./cmd/server`,
    )
  const changeable = packages.filter(({ Dir }) => Dir?.startsWith(settings.GOMODCACHE + path.sep) !== true)
  const used = [...settingFiles(go, settings), ...changeable.flatMap(sourcesOf)]
  const stamps = Object.fromEntries([...new Set(used)].map((file) => [file, stampOf(file)]))
  const own = packages.filter(
    ({ Module, Root, ImportPath }) =>
      Module?.Main ?? (!Module && Root === main?.Root && !ImportPath.includes('vendor/')),
  )
  const scratch = mkdtempSync(path.join(tmpdir(), 'seedbed-go-'))
  try {
    const overlay = writeOverlay(field, rootFor(go, settings, scratch), scratch)
    const out = path.join(scratch, 'main.wasm')
    go.run(['build', '-trimpath', '-buildvcs=false', '-overlay', overlay, '-o', out, ...target])
    return { bytes: readFileSync(out), ownPackages: own.map(({ ImportPath }) => ImportPath), stamps }
  } catch (error) {
    if (error instanceof InputError) error.message += aboutCgo(packages)
    throw error
  } finally {
    rmSync(scratch, { recursive: true, force: true })
  }
}
