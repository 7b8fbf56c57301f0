import { expect, it } from 'vitest'
import {
  DependencyGraph,
  PROCESS_EDGE,
  sortTopologically,
  WR_EDGE,
} from '../../../../src/checks/check/transactions/dependency-graph.js'
import { findPredecessors } from '../../../../src/checks/check/transactions/predecessors.js'
import { Random } from '../random.js'

it.each([
  ['as one counter per process, for few processes', 3],
  ['as bit sets, for many processes', 200],
])('findPredecessors computes the transitive closure when it is stored %s', (_how, processes) => {
  const random = new Random(processes)
  const transactions = 200
  const graph = new DependencyGraph(transactions)
  const hub = graph.auxiliary()
  const edges: [number, number][] = []
  const add = (from: number, to: number, kind: number) => {
    graph.add(from, to, kind, -1)
    edges.push([from, to])
  }
  for (let i = processes; i < transactions; i++) add(i - processes, i, PROCESS_EDGE)
  for (let i = 0; i < 150; i++) {
    const from = random.below(transactions - 1)
    add(from, from + 1 + random.below(transactions - 1 - from), WR_EDGE)
  }
  for (const before of [10, 20]) add(before, hub, WR_EDGE)
  add(hub, 120, WR_EDGE)
  graph.seal()

  const reached = Array.from({ length: transactions + 1 }, () => new Set<number>())
  for (let round = 0; round < 2; round++)
    for (const [from, to] of edges.sort(([a], [b]) => (a === hub ? 119.5 : a) - (b === hub ? 119.5 : b)))
      for (const one of [from, ...reached[from]]) reached[to].add(one)

  const mask = PROCESS_EDGE | WR_EDGE
  const found = findPredecessors(graph, mask, sortTopologically(graph, mask)!)!
  const wrong = reached
    .slice(0, transactions)
    .flatMap((before, t) =>
      reached.flatMap((_, other) =>
        other < transactions && found.has(t, other) !== before.has(other) ? [[other, t]] : [],
      ),
    )
  expect(wrong).toEqual([])
  expect(reached.some((before) => before.size > 10)).toBe(true)
})
