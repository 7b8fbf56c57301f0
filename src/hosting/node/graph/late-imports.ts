/** tsc turns an import into a `require` where it stands, and swc moves it to the top. Modules that import each other may depend on that place. */
import { importsOf, isStatic } from './lexer.js'

const EXPORT_ALL = `
function $exportAll(all) {
  for (const key of Object.keys(all))
    if (key !== 'default' && !Object.hasOwn(exports, key))
      Object.defineProperty(exports, key, { enumerable: true, get: () => all[key] })
}`

const hasCode = (text: string): boolean => /[^\s;]/.test(text.replace(/\/\*[^]*?\*\/|\/\/.*|^#!.*/g, ''))

/**
 * Returns a source in which each import after other code loads its module at that place; undefined if there is none.
 *
 * @param compiled - the result of swc for the source. It lacks the imports of types
 * @returns also the modules that swc must not load before their first use
 */
export function withLateImports(
  source: string,
  compiled: string,
): { source: string; lazy: string[] } | undefined {
  const early = new Set<string>()
  const lazy: string[] = []
  let result = ''
  let done = 0
  let isLate = false
  for (const { type, specifier, importStart, importEnd } of (importsOf(source) ?? []).filter(isStatic)) {
    const statement = source.slice(importStart, importEnd)
    const call = `require(${JSON.stringify(specifier)})`
    isLate ||= hasCode(source.slice(done, importStart))
    result += source.slice(done, importStart)
    done = importEnd
    if (!isLate) early.add(specifier)
    if (early.has(specifier) || !compiled.includes(call) || /^\w+\s+type\b/.test(statement)) {
      result += statement
      continue
    }
    lazy.push(specifier)
    const lineBreaks = statement.replace(/.+/g, '')
    if (type === 'reexport-star') result += `;$exportAll(${call})${lineBreaks};`
    else result += /^import\s*['"]/.test(statement) ? `;${call}${lineBreaks};` : `${statement};${call};`
  }
  return lazy.length === 0 ? undefined : { source: result + source.slice(done) + EXPORT_ALL, lazy }
}
