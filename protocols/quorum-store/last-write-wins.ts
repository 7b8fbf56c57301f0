import type { Env, Makes, ProcessFactory } from 'seedbed'
import { lwwRegister, type LwwRegister } from 'seedbed/protocols/gossip'
import type { Json, KvCommand } from 'seedbed/protocols/state-machines'
import { readyFactory } from '../common/ready-factory.js'
import {
  quorumStoreSettings,
  type QuorumStoreOptions,
  getStoreQuorum,
  QUORUM_STORE_RULES,
} from './options.js'
import { QuorumCoordinator, unknownCommand } from './quorum-coordinator.js'
import { ringsOf } from './ring-server.js'

/** The commands of the key-value store. A request may set the number of replicas that it waits for. @internal */
export type QuorumCommand = KvCommand & { readonly r?: number; readonly w?: number }

/**
 * A store in which the last write wins, by the clocks of the servers (Lakshman & Malik, "Cassandra", 2010). It has the commands
 * `get`, `put` and `delete` of the replicated key-value store. A record is a value as JSON text, or null after a deletion, with
 * its time.
 * @public
 */
export class LastWriteWinsStore extends QuorumCoordinator<LwwRegister> {
  /** Returns the later record. At equal times the greater value wins, so that all replicas choose the same one. */
  protected merge(mine: LwwRegister, theirs: LwwRegister): LwwRegister {
    return lwwRegister.merge(mine, theirs)
  }

  protected isTombstone({ value }: LwwRegister): boolean {
    return value === null
  }

  protected async coordinate(
    command: Json,
    time: number,
    answer: (result: Json, record: LwwRegister | null) => void,
  ): Promise<void> {
    const request = command as unknown as QuorumCommand
    const { key } = request
    switch (request.f) {
      case 'get':
        return this.read(key, this.needed('r', request), (record) => answer(valueOf(record), record))
      case 'put':
      case 'delete': {
        const record = { value: request.f === 'put' ? JSON.stringify(request.value ?? null) : null, time }
        return this.write(key, record, this.needed('w', request), () => answer(null, record))
      }
      default:
        throw unknownCommand(request)
    }
  }
}

/** Returns the value of a record. A deleted record has the same value as one that never existed. */
function valueOf(record: LwwRegister | null): Json {
  return record === null || record.value === null ? null : (JSON.parse(record.value) as Json)
}

/**
 * Makes servers of a quorum store in which the last write wins. Use the clients of replicated logs, or `quorumClient`.
 *
 * @param server - a subclass of `LastWriteWinsStore` that changes a rule
 * @throws InputError for invalid options
 *
 * @example
 * ```ts
 * import { quorumStore } from 'seedbed/protocols/quorum-store'
 * const server = quorumStore({ n: 3, r: 2, w: 2 })
 * ```
 * @public
 */
export const quorumStore = readyFactory(
  'quorumStore',
  (
    options: QuorumStoreOptions = {},
    server: typeof LastWriteWinsStore = LastWriteWinsStore,
  ): ProcessFactory & Makes<LastWriteWinsStore> => {
    const settings = quorumStoreSettings(options)
    const rings = ringsOf(settings.virtualNodes)
    return (env: Env) => new server(env, settings, rings)
  },
  { options: QUORUM_STORE_RULES, quorum: getStoreQuorum },
)
