import { expect, it } from 'vitest'
import { withSyntax } from '../../../src/tools/campaign/plant/syntax.js'

it('reads standard decorators, and keeps positions', () => {
  const source = 'export @logged class Till { @logged accessor cents = 1 }'
  expect(withSyntax('/till.ts', source, ({ end }) => end)).toBe(source.length)
})
