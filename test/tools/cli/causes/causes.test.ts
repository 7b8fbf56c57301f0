import seedrandom from 'seedrandom'
import { expect, it } from 'vitest'
import { listDistinctBranches } from '../../../../src/tools/cli/causes/branches.js'
import { groupByCause } from '../../../../src/tools/cli/causes/group-by-cause.js'

const RUNS = 600
const all = Array.from({ length: RUNS }, (_, run) => run)

function branch(place: string, share: number) {
  const random = seedrandom(place)
  const ran = Uint8Array.from(all, () => Number(random() < share))
  return { place, ran, runs: ran.filter(Boolean).length }
}

const innocent = Array.from({ length: 50 }, (_, i) => branch(`innocent ${i}`, (i + 1) / 52))

it('groupByCause splits failures with one symptom by the two code branches that cause them', () => {
  const [first, second] = [branch('first', 0.1), branch('second', 0.2)]
  const kind = all.filter((run) => first.ran[run] || (second.ran[run] && run % 2 === 0))
  const groups = groupByCause([kind], [...innocent, first, second], RUNS)
  expect(groups.map(({ suspect }) => suspect!.place).sort()).toEqual(['first', 'second'])
  expect(groups.find(({ suspect }) => suspect === first)!.runs).toHaveLength(first.runs)
})

it('groupByCause merges two symptoms that share one causing code branch', () => {
  const root = branch('root', 0.3)
  const [one, other] = [0, 1].map((rest) => all.filter((run) => root.ran[run] && run % 2 === rest))
  const inner = {
    place: 'inner',
    ran: Uint8Array.from(all, (run) => Number(one.includes(run))),
    runs: one.length,
  }
  const groups = groupByCause([one, other], [...innocent, root, inner], RUNS)
  expect(groups).toEqual([{ suspect: root, runs: [...one, ...other] }])
})

it('groupByCause groups failures by symptom if they have no code branch in common', () => {
  const kinds = [0, 1].map((rest) => all.filter((run) => run % 7 === rest))
  expect(groupByCause(kinds, innocent, RUNS)).toEqual(kinds.map((runs) => ({ runs })))
})

it('listDistinctBranches() merges coverage from several processes, including a branch that only one of them skipped', () => {
  const branches = listDistinctBranches([
    { runs: [{ f: [] }, {}], places: { f: { 0: 'start' } } },
    { runs: [{ f: [[5, 9]] }], places: { f: { 0: 'start', 5: 'inside' } } },
  ])
  expect(branches.map(({ place, ran }) => [place, [...ran]])).toEqual([
    ['start', [1, 0, 1]],
    ['inside', [1, 0, 0]],
  ])
})
