import { format, inspect as ofNode } from 'node:util'
import { expect, it } from 'vitest'
import { formatConsoleLine, inspect } from '../../../../src/engine/kernel/guard/console-line.js'

const cyclic: Record<string, unknown> = {}
cyclic.self = cyclic

it.each([
  [undefined],
  [{ votes: new Set(['n1', 'n2']), votedFor: null, term: 3n }],
  [new Map([['n2', { next: [1, undefined] }]])],
  [[[], {}, new Set(), [[[1]]]]],
  [
    {
      get secret() {
        throw new Error('a getter was called')
      },
    },
  ],
])('the browser version of inspect formats a value as Node does (case %#)', (value) => {
  expect(inspect(value)).toBe(ofNode(value, { breakLength: Infinity }))
})

it('the browser version of inspect truncates a circular object', () => {
  expect(inspect(cyclic)).toBe('{ self: { self: { self: [Object] } } }')
})

it.each([[['[%d] %s is 100%% up', 2, 'n1', { a: 1 }]], [['%s and %s', 'n1']], [['%d%%']]])(
  'formatConsoleLine fills the placeholders of %j as Node does',
  (given) => {
    expect(formatConsoleLine(given)).toBe(format(...given))
  },
)
