/** Lets all runs of a scripted test share their snapshots. vitest and jest number a test's snapshots, so each run would otherwise get its own. */
import { getActiveStory } from '../../engine/kernel/guard/context.js'

interface SnapshotMatchOptions {
  /** The name of the test, with the hint of the snapshot. */
  readonly testName: string
  readonly key?: string
  readonly isInline?: boolean
  readonly rawSnapshot?: unknown
  readonly testIdentity?: unknown
}

/** The private snapshot state of a test file, as both vitest and jest keep it. */
export interface SnapshotState {
  readonly _counters: ReadonlyMap<string, number>
  readonly _snapshotData: Readonly<Record<string, string | undefined>>
  readonly _updateSnapshot: 'all' | 'new' | 'none'
  readonly match: (this: SnapshotState, comparison: SnapshotMatchOptions) => { readonly key: string }
}

const SHARED_SNAPSHOT_SUFFIX = ' > every run'

/**
 * Returns a replacement for the runner's snapshot matcher under which all seeds share each snapshot. The first run may write it; the
 * others only compare.
 */
export function createSharedSnapshotMatcher(state: SnapshotState): SnapshotState['match'] {
  const { match } = state
  /**
   * For each test name, the keys of its snapshots in the order in which the test takes them. Null if an old snapshot file has separate
   * ones per run.
   */
  const keysByName = new Map<string, string[] | null>()
  const namesByRun = new WeakMap<object, string[]>()
  return (given) => {
    const run = getActiveStory()
    if (run === null || given.isInline || given.rawSnapshot) return match.call(state, given)
    const { testName: name } = given
    if (!keysByName.has(name)) keysByName.set(name, isStoredForEachRun(state, name) ? null : [])
    const keys = keysByName.get(name)
    if (!keys) return match.call(state, given)
    const earlier = namesByRun.get(run) ?? []
    namesByRun.set(run, [...earlier, name])
    const position = earlier.filter((one) => one === name).length
    const comparison = { ...given, testName: name + SHARED_SNAPSHOT_SUFFIX, key: keys.at(position) }
    if (comparison.key !== undefined)
      return match.call(createReadOnlyState(state, comparison), { ...comparison, testIdentity: undefined })
    const result = match.call(state, comparison)
    keys.push(result.key)
    return result
  }
}

/** Returns whether the file has a snapshot for each run, as earlier versions wrote them. These apply until the runner updates the file. */
function isStoredForEachRun(state: SnapshotState, name: string): boolean {
  const hasNext = (one: string): boolean =>
    state._snapshotData[`${one} ${(state._counters.get(one) ?? 0) + 1}`] !== undefined
  return state._updateSnapshot !== 'all' && hasNext(name) && !hasNext(name + SHARED_SNAPSHOT_SUFFIX)
}

/** Returns a view of the snapshot state that writes nothing and has its own counters. */
function createReadOnlyState(state: SnapshotState, { testName, key }: SnapshotMatchOptions): SnapshotState {
  const view = Object.create(state) as Record<string, object | undefined> & { _counters: Map<string, number> }
  for (const field of ['_counters', '_matched', '_unmatched'])
    view[field] &&= Reflect.construct(view[field].constructor, []) as object
  // jest's message names a snapshot by this counter.
  view._counters.set(testName, Number(key!.split(' ').at(-1)) - 1)
  return Object.assign(view, { _updateSnapshot: 'none' }) as unknown as SnapshotState
}
