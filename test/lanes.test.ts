// Tests how the lanes and `npm test` select files, and how CI treats skipped tests.
import { describe, expect, it } from 'vitest'
import { findLane, LANES } from '../scripts/lanes.mjs'
import { unlistedSkips } from '../scripts/test-records.mjs'
import { isSelected } from './sequencer.js'

it.each([
  ['test/engine/kernel/timers.test.ts', 'core'],
  ['test/new-folder/new.test.ts', 'core'],
  ['protocols/paxos/test/family.test.ts', 'core'],
  ['test/hosting/cluster/cluster.test.ts', 'core'],
  ['test/e2e/released-verdicts.test.ts', 'core'],
  ['test/e2e/services/verdicts.test.ts', 'core'],
  ['test/e2e/services/hidden-effects.test.ts', 'core'],
  ['test/e2e/cli-run.test.ts', 'command'],
  ['test/e2e/services/cli-node.test.ts', 'services'],
  ['test/hosting/go/raft.test.ts', 'services'],
  ['protocols/paxos-commit/test/family.test.ts', 'outer'],
  ['servers/redis/test/suite.test.ts', 'outer'],
  ['test/e2e/cli-lab.test.ts', 'outer'],
])('%s runs only in the lane %s', (file, lane) => {
  expect(findLane(file)).toBe(lane)
  expect(LANES.filter((mode) => isSelected(mode, file))).toEqual([lane])
})

it.each([
  ['test/engine/kernel/timers.test.ts', true],
  ['test/hosting/cluster/cluster-roles.test.ts', true],
  ['test/runs/run/story/story-returned.test.ts', true],
  ['test/tools/report/text/step-table.test.js', true],
  ['test/checks/check/linearizability/memory-budget.test.ts', false],
  ['test/hosting/cluster/cluster.test.ts', false],
])('npm test loads %s: %s', (file, expected) => {
  expect(isSelected('short', file)).toBe(expected)
  expect(isSelected('test', file)).toBe(true)
})

describe('a skipped test in CI', () => {
  const record = (ran: string[], skipped: string[]) => ({
    file: 'a.ts',
    failed: [],
    ran,
    skipped,
  })

  it('is reported unless the allow list matches it or another CI step ran it', () => {
    const records = [record([], ['b > c (1)', 'b > d', 'e', 'empty']), record(['b > d', 'empty > f'], [])]
    expect(unlistedSkips(records, '')).toEqual(['a.ts > b > c (1)', 'a.ts > e'])
    expect(unlistedSkips(records, '# a comment\n\n* > c (1) # a reason')).toEqual(['a.ts > e'])
  })

  it('cannot be added to the allow list without a reason', () => {
    expect(() => unlistedSkips([], 'a.ts > e')).toThrow('found "a.ts > e"; expected "PATTERN # REASON"')
  })
})

it('the committed list of allowed skips can be parsed', () => expect(unlistedSkips([])).toEqual([]))
