import type { Env, NodeId } from 'seedbed'
import * as rule from '../common/option-rules.js'
import { ApiServerClient, Informer } from './informer.js'
import type { Kind, ObjectMap, ObjectOf } from './objects.js'

/** The usual nodes of the API servers. */
export const apiServers: readonly NodeId[] = ['api-1', 'api-2']

/** Options of processes that follow the objects of the API servers. @public */
export interface FollowerOptions {
  /** The nodes of the API servers. Default: `api-1` and `api-2`. */
  readonly servers?: readonly NodeId[]
  /**
   * The first list after a start: `current`, or `any` state that the API server has in its cache, as with client-go before 1.35. Default: `current`.
   */
  readonly firstRead?: 'current' | 'any'
}

export const FOLLOWER_RULES: rule.OptionRules<FollowerOptions> = {
  servers: rule.array,
  firstRead: rule.oneOf('current', 'any'),
}

/** Has an informer for some kinds of objects, and calls `sync` after changes and every few seconds. @public */
export abstract class Follower {
  protected readonly api: ApiServerClient
  protected readonly objects: Informer
  private syncing = false
  private again = false

  constructor(
    protected readonly env: Env,
    kinds: readonly Kind[],
    { servers = apiServers, firstRead = 'current' }: FollowerOptions,
  ) {
    this.api = new ApiServerClient(env, servers)
    const changed = (): void => this.env.setTimer('sync', 0)
    this.objects = new Informer(env, servers, kinds, changed, firstRead === 'any' ? 0 : undefined)
  }

  start(): Promise<void> {
    return this.objects.run()
  }

  /** Ends all work, as if the process had ended. */
  close(): void {
    this.api.close()
    this.objects.close()
  }

  /** Compares the objects with what should be, and changes what differs. It must not depend on the events that led to the present state. */
  protected abstract sync(): Promise<void>

  /** Runs one `sync` at a time. */
  async timeout(_timer: string): Promise<void> {
    this.again = true
    if (this.syncing) return
    this.syncing = true
    while (this.again) {
      this.again = false
      await this.sync()
    }
    this.syncing = false
    this.env.setTimer('sync', RESYNC)
  }
}

/** The time between two calls of `sync` without a change, ms. */
const RESYNC = 5_000

/** A part of the controller manager. All parts share its objects. @internal */
export abstract class ClusterController {
  constructor(
    protected readonly env: Env,
    protected readonly api: ApiServerClient,
    protected readonly objects: ObjectMap,
  ) {}

  abstract sync(): Promise<void>

  /** Returns the pods of a deployment or a stateful set, with those that are being deleted. */
  protected podsOf(app: string): readonly ObjectOf<'Pod'>[] {
    return this.objects.all('Pod').filter((pod) => pod.app === app)
  }
}
