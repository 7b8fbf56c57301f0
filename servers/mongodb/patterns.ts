import type { BSONRegExp } from 'bson'
import { fail, refuse } from './errors.js'
import { typeOf } from './values.js'

export const isPattern = (value: unknown): value is BSONRegExp | RegExp => typeOf(value) === 'regex'

/** The escapes of PCRE that JavaScript writes in another way. */
const ESCAPES: Readonly<Record<string, string>> = {
  A: '(?<![^])',
  z: '(?![^])',
  Z: '(?=\\n?(?![^]))',
}

/** A token of a pattern: quoted text, an escape, a class, a quantifier in braces, or a character. */
const TOKEN =
  /\\Q[^]*?(?:\\E|$)|\\[pPx]\{[^}]*\}|\\[^]|\[\^?\]?(?:\[:\w+:\]|\\[^]|[^\]\\])*\]|\{\d+(?:,\d*)?\}|[^]/gu

/** Constructs of PCRE that JavaScript lacks: atomic groups, possessive quantifiers, recursion, and options in the middle. */
const MISSING = /\(\?(?![:=!]|<[=!a-zA-Z_])|\(\*|[*+?}]\+/

const literal = (character: string): string => `\\u{${character.codePointAt(0)!.toString(16)}}`

function escaped(token: string): string {
  if (/^\\[^a-zA-Z\d]$/u.test(token)) return literal(token.slice(1))
  if (/^\\[dDwWsSbBnrtfpPxk\d]/.test(token)) return token.replace('\\x{', '\\u{')
  return /^\\[iIjJmMqTyYlLuUF]/.test(token)
    ? fail(51_091, 'Regular expression is invalid: unrecognized character follows \\')
    : refuse(`${token} in a regular expression`)
}

/** Returns the regular expression of JavaScript for one of MongoDB, which uses PCRE. */
export function regExpOf(given: BSONRegExp | RegExp | string, more = '', invalid = 51_091): RegExp {
  if (given instanceof RegExp) return new RegExp(given.source, given.flags.replace(/[gy]/g, '') + more)
  const { pattern, options } = typeof given === 'string' ? { pattern: given, options: '' } : given
  const [start = '', inline = ''] = /^\(\?([imsx]+)\)/.exec(pattern) ?? []
  const flags = options + more + inline
  const wrong = /[^imsxu]/.exec(flags)
  if (wrong) fail(51_108, `invalid flag in regex options: ${wrong[0]}`)
  const tokens = pattern.slice(start.length).replaceAll('(?P<', '(?<').match(TOKEN) ?? []
  if (MISSING.test(tokens.map((token) => (/^[\\[]/.test(token) ? 'x' : token)).join('')))
    refuse(`the regular expression /${pattern}/`)
  let isComment = false
  const source = tokens.map((token) => {
    if (flags.includes('x')) {
      isComment = token === '#' || (isComment && token !== '\n')
      if (isComment || /^\s$/.test(token)) return ''
    }
    if (token.startsWith('\\Q')) return Array.from(token.slice(2).replace(/\\E$/, ''), literal).join('')
    if (token.startsWith('\\') && token.length > 1) return ESCAPES[token[1]] ?? escaped(token)
    if (token.startsWith('[') && token.length > 1) {
      if (/.\[:\w+:\]/.test(token)) refuse(`${token} in a regular expression`)
      return token.replace(/^(\[\^?)\]/, '$1\\]').replace(/\\[pPx]\{[^}]*\}|\\[^]/gu, escaped)
    }
    if (token === '$' && !flags.includes('m')) return ESCAPES.Z
    if (token === '.' && !flags.includes('s')) return '[^\\n]'
    return /^[\]{}]$/.test(token) ? literal(token) : token
  })
  try {
    return new RegExp(source.join(''), ['u', ...new Set(flags.match(/[ims]/g))].join(''))
  } catch (error) {
    if (/property name/i.test((error as Error).message)) refuse(`the regular expression /${pattern}/`)
    return fail(invalid, `Regular expression is invalid: /${pattern}/`)
  }
}
