import { expect, it } from 'vitest'
import { readSyntaxTree } from '../../../../src/tools/campaign/plant/syntax.js'

it('readSyntaxTree parses standard decorators and preserves source positions', () => {
  const source = 'export @logged class Till { @logged accessor cents = 1 }'
  expect(readSyntaxTree('/till.ts', source, ({ end }) => end)).toBe(source.length)
})
