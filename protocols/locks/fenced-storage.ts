import type { Env, Process, Makes, ProcessFactory } from 'seedbed'
import type { Json } from 'seedbed/protocols/state-machines'
import * as rule from '../common/option-rules.js'
import { readyFactory } from '../common/ready-factory.js'
import type { Fence, StorageAnswer, StorageRequest } from './messages.js'

const FILE = 'storage'

/** Options of `fencedStorage`. @public */
export interface FencedStorageOptions {
  /** Whether it refuses old tokens. Default: true. */
  readonly fencing?: boolean
}

/**
 * Files that clients write under a lock. The storage does not ask who holds the lock. It remembers the newest token that it has
 * received, and refuses older ones (M. Kleppmann, "How to do distributed locking", 2016).
 * @public
 */
export class FencedStorage implements Process<StorageRequest> {
  protected readonly files = new Map<string, Json>()
  protected readonly newest = new Map<string, Fence>()

  constructor(
    protected readonly env: Env,
    protected readonly settings: Required<FencedStorageOptions>,
  ) {}

  start(): void {
    for (const request of this.env.disk.recover<StorageRequest>(FILE)) this.apply(request)
  }

  serve(request: StorageRequest): StorageAnswer {
    const { key, value, fence } = request
    if (fence !== undefined && this.settings.fencing && this.isOld(fence)) {
      this.env.note('refused', { key, ...fence })
      return { refused: true }
    }
    if (value !== undefined || this.isRaisedBy(fence)) this.record(request)
    if (value !== undefined) this.env.note('written', { key, ...fence })
    return { value: this.files.get(key) ?? null }
  }

  /**
   * Returns whether a request is older than the newest one. Requests with the same token are numbered, so that a delayed copy
   * does not undo a later write.
   */
  protected isOld({ lock, token, n }: Fence): boolean {
    const newest = this.newest.get(lock)
    return newest !== undefined && (token < newest.token || (token === newest.token && n < newest.n))
  }

  /**
   * Returns whether a read also invalidates older tokens. Otherwise an older holder could change data that the reader relies on.
   */
  protected isRaisedBy(fence: Fence | undefined): boolean {
    return fence !== undefined
  }

  protected record(request: StorageRequest): void {
    this.env.disk.append(FILE, request)
    this.env.disk.flush()
    this.apply(request)
  }

  protected apply({ key, value, fence }: StorageRequest): void {
    if (value !== undefined) this.files.set(key, value)
    if (fence !== undefined) this.newest.set(fence.lock, fence)
  }
}

/**
 * Creates the storage.
 *
 * @example
 * ```ts
 * import { fencedStorage } from 'seedbed/protocols/locks'
 * const storage = fencedStorage({ fencing: false }) // like most storages
 * ```
 * @public
 */
export const fencedStorage = readyFactory(
  'fencedStorage',
  (
    options: FencedStorageOptions = {},
    storage: typeof FencedStorage = FencedStorage,
  ): ProcessFactory & Makes<FencedStorage> =>
    (env: Env) =>
      new storage(env, { fencing: true, ...options }),
  { options: { fencing: rule.boolean } },
)
