/**
 * Supports `AsyncLocalStorage` in programs and cluster members. Before Node 24, each enabled storage slows down every promise of the
 * process and is never garbage-collected. A storage is therefore disabled when its last user has ended.
 */
import { AsyncLocalStorage } from 'node:async_hooks'
import { inContext } from '../../machine/effects.js'
import type { Incarnation } from '../incarnation.js'
import { type AnyFunction, route } from './route.js'

/** The field `enabled` exists only before Node 24. */
type Storage = AsyncLocalStorage<unknown> & { readonly enabled?: boolean }

/** The key of a member's `MemberStorages` among the resources of its node. */
const MEMBER_STORAGES = 'async-local-storages'

/** The incarnations of cluster members that have used a storage. */
const storageUsers = new WeakSet<Incarnation>()

/** The number of members that use each storage. Concurrent runs share the storages of statically imported modules. */
const memberCounts = new WeakMap<Storage, number>()

/** The storages that code outside the simulation uses. Disabling one would erase the context of that code. */
const hostStorages = new WeakSet<object>()

/** Records the storages that a member uses, and releases them at the end of the run. */
class MemberStorages {
  private readonly storages = new Set<Storage>()

  add(storage: Storage): void {
    if (this.storages.has(storage)) return
    this.storages.add(storage)
    const count = memberCounts.get(storage) ?? 0
    // The test may have enabled it before `routeContexts` was called.
    if (count === 0 && storage.enabled === true) hostStorages.add(storage)
    memberCounts.set(storage, count + 1)
  }

  release(): void {
    for (const storage of this.storages) {
      const count = memberCounts.get(storage)! - 1
      memberCounts.set(storage, count)
      if (count === 0 && storage.enabled === true && !hostStorages.has(storage)) storage.disable()
    }
    this.storages.clear()
  }
}

function disableAtEnd(incarnation: Incarnation, storage: Storage): void {
  const { sharesModules, leftovers, effects } = incarnation
  if (effects.over) return
  if (!sharesModules) return void leftovers.add(storage)
  storageUsers.add(incarnation)
  const resources = effects.env.belongingsOf(effects.env.id)
  const storages = (resources.get(MEMBER_STORAGES) as MemberStorages | undefined) ?? new MemberStorages()
  resources.set(MEMBER_STORAGES, storages)
  storages.add(storage)
}

/** Wraps the methods that enable a storage, to record who uses it. */
export function routeContexts(): void {
  const recording = (name: 'run' | 'enterWith') =>
    function (this: Storage, incarnation: Incarnation, ...given: unknown[]) {
      disableAtEnd(incarnation, this)
      return originals[name].apply(this, given)
    }
  const originals: Record<'run' | 'enterWith', AnyFunction> = route(
    AsyncLocalStorage.prototype,
    { run: recording('run'), enterWith: recording('enterWith') },
    (storage) => hostStorages.add(storage),
  )
}

/** Does the same as `inContext`, but saves its cost in a cluster member until it uses a storage. */
export function inContextOf(incarnation: Incarnation, act: () => void): () => void {
  const bound = incarnation.effects.recorder?.bind(act) ?? act
  return incarnation.sharesModules && !storageUsers.has(incarnation) ? bound : inContext(bound)
}
