/** Handles libraries that have no code for `GOOS=wasip1`: builds them from their code for `GOOS=js`, or says what to do. */
import { readdirSync, readFileSync } from 'node:fs'
import path from 'node:path'
import type { Package } from './sources.js'

/** Changes to files during a build, by path: a new text, another file, or null to leave the file out. */
export type Changes = Readonly<Record<string, string | { readonly file: string } | null>>

/** The folder, next to go.mod, in which Go sees the changed modules. It exists only in the overlay. */
const MIRROR = '.seedbed'

/** Returns the packages that an error of `go build` reports as not compiling. */
export const brokenIn = (message: string, packages: readonly Package[]): Package[] =>
  packages.filter(({ ImportPath }) => message.includes(`# ${ImportPath}\n`))

/**
 * Returns the changes by which a package has its files for `GOOS=js`, or undefined if that cannot help. Many libraries are older than
 * wasip1, and have portable code only for browsers.
 */
export function withFilesOf({ Dir, GoFiles = [] }: Package, forJs: Package): Changes | undefined {
  const wanted = forJs.GoFiles ?? GoFiles
  const added = wanted.filter((name) => !GoFiles.includes(name))
  const removed = GoFiles.filter((name) => !wanted.includes(name))
  if (added.length + removed.length === 0 || forJs.Imports?.includes('syscall/js')) return undefined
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
  const imports = (one: Package, { ImportPath }: Package): boolean =>
    one.Imports?.includes(ImportPath) === true
  const empty = packages.filter(({ ImportPath }) =>
    message.includes(`${ImportPath}: build constraints exclude`),
  )
  const broken = /undefined/.test(message) ? brokenIn(message, packages) : []
  // The package unix is empty for WebAssembly in every version, so its importer is what has to change.
  const causes = [...broken, ...empty].flatMap((one) =>
    one.ImportPath.endsWith('golang.org/x/sys/unix')
      ? packages.filter((other) => imports(other, one))
      : [one],
  )
  const library = causes.find((one) => !own.includes(one))
  if (library === undefined) return undefined
  // The shortest chain of imports from the user's code to each package. The loop also visits the entries that it adds.
  const chains = new Map(own.map((one) => [one, [one]]))
  for (const [one, chain] of chains)
    for (const next of packages)
      if (imports(one, next) && !chains.has(next)) chains.set(next, [...chain, next])
  const chain = chains.get(library)
  if (chain === undefined) return undefined
  const mapping = chain.slice(1).find(usesMmap)
  const names = chain.map(({ ImportPath, Name }) => (Name === 'main' ? 'main' : ImportPath))
  const apart = `import ${names[1]} only in a file with the line "//go:build !wasip1", and write a substitute in a file with "//go:build wasip1"`
  return [
    '',
    `${library.ImportPath} has no code for WebAssembly (imports: ${names.join(' → ')}).`,
    mapping === undefined
      ? `Try a newer version of it, or ${apart}`
      : `${mapping.ImportPath} needs mmap, which seedbed cannot run. To use ordinary files in simulations, ${apart}`,
  ].join('\n')
}

const usesMmap = ({ Dir = '', GoFiles = [], IgnoredGoFiles = [] }: Package): boolean =>
  [...GoFiles, ...IgnoredGoFiles].some(
    (name) =>
      !name.endsWith('_test.go') &&
      /\b(syscall|unix)\.Mmap\(/.test(readFileSync(path.join(Dir, name), 'utf8')),
  )
