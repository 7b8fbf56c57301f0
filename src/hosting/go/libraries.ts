/** Handles libraries that have no code for `GOOS=wasip1`: builds them from their code for browsers or for Linux, or says what to do. */
import { readdirSync, readFileSync } from 'node:fs'
import path from 'node:path'
import type { Package } from './sources.js'
import { unixFile } from './unix.js'

/** Changes to files during a build, by path: a new text, another file, or null to leave the file out. */
export type Changes = Readonly<Record<string, string | { readonly file: string } | null>>

/** The folder, next to go.mod, in which Go sees the changed modules. It exists only in the overlay. */
const MIRROR = '.seedbed'

export type Target = Readonly<Record<'GOOS' | 'GOARCH', string>>

/** Returns what `go list` says for these arguments, by default for wasip1. */
export type List = (args: readonly string[], target?: Target) => Package[]

const imports = (one: Package, { ImportPath }: Package): boolean => one.Imports?.includes(ImportPath) === true
const isUnix = ({ ImportPath }: Package): boolean => ImportPath.endsWith('golang.org/x/sys/unix')

/** Returns the packages that an error of `go build` reports as not compiling. */
const brokenIn = (message: string, packages: readonly Package[]): Package[] =>
  packages.filter(({ ImportPath }) => message.includes(`# ${ImportPath}\n`))

/** Returns the packages that an error of `go build` reports as having no files. */
const emptyIn = (message: string, packages: readonly Package[]): Package[] =>
  packages.filter(({ ImportPath }) => message.includes(`${ImportPath}: build constraints exclude`))

/** The search for files with which one package compiles. */
interface Search {
  readonly left: Iterator<Changes, void>
  changes: Changes
  /** The last error with its own files. The user knows no others. */
  error: Error
}

/** Selects other files for the packages that do not compile, one failed build after the other. */
export class Ports {
  /** The packages outside the standard library, with those that only other files import. */
  readonly packages: Package[]
  private readonly searches = new Map<Package, Search>()
  private readonly unixFiles: Record<string, string> = {}
  private earlier: Error | undefined

  constructor(
    packages: readonly Package[],
    private readonly list: List,
  ) {
    this.packages = [...packages]
  }

  /**
   * Returns the changes for the next build.
   *
   * @throws the error for the user if no changes can help
   */
  after(error: Error): Changes {
    error.message = error.message.replaceAll(MIRROR + path.sep, '')
    const failed = [...brokenIn(error.message, this.packages), ...emptyIn(error.message, this.packages)]
    if (failed.length === 0) throw this.earlier ?? error
    for (const one of failed) {
      const search = this.searches.get(one) ?? { left: this.triesFor(one), changes: {}, error }
      if (Object.keys(search.changes).length === 0) this.earlier = search.error = error
      const { done, value } = search.left.next()
      if (done) throw search.error
      this.searches.set(one, { ...search, changes: value })
    }
    const all = [this.unixFiles, ...[...this.searches.values()].map(({ changes }) => changes)]
    return Object.fromEntries(all.flatMap((changes) => Object.entries(changes)))
  }

  /** Yields the changes that may help a package. Many libraries are older than wasip1, and have portable code only for browsers. */
  private *triesFor(one: Package): Generator<Changes, void> {
    const filesFor = (GOOS: string, GOARCH: string): Package =>
      this.list([one.ImportPath], { GOOS, GOARCH })[0]
    const isLibrary = one.Name !== 'main' && !isUnix(one)
    const forJs = isLibrary && filesFor('js', 'wasm')
    if (forJs && !forJs.Imports?.includes('syscall/js')) yield* this.withFilesOf(one, forJs)
    if (this.fillUnixFor(one)) yield {}
    if (!isLibrary) return
    // Like WebAssembly in Go, amd64 is little-endian and has pointers of 64 bits. Its assembly cannot be used.
    const forAmd64 = filesFor('linux', 'amd64')
    yield* this.withFilesOf(one, forAmd64.SFiles === undefined ? forAmd64 : filesFor('linux', 'wasm'))
  }

  /** Yields the changes by which a package has the files that it has for another system, unless these are its own. */
  private *withFilesOf(one: Package, other: Package): Generator<Changes, void> {
    const changes = exchanged(one, other.GoFiles)
    if (Object.keys(changes).length === 0) return
    const isNew = (name: string): boolean => this.packages.every(({ ImportPath }) => ImportPath !== name)
    const more = (other.Imports ?? []).filter((name) => isNew(name) && !one.Imports?.includes(name))
    for (const found of more.length === 0 ? [] : this.list(['-deps', ...more]))
      if (found.Standard !== true && isNew(found.ImportPath)) this.packages.push(found)
    this.fillUnixFor(other)
    yield changes
  }

  /** Gives golang.org/x/sys/unix its file, if this package is it or imports it. Returns whether it is or does. */
  private fillUnixFor(one: Package): boolean {
    const unix = this.packages.find((other) => isUnix(other) && (other === one || imports(one, other)))
    if (unix?.Dir === undefined) return false
    this.unixFiles[path.join(unix.Dir, 'seedbed.go')] = unixFile()
    return true
  }
}

/** Returns the changes by which a package has these of its files. */
function exchanged({ Dir, GoFiles = [] }: Package, wanted = GoFiles): Changes {
  const added = wanted.filter((name) => !GoFiles.includes(name))
  const removed = GoFiles.filter((name) => !wanted.includes(name) && !name.endsWith('_test.go'))
  const unconstrained = (name: string): string =>
    readFileSync(path.join(Dir!, name), 'utf8').replace(/^\/\/(go:build| *\+build) .*/gm, '')
  return Object.fromEntries([
    ...removed.map((name) => [path.join(Dir!, name), null] as const),
    // A name such as terminal_js.go is a constraint too.
    ...added.map(
      (name) => [path.join(Dir!, name.replace(/\.go$/, '_seedbed.go')), unconstrained(name)] as const,
    ),
  ])
}

/**
 * Returns the same changes without any in the module cache, where Go refuses overlays. A `replace` leads to a mirror of each such module.
 *
 * @param manifest - the go.work or go.mod of the program
 */
export function outsideCache(
  changes: Changes,
  packages: readonly Package[],
  cache: string,
  manifest: string,
): Changes {
  const all = { ...changes }
  let replacements = ''
  for (const { Module } of packages) {
    const { Dir = '', GoMod, Path = '', Version } = Module ?? {}
    const inside = Object.keys(all).filter((file) => file.startsWith(Dir + path.sep))
    if (cache === '' || !Dir.startsWith(cache + path.sep) || inside.length === 0) continue
    const mirror = path.join(manifest, '..', MIRROR, Path)
    for (const file of filesBelow(Dir)) all[mirror + file.slice(Dir.length)] = { file }
    all[path.join(mirror, 'go.mod')] = { file: GoMod! }
    for (const file of inside) {
      all[mirror + file.slice(Dir.length)] = all[file]
      delete all[file]
    }
    replacements += `\nreplace ${Path} ${Version} => ./${MIRROR}/${Path}\n`
  }
  return replacements === '' ? all : { ...all, [manifest]: readFileSync(manifest, 'utf8') + replacements }
}

const filesBelow = (folder: string): string[] =>
  readdirSync(folder, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? filesBelow(path.join(folder, entry.name)) : [path.join(folder, entry.name)],
  )

/**
 * Returns further lines for the error of a build in which a library needs an operating system, or undefined.
 *
 * @param packages - all packages outside the standard library, each before those that import it
 * @param own - those of the user
 */
export function adviceOnLibrary(
  message: string,
  packages: readonly Package[],
  own: readonly Package[],
): string | undefined {
  const broken = /undefined/.test(message) ? brokenIn(message, packages) : []
  const causes = [...broken, ...emptyIn(message, packages)]
  const library = causes.find((one) => !own.includes(one))
  if (library === undefined) return undefined
  // The shortest chain of imports from the user's code to each package. The loop also visits the entries that it adds.
  const chains = new Map(own.map((one) => [one, [one]]))
  for (const [one, chain] of chains)
    for (const next of packages)
      if (imports(one, next) && !chains.has(next)) chains.set(next, [...chain, next])
  const chain = chains.get(library)
  if (chain === undefined) return undefined
  const names = chain.map(({ ImportPath, Name }) => (Name === 'main' ? 'main' : ImportPath))
  const apart = `import ${names[1]} only in a file with the line "//go:build !wasip1", and write a substitute in a file with "//go:build wasip1"`
  return [
    '',
    `${library.ImportPath} has no code for WebAssembly (imports: ${names.join(' → ')}).`,
    `Try a newer version of it, or ${apart}`,
  ].join('\n')
}
