/**
 * Rules that read the source of a user's function. They are used only where its answer has two meanings. For example, `undefined` may come
 * from `nodes.find(…)`, or from a forgotten `return`. Each rule errs on the side of accepting the function.
 */

/** Any function of the user. */
export type Judge = (...given: never[]) => unknown

const TEXT = /'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"|`(?:\\.|[^`\\])*`/
const COMMENT = /\/\/.*|\/\*[^]*?\*\//
const PATTERN = /(?<=(?:[(,=:[!&|?{;>]|\breturn)\s*)\/(?:\\.|\[(?:\\.|[^\]\\\n])*\]|[^/\\\n])+\//
const LITERALS = new RegExp(`(${TEXT.source})|(${COMMENT.source})|${PATTERN.source}`, 'g')

/** The text before the block of a nested function. */
const BEFORE_FUNCTION = /(=>|\bfunction\b[^{}]*\))\s*$/

/** Returns the source of a function without comments. A text with contents becomes `''`, and an empty text or a pattern becomes 0. */
const codeOf = (judge: Judge): string =>
  String(judge).replace(LITERALS, (found, text?: string, comment?: string) =>
    comment ? '' : text && found.length > 2 ? "''" : '0',
  )

/** Returns the statements of a function without those of nested functions; undefined if its body is an expression, or cannot be read. */
function statementsOf(judge: Judge): string | undefined {
  let code = codeOf(judge)
  const start = endOfParameters(code)
  const head = /^\s*(=>)?\s*\{/.exec(code.slice(start))
  if (head === null || isNative(judge)) return undefined
  code = code.slice(start + head[0].length)
  let own = ''
  let depth = 1
  let nestedAt = Infinity
  for (const letter of code) {
    if (letter === '{' && ++depth < nestedAt && BEFORE_FUNCTION.test(own)) nestedAt = depth
    if (depth < nestedAt) own += letter
    if (letter === '}' && depth-- === nestedAt) [nestedAt, own] = [Infinity, `${own}{}`]
  }
  return depth === 0 ? own : undefined
}

function endOfParameters(code: string): number {
  const single = /^[\w$]+\s*(?==>)/.exec(code)
  if (single !== null) return single[0].length
  let depth = 0
  for (let at = 0; at < code.length; at++) {
    if (code[at] === '(') depth++
    else if (code[at] === ')' && --depth === 0) return at + 1
  }
  return code.length
}

/** A function that throws needs no result. Test runners rename `assert` to `default`. */
const mayThrow = (judge: Judge): boolean => /\b(throw|assert|expect|should|default)/.test(codeOf(judge))

/** Returns a rule that reads each source once. Each run creates new functions with the same sources. */
function remembered(rule: (judge: Judge) => boolean): (judge: Judge) => boolean {
  const known = new Map<string, boolean>()
  return (judge) => {
    const source = String(judge)
    if (!known.has(source)) known.set(source, rule(judge))
    return known.get(source)!
  }
}

/** Returns whether a function has no `return` with a value, as in `({ nodes }) => { nodes.length === 2 }`, and does not assert. */
export const lacksReturn = remembered((judge) => {
  const statements = statementsOf(judge)
  return statements !== undefined && !/\breturn\b[ \t]*[^\s;}]/.test(statements) && !mayThrow(judge)
})

/** Returns whether a function has no `return` with another value than `false`, as in `() => { if (stock < 0) return false }`. */
export const returnsOnlyFalse = remembered((judge) => {
  const statements = statementsOf(judge)?.replace(
    /\breturn\s+(false|undefined|void 0|null)\b(?= *[;}\n])/g,
    '',
  )
  return statements !== undefined && !/\breturn\b[ \t]*[^\s;}]/.test(statements) && !mayThrow(judge)
})

/** Returns whether a function only computes: it calls nothing and assigns nothing, so its result is all that it can give. */
export function hasNoEffect(judge: Judge): boolean {
  const statements = statementsOf(judge)?.replace(/\b(if|for|while)\s*\(|\b(const|let)\s[^=]*=/g, ' ')
  return statements !== undefined && !/[\w$\])]\s*(\?\.)?\(|[^=!<>]=[^=>]|\+\+|--/.test(statements)
}

/** Returns whether a function gives a text in place of `false`, as `ok || 'oversold'` and `ok ? true : 'oversold'` do. */
export const writesTextForFalse = remembered((judge) => {
  const code = codeOf(judge)
  return (
    /\|\|\s*''(?!\s*(in\b|[=!]=))/.test(code) ||
    (/(\breturn|[?:])\s*true\b/.test(code) && /(\breturn|[?:])\s*''/.test(code))
  )
})

const RESULT = String.raw`(\breturn|=>|&&|\|\||[?:])[\s(]*`
const TEXT_AS_RESULT = new RegExp(`${RESULT}''`)
const CALL_AS_RESULT = new RegExp(String.raw`${RESULT}[\w$.?!]+(?<!\.(every|some|includes|has))\(`)

/** Returns whether a function may return a sentence, as `bad && 'oversold'` and `bad && describe(node)` do. */
export const maySay = remembered(
  (judge) => TEXT_AS_RESULT.test(codeOf(judge)) || CALL_AS_RESULT.test(codeOf(judge)) || isNative(judge),
)

/** Returns whether a function contains an async one. In `list.every(async …)`, each promise counts as true. */
export const containsAsync = remembered((judge) => /\basync\b/.test(codeOf(judge)))

export const HAS_ASYNC =
  'contains an async function. Its promise counts as true, and checks must answer at once'

const isNative = (judge: Judge): boolean => String(judge).includes('[native code]')

/** Gives a wrapper the source of the user's function that it calls, so that these rules still apply. */
export const withSourceOf = <F extends Judge>(judge: unknown, wrapper: F): F =>
  Object.assign(wrapper, { toString: () => String(judge) })
