import { createRequire } from 'node:module'
import type * as Lexer from 'es-module-lexer'

const require = createRequire(import.meta.url)

/** The variable that replaces `import` in `import()` and `import.meta`. It is as long as the keyword, so that columns stay. */
export const IMPORT = '$mport'

function lex(code: string): ReturnType<typeof Lexer.parse> | undefined {
  const { parse } = require('es-module-lexer') as typeof Lexer
  try {
    return parse(code)
  } catch {
    return undefined
  }
}

/** Returns the imports of JavaScript or TypeScript; undefined if the lexer cannot read the code. */
export const importsOf = (code: string): readonly Lexer.Import[] | undefined => lex(code)?.[0]

export const isStatic = (found: Lexer.Import): found is Lexer.StaticImport =>
  found.type === 'static' || found.type === 'reexport-star'

/** Returns code in which `import()`, and `import.meta` if it is allowed, use the variable `IMPORT`. Strings and comments stay. */
export function withImportVariable(code: string, allowsMeta: boolean): string {
  if (!/\bimport\s*[(./]/.test(code)) return code
  let result = ''
  let done = 0
  for (const { type, importStart } of importsOf(code) ?? []) {
    if (type !== 'dynamic' && !(type === 'import-meta' && allowsMeta)) continue
    result += code.slice(done, importStart) + IMPORT
    done = importStart + IMPORT.length
  }
  return result + code.slice(done)
}

/** Returns code in which each statement `import source` declares a constant. The compiler cannot translate it. */
export function withoutSourceImports(code: string): string {
  if (!/\bimport\s+source\b/.test(code)) return code
  let result = code
  for (const { phase, importStart, importEnd, start, end } of (importsOf(code) ?? [])
    .filter(isStatic)
    .reverse()) {
    if (phase !== 'source') continue
    const head = code.slice(importStart, start - 1).replace(/^import(\s+)source([^]*)from/, 'const$1$2=')
    const call = `${IMPORT}.sourceNow(${code.slice(start - 1, end + 1)});`
    result = result.slice(0, importStart) + head + call + result.slice(importEnd)
  }
  return result
}

/** Returns the names that an `import` or `export … from` statement takes from its module. */
export function namesOf(code: string, { importStart, start }: Lexer.StaticImport): string[] {
  const clause = code.slice(importStart, start - 1).replace(/\/\*[^]*?\*\/|\/\/.*/g, ' ')
  const list = /\{([^]*)\}/.exec(clause)?.[1] ?? ''
  const names = Array.from(
    list.matchAll(/(?:^|,)\s*(?:"([^"]*)"|'([^']*)'|([^\s,]+))/g),
    ([, double, single, plain]) => double ?? single ?? plain,
  )
  return /^import\s+[^\s{*,]+\s*(?:,|\sfrom\s*$)/.test(clause) ? ['default', ...names] : names
}

/** Returns an ES module without its `import` statements and `export` keywords, so that the engine can check the rest. Positions stay. */
export function asScript(code: string): string {
  const [imports = [], exports = []] = lex(code) ?? []
  let result = withImportVariable(code, true)
  const blank = (start: number, end: number): void => {
    result = result.slice(0, start) + result.slice(start, end).replace(/./g, ' ') + result.slice(end)
  }
  for (const { importStart, importEnd } of imports.filter(isStatic)) blank(importStart, importEnd)
  for (const { exportStart: start } of exports)
    blank(start, start + (/^export(?:\s+default|\s*\{[^}]*\})?/.exec(code.slice(start))?.[0].length ?? 0))
  return result
}
