import { expect, it } from 'vitest'
import { sanitizeText, toOneLine } from '../../../../src/tools/report/text/safe-text.js'

it.each([
  ['a \u001b[2J screen', 'a \\u001b[2J screen'],
  [
    'back\b, return\r, \u009b31m, \u202egnirts\u202c',
    'back\\u0008, return\\u000d, \\u009b31m, \\u202egnirts\\u202c',
  ],
  ['half \ud83d', 'half \\ud83d'],
  ['🚀 é\t👩‍👩‍👧\nnext', '🚀 é\t👩‍👩‍👧\nnext'],
  ['one\n  ::error::two', 'one\n  \\::error::two'],
  ['##[group]one', '\\##[group]one'],
])('sanitizeText() renders %j for the terminal as %j', (text, printed) => {
  expect(sanitizeText(text)).toBe(printed)
})

it('sanitizeText truncates long lines, and keeps colour codes if they are allowed', () => {
  expect(sanitizeText(`${'x'.repeat(1_000_000)}\nshort`)).toBe(
    `${'x'.repeat(1_000)}… and 999000 more characters\nshort`,
  )
  expect(sanitizeText('\u001b[31mred\u001b[39m\u001b[2J', true)).toBe('\u001b[31mred\u001b[39m\\u001b[2J')
})

it.each([
  ['n1 is stuck\nn2 is down\n\nIts disk is full.', 'n1 is stuck. n2 is down. Its disk is full'],
  ['n1 is stuck.\nIt holds:\n  a lock', 'n1 is stuck. It holds: a lock'],
  ['got {\n  a: 1,\n  b: 2\n}\nexpected 3', 'got { a: 1, b: 2 }. expected 3'],
  ['Error: no\n    at f (a.js:1:2)', 'Error: no at f (a.js:1:2)'],
])('toOneLine() joins %j as %j', (text, line) => {
  expect(toOneLine(text)).toBe(line)
})
