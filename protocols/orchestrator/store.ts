import type { Env, ProcessFactory } from 'seedbed'
import { type Context, failure, type Failure, Service } from 'seedbed/protocols/service'
import * as rule from '../common/option-rules.js'
import { readyFactory } from '../common/ready-factory.js'
import {
  type Change,
  type Kind,
  type KubeObject,
  type Manifest,
  ObjectMap,
  type ObjectRef,
  refusals,
  type Snapshot,
} from './objects.js'

/** A write to one object. It is refused unless the object still has the expected version; 0 means that there is none. @internal */
export interface Write {
  readonly object: KubeObject | Manifest
  readonly expected: number
  readonly remove?: boolean
}

/** A question for the changes after a revision. @internal */
export interface ChangesQuery {
  readonly since: number
  /** How long to wait if there is none yet, ms. */
  readonly wait: number
}

/** The changes after a revision, and the revision up to which the answer is complete. @internal */
export interface Changes {
  readonly revision: number
  readonly changes: readonly Change[]
}

/** Wakes watches when something has changed. @public */
export class Waiting {
  private readonly waiting = new Set<() => void>()

  /** Waits for the next change or the end, which a caller with several waits passes each time. */
  async next(end: Promise<void>): Promise<void> {
    let wake!: () => void
    const change = new Promise<void>((resolve) => this.waiting.add((wake = resolve)))
    await Promise.race([change, end])
    this.waiting.delete(wake)
  }

  wake(): void {
    for (const wake of this.waiting) wake()
  }
}

/** Keeps all objects. Each write has a revision number, one more than the write before. Stands for a cluster of etcd. @internal */
export class Store extends Service {
  protected readonly objects = new ObjectMap()
  protected readonly changes: Change[] = []
  private readonly waiting = new Waiting()

  constructor(
    env: Env,
    /** The objects that exist from the start. */
    readonly manifests: readonly Manifest[],
  ) {
    super(env)
  }

  start(): void {
    for (const change of this.env.disk.recover<Change>('changes')) this.apply(change)
    for (const object of this.manifests.slice(this.changes.length)) this.write({ object, expected: 0 })
  }

  write({ object, expected, remove = false }: Write): Change | Failure {
    const current = this.objects.find(object)
    if ((current?.resourceVersion ?? 0) !== expected) return failure('failed', refusals.conflict)
    const revision = this.changes.length + 1
    const uid = current?.uid ?? `${object.name}#${revision}`
    const change = { revision, object: { ...object, uid, resourceVersion: revision }, removed: remove }
    this.env.disk.append('changes', change)
    this.env.disk.flush()
    this.apply(change)
    this.waiting.wake()
    return change
  }

  read(ref: ObjectRef): KubeObject | null {
    return this.objects.find(ref) ?? null
  }

  /** Returns the objects of some kinds. Default: all. */
  list({ kinds }: { readonly kinds?: readonly Kind[] }): Snapshot {
    return this.objects.snapshot(kinds)
  }

  async watch({ since, wait }: ChangesQuery, context: Context): Promise<Changes> {
    if (this.changes.length <= since) await this.waiting.next(context.sleep(wait))
    return { revision: this.changes.length, changes: this.changes.slice(since) }
  }

  private apply(change: Change): void {
    this.changes.push(change)
    this.objects.apply(change)
  }
}

/**
 * Makes the store of an orchestrator.
 *
 * @example
 * ```ts
 * import { orchestratorStore } from 'seedbed/protocols/orchestrator'
 * const store = orchestratorStore({ manifests: [{ kind: 'Database', name: 'orders', size: 1 }] })
 * ```
 * @public
 */
export const orchestratorStore = readyFactory(
  'orchestratorStore',
  (
    { manifests = [] }: { readonly manifests?: readonly Manifest[] } = {},
    store: typeof Store = Store,
  ): ProcessFactory =>
    (env: Env) =>
      new store(env, manifests),
  { options: { manifests: rule.array } },
)
