/** Builds a Go package with the user's own `go`. */
import { spawnSync } from 'node:child_process'
import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import { devNull, tmpdir } from 'node:os'
import path from 'node:path'
import { InputError } from '../../engine/input/index.js'
import { type Edit, fileIn, overlay, TESTED, TESTED_RANGE } from './internals.js'
import { adviceOnLibrary, type Changes, outsideCache, Ports, type Target } from './libraries.js'
import { assertTested } from './module.js'
import { overlayWithProcesses } from './processes/overlay.js'
import { usesProcesses, withoutTransport } from './processes/packages.js'
import {
  inputsOf,
  type Package,
  PACKAGE_FIELDS,
  stampOf,
  type Stamps,
  stampsOf,
  TEST_SOURCES,
} from './sources.js'
import { packagesOfTests, testedFiles } from './tests/tested-files.js'

/** The longest time for one command, ms. */
const PATIENCE = 600_000
/** The most lines of a compiler's output in an error. */
const MAX_LINES = 30
/** A build that compiles more packages takes several seconds, and is announced. */
const FEW_PACKAGES = 15
const TARGET = { GOOS: 'wasip1', GOARCH: 'wasm', CGO_ENABLED: '0' }

/** The settings of Go that decide what it builds. */
const SETTINGS = [
  ...['GOVERSION', 'GOROOT', 'GOFLAGS', 'GOEXPERIMENT', 'GOFIPS140'],
  ...['GO111MODULE', 'GOPATH', 'GOMOD', 'GOMODCACHE', 'GOWORK'],
] as const

export type Settings = Readonly<Record<(typeof SETTINGS)[number], string>>

/** The result of a build. */
export interface Build {
  readonly bytes: Buffer
  /** The import paths of the user's packages. */
  readonly ownPackages: readonly string[]
  /** For tests: the files with the code that they test, as tracebacks name them. */
  readonly tested?: readonly string[]
  readonly hasProcesses?: boolean
  /** The files and folders on which the result depends, as they were before the build. */
  readonly stamps: Stamps
}

/** Asks for the tests of a package instead of its program. */
export interface OfTests {
  /** Whether packages of the product have delays even if a tester imports them. */
  readonly shared?: boolean
  /** Build tags, separated by commas. */
  readonly tags: string
  /** Whether tests that use processes or Unix sockets get them. */
  readonly processes?: boolean
  /** Asks for the program of the package after all, as a process that tests start. */
  readonly isChild?: boolean
}

/** The command `go` in the folder of a package. */
export class Go {
  readonly settings: Settings
  private command = process.env.SEEDBED_GO || 'go'
  private env: NodeJS.ProcessEnv = { ...process.env }
  private hasProcesses = false

  /** @throws InputError when Go is missing or untested, or the module needs another version */
  constructor(
    private readonly field: string,
    private readonly folder: string,
    private readonly tests?: OfTests,
  ) {
    if (this.command.includes(path.sep)) this.command = path.resolve(this.command)
    // Versions before 1.21 do not know the target, and those before 1.16 have no GOVERSION.
    this.settings = this.parsed(this.run(['env', '-json', ...SETTINGS])) as Settings
    assertTested(
      field,
      this.settings.GOVERSION || 'older than go1.16',
      `for ${folder}, the command ${this.command} is`,
      `Install one of these versions and set SEEDBED_GO to the path of its go, or let Go download one with GOTOOLCHAIN=go${TESTED.at(-1)}.0`,
    )
    Object.assign(this.env, TARGET)
    // Libraries are listed once more during a build, with the same tags.
    if (tests?.tags) this.env.GOFLAGS = `${this.settings.GOFLAGS} -tags=${tests.tags}`
  }

  /** Returns the packages that patterns such as `./...` name. */
  packagesOf(patterns: readonly string[]): Package[] {
    return this.list(
      ['--', ...patterns],
      ['Dir', 'Name', 'ImportPath', 'Error', 'TestGoFiles', 'XTestGoFiles'],
    )
  }

  /**
   * Builds the program or the tests.
   *
   * @param file - the name of the file that the user has given, if any
   * @throws InputError when Go cannot build a program from the package
   */
  build(file: string | undefined): Build {
    const scratch = mkdtempSync(path.join(tmpdir(), 'seedbed-go-'))
    let packages: Package[] = []
    let own: Package[] = []
    try {
      this.hasProcesses = this.needsProcesses()
      const flags = ['-trimpath', '-buildvcs=false', '-overlay', this.writeOverlay(scratch)]
      const { folder } = this
      const tests = this.tests?.isChild ? undefined : this.tests
      const target = tests ? ['.'] : this.targetFor(file)
      const all = this.list(['-deps', `-test=${!!tests}`, ...flags, ...target], [...PACKAGE_FIELDS, 'Stale'])
      packages = (tests ? packagesOfTests(all) : all).filter(({ Standard }) => Standard !== true)
      const main = packages.at(-1)
      if (!tests && main?.Name !== undefined && main.Name !== 'main')
        this.refuseFolder(`is the package ${main.Name}`)
      const more = tests ? [path.join(folder, TEST_SOURCES)] : []
      const stamps = stampsOf([...inputsOf(folder, packages, this.settings), ...more])
      if (all.every((one) => one.Error === undefined)) this.announce(all.filter(({ Stale }) => Stale).length)
      own = packages.filter(
        ({ Module, Root, ImportPath }) =>
          Module?.Main ?? (!Module && Root === main?.Root && !ImportPath.includes('vendor/')),
      )
      // A module that go.mod replaces by a folder is usually another part of the same project.
      const local = packages.filter(({ Module }) => Module?.Replace && Module.Replace.Version === undefined)
      const ownPackages = [...own, ...local].map(({ ImportPath }) => ImportPath)
      const out = path.join(scratch, 'main.wasm')
      const command = tests ? ['test', '-c', '-vet=off'] : ['build']
      const ofPorts = this.compile([...command, ...flags, '-o', out, ...target], packages, scratch)
      const tested = this.factsForTests([...own, ...local])
      return { bytes: readFileSync(out), ownPackages, stamps: { ...ofPorts, ...stamps }, ...tested }
    } catch (error) {
      if (error instanceof InputError) error.message += adviceFor(error.message, packages, own)
      throw error
    } finally {
      rmSync(scratch, { recursive: true, force: true })
    }
  }

  private factsForTests(own: readonly Package[]): Pick<Build, 'tested' | 'hasProcesses'> {
    const { tests, folder, hasProcesses } = this
    if (tests === undefined) return {}
    const tested = testedFiles(folder, own, tests.shared)
    return { tested: hasProcesses ? withoutTransport(tested, folder, own) : tested, hasProcesses }
  }

  private needsProcesses(): boolean {
    const { processes = false, isChild = false } = this.tests ?? {}
    if (!processes || isChild) return processes
    return packagesOfTests(this.list(['-deps', '-test', '.'], PACKAGE_FIELDS)).some(
      (one) => one.Module?.Main === true && usesProcesses(one),
    )
  }

  /** Runs the build. Libraries that do not compile are tried with other files. Returns the stamps of the packages that only those import. */
  private compile(args: readonly string[], packages: readonly Package[], scratch: string): Stamps {
    const { GOMOD, GOMODCACHE, GOWORK } = this.settings
    const manifest = path.isAbsolute(GOWORK) ? GOWORK : GOMOD
    const ports = new Ports(packages, (names, target) => this.list(names, PACKAGE_FIELDS, target))
    for (let stamps: Stamps = {}; ;) {
      try {
        this.run(args)
        return stamps
      } catch (error) {
        if (!(error instanceof InputError)) throw error
        this.writeOverlay(scratch, outsideCache(ports.after(error), ports.packages, GOMODCACHE, manifest))
        stamps = stampsOf(inputsOf(this.folder, ports.packages.slice(packages.length), this.settings))
      }
    }
  }

  /** Returns the output of a subcommand. */
  private run(args: readonly string[], target?: Target): string {
    const { field, folder, command } = this
    const { error, status, signal, stdout, stderr } = spawnSync(command, args, {
      cwd: folder,
      env: { ...this.env, ...target, PWD: folder },
      encoding: 'utf8',
      timeout: PATIENCE,
      maxBuffer: 2 ** 28,
    })
    if (status === 0) return stdout
    if (error !== undefined && 'code' in error && error.code === 'ENOENT')
      throw new InputError(
        field,
        `${folder} is a Go package, but the command ${command} was not found. Install ${TESTED_RANGE} and add it to PATH, or set SEEDBED_GO to its path`,
      )
    const output = error?.message ?? (stderr.trim() || `${command} has ended with ${signal ?? status}`)
    // Go appends the name of the test program to the packages that it builds for tests.
    const lines = output
      .replace(/ \[\S+\.test\]/g, '')
      .split('\n')
      .slice(0, MAX_LINES)
    const advice = /requires go >=|toolchain not available|download go1/.test(output)
      ? `\nThe module asks for another version of Go. Install it and set SEEDBED_GO to its path, or change the lines "go" and "toolchain" of go.mod. seedbed is tested with ${TESTED_RANGE}`
      : ''
    throw new InputError(
      field,
      `Go cannot build ${folder} for GOOS=wasip1 GOARCH=wasm\noutput of go:\n${lines.join('\n')}${advice}`,
    )
  }

  private parsed(output: string): unknown {
    try {
      return JSON.parse(output)
    } catch {
      throw new InputError(this.field, `the command ${this.command} does not answer like Go`)
    }
  }

  private list(args: readonly string[], fields: readonly (keyof Package)[], target?: Target): Package[] {
    const text = this.run(['list', '-e', `-json=${fields.join(',')}`, ...args], target)
    return this.parsed(`[${text.replaceAll('\n}\n{', '},{')}]`) as Package[]
  }

  /** Returns the package or the files to build. Of several programs in one folder, the given file selects one. */
  private targetFor(file: string | undefined): string[] {
    const names = readdirSync(this.folder).filter((name) => /^[^._].*(?<!_test)\.go$/.test(name))
    if (names.length === 0) this.refuseFolder('has no Go files')
    const hasMain = (name: string): boolean =>
      /^func main\(/m.test(readFileSync(path.join(this.folder, name), 'utf8'))
    const listed = (files: string[]): string[] => files.sort().map((name) => `./${name}`)
    const inModule = this.settings.GOMOD !== devNull
    if (file !== undefined && hasMain(file) && names.some((name) => name !== file && hasMain(name))) {
      const built = inModule ? (this.list(['.'], ['GoFiles'])[0].GoFiles ?? []) : names
      if (built.filter(hasMain).join() !== file)
        return listed([file, ...built.filter((name) => !hasMain(name))])
    }
    // Outside a module, Go builds only lists of files.
    if (!inModule) return listed(names)
    const files = this.settings.GOMOD === '' ? this.filesOutsideGopath() : undefined
    return files === undefined ? ['.'] : listed([...files])
  }

  /** Returns the files of a package outside of GOPATH. Go would name it after its absolute path, so each checkout would have other runs. */
  private filesOutsideGopath(): readonly string[] | undefined {
    const [{ ImportPath, GoFiles, SFiles }] = this.list(['.'], ['ImportPath', 'GoFiles', 'SFiles'])
    // A list of files cannot contain assembly.
    return ImportPath.startsWith('_/') && SFiles === undefined ? GoFiles : undefined
  }

  /** Throws the error for a folder that is no program. It names the programs below the folder. */
  private refuseFolder(problem: string): never {
    const below = this.settings.GOMOD === devNull ? [] : this.list(['./...'], ['Dir', 'Name'])
    const found = below.flatMap(({ Dir, Name }) => (Name === 'main' ? [Dir!] : []))
    const example = found.length === 0 ? '' : `, such as ${found.slice(0, 5).join(' or ')}`
    throw new InputError(this.field, `${this.folder} ${problem}; expected a package main${example}`)
  }

  private announce(packages: number): void {
    if (packages <= FEW_PACKAGES) return
    try {
      // The streams of a thread would show the text only after the build.
      writeSync(
        2,
        `seedbed: Go compiles ${packages} packages for ${this.folder}; only the first build takes so long\n`,
      )
    } catch {
      // Nobody reads the text.
    }
  }

  /** Returns the folder of Go. Go refuses overlays in its module cache, so a toolchain that it has downloaded is used through a link. */
  private rootFor(scratch: string): string {
    const { GOROOT, GOMODCACHE } = this.settings
    if (GOMODCACHE === '' || !GOROOT.startsWith(GOMODCACHE + path.sep)) return GOROOT
    const link = path.join(scratch, 'goroot')
    if (stampOf(link) === '') symlinkSync(GOROOT, link, 'junction')
    this.command = path.join(GOROOT, 'bin', 'go')
    this.env = { ...this.env, GOROOT: link, GOTOOLCHAIN: 'local' }
    return link
  }

  /** Writes the files of the overlay into a folder, and returns the file for the option `-overlay`. */
  private writeOverlay(scratch: string, ofLibraries: Changes = {}): string {
    const root = this.rootFor(scratch)
    const ofGo = this.hasProcesses ? overlayWithProcesses() : overlay(this.tests !== undefined)
    const replaced = Object.entries({ ...ofGo, ...ofLibraries }).map(([name, change], i) => {
      const original = fileIn(root, name)
      if (change === null) return [original, '']
      if (typeof change === 'object' && 'file' in change) return [original, change.file]
      const text = typeof change === 'string' ? change : edited(original, change)
      if (text === undefined)
        throw new InputError(
          this.field,
          `seedbed cannot adapt ${original} of this version of Go; use ${TESTED_RANGE}`,
        )
      const copy = path.join(scratch, `${i}${path.extname(name)}`)
      writeFileSync(copy, text)
      return [original, copy]
    })
    const file = path.join(scratch, 'overlay.json')
    writeFileSync(file, JSON.stringify({ Replace: Object.fromEntries(replaced) as object }))
    return file
  }
}

/** Returns the text of a file of Go after its edits, or undefined if the file or one of the places no longer exists. */
export function edited(file: string, edits: readonly Edit[]): string | undefined {
  if (stampOf(file) === '') return undefined
  let text = readFileSync(file, 'utf8')
  for (const [found, by] of edits) {
    if (text.search(found) === -1) return undefined
    text = text.replace(found, by as string)
  }
  return text
}

/** Returns a further line for the error of a build that needs cgo or an operating system, or an empty text. */
function adviceFor(message: string, packages: readonly Package[], own: readonly Package[]): string {
  const failed = packages.filter(({ ImportPath, Error }) => Error ?? message.includes(`# ${ImportPath}\n`))
  const imported = packages.filter(({ ImportPath }) =>
    failed.some(({ Imports }) => Imports?.includes(ImportPath)),
  )
  const ignored = [...failed, ...(/undefined: /.test(message) ? imported : [])].flatMap(
    ({ Dir = '', IgnoredGoFiles = [] }) => IgnoredGoFiles.map((name) => path.join(Dir, name)),
  )
  const file = ignored.find((one) => {
    const text = readFileSync(one, 'utf8')
    // A file for another system, or one that only generates code, is not what the build lacks.
    const constraint = /^\/\/(?:go:build| *\+build) (.*)/m.exec(text)?.[1].trim() ?? 'cgo'
    return constraint === 'cgo' && /^\s*(import\s+)?"C"\s*$/m.test(text)
  })
  if (file !== undefined)
    return `\n${file} needs cgo, which seedbed cannot run: use a package in pure Go instead`
  const onLibrary = adviceOnLibrary(message, packages, own)
  if (onLibrary !== undefined) return onLibrary
  const lacksFiles = failed.some(({ IgnoredGoFiles }) => IgnoredGoFiles !== undefined)
  return /undefined: (syscall|unix)\./.test(message) ||
    (lacksFiles && /undefined: |build constraints/.test(message))
    ? '\nThis code may need an operating system. Go leaves out files for linux and unix: a file with the line "//go:build wasip1" can replace them'
    : ''
}
