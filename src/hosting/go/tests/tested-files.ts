/** Tells the code that tests judge from the tests and their helpers. */
import { readFileSync } from 'node:fs'
import path from 'node:path'
import type { Package } from '../sources.js'

/** Returns the packages of `go list -deps -test` under their usual names, each once, and without the generated program. */
export function packagesOfTests(listed: readonly Package[]): Package[] {
  const plain = (name: string): string => name.replace(/ \[.*\]$/, '')
  const byPath = new Map<string, Package>()
  // A package with its test files follows the same package without them.
  for (const one of listed.filter(
    ({ Name, ImportPath }) => Name !== 'main' || !ImportPath.endsWith('.test'),
  )) {
    const ImportPath = plain(one.ImportPath)
    byPath.delete(ImportPath)
    byPath.set(ImportPath, { ...one, ImportPath, Imports: one.Imports?.map(plain) ?? [] })
  }
  return [...byPath.values()]
}

interface Source {
  readonly name: string
  readonly ImportPath: string
  readonly Dir: string
  /** The packages that it imports, and those of them whose functions it calls. */
  readonly imports: readonly string[]
  readonly called: readonly string[]
  readonly isTester: boolean
  /** Whether it exports a function that takes a test. */
  readonly servesTests: boolean
}

const isTestFile = (name: string): boolean => name.endsWith('_test.go')

function sourceOf({ Dir = '', ImportPath }: Package, name: string, own: readonly Package[]): Source {
  const text = readFileSync(path.join(Dir, name), 'utf8').replace(/\/\/.*|\/\*[^]*?\*\//g, '')
  const callees = new Set(text.match(/\b\w+(?=\.[A-Z]\w*\()/g))
  const imports = [] as string[]
  const called = [] as string[]
  for (const [, list] of text.matchAll(/^\s*import\b\s*(\([^)]*\)|.*)/gm))
    for (const [, alias, given] of list.matchAll(/(\w*)[ \t]*["`](.+?)["`]/g)) {
      const imported = given.startsWith('.') ? path.posix.join(ImportPath, given) : given
      imports.push(imported)
      if (callees.has(alias || (own.find((one) => one.ImportPath === imported)?.Name ?? '')))
        called.push(imported)
    }
  const isTester = isTestFile(name) || imports.includes('testing')
  const servesTests = /^func [A-Z]\w*\([^)]*\btesting\./m.test(text)
  return { name: `${ImportPath}/${name}`, ImportPath, Dir, imports, called, isTester, servesTests }
}

/** Returns whether a file imports a package as a part of the product, and not as an environment that a tester gives to it, such as a network. */
function isOfProduct(imported: string, importer: Source, files: readonly Source[]): boolean {
  const testers = files.filter(({ isTester, name }) => isTester && !isTestFile(name))
  if (testers.some(({ ImportPath, servesTests }) => ImportPath === imported && servesTests)) return false
  const ofTesters = new Set(testers.flatMap(({ imports }) => imports))
  if (!ofTesters.has(imported)) return true
  const siblings = files.filter(({ Dir, isTester }) => Dir === importer.Dir && !isTester)
  const called = siblings.flatMap((one) => one.called)
  const given = siblings
    .flatMap((one) => one.imports)
    .filter((one) => ofTesters.has(one) && !called.includes(one))
  // Delays in a package that the environment uses, such as its encoding, would delay the environment.
  return (
    called.includes(imported) &&
    !files.some((one) => given.includes(one.ImportPath) && one.called.includes(imported))
  )
}

/**
 * Returns the files in which goroutines may be delayed, as tracebacks name them. A tester assumes that its own steps take no time. So testers are left
 * out: test files, and files that import `testing`. So are the packages that testers use themselves, such as a simulated network, unless the package in
 * `folder` has nothing but testers.
 *
 * @param own - the user's packages
 * @param withShared - whether a package of the product counts even if testers use it too
 */
export function testedFiles(folder: string, own: readonly Package[], withShared = false): string[] {
  const files = own.flatMap((one) => (one.GoFiles ?? []).map((name) => sourceOf(one, name, own)))
  const others = files.filter(({ isTester }) => !isTester)
  const hasOwnCode = others.some(({ Dir }) => Dir === folder)
  const helpers = new Set(
    files.flatMap(({ isTester, ImportPath, imports }) =>
      isTester ? [ImportPath, ...(hasOwnCode ? imports : [])] : [],
    ),
  )
  // The loop also visits the packages that it adds.
  const reached = new Set(files.filter(({ Dir }) => Dir === folder).map(({ ImportPath }) => ImportPath))
  for (const one of reached)
    for (const file of (hasOwnCode ? others : files).filter(({ ImportPath }) => ImportPath === one))
      for (const next of file.imports)
        if (!helpers.has(next) || (withShared && isOfProduct(next, file, files))) reached.add(next)
  return others.filter(({ ImportPath }) => reached.has(ImportPath)).map(({ name }) => name)
}
