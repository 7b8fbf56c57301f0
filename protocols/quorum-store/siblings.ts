import type { Env, NodeId, Makes, ProcessFactory } from 'seedbed'
import { orSet, type OrSet, type VectorClock } from 'seedbed/protocols/gossip'
import type { Json } from 'seedbed/protocols/state-machines'
import { readyFactory } from '../common/ready-factory.js'
import {
  quorumStoreSettings,
  type QuorumStoreOptions,
  getStoreQuorum,
  QUORUM_STORE_RULES,
} from './options.js'
import { QuorumCoordinator, unknownCommand } from './quorum-coordinator.js'
import type { Timed } from './quorum-replica.js'
import { ringsOf } from './ring-server.js'

/** The versions of a record that no other version has replaced. There are none after a deletion. @internal */
export interface Siblings extends Timed {
  /**
   * The versions as JSON text, each with its dot, the number of a write by an actor. The clock covers all dots that have existed.
   */
  readonly versions: OrSet
  readonly time: number
}

/** The result of a read. A write with this context replaces these values, and no others. @internal */
export interface SiblingsRead {
  readonly values: readonly Json[]
  readonly context: VectorClock
}

/** The commands of a store with siblings. A write without a context replaces nothing. @internal */
export type SiblingsCommand =
  | { readonly f: 'get'; readonly key: string; readonly r?: number }
  | {
      readonly f: 'put'
      readonly key: string
      readonly value: Json
      readonly context?: VectorClock
      readonly w?: number
    }
  | { readonly f: 'delete'; readonly key: string; readonly context?: VectorClock; readonly w?: number }

const EPOCH = 'epoch'

/**
 * A store that keeps concurrent writes (DeCandia et al., §4.4). If two writes did not know of each other, it keeps both, and
 * clients merge them. Dots identify the versions (N. Preguiça et al., "Dotted Version Vectors", 2010).
 * @public
 */
export class SiblingsStore extends QuorumCoordinator<Siblings> {
  private epoch = 0

  override start(): void {
    super.start()
    this.beginEpoch()
  }

  protected merge(mine: Siblings, theirs: Siblings): Siblings {
    return {
      versions: orSet.merge(mine.versions, theirs.versions),
      time: Math.max(mine.time, theirs.time),
    }
  }

  protected isTombstone({ versions }: Siblings): boolean {
    return versions.entries.length === 0
  }

  /**
   * Returns the coordinator of a request. A write needs a replica, which knows all dots that it has assigned for the record
   * (§4.5).
   */
  protected override coordinatorOf(f: string | undefined, key: string): NodeId {
    const replicas = this.replicasOf(key)
    if (f === 'get' || replicas.includes(this.env.id)) return this.env.id
    return this.env.random('replicas').pick(replicas)
  }

  protected async coordinate(
    command: Json,
    time: number,
    answer: (result: Json, record: Siblings | null) => void,
  ): Promise<void> {
    const request = command as unknown as SiblingsCommand
    const { key } = request
    switch (request.f) {
      case 'get':
        return this.read(key, this.needed('r', request), (record) =>
          answer(resultOf(record) as unknown as Json, record),
        )
      case 'put':
      case 'delete': {
        const versions = this.replace(this.records.get(key)?.versions ?? orSet.empty, request.context ?? {})
        const written =
          request.f === 'put'
            ? orSet.add(versions, JSON.stringify(request.value ?? null), this.actor)
            : versions
        const record = { versions: written, time }
        this.keep(key, record)
        return this.write(key, record, this.needed('w', request), () => answer(null, record))
      }
      default:
        throw unknownCommand(request)
    }
  }

  /** Stores a record before any other server gets it. Otherwise the next write could get the same dot. */
  protected keep(key: string, record: Siblings): void {
    this.records.merge(key, record)
  }

  /** Removes the versions that the client has read. */
  protected replace(versions: OrSet, context: VectorClock): OrSet {
    return orSet.merge(versions, { clock: context, entries: [] })
  }

  /** The name under which this server counts its writes. */
  protected get actor(): string {
    return `${this.env.id}.${this.epoch}`
  }

  /**
   * Removes records. This also removes the count of their writes, so the server continues under a new name. Otherwise new writes
   * would get old dots.
   */
  protected override forget(isDue: (record: Siblings) => boolean): readonly string[] {
    const forgotten = super.forget(isDue)
    if (forgotten.length > 0) this.beginEpoch()
    return forgotten
  }

  private beginEpoch(): void {
    const [before = 0] = this.env.disk.recover<number>(EPOCH)
    this.epoch = before + 1
    this.env.disk.replace(EPOCH, [this.epoch])
    this.env.disk.flush()
  }
}

function resultOf(record: Siblings | null): SiblingsRead {
  const { versions } = record ?? { versions: orSet.empty }
  return { values: orSet.value(versions).map((text) => JSON.parse(text) as Json), context: versions.clock }
}

/**
 * Makes servers of a quorum store that keeps concurrent writes as siblings.
 *
 * @param server - a subclass of `SiblingsStore` that changes a rule
 * @throws InputError for invalid options
 *
 * @example
 * ```ts
 * import { siblingsStore } from 'seedbed/protocols/quorum-store'
 * const server = siblingsStore({ n: 3, r: 2, w: 2 })
 * ```
 * @public
 */
export const siblingsStore = readyFactory(
  'siblingsStore',
  (
    options: QuorumStoreOptions = {},
    server: typeof SiblingsStore = SiblingsStore,
  ): ProcessFactory & Makes<SiblingsStore> => {
    const settings = quorumStoreSettings(options)
    const rings = ringsOf(settings.virtualNodes)
    return (env: Env) => new server(env, settings, rings)
  },
  { options: QUORUM_STORE_RULES, quorum: getStoreQuorum },
)
