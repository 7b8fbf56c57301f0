import { expect, it } from 'vitest'
import { importGraph, onCyclesWith } from '../scripts/import-graph.mjs'

it('importGraph finds a cycle through re-exports, type imports and dynamic imports, and ignores comments', () => {
  const sources = {
    'src/index.ts': "export * from './a/a.js'\nimport './leaf.js'",
    'src/a/a.ts': 'import type {\n  B,\n} from "../b.js"',
    'src/b.ts': "const all = await import(\n  'seedbed'\n)",
    'src/leaf.ts': "/**\n * import { run } from 'seedbed'\n */",
  }
  const graph = importGraph(new Map(Object.entries(sources)))
  expect(onCyclesWith('src/b.ts', graph).sort()).toEqual(['src/a/a.ts', 'src/b.ts', 'src/index.ts'])
  expect(onCyclesWith('src/leaf.ts', graph)).toEqual([])
})
