import { describe, expect, it } from 'vitest'
import { Rhythm } from '../../../src/hosting/go/tests/rhythm.js'
import { withGoFlags } from '../../../src/tools/cli/go/command.js'
import { levelsOf } from '../../../src/tools/cli/go/select-tests.js'
import { Turns } from '../../../src/tools/cli/go/turns.js'
import { parseReference, parseRunnable, writeReference } from '../../../src/tools/files/reference.js'

describe("Go's flags", () => {
  const rewritten = (line: string): string =>
    withGoFlags(['go', 'test', ...line.split(' ')])
      .slice(2)
      .join(' ')

  it.each([
    ['-run 3A ./raft -v', '--run=3A ./raft -v'],
    ['-test.run=A|B -count 1 -short=false -failfast=true', '--run=A|B --count=1 --failfast'],
    ['-run -v --seeds 5', '--run=-v --seeds 5'],
    ['-short -args -v -race x', '--short --args=["-v","-race","x"]'],
  ])('%s', (line, expected) => expect(rewritten(line)).toBe(expected))

  it.each([
    ['-race', 'run go test with it as well'],
    ['-coverprofile=c.out', 'use it with go test'],
    ['-seeds 5', 'two hyphens'],
    ['-v=yes', 'neither true nor false'],
  ])('%s is refused', (line, advice) => expect(() => rewritten(line)).toThrow(advice))

  it('are not read in other commands', () => expect(withGoFlags(['run', '-race'])).toEqual(['run', '-race']))
})

it.each([
  ['', [['']]],
  ['A/b|C', [['A', 'b'], ['C']]],
  ['(A|B)/[/|(]/c', [['(A|B)', '[/|(]', 'c']]],
  [String.raw`A\|B\/c`, [[String.raw`A\|B\/c`]]],
])('the pattern "%s" is split as Go splits it', (pattern, levels) =>
  expect(levelsOf(pattern)).toEqual(levels),
)

it('a failure file names a package relative to itself, and `run` refuses this name', () => {
  const text = writeReference({ goPackage: '/lab/raft' }, '/lab/failures')
  expect(parseReference(text, '/moved/failures')).toEqual({ goPackage: '/moved/raft' })
  expect(() => parseRunnable(text)).toThrow('npx seedbed go test ../raft')
})

it('the next job of a test comes before the jobs of a later test', async () => {
  const [turns, order] = [new Turns(1), [] as string[]]
  const test = async (position: number): Promise<void> => {
    for (const seed of [0, 1])
      await turns.take([position, seed], async () => order.push(`${position}.${seed}`))
  }
  await Promise.all([test(1), test(0)])
  expect(order).toEqual(['0.0', '0.1', '1.0', '1.1'])
})

it('a run without delays shows the period, and tells tasks from loops', () => {
  const rhythm = new Rhythm()
  expect(rhythm.period).toBeUndefined()
  rhythm.passed(0, 0, 1, 'waits for ever')
  for (let beat = 1; beat <= 10; beat++) {
    rhythm.passed(1, 100 * beat, 2, 'ticker')
    rhythm.passed(2, 100 * beat, 2 + beat, 'call')
    rhythm.ended(2 + beat)
  }
  rhythm.ended(2)
  expect(rhythm).toMatchObject({ period: 100, tasks: ['call'] })
})
