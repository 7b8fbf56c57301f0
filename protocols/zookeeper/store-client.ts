import type { ClientEnv, ProcessFactory } from 'seedbed'
import type { Json, KvCommand } from 'seedbed/protocols/state-machines'
import * as rule from '../common/option-rules.js'
import { readyFactory } from '../common/ready-factory.js'
import { unsupportedOperation } from '../common/operations.js'
import type { ConnectionMessage } from './messages.js'
import { Membership } from './recipes.js'
import { isError, ZooKeeperError, type ZooKeeperErrorCode } from './operations.js'
import { ZooKeeperProcess, type ZooKeeperClientOptions, CLIENT_RULES } from './zookeeper-process.js'

/** Options of `zookeeperStore`. @public */
export interface ZooKeeperStoreOptions extends ZooKeeperClientOptions {
  /** Whether a `sync` precedes each read. Default: false. */
  readonly sync?: boolean
  /** Whether reads set a watch. Default: false. */
  readonly watch?: boolean
  /** Whether the client is also a member of the group `/members`. Default: false. */
  readonly member?: boolean
}

/** The membership of a client, with the transaction after which its node exists. @internal */
export interface JoinedMember {
  readonly session: number
  readonly zxid: number
  readonly node: string
}

/** A key-value store on ZooKeeper. Each key is a node, and the version of the node makes compare-and-set safe. @internal */
export class ZooKeeperStore extends ZooKeeperProcess<KvCommand> {
  private lastJoined: JoinedMember | null = null
  private readonly membership: Membership

  constructor(
    env: ClientEnv,
    protected override readonly options: ZooKeeperStoreOptions = {},
    group: typeof Membership = Membership,
  ) {
    super(env, options)
    this.membership = new group('/members', env.id)
  }

  /** Null if the client has not joined the group in its current session. */
  get joined(): JoinedMember | null {
    return this.lastJoined?.session === this.zookeeper?.session ? this.lastJoined : null
  }

  protected override async perform(command: KvCommand): Promise<unknown> {
    if (this.options.member && this.joined === null) await this.join()
    return this.carryOut(command)
  }

  /** Joins the group. This is necessary in each session. */
  private async join(): Promise<void> {
    const { zookeeper, membership } = this
    await membership.join(zookeeper)
    this.lastJoined = { session: zookeeper.session!, zxid: zookeeper.lastZxid, node: membership.node }
  }

  private carryOut(command: KvCommand): Promise<unknown> {
    const path = `/${command?.key}`
    switch (command?.f) {
      case 'get':
        return this.get(path)
      case 'put':
        return this.put(path, command.value)
      case 'cas':
        return this.compareAndSet(path, command.from, command.to)
      default:
        throw unsupportedOperation(
          'zookeeperStore',
          command,
          "{ f: 'get', key }, { f: 'put', key, value }, { f: 'cas', key, from, to }",
        )
    }
  }

  protected async get(path: string): Promise<Json> {
    if (this.options.sync) await this.zookeeper.sync()
    const [{ data }] = await Promise.all([this.look(path), this.lookAtMembers()])
    return data
  }

  /** Reads and watches the list of members, if the client is a member. */
  private async lookAtMembers(): Promise<void> {
    if (this.options.watch && this.options.member) await this.zookeeper.getChildren('/members', () => {})
  }

  /** Returns the data and the version of a node; null and −1 if it does not exist. */
  protected async look(path: string): Promise<{ readonly data: Json; readonly version: number }> {
    const watcher = this.options.watch ? (): void => {} : undefined
    try {
      const { data, stat } = await this.zookeeper.getData(path, watcher)
      return { data, version: stat.version }
    } catch (error) {
      if (isError(error, 'NoNode')) return { data: null, version: -1 }
      throw error
    }
  }

  /** Writes, and reads without waiting for the write. The answers must arrive in this order. */
  protected async put(path: string, value: Json): Promise<null> {
    const [written] = await Promise.all([this.write(path, value), this.look(path)])
    return written
  }

  private async write(path: string, value: Json): Promise<null> {
    const { zookeeper } = this
    const unless = (code: ZooKeeperErrorCode) => (error: unknown) => {
      if (!isError(error, code)) throw error
      return undefined
    }
    for (;;) {
      if ((await zookeeper.setData(path, value).catch(unless('NoNode'))) !== undefined) return null
      if ((await zookeeper.create(path, value).catch(unless('NodeExists'))) !== undefined) return null
    }
  }

  /** Changes a node only if its version is still the one that was read. */
  protected async compareAndSet(path: string, from: Json, to: Json): Promise<boolean> {
    const { data, version } = await this.look(path)
    if (data !== from) throw new ZooKeeperError('BadVersion', path)
    try {
      if (from === null) await this.zookeeper.create(path, to)
      else await this.zookeeper.setData(path, to, version)
      return true
    } catch (error) {
      if (isError(error, 'BadVersion') || isError(error, 'NodeExists')) return false
      throw error
    }
  }
}

/**
 * Creates clients that use ZooKeeper as a key-value store with `get`, `put` and `cas`.
 *
 * @example
 * ```ts
 * import { zookeeperStore } from 'seedbed/protocols/zookeeper'
 * typeof zookeeperStore({ sync: true }) // => 'function'
 * ```
 * @public
 */
export const zookeeperStore = readyFactory(
  'zookeeperStore',
  (
    options: ZooKeeperStoreOptions = {},
    {
      client = ZooKeeperStore,
      membership,
    }: { client?: typeof ZooKeeperStore; membership?: typeof Membership } = {},
  ): ProcessFactory<ConnectionMessage> =>
    (env: ClientEnv) =>
      new client(env, options, membership),
  {
    options: { ...CLIENT_RULES, sync: rule.boolean, watch: rule.boolean, member: rule.boolean },
    classes: ['client', 'membership'],
  },
)
