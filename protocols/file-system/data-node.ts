import type { Env, NodeId, Process, Makes, ProcessFactory } from 'seedbed'
import { Journal } from 'seedbed/protocols/journal'
import { ask } from '../service/remote.js'
import { readyFactory } from '../common/ready-factory.js'

/** The requests to a data node. Each file has one block. A stamp says to which generation of the block a request belongs. @internal */
export type DataRequest = { readonly file: string; readonly stamp: number } &
  /** Begins a generation. The replica must have `length` values. */
  (
    | { readonly type: 'begin'; readonly length: number }
    /** Adds a value, and sends it to the rest of the pipeline. */
    | {
        readonly type: 'write'
        readonly position: number
        readonly value: string
        readonly rest: readonly NodeId[]
      }
    /** Asks for the confirmed values. The name node knows of `length` values. An open file may have more. */
    | { readonly type: 'read'; readonly length: number; readonly isOpen: boolean }
    /** Makes replicas equal. */
    | { readonly type: 'recover'; readonly members: readonly NodeId[] }
    /** Ends older generations, and asks for the state of the replica. */
    | { readonly type: 'stop' }
    | { readonly type: 'replace'; readonly values: readonly string[] }
    | { readonly type: 'copy'; readonly to: NodeId }
  )

/** The answer to a `write`: the node that has failed, or null. @internal */
export interface Written {
  readonly failed: NodeId | null
}

/** The answer to `stop`. @internal */
export interface ReplicaState {
  readonly stamp: number
  readonly values: readonly string[]
}

/** The answer to `recover`. @internal */
export interface Recovered {
  readonly length: number
  readonly members: readonly NodeId[]
}

/** A change of a replica on disk. @internal */
export interface ReplicaEntry {
  readonly file: string
  /** The generation of the replica. */
  readonly stamp?: number
  /** Requests of older generations are refused. */
  readonly least?: number
  /** The new content. */
  readonly values?: readonly string[]
  /** A value at the end. */
  readonly value?: string
}

/** A replica in the memory of a data node. @internal */
export interface Replica {
  stamp: number
  least: number
  values: string[]
  /** The number of values that the rest of the pipeline also has. Unknown until the first write after a start. */
  visible: number | undefined
}

/** The time for which a request may take at each node, ms. */
const HOP = 200

/** Stores replicas of blocks, as in HDFS. @public */
export class DataNode implements Process<DataRequest> {
  protected readonly replicas = new Map<string, Replica>()
  protected readonly log: Journal<ReplicaEntry>

  constructor(protected readonly env: Env) {
    this.log = new Journal(env.disk, 'replicas', ({ file, stamp, least, values, value }) => {
      const replica = this.replicaOf(file)
      replica.stamp = stamp ?? replica.stamp
      replica.least = Math.max(replica.least, least ?? 0, replica.stamp)
      if (values !== undefined) replica.values = [...values]
      if (value !== undefined) replica.values.push(value)
      this.replicas.set(file, replica)
    })
  }

  start(): void {
    this.log.open()
    this.timeout()
  }

  /** Sends a heartbeat. */
  timeout(): void {
    this.env.send('name-node', { type: 'heartbeat' })
    this.env.setTimer('heartbeat', 3_000)
  }

  private replicaOf(file: string): Replica {
    return this.replicas.get(file) ?? { stamp: 0, least: 0, values: [], visible: undefined }
  }

  /** Answers a request, or returns null if the replica belongs to another generation. */
  serve(request: DataRequest): unknown {
    const replica = this.replicaOf(request.file)
    switch (request.type) {
      case 'begin':
        return this.begin(request, replica)
      case 'write':
        return this.accepts(request.stamp, replica) ? this.write(request, replica) : null
      case 'read':
        return this.read(request, replica)
      case 'recover':
        return this.leads(request, replica) ? this.recover(request) : null
      case 'stop':
        return this.stop(request, replica)
      case 'replace':
        return this.replace(request, replica)
      case 'copy':
        return this.copy(request, replica)
    }
  }

  private begin({ file, stamp, length }: DataRequest & { type: 'begin' }, replica: Replica): 'done' | null {
    if (stamp < replica.least || replica.values.length < length) return null
    if (stamp > replica.stamp) this.log.commit({ file, stamp })
    return 'done'
  }

  protected accepts(stamp: number, replica: Replica): boolean {
    return stamp === replica.stamp && stamp >= replica.least
  }

  /** A value is visible to readers when all later members of the pipeline have it. */
  private async write(request: DataRequest & { type: 'write' }, replica: Replica): Promise<Written | null> {
    const { file, position, value, rest } = request
    if (position > replica.values.length) return null
    // The writer repeats a value after a failure.
    if (position === replica.values.length) this.log.commit({ file, value })
    const written = rest.length === 0 ? { failed: null } : await this.forward(request)
    // A late copy of an earlier write says nothing about the last value.
    if (written.failed === null && position === replica.values.length - 1) replica.visible = position + 1
    return written
  }

  protected async forward(request: DataRequest & { type: 'write' }): Promise<Written> {
    const [next, ...rest] = request.rest
    const written = await ask<Written | null>(this.env, next, { ...request, rest }, HOP * request.rest.length)
    return written ?? { failed: next }
  }

  protected read(
    { stamp, length, isOpen }: DataRequest & { type: 'read' },
    replica: Replica,
  ): readonly string[] | null {
    const visible = isOpen ? replica.visible : length
    return stamp === replica.stamp && visible !== undefined
      ? replica.values.slice(0, Math.max(visible, length))
      : null
  }

  /** Begins a recovery, unless its request has arrived before. Two recoveries with one stamp could choose different lengths. */
  private leads({ file, stamp }: DataRequest, replica: Replica): boolean {
    if (stamp <= replica.least) return false
    this.log.commit({ file, least: stamp })
    return true
  }

  /** Makes the replicas of all members that answer equal. A confirmed value is in each of them, so the shortest one has all. */
  protected async recover({
    file,
    stamp,
    members,
  }: DataRequest & { type: 'recover' }): Promise<Recovered | null> {
    const each = async <R>(ids: readonly NodeId[], request: DataRequest) =>
      Promise.all(ids.map(async (id) => ({ id, answer: await ask<R | null>(this.env, id, request, HOP) })))
    const states = await each<ReplicaState>(members, { type: 'stop', file, stamp })
    const found = states.flatMap(({ id, answer }) => (answer ? [{ id, ...answer }] : []))
    if (!this.isEnough(found.length, members.length)) return null
    const [{ values }] = found.sort((a, b) => a.values.length - b.values.length)
    const replaced = await each<'done'>(
      found.map(({ id }) => id),
      { type: 'replace', file, stamp, values },
    )
    const equal = replaced.filter(({ answer }) => answer === 'done').map(({ id }) => id)
    return equal.length === 0 ? null : { length: values.length, members: equal }
  }

  /** One member is enough. The others may be down for a long time. */
  protected isEnough(answers: number, _members: number): boolean {
    return answers > 0
  }

  protected stop({ file, stamp }: DataRequest, replica: Replica): ReplicaState | null {
    if (stamp < replica.least) return null
    this.log.commit({ file, least: stamp })
    return { stamp: replica.stamp, values: [...replica.values] }
  }

  private replace(
    { file, stamp, values }: DataRequest & { type: 'replace' },
    replica: Replica,
  ): 'done' | null {
    if (stamp < replica.least) return null
    // A node whose answer to `begin` was lost has the stamp, but was left out of the pipeline.
    if (stamp > replica.stamp || values.length > replica.values.length)
      this.log.commit({ file, stamp, values })
    return 'done'
  }

  private async copy(
    { file, stamp, to }: DataRequest & { type: 'copy' },
    replica: Replica,
  ): Promise<'done' | null> {
    if (stamp !== replica.stamp) return null
    const request: DataRequest = { type: 'replace', file, stamp, values: [...replica.values] }
    return (await ask<'done' | null>(this.env, to, request, HOP)) ?? null
  }
}

/** Creates a data node. @public */
export const dataNode = readyFactory(
  'dataNode',
  (_options: object = {}, node: typeof DataNode = DataNode): ProcessFactory & Makes<DataNode> =>
    (env: Env) =>
      new node(env),
  { options: {} },
)
