import { type MessageView, type Sometimes, sometimes } from 'seedbed'
import type { Result } from 'seedbed/protocols/service'
import { changesAfter } from './invariants.js'
import type { PodRequest } from './kubelet.js'
import { ObjectMap, type Snapshot } from './objects.js'
import { evicted } from './outage-invariants.js'

/** A request that a proxy sends to a pod after its deletion. */
export const deletedPodCalled: Sometimes = sometimes('a request to a pod that is being deleted', () => {
  const objects = new ObjectMap()
  return {
    wrote(node) {
      for (const change of changesAfter(objects, node)) objects.apply(change)
      return false
    },
    received: ({ kind, body }: MessageView<Partial<PodRequest> | null | undefined>) =>
      kind === 'request' &&
      body?.uid !== undefined &&
      objects.all('Pod').some(({ uid, deleting }) => uid === body.uid && deleting === true),
  }
})

/** An eviction. Without one, an outage has tested nothing. */
export const podEvicted: Sometimes = sometimes('an evicted pod', () => {
  const objects = new ObjectMap()
  return {
    wrote(node) {
      let found = false
      for (const change of changesAfter(objects, node)) {
        found ||= evicted(change.object, objects) !== undefined
        objects.apply(change)
      }
      return found
    },
  }
})

/** A list that is older than what its reader has received before, which is possible only after a restart. */
export const wentBackInTime: Sometimes = sometimes(
  'a process that has read an older state than before',
  () => {
    const newest = new Map<string, number>()
    return {
      received({ to, kind, body }: MessageView<Partial<Result<Partial<Snapshot>>> | null | undefined>) {
        const revision = kind === 'reply' && body?.ok ? body.value?.revision : undefined
        if (revision === undefined) return false
        const before = newest.get(to) ?? 0
        newest.set(to, Math.max(before, revision))
        return revision < before
      },
    }
  },
)

/** A release that was withdrawn: the deployment returns to an earlier revision. */
export const releaseWithdrawn: Sometimes = sometimes('a release that was withdrawn', () => {
  const objects = new ObjectMap()
  const revisions = new Set<string>()
  return {
    wrote(node) {
      let isBack = false
      for (const change of changesAfter(objects, node)) {
        const { object } = change
        const before = object.kind === 'Deployment' ? objects.get('Deployment', object.name) : undefined
        if (object.kind === 'Deployment' && object.revision !== before?.revision) {
          isBack ||= revisions.has(object.revision)
          revisions.add(object.revision)
        }
        objects.apply(change)
      }
      return isBack
    },
  }
})

/** A pod of a job that has failed, so that another one follows. */
export const jobFailed: Sometimes = sometimes('a job that needs a second pod', () => {
  const objects = new ObjectMap()
  return {
    wrote(node) {
      const changes = changesAfter(objects, node)
      for (const change of changes) objects.apply(change)
      return changes.some(({ object }) => object.kind === 'Job' && object.failures > 0)
    },
  }
})

/** A step of the autoscaler downwards. */
export const replicasReduced: Sometimes = sometimes('a deployment that gets fewer replicas', () => {
  const objects = new ObjectMap()
  return {
    wrote(node) {
      let found = false
      for (const change of changesAfter(objects, node)) {
        const { object } = change
        found ||=
          object.kind === 'Deployment' &&
          object.replicas < (objects.get('Deployment', object.name)?.replicas ?? 0)
        objects.apply(change)
      }
      return found
    },
  }
})
