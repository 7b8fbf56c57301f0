import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { highlight } from '../../../src/tools/report/picture/highlight.js'

it.each([
  [
    "if (a.type === 'x // y') send(1) // it's",
    ['keyword if', "string 'x // y'", 'call send', 'literal 1', "comment // it's"],
  ],
  ['/* a\nb */ `c\nd`', ['comment /* a', 'comment b */', 'string `c', 'string d`']],
  ['x = /`/; return { type: a / b / c }', ['string /`/', 'keyword return']],
])('the syntax highlighter classifies the tokens of %j', (code, expected) => {
  expect(
    highlight(code)
      .flat()
      .flatMap(([text, kind]) => (kind === '' ? [] : `${kind} ${text}`)),
  ).toEqual(expected)
})

it.each([readFileSync(new URL(import.meta.url), 'utf8'), "'open\n`open\n\n/* open 😀"])(
  'the syntax highlighter preserves the text of every line (case %#)',
  (code) => {
    expect(highlight(code).map((tokens) => tokens.map(([text]) => text).join(''))).toEqual(code.split('\n'))
  },
)
