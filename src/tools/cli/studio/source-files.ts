/** Collects the source files that the studio compiles in the browser. */
import { basename, dirname, relative, resolve } from 'node:path'
import { InputError } from '../../../engine/input/index.js'
import { statOf } from '../../files/write-whole.js'
import type { LabFiles, SourceFile } from '../../lab/page-data.js'
import { readSourceText } from '../lab/compile.js'
import { resolveImport } from '../lab/solution.js'

/** Matches static imports and `require`. It skips `import()`, with which a lab loads its reference solution. */
const IMPORT_PATTERN =
  /(?:^|;)[ \t]*(?:import\s*|(?:import|export)\b([\w$*\s,]*(?:\{[^{}]*\}\s*)?)\bfrom\s*)['"]([^'"\n]+)['"]|^(?![ \t]*\/\/).*?\brequire\(['"]([^'"\n]+)['"]\)/gm
const TYPE_ONLY_IMPORT = /^\s*(?:type\s*[{*]|type\s+[\w$]+\s*$|\{(?:\s*type\s[^,}]*,?)+\s*\}\s*$)/

/** The entries of this package that need Node. */
const NODE_ONLY_ENTRY_POINT =
  /^seedbed\/(node|races|server|amqp|s3|kubernetes|mail|postgres|mysql|redis|kafka|mongodb|vitest|campaign|real|test|fast-check|package\.json)$/

/** Returns what a module imports when it is loaded. */
export const listImports = (text: string): string[] =>
  [...text.replaceAll(/^[ \t]*\/\*[^]*?\*\//gm, '').matchAll(IMPORT_PATTERN)].flatMap(
    ([, names = '', from, required]) => (TYPE_ONLY_IMPORT.test(names) ? [] : (from ?? required)),
  )

export const runsInBrowser = (specifier: string): boolean =>
  /^seedbed($|\/)/.test(specifier) && !NODE_ONLY_ENTRY_POINT.test(specifier)

/**
 * Returns a file, and then those that it imports.
 *
 * @param check - called with the path of each
 * @throws InputError if one of them is missing, or imports a package
 */
export function collectSourceFiles(
  first: string,
  check: (path: string) => void = () => undefined,
): SourceFile[] {
  if (statOf(first)?.isFile() !== true) throw new InputError('', `there is no file ${first}`)
  const paths = [resolve(first)]
  const files: SourceFile[] = []
  // The loop adds items to the list that it reads.
  for (const path of paths) {
    check(path)
    const text = readSourceText(path)
    const imports = {} as Record<string, number>
    for (const specifier of listImports(text).filter((one) => !runsInBrowser(one))) {
      const isFile = /^\.{1,2}\//.test(specifier)
      const found = isFile ? resolveImport(resolve(dirname(path), specifier)) : undefined
      const why = isFile
        ? 'which does not exist'
        : 'but the studio can load only your own files, and the parts of seedbed that run in a browser'
      if (found === undefined) throw new InputError('', `${relative('', path)} imports ${specifier}, ${why}`)
      imports[specifier] = paths.includes(found) ? paths.indexOf(found) : paths.push(found) - 1
    }
    files.push({ name: basename(path), text, imports })
  }
  return files
}

/** Joins the files of a solution and of its lab. They share none, so a solution cannot change the lab. */
export function joinLabFiles(solution: readonly SourceFile[], lab: readonly SourceFile[]): LabFiles {
  const moved = lab.map((file) => ({
    ...file,
    imports: Object.fromEntries(Object.entries(file.imports).map(([name, i]) => [name, i + solution.length])),
  }))
  return { files: [...solution, ...moved], solution: 0, lab: solution.length }
}
