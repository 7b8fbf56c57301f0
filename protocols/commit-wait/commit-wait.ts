import type { Env, Makes, ProcessFactory } from 'seedbed'
import { allServers, readyFactory } from '../common/ready-factory.js'
import type { CommitRequest, Committed, CommitWaitRequest } from './messages.js'
import {
  type CommitWaitOptions,
  commitWaitSettings,
  TimestampServer,
  type Version,
  COMMIT_WAIT_RULES,
} from './timestamp-server.js'

/** A lock for each key. Waiting transactions get it in the order of their requests. @internal */
export class KeyLocks {
  private readonly last = new Map<string, Promise<unknown>>()

  /** Runs `work` while it holds the lock. */
  hold<T>(key: string, work: () => Promise<T>): Promise<T> {
    const before = this.last.get(key)
    const done = before === undefined ? work() : before.then(work, work)
    this.last.set(key, done)
    return done
  }
}

/**
 * A server whose transactions change one key each. Timestamps of its own clock order them, as in Spanner (J. C. Corbett et al.,
 * 2012, §4.1.2, §4.2.1).
 * @public
 */
export class CommitWaitServer extends TimestampServer<CommitRequest> {
  protected readonly locks = new KeyLocks()

  protected change(request: CommitRequest): Promise<Committed> {
    return this.transact(request)
  }

  /** Runs a transaction. It picks the timestamp under the lock, so the timestamps on a key have the order of the locks. */
  protected transact(request: CommitRequest): Promise<Committed> {
    return this.locks.hold(request.command.key, () => this.commit(request, this.newTimestamp()))
  }

  protected async commit({ transaction, command }: CommitRequest, timestamp: number): Promise<Committed> {
    const known = this.versions.of(transaction)
    if (known !== undefined) {
      this.env.note('asked-again', { transaction })
      return known
    }
    const version = this.versions.next(command, transaction, timestamp)
    this.versions.write(version)
    const visible = this.makeVisible(version)
    this.prepared.set(command.key, { timestamp, visible })
    await visible
    this.prepared.delete(command.key)
    return version
  }

  private async makeVisible(version: Version): Promise<void> {
    await this.commitWait(version.timestamp)
    this.versions.show(version)
  }
}

/**
 * Makes servers that delay the answer to a transaction until its timestamp has passed.
 *
 * @throws InputError for invalid options
 *
 * @example
 * ```ts
 * import { commitWait } from 'seedbed/protocols/commit-wait'
 * const server = commitWait({ bound: 7 })
 * ```
 * @public
 */
export const commitWait = readyFactory(
  'commitWait',
  (
    options: CommitWaitOptions = {},
    server: typeof CommitWaitServer = CommitWaitServer,
  ): ProcessFactory<CommitWaitRequest> & Makes<CommitWaitServer> => {
    const settings = commitWaitSettings(options)
    return (env: Env) => new server(env, settings)
  },
  { options: COMMIT_WAIT_RULES, quorum: allServers },
)
