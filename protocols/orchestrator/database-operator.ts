import type { Env, ProcessFactory } from 'seedbed'
import { readyFactory } from '../common/ready-factory.js'
import { FOLLOWER_RULES, Follower, type FollowerOptions } from './controller.js'
import { type ObjectOf, type ObjectRef, refusals } from './objects.js'

type Database = ObjectOf<'Database'>

/** The time that a database needs to stop, ms. */
const STOP = 2_000

const parts = ['Volume', 'Secret'] as const

/** Creates a volume and a password for each database, and deletes them after the database. @internal */
export class DatabaseOperator extends Follower {
  constructor(env: Env, options: FollowerOptions) {
    super(env, ['Database', ...parts], options)
  }

  protected async sync(): Promise<void> {
    for (const database of this.databases()) {
      if (database.deleting) await this.tearDown(database)
      else await this.setUp(database)
    }
    await this.collectGarbage()
  }

  /** Returns the databases that may need work: all of them, because this process may have missed any event. */
  protected databases(): readonly Database[] {
    return this.objects.all('Database')
  }

  /** Creates what is missing. It looks for each part, because a crash can come between any two requests. */
  protected async setUp({ name, uid: owner }: Database): Promise<void> {
    for (const kind of parts) if (!this.objects.get(kind, name)) await this.api.create({ kind, name, owner })
  }

  protected async tearDown(database: Database): Promise<void> {
    await this.stop()
    for (const part of this.partsOf(database)) if (!(await this.isRemoved(part))) return
    const { kind, name, uid } = database
    await this.api.remove({ kind, name, uid, now: true })
  }

  /** Waits until a database has stopped. */
  protected stop(): Promise<void> {
    return this.env.sleep(STOP)
  }

  /** Returns the parts of a database with their uids. A later database with the same name has others. */
  protected partsOf({ uid }: Database): readonly ObjectRef[] {
    return this.objects.snapshot(parts).objects.filter((part) => (part as { owner?: string }).owner === uid)
  }

  /** Removes parts without a database. A request that was based on old objects can have created them. */
  private async collectGarbage(): Promise<void> {
    const owners = this.objects.all('Database').map(({ uid }) => uid)
    for (const kind of parts)
      for (const part of this.objects.all(kind)) if (!owners.includes(part.owner)) await this.isRemoved(part)
  }

  protected async isRemoved({ kind, name, uid }: ObjectRef): Promise<boolean> {
    const result = await this.api.remove({ kind, name, uid })
    return result.ok || result.reason === refusals.notFound || result.reason === refusals.conflict
  }
}

/**
 * Makes the operator for databases.
 *
 * @example
 * ```ts
 * import { databaseOperator } from 'seedbed/protocols/orchestrator'
 * const operator = databaseOperator({ firstRead: 'any' })
 * ```
 * @public
 */
export const databaseOperator = readyFactory(
  'databaseOperator',
  (options: FollowerOptions = {}, operator: typeof DatabaseOperator = DatabaseOperator): ProcessFactory =>
    (env: Env) =>
      new operator(env, options),
  { options: FOLLOWER_RULES },
)
