import { expect, it } from 'vitest'
import { importGraph, onCyclesWith } from '../scripts/import-graph.mjs'

it('finds a cycle through entries, types and dynamic imports, but not through comments', () => {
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
