/** Turns ES modules and TypeScript into the body of a function, with swc. */
import process from 'node:process'
import vm from 'node:vm'
import type * as Swc from '@swc/core'
import type { Moved } from '../../../tools/system/compiler/layout.js'
import { withLateImports } from './late-imports.js'
import { IMPORT, importsOf, isStatic, namesOf, withImportVariable, withoutSourceImports } from './lexer.js'
import { isTypeScript } from './packages.js'
import { translate, type Unit } from '../../../tools/system/compiler/translate.js'
import { fromCompiler, syntaxError } from './syntax-errors.js'
import type { CompilerOptions } from '../../../tools/system/compiler/tsconfig.js'

export interface Transformed {
  readonly kind: 'commonjs' | 'esm'
  /** The code, on the lines of the source. That of an ES module needs `linked`. */
  readonly code: string
  readonly moved: Moved
  /** Whether it has a top-level `await`. */
  readonly awaits: boolean
  /** The modules that an ES module imports, in order, each with the names that it must export. */
  readonly imports: readonly (readonly [id: string, names: readonly string[]])[]
}

/** The JavaScript that another compiler has made of a file, and its source map. */
export interface Emitted {
  readonly code: string
  readonly map: string
}

/** Node 22 removed `import … assert { … }`. */
const ACCEPTS_ASSERT = Number.parseInt(process.versions.node) < 22

/** The name of an imported module is replaced by a mark with its number, so that imports differ from calls of `require` in the result. */
const MARK = 'seedbed-import:'
const MARKED = new RegExp(`require\\("${MARK}(\\d+)/\\w*"\\)`, 'g')

/** Returns the code of an ES module, in which each import calls the loader. With `waits`, the code awaits its imports. */
export const linked = ({ code }: Transformed, waits: boolean): string =>
  // The padding keeps the columns to which `moved` refers.
  code.replace(MARKED, (call, n: string) =>
    (waits ? `(await ${IMPORT}.later(${n}))` : `${IMPORT}.now(${n})`).padEnd(call.length),
  )

/**
 * Compiles a file. TypeScript that only an ES module can contain, such as a top-level `await`, makes it one.
 *
 * @param options - those of its `tsconfig.json`
 * @param emitted - the code that another compiler has made of the text. It is compiled in its place
 * @throws SyntaxError with the position in the file
 */
export function transform(
  file: string,
  text: string,
  kind: Transformed['kind'],
  options: CompilerOptions | undefined,
  emitted?: Emitted,
): Transformed {
  const original = text.replace(/\r\n?/g, '\n')
  const source = emitted?.code.replace(/\r\n/g, '\n') ?? original
  const unit = { file, options, ...(emitted && { origin: { text: original, map: emitted.map } }) }
  return (kind === 'commonjs' ? commonjs(unit, source) : undefined) ?? esm(unit, source)
}

function commonjs(unit: Unit, source: string): Transformed | undefined {
  const { options } = unit
  const module: Swc.ModuleConfig = {
    type: 'commonjs',
    importInterop: options?.esModuleInterop === false ? 'none' : 'swc',
    ignoreDynamic: options?.module !== 'commonjs',
    preserveImportMeta: true,
  }
  const hoisted = swc(unit, source, module)
  const late = withLateImports(source, hoisted.code)
  const { code, moved } = late ? swc(unit, late.source, { ...module, lazy: late.lazy }, source) : hoisted
  const hasMeta = code.includes('import.') && importsOf(code)?.some(({ type }) => type === 'import-meta')
  if (hasMeta === true || awaitsOutside(code)) return undefined
  const all = options?.esModuleInterop === undefined ? code + EITHER_INTEROP : code
  return { kind: 'commonjs', code: withImportVariable(all, false), moved, awaits: false, imports: [] }
}

/**
 * Replaces swc's function for `import * as`. The default of `esModuleInterop` depends on the version of TypeScript, so the result serves both:
 * it can be called like the module, and has the module as `default`.
 */
const EITHER_INTEROP = `
function _interop_require_wildcard(all) {
  if (Object(all) !== all) return { default: all }
  return all.__esModule ? all : new Proxy(all, { get: (_, key) => (key === 'default' ? all : all[key]) })
}`

function esm(unit: Unit, text: string): Transformed {
  const { file } = unit
  let source = withoutSourceImports(text)
  let found = /\.[jt]sx$/.test(file) ? undefined : importsOf(source)
  if (found === undefined) {
    // The lexer cannot read JSX. If the code is invalid, the compiler says where.
    source = swc(unit, source, { type: 'es6' }).code
    found = importsOf(source) ?? []
  }
  const modules = new Map<string, { readonly number: number; readonly names: string[] }>()
  let marked = ''
  let done = 0
  for (const one of found.filter(isStatic)) {
    const { specifier: id, start, end } = one
    if (!modules.has(id)) modules.set(id, { number: modules.size, names: [] })
    const { number, names } = modules.get(id)!
    // In TypeScript, imported names may be types, which do not exist at run time.
    if (!isTypeScript(file)) {
      names.push(...namesOf(source, one))
      refuseAssert(file, source, end + 1)
    }
    // The compiler names the variable of the module after the last part.
    marked += `${source.slice(done, start)}${MARK}${number}/${id.replace(/^.*\/|\.\w+$|\W/g, '')}`
    done = end
  }
  const module = {
    type: 'commonjs',
    importInterop: 'none',
    ignoreDynamic: true,
    preserveImportMeta: true,
  } as const
  const result = swc(unit, marked + source.slice(done), module, text)
  // The compiler has removed the imports of types.
  const all = Array.from(modules, ([id, { names }]) => [id, names] as const)
  const imports: (typeof all)[number][] = []
  const numbered = result.code.replace(MARKED, (call, number: string) =>
    call.replace(number, String(imports.push(all[Number(number)]) - 1)),
  )
  const code = withImportVariable(withGlobalObject(numbered), true)
  return { kind: 'esm', code, moved: result.moved, awaits: awaitsOutside(code), imports }
}

/** Matches `Object` in the code that swc adds for exports. */
const OF_EXPORTS =
  /\bObject(?=\.(?:defineProperty\((?:exports,|target,name,|to,k,)|getOwnPropertyDescriptor\(all,name\)|keys\(from\)|prototype\.hasOwnProperty\.call\(to,k\)))/g

/** Lets that code use the global if the module declares its own `Object`, as those of TypeBox do. */
const withGlobalObject = (code: string): string =>
  /\b(?:var|let|const|function|class)\s+Object\b/.test(code)
    ? code.replace(OF_EXPORTS, 'globalThis.Object')
    : code

function refuseAssert(file: string, source: string, offset: number): void {
  if (ACCEPTS_ASSERT || !/^[ \t]*assert\s*\{/.test(source.slice(offset, offset + 80))) return
  const line = source.slice(0, offset).split('\n').length
  throw syntaxError(file, source, line, "Unexpected identifier 'assert'")
}

/**
 * Returns whether code has a top-level `await`. It compiles the code in a static block of a class, where `await` is an error. In an ordinary function,
 * `await (x)` would be a valid call.
 */
function awaitsOutside(code: string): boolean {
  if (!/\bawait\b/.test(code)) return false
  try {
    new vm.Script(`class Test { static {${withImportVariable(code, true)}\n} }`)
    return false
  } catch (error) {
    // The error for `for await` mentions a reserved word instead.
    return /await|reserved word/.test(String(error))
  }
}

/** @param shown - the text from which a syntax error quotes */
function swc(
  unit: Unit,
  source: string,
  module: Swc.ModuleConfig,
  shown = source,
): { code: string; moved: Moved } {
  try {
    return translate(unit, source, { module })
  } catch (error) {
    throw fromCompiler(error, unit.file, shown)
  }
}
