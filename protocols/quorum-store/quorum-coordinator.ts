import type { NodeId } from 'seedbed'
import type { ClientRequest } from 'seedbed/protocols/replicated-log'
import type { Json } from 'seedbed/protocols/state-machines'
import { sameJson } from '../state-machines/machines.js'
import { arrived, isNoAnswer, quorum, QuorumReplica, type Timed } from './quorum-replica.js'

/** A server's copy of a record; null if it has none. @internal */
export interface ReplicaCopy<S> {
  readonly server: NodeId
  /** The replica for which the server has answered. In a sloppy quorum this may be another server. */
  readonly replica: NodeId
  readonly copy: S | null
}

/** The store can never carry out this request. The client gets the reason. @internal */
export class RefusedError extends Error {
  override readonly name = 'RefusedError'
}

const UNKNOWN_COMMAND = 'is no command of a quorum store'
const INVALID_KEY = 'a record is named by a text'

/** Returns whether a server has refused a request because it could not interpret it. */
export const isUnknownCommand = (reason: string): boolean =>
  reason.includes(UNKNOWN_COMMAND) || reason.includes(INVALID_KEY)

/** Returns the error for commands other than `get`, `put` and `delete`. */
export function unknownCommand({ f }: { readonly f: string }): RefusedError {
  const why = ['cas', 'append'].includes(f)
    ? 'is not supported: it depends on the current value, on which the servers of a quorum store do not agree'
    : UNKNOWN_COMMAND
  return new RefusedError(`${f} ${why}; use get, put or delete`)
}

/** The last request of a client to this server, and its time by the clock of the server. */
interface Latest {
  readonly serial: number
  readonly time: number
}

/**
 * A server that also coordinates requests of clients, even if it is not a replica of the record (Lakshman & Malik, "Cassandra",
 * 2010, §5). It waits for R replicas to read, and for W to write.
 * @internal
 */
export abstract class QuorumCoordinator<S extends Timed> extends QuorumReplica<S> {
  private readonly latest = new Map<NodeId, Latest>()

  /**
   * Carries out a command. `answer` takes the result, and the record that was read or written. Work that the client does not wait
   * for continues afterwards.
   *
   * @param time - the time of the request by the clock of this server, ms; a repeated request keeps its first time
   */
  protected abstract coordinate(
    command: Json,
    time: number,
    answer: (result: Json, record: S | null) => void,
  ): Promise<void>

  async receive(request: ClientRequest): Promise<void> {
    const { client, serial } = request
    try {
      await this.handleRequest(request)
    } catch (error) {
      if (error instanceof RefusedError)
        this.env.send(client, { type: 'refused', serial, reason: error.message })
      else if (isNoAnswer(error)) this.env.note('no-quorum', { client, serial })
      else throw error
    }
  }

  /** Handles a request. One that arrives after a later request of the same client is out of date, and is ignored. */
  private async handleRequest({ client, serial, command }: ClientRequest): Promise<void> {
    const latest = this.latest.get(client)
    if (latest !== undefined && serial < latest.serial) return
    const time = serial === latest?.serial ? latest.time : Math.floor(this.env.now())
    const { f, key } = (command ?? {}) as { readonly f?: string; readonly key?: unknown }
    if (typeof key !== 'string') throw new RefusedError(`key is ${JSON.stringify(key)}; ${INVALID_KEY}`)
    const coordinator = this.coordinatorOf(f, key)
    if (coordinator !== this.env.id)
      return this.env.send(client, { type: 'notLeader', serial, leader: coordinator })
    this.latest.set(client, { serial, time })
    const request = { client, serial, command }
    this.env.note('asked', request)
    await this.coordinate(command, time, (result, record) => {
      this.env.note('answered', { ...request, record })
      this.env.send(client, { type: 'clientReply', serial, result })
    })
  }

  /** Returns the server that must carry out a request. By default, any server can. */
  protected coordinatorOf(_f: string | undefined, _key: string): NodeId {
    return this.env.id
  }

  /** Returns the number of replicas that a request waits for. The request may contain its own number. */
  protected needed(option: 'r' | 'w', request: { readonly r?: number; readonly w?: number }): number {
    const { n, [option]: usual } = this.settings
    const { [option]: own } = request
    if (own === undefined) return usual
    if (Number.isInteger(own) && own >= 1 && own <= n) return own
    throw new RefusedError(`${option} is ${own}; it must be a whole number from 1 to n, which is ${n}`)
  }

  /** Returns the replicas that get a request first. */
  protected contacted(key: string, needed: number): readonly NodeId[] {
    const replicas = this.replicasOf(key)
    return this.settings.contact === 'all'
      ? replicas
      : this.env.random('replicas').shuffle(replicas).slice(0, needed)
  }

  /** Returns the servers that can replace replicas of a key: all others in a sloppy quorum, otherwise none. */
  protected standIns(key: string): NodeId[] {
    return this.settings.sloppy ? this.preferenceList(key).slice(this.settings.n) : []
  }

  /** Reads from R replicas, and calls `answer` with the combined record. */
  protected async read(key: string, r: number, answer: (record: S | null) => void): Promise<void> {
    const { readRepair } = this.settings
    const others = this.standIns(key)
    const copies = this.contacted(key, r).map((replica) => this.readFrom(replica, key, others))
    try {
      const first = await quorum(copies, r)
      if (readRepair === 'blocking') await this.repairFirst(key, first)
      answer(this.reconcile(first))
    } finally {
      const all = await arrived(copies)
      if (readRepair === 'background') await arrived([this.repair(key, all)])
    }
  }

  /** Repairs the replicas before the client gets the answer, so that the next read finds the record as well. */
  protected async repairFirst(key: string, copies: readonly ReplicaCopy<S>[]): Promise<void> {
    await this.repair(key, copies)
  }

  protected async readFrom(
    replica: NodeId,
    key: string,
    others: NodeId[],
    server: NodeId = replica,
  ): Promise<ReplicaCopy<S>> {
    try {
      return { server, replica, copy: await this.ask<S | null>(server, { type: 'read', key }) }
    } catch (error) {
      const other = isNoAnswer(error) ? others.shift() : undefined
      if (other === undefined) throw error
      return this.readFrom(replica, key, others, other)
    }
  }

  protected reconcile(copies: readonly ReplicaCopy<S>[]): S | null {
    return this.merged(copies.map(({ copy }) => copy))
  }

  /** Read repair: updates the replicas that have answered with an older record. */
  protected async repair(key: string, copies: readonly ReplicaCopy<S>[]): Promise<void> {
    const record = this.reconcile(copies)
    const behind = copies.filter(({ copy }) => !sameJson(copy as Json, record as Json))
    if (record === null || behind.length === 0) return
    this.env.note('read-repair', { key, replicas: behind.map(({ replica }) => replica) })
    await quorum(
      behind.map(({ server, replica }) => this.writeTo(server, key, record, replica)),
      behind.length,
    )
  }

  /** Writes to the replicas, and calls `answer` after W confirmations. */
  protected async write(key: string, record: S, w: number, answer: () => void): Promise<void> {
    const others = this.standIns(key)
    const confirmations = this.contacted(key, w).map((replica) => this.store(replica, key, record, others))
    try {
      await quorum(confirmations, w)
      answer()
    } finally {
      await arrived(confirmations)
    }
  }

  /**
   * Stores a record at a replica. If the replica does not confirm, another server keeps the record for it and counts for the
   * quorum. If there is none, this server keeps a hint, which does not count.
   */
  protected async store(
    replica: NodeId,
    key: string,
    record: S,
    others: NodeId[],
    server: NodeId = replica,
  ): Promise<void> {
    try {
      await this.writeTo(server, key, record, replica)
    } catch (error) {
      if (!isNoAnswer(error)) throw error
      const other = others.shift()
      if (other !== undefined) return this.store(replica, key, record, others, other)
      this.keepHint(replica, key, record)
      throw error
    }
  }

  private async writeTo(server: NodeId, key: string, record: S, replica: NodeId): Promise<void> {
    const hint = server === replica ? {} : { hintFor: replica }
    await this.ask(server, { type: 'write', key, record, ...hint })
  }
}
