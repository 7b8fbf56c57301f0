import type { Check, NodeView, RunView } from 'seedbed'
import { PASS } from 'seedbed/check'
import { checkOfAnswers } from '../common/answers.js'
import type { WatchQuery } from './api-server.js'
import { type Change, keyOf, type KubeObject, ObjectMap } from './objects.js'
import type { Changes } from './store.js'
import { guarantee } from '../common/kinds.js'

/** Returns the changes on the disk of the store that `known` lacks. No process can hide a change from a check that reads them. */
export const changesAfter = (known: ObjectMap, node: NodeView): readonly Change[] =>
  node.readDisk<Change>('changes').slice(known.revision)

/** Makes a check of each change, with the objects before it. */
export const checkOfChanges = (
  name: string,
  begin: (run: RunView) => (change: Change, before: ObjectMap) => string | false | undefined,
): Check => ({
  name,
  monitor(run) {
    const judge = begin(run)
    const before = new ObjectMap()
    return {
      wrote(node) {
        for (const change of changesAfter(before, node)) {
          const wrong = judge(change, before)
          before.apply(change)
          if (wrong) return wrong
        }
        return undefined
      },
    }
  },
})

/** Makes a check of the objects after the faults: `missing` says what is still wrong with them. Its second argument is the end of the faults, ms. */
export const settles = (
  name: string,
  within: number,
  missing: (objects: ObjectMap, from: number) => string | undefined,
): Check => ({
  name,
  fairPhase: within,
  monitor(run) {
    const objects = new ObjectMap()
    const stillMissing = () => missing(objects, run.fairPhase?.from ?? 0)
    return {
      wrote(node) {
        for (const change of changesAfter(objects, node)) objects.apply(change)
        return undefined
      },
      waits: () => stillMissing() !== undefined,
      end() {
        const wrong = stillMissing()
        if (wrong === undefined) return PASS
        if (!run.fairPhase?.core.length)
          return { verdict: 'undecided', reason: `${name}: no quorum was left` }
        return {
          verdict: 'fail',
          message: `${wrong} at ${run.now()} ms, although faults had ended at ${run.fairPhase.from} ms`,
        }
      },
    }
  },
})

/** Returns the name of an object for messages. */
export const nameOf = ({ kind, name, uid }: KubeObject): string => `${kind} ${name} (${uid})`

/** Returns a function that reads the changes on the disk of the store. */
function changesIn(run: RunView): () => readonly Change[] {
  let store: NodeView | undefined
  return () => {
    store ??= run.nodes.find((node) => node.readDisk('changes').length > 0)
    return store?.readDisk<Change>('changes') ?? []
  }
}

/** Checks that an update changes the version that its sender has read. Otherwise it would undo the changes of others. @internal */
export const staleUpdatesAreRefused: Check = guarantee(
  checkOfAnswers<KubeObject, Change>('stale-updates-are-refused', (run) => {
    const changes = changesIn(run)
    return ({ caller, method, input, result }) => {
      if (method !== 'update' || !result.ok) return undefined
      const { revision } = result.value
      const before = changes()
        .slice(0, revision - 1)
        .findLast(({ object }) => keyOf(object) === keyOf(input))
      if (before?.revision === input.resourceVersion) return undefined
      return `${caller} has updated version ${input.resourceVersion} of ${nameOf(input)}, although its version was ${before?.revision}`
    }
  }),
)

/** Checks that the answers to watches contain each change once, in order. A server that does not know a change must answer 410. @internal */
export const watchesHaveNoGaps: Check = guarantee(
  checkOfAnswers<WatchQuery, Changes>('watches-have-no-gaps', (run) => {
    const written = changesIn(run)
    return ({ service, caller, method, input, result }) => {
      if (method !== 'watch' || !result.ok || !('kinds' in input)) return undefined
      const { revision, changes } = result.value
      const expected = written()
        .slice(input.since, revision)
        .filter(({ object }) => input.kinds.includes(object.kind))
      const missing = expected.find((change, n) => changes[n]?.revision !== change.revision)
      if (missing === undefined)
        return changes.length > expected.length || revision < input.since
          ? `${service} sent ${caller} changes that are not between revision ${input.since} and ${revision}`
          : undefined
      return `${service} sent ${caller} the changes from revision ${input.since} to ${revision} without ${missing.revision}: ${nameOf(missing.object)}`
    }
  }),
)

/** Checks of the store and the API servers. @public */
export const apiInvariants: readonly Check[] = [staleUpdatesAreRefused, watchesHaveNoGaps]
