import escapeStringRegexp from 'escape-string-regexp'
import { toBytes } from './encodings.js'

const hex = (code: number, digits: number): string =>
  code
    .toString(16)
    .padStart(digits, '0')
    .replace(/[a-f]/g, (digit) => `[${digit}${digit.toUpperCase()}]`)

/** Returns a pattern for a character in JSON, URLs, HTML, SQL and bytes, also within each other. */
function spellings(character: string): string {
  const bytes = Array.from(toBytes(character), (byte) => byte.charCodeAt(0))
  const slash = String.raw`(?:\\|%5[cC])`
  const inUrl = bytes.map((byte) => `%(?:25)?${hex(byte, 2)}`).join('')
  const letter = /^"\\([a-z])"$/.exec(JSON.stringify(character))?.[1]
  const inHtml = `&(?:${/[&<>"']/.test(character) ? 'amp|lt|gt|quot|apos|' : ''}#0?${character.codePointAt(0)}|#x${hex(character.codePointAt(0)!, 2)});`
  const forms = [
    /["'/\\]/.test(character) && `${slash}{1,7}(?:${escapeStringRegexp(character)}|${inUrl}|${inHtml})`,
    letter && `${slash}{1,4}${letter}`,
    character.replace(/[^]/g, (unit) => `${slash}{1,4}u${hex(unit.charCodeAt(0), 4)}`),
    inUrl,
    inHtml,
    character === ' ' && String.raw`\+`,
    character === "'" && "''",
    bytes.length > 1 && String.fromCharCode(...bytes),
    bytes.length > 1 && bytes.map((byte) => `${slash}{1,2}x${hex(byte, 2)}`).join(''),
    escapeStringRegexp(character),
  ]
  return `(?:${forms.filter(Boolean).join('|')})`
}

/** Returns a pattern for a text in any of these spellings. */
export const toSpellingsPattern = (text: string): string => text.replace(/[^a-zA-Z\d]/gu, spellings)
