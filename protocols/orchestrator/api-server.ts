import type { Env, NodeId, ProcessFactory } from 'seedbed'
import {
  Context,
  failure,
  type Failure,
  type Remote,
  remote,
  type Result,
  Service,
} from 'seedbed/protocols/service'
import { ask } from '../service/remote.js'
import * as rule from '../common/option-rules.js'
import { readyFactory } from '../common/ready-factory.js'
import {
  type Change,
  type Kind,
  type KubeObject,
  type Manifest,
  ObjectMap,
  type ObjectOf,
  type ObjectRef,
  refusals,
  type Snapshot,
} from './objects.js'
import { hasSpare } from './rolling-limits.js'
import { type Changes, type Store, Waiting } from './store.js'

/**
 * A question for all objects of some kinds. Without `atLeast` the answer is current. With a revision it may be older than the newest state, but not than
 * that revision; 0 accepts any state that the server has.
 * @internal
 */
export interface ListQuery {
  readonly kinds: readonly Kind[]
  readonly atLeast?: number
}

/** A question for the changes of some kinds after a revision. @internal */
export interface WatchQuery {
  readonly kinds: readonly Kind[]
  readonly since: number
}

/** A request to delete an object. @internal */
export interface Removal extends ObjectRef {
  /** Removes the object at once. Otherwise it gets a deletion mark, and stays until this is confirmed with `now`. */
  readonly now?: boolean
}

/** @internal */
export interface ApiServerOptions {
  /** The node of the store. Default: `store`. */
  readonly store?: NodeId
  /** A deployment that must admit each new pod. Default: none. */
  readonly webhook?: string
}

/** How long a watch waits for a change before it returns without one, ms. */
const WATCH = 10_000

/** How long the server waits until it has reached a requested revision, ms (apiserver: storage/cacher). */
const CATCH_UP = 3_000

/** Returns whether an object is removed only after someone has confirmed it, as with a finalizer or a grace period. */
const isInUse = (object: KubeObject): boolean =>
  object.kind === 'Database' || (object.kind === 'Pod' && object.node !== undefined)

/** Writes to the store, and answers lists and watches from a cache that may lag behind it. @public */
export class ApiServer extends Service {
  protected readonly cache = new ObjectMap()
  /** The changes since this server started. */
  protected changes: Change[] = []
  /** The revision of the first list. The server does not know earlier changes. */
  protected oldest = Infinity
  protected readonly store: Remote<Store>
  private readonly waiting = new Waiting()

  constructor(
    env: Env,
    store: NodeId,
    protected readonly webhook?: string,
  ) {
    super(env)
    this.store = remote<Store>(env, store, { timeout: WATCH + 2_000 })
  }

  /** Follows the store. */
  async start(): Promise<void> {
    const context = Context.background(this.env)
    for (;;) {
      const found =
        this.oldest === Infinity
          ? await this.store.list({}, context.within(1_000))
          : await this.store.watch({ since: this.cache.revision, wait: WATCH }, context)
      if (!found.ok) await this.env.sleep(200)
      else if ('objects' in found.value) this.begin(found.value)
      else this.follow(found.value)
    }
  }

  // Reads.

  async list({ kinds, atLeast }: ListQuery, context: Context): Promise<Result<Snapshot> | Snapshot> {
    if (atLeast === undefined) return this.store.list({ kinds }, context.within(1_000))
    if (!(await this.reaches(atLeast, context))) return failure('unavailable', refusals.tooLarge)
    return this.cache.snapshot(kinds)
  }

  async watch({ kinds, since }: WatchQuery, context: Context): Promise<Changes | Failure> {
    if (!(await this.reaches(since, context))) return failure('unavailable', refusals.tooLarge)
    if (!this.knowsSince(since)) return failure('failed', refusals.gone)
    const waiting = context.within(WATCH)
    const end = waiting.sleep(WATCH)
    for (;;) {
      const known = this.changes.slice(Math.max(0, since - this.oldest))
      const changes = known.filter(({ object }) => kinds.includes(object.kind))
      if (changes.length > 0 || waiting.ended) return { revision: this.cache.revision, changes }
      await this.waiting.next(end)
    }
  }

  /** Returns whether the server has all changes after a revision. */
  protected knowsSince(revision: number): boolean {
    return revision >= this.oldest
  }

  private async reaches(revision: number, context: Context): Promise<boolean> {
    const isThere = (): boolean => this.oldest < Infinity && this.cache.revision >= revision
    if (isThere()) return true
    const waiting = context.within(CATCH_UP)
    const end = waiting.sleep(CATCH_UP)
    while (!isThere()) {
      if (waiting.ended) return false
      await this.waiting.next(end)
    }
    return true
  }

  // Writes.

  async create(object: Manifest, context: Context): Promise<Result<Change>> {
    if (this.needsAdmission(object) && !(await this.isAdmitted(context)))
      return failure('unavailable', refusals.webhook)
    return this.store.write({ object, expected: 0 }, context.within(1_000))
  }

  /** Returns whether the webhook must admit an object. Its own pods are exempt, because it could not start otherwise. */
  protected needsAdmission(object: Manifest): boolean {
    return this.webhook !== undefined && object.kind === 'Pod' && object.app !== this.webhook
  }

  /** Asks a pod of the webhook. Without an answer, the object is refused (`failurePolicy: Fail`). */
  private async isAdmitted(context: Context): Promise<boolean> {
    const found = await this.store.list({ kinds: ['Endpoints'] }, context.within(1_000))
    if (!found.ok) return false
    const endpoints = found.value.objects as readonly ObjectOf<'Endpoints'>[]
    const [address] = endpoints.find(({ name }) => name === this.webhook)?.addresses ?? []
    if (address === undefined) return false
    const answer = await ask<object>(this.env, address.node, { uid: address.uid }, 1_000)
    return answer !== undefined && 'revision' in answer
  }

  /** Replaces an object, unless it has changed since the caller read it. */
  update(object: KubeObject, context: Context): Promise<Result<Change>> {
    return this.store.write({ object, expected: object.resourceVersion }, context.within(1_000))
  }

  /** Marks an object as deleted, or removes it. */
  async remove({ kind, name, uid, now = false }: Removal, context: Context): Promise<Result<Change | null>> {
    const found = await this.store.read({ kind, name }, context.within(1_000))
    if (!found.ok) return found
    const object = found.value
    if (object === null) return failure('failed', refusals.notFound)
    if (uid !== undefined && uid !== object.uid) return failure('failed', refusals.conflict)
    const remove = now || !isInUse(object)
    if (!remove && object.deleting) return { ok: true, value: null }
    const written = await this.store.write(
      { object: { ...object, deleting: true }, expected: object.resourceVersion, remove },
      context.within(1_000),
    )
    // Somebody has changed the object in the meantime.
    if (!written.ok && written.reason === refusals.conflict)
      return this.remove({ kind, name, uid, now }, context)
    return written
  }

  /** Deletes a pod that is to run elsewhere, unless its application needs it. */
  async evict({ kind, name, uid }: ObjectRef, context: Context): Promise<Result<Change | null>> {
    const found = await this.store.list({ kinds: ['Pod', 'Deployment'] }, context.within(1_000))
    if (!found.ok) return found
    const objects = new ObjectMap()
    objects.replace(found.value)
    const pod = objects.get('Pod', name)
    if (pod !== undefined && !this.allowsDisruption(pod, objects)) return failure('failed', refusals.budget)
    return this.remove({ kind, name, uid }, context)
  }

  /** Returns whether enough other pods are ready. The budget is that of updates. A pod that is not ready serves no requests. */
  protected allowsDisruption(pod: ObjectOf<'Pod'>, objects: ObjectMap): boolean {
    return !pod.ready || hasSpare(pod, objects)
  }

  /** Carries out the command of a user: `create` with a manifest, `delete` with a name, or `apply` with new fields. */
  async operate(command: string, given: Manifest): Promise<void> {
    const context = Context.background(this.env).within(5_000)
    if (command === 'create') await this.create(given, context)
    else if (command === 'delete') await this.remove(given, context)
    else await this.applyFields(given, context)
  }

  private async applyFields(fields: Manifest, context: Context): Promise<void> {
    const found = await this.store.read(fields, context)
    if (!found.ok || found.value === null) return
    const written = await this.update({ ...found.value, ...fields }, context)
    if (!written.ok && written.reason === refusals.conflict) await this.applyFields(fields, context)
  }

  // The cache.

  private begin(snapshot: Snapshot): void {
    this.cache.replace(snapshot)
    this.oldest = snapshot.revision
    this.waiting.wake()
  }

  private follow({ changes }: Changes): void {
    for (const change of changes) this.cache.apply(change)
    this.changes.push(...changes)
    if (changes.length > 0) this.waiting.wake()
  }
}

/**
 * Makes an API server of an orchestrator.
 *
 * @example
 * ```ts
 * import { orchestratorApi } from 'seedbed/protocols/orchestrator'
 * const api = orchestratorApi({ store: 'etcd' })
 * ```
 * @public
 */
export const orchestratorApi = readyFactory(
  'orchestratorApi',
  ({ store = 'store', webhook }: ApiServerOptions = {}, api: typeof ApiServer = ApiServer): ProcessFactory =>
    (env: Env) =>
      new api(env, store, webhook),
  { options: { store: rule.string, webhook: rule.string } },
)
