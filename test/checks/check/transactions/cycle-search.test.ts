import { expect, it } from 'vitest'
import { CycleSearch } from '../../../../src/checks/check/transactions/cycle-search.js'
import {
  DependencyGraph,
  RW_EDGE,
  WW_EDGE,
} from '../../../../src/checks/check/transactions/dependency-graph.js'

/** Vertices are letters; `A>B` overwrote, `A?B` was overwritten after reading. */
function find(...edges: string[]) {
  const graph = new DependencyGraph(5)
  const vertex = (letter: string) => letter.charCodeAt(0) - 65
  for (const [from, how, to] of edges)
    graph.add(vertex(from), vertex(to), how === '>' ? WW_EDGE : RW_EDGE, -1)
  graph.seal()
  const { edges: found, complete } = new CycleSearch(graph).find([0, 1, 2, 3, 4], {
    mask: WW_EDGE | RW_EDGE,
    first: RW_EDGE,
    antiDependencies: 'nonadjacent',
  })
  return { length: found?.length, complete }
}

it('CycleSearch finds a cycle with non-adjacent anti-dependencies', () => {
  expect(find('A?B', 'B>C', 'C?D', 'D>A')).toEqual({ length: 4, complete: true })
})

it('CycleSearch reports a complete search if no cycle has two non-adjacent anti-dependencies', () => {
  expect(find('A?B', 'B>A')).toEqual({ length: undefined, complete: true })
  expect(find('A?B', 'B?C', 'C>A')).toEqual({ length: undefined, complete: true })
})

it('CycleSearch reports an incomplete search if it found only walks that repeat a vertex', () => {
  expect(find('A?B', 'B>C', 'C?D', 'D>B', 'B>A')).toEqual({ length: undefined, complete: false })
})
