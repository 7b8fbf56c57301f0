import { expect, it } from 'vitest'
import {
  checkRwRegister,
  consistencyLevels,
  type AnomalyKind,
  type Step,
} from '../../../../src/checks/check/index.js'
import { levelsOf } from '../../../../src/checks/check/transactions/anomaly.js'
import type { Operation } from '../../../../src/checks/history/index.js'
import { Random } from '../random.js'
import { randomTransactions } from './random-transactions.js'

type Edge = readonly [from: number, to: number, kind: string]

/** By each order in which the versions can have been written: the levels that hold in it. */
function levelsByOrder(history: readonly Operation[]): Set<string>[] {
  const stepsOf = ({ outcome, input, output }: Operation): readonly Step[] =>
    (outcome === 'ok' ? output : (input as { value: Step[] }).value) as readonly Step[]
  const reads = history.flatMap((operation, by) =>
    operation.outcome !== 'ok'
      ? []
      : stepsOf(operation).flatMap(([f, key, value], i, steps) =>
          f === 'r' && steps.findIndex(([, k]) => k === key) === i ? [{ by, key, value }] : [],
        ),
  )
  const effective = (operation: Operation) =>
    operation.outcome === 'ok' ||
    (operation.outcome === 'info' &&
      stepsOf(operation).some(
        ([f, key, v]) => f === 'w' && reads.some((r) => r.key === key && r.value === v),
      ))
  const written = new Map<unknown, { by: number; value: unknown }[]>([
    ['x', []],
    ['y', []],
  ])
  history.forEach((operation, by) => {
    if (!effective(operation)) return
    for (const [key, versions] of written) {
      const last = stepsOf(operation).findLast(([f, k]) => f === 'w' && k === key)
      if (last) versions.push({ by, value: last[2] })
    }
  })
  const time: Edge[] = []
  history.forEach((a, i) => {
    history.forEach((b, j) => {
      if (a.outcome !== 'ok' || i === j || b.outcome === 'fail') return
      if (a.process === b.process && (a.invoked < b.invoked || (a.invoked === b.invoked && i < j)))
        time.push([i, j, 'process'])
      else if (a.completed! < b.invoked) time.push([i, j, 'realtime'])
    })
  })
  const [x, y] = [...written.values()].map(permutations)
  return x.flatMap((ofX) =>
    y.map((ofY) => {
      const edges = [...time]
      for (const [key, versions] of [
        ['x', ofX],
        ['y', ofY],
      ] as const) {
        versions.forEach(({ by }, i) =>
          versions.slice(i + 1).forEach((next) => edges.push([by, next.by, 'ww'])),
        )
        for (const read of reads.filter((r) => r.key === key)) {
          const at = versions.findIndex(({ value }) => value === read.value)
          if (at !== -1) edges.push([versions[at].by, read.by, 'wr'])
          for (const next of versions.slice(at + 1)) edges.push([read.by, next.by, 'rw'])
        }
      }
      return new Set(consistencyLevels.filter((level) => !levelsOf(cyclesOf(edges)).broken.includes(level)))
    }),
  )
}

function permutations<T>(list: readonly T[]): T[][] {
  if (list.length === 0) return [[]]
  return list.flatMap((first, i) => permutations(list.toSpliced(i, 1)).map((rest) => [first, ...rest]))
}

/** The kinds of all cycles, by following every way that meets no transaction twice. */
function cyclesOf(edges: readonly Edge[]): Set<AnomalyKind> {
  const found = new Set<AnomalyKind>()
  const follow = (home: number, at: number, met: readonly number[], kinds: readonly string[]): void => {
    for (const [from, to, kind] of edges) {
      if (from !== at || from === to) continue
      if (to === home) {
        found.add(nameOf([...kinds, kind]))
        // A transaction saw one write of another, and missed one.
        if ([...kinds, kind].sort().join() === 'rw,wr') found.add('fractured-read')
      } else if (to > home && !met.includes(to)) follow(home, to, [...met, to], [...kinds, kind])
    }
  }
  for (const home of new Set(edges.map(([from]) => from))) follow(home, home, [], [])
  return found
}

function nameOf(kinds: readonly string[]): AnomalyKind {
  const reads = kinds.filter((kind) => kind === 'rw').length
  const adjacent = kinds.some((kind, i) => kind === 'rw' && kinds[(i + 1) % kinds.length] === 'rw')
  const kind =
    reads > 1
      ? adjacent
        ? 'G2-item'
        : 'G-nonadjacent'
      : reads === 1
        ? 'G-single'
        : kinds.includes('wr')
          ? 'G1c'
          : 'G0'
  return `${kind}${kinds.includes('realtime') ? '-realtime' : kinds.includes('process') ? '-process' : ''}`
}

it('a level holds exactly where some order of the versions satisfies it, or the verdict is unknown', () => {
  const verdicts = { ok: 0, violation: 0, unknown: 0 }
  for (let seed = 1; seed <= 120; seed++) {
    const history = randomTransactions(new Random(seed), 'w')
    const { anomalies } = checkRwRegister(history)
    // What else can be wrong has nothing to do with the order of versions.
    if (anomalies.some(({ cycle, kind }) => !cycle && kind !== 'lost-update')) continue
    const possible = levelsByOrder(history)
    for (const level of consistencyLevels) {
      const { verdict } = checkRwRegister(history, { level })
      verdicts[verdict]++
      const right = possible.some((levels) => levels.has(level)) ? 'ok' : 'violation'
      if (verdict !== 'unknown') expect({ seed, level, verdict }).toEqual({ seed, level, verdict: right })
    }
  }
  expect(verdicts.violation).toBeGreaterThan(80)
  expect(verdicts.unknown).toBe(0)
})
