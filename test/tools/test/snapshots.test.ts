import { afterEach, expect, it } from 'vitest'
import { enterStory } from '../../../src/engine/kernel/guard/context.js'
import { createSharedSnapshotMatcher, type SnapshotState } from '../../../src/tools/test/snapshots.js'

afterEach(() => enterStory(null))

it.each([
  ['none', 'test'],
  ['all', 'test > every run'],
] as const)(
  'with the snapshot update mode "%s", a test with old per-run snapshots uses the key "%s"',
  (update, name) => {
    const state: SnapshotState = {
      _counters: new Map(),
      _snapshotData: { 'test 1': 'a', 'test 2': 'b' },
      _updateSnapshot: update,
      match: ({ testName }) => ({ key: `${testName} 1` }),
    }
    enterStory({} as never)
    expect(createSharedSnapshotMatcher(state).call(state, { testName: 'test' }).key).toBe(`${name} 1`)
  },
)
