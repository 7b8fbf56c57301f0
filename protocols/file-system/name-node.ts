import { type Env, InputError, type NodeId, type Process, type Makes, type ProcessFactory } from 'seedbed'
import { Journal } from 'seedbed/protocols/journal'
import { ask } from '../service/remote.js'
import { positiveTime } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { readyFactory } from '../common/ready-factory.js'
import type { DataRequest, Recovered } from './data-node.js'

/** A file, as the name node knows it. @internal */
export interface FileRecord {
  readonly file: string
  /** The generation of its block. Replicas of older generations lack values. */
  readonly stamp: number
  /** The last stamp that was given to anybody. */
  readonly lastStamp: number
  readonly replicas: readonly NodeId[]
  /** The client with the lease; null if the file is closed, and `recovery` while the name node closes it. */
  readonly writer: NodeId | null
  /** The number of values of a closed file. */
  readonly length: number
}

/** The requests of clients. @internal */
export type NameRequest =
  | { readonly type: 'open'; readonly file: string; readonly writer: NodeId }
  | { readonly type: 'stamp'; readonly file: string; readonly writer: NodeId }
  | {
      readonly type: 'pipeline' | 'close'
      readonly file: string
      readonly writer: NodeId
      readonly stamp: number
      readonly replicas: readonly NodeId[]
      readonly length: number
    }
  | { readonly type: 'locate'; readonly file: string }

/** Messages without an answer: a data node runs, or a client still writes. @internal */
export type NameMessage = { readonly type: 'heartbeat' } | { readonly type: 'renew'; readonly file: string }

/** Options of `nameNode`. Times in ms. @public */
export interface NameNodeOptions {
  readonly dataNodes: readonly NodeId[]
  /** The number of replicas. Default: 3. */
  readonly replication?: number
  /** The smallest number of replicas in a pipeline and in a closed file. Default: 2, or 1 if `replication` is 1. */
  readonly minReplication?: number
  /** After this time without a renewal, another client may take over a file. Default: 60,000. */
  readonly softLimit?: number
  /** After this time without a renewal, the name node closes a file. Default: 1,200,000. */
  readonly hardLimit?: number
  /** After this time without a heartbeat, the blocks of a data node are copied. Default: 630,000. */
  readonly deadAfter?: number
}

const replicaCount = rule.numberWhere('a number of at least 1', (count) => count >= 1)

/** Has the lease while the replicas are made equal. */
const RECOVERY = 'recovery'

/** The time between two rounds of work, and the number of blocks that each data node copies in one. */
const ROUND = 3_000
const COPIES = 2

/** Knows all files of a distributed file system, who writes them, and where their replicas are, as in HDFS. @public */
export class NameNode implements Process {
  protected readonly files = new Map<string, FileRecord>()
  /** By client and file: the time of the last renewal. */
  private readonly renewed = new Map<string, number>()
  private readonly heard = new Map<NodeId, number>()
  protected readonly log: Journal<FileRecord>

  constructor(
    protected readonly env: Env,
    protected readonly options: Required<NameNodeOptions>,
  ) {
    this.log = new Journal(env.disk, 'files', (record) => this.files.set(record.file, record))
  }

  async start(): Promise<void> {
    this.log.open()
    for (;;) {
      await this.env.sleep(ROUND)
      const files = [...this.files.values()]
      for (const { file, writer } of files)
        if (writer !== null && writer !== RECOVERY && this.silence(writer, file) > this.options.hardLimit)
          this.revoke(file)
      await Promise.all([
        ...files
          .filter(({ file }) => this.files.get(file)!.writer === RECOVERY)
          .map(({ file }) => this.recover(file)),
        this.replicate(),
      ])
    }
  }

  receive(message: NameMessage, from: NodeId): void {
    if (message.type === 'heartbeat') this.heard.set(from, this.env.uptime())
    else this.renewed.set(`${from} ${message.file}`, this.env.uptime())
  }

  /** Returns null if the client does not have the lease, or if its pipeline is outdated or too short. */
  serve(request: NameRequest): unknown {
    const { file } = request
    const record = this.files.get(file)
    if (request.type === 'locate') return record ?? null
    if (request.type === 'open') return this.open(file, request.writer)
    if (record === undefined || !this.mayWrite(request.writer, record)) return null
    if (request.type === 'stamp') return this.nextStamp(record)
    const { type, stamp, replicas, length } = request
    // A late copy of a request may arrive after its client has closed the file and opened it again.
    if (stamp !== record.lastStamp || length < record.length || !this.isSafe(replicas)) return null
    this.log.commit({ ...record, stamp, replicas, length, writer: type === 'close' ? null : record.writer })
    return 'done'
  }

  /** Returns whether these replicas are enough. A file with a single one depends on a node that may never return. */
  protected isSafe(replicas: readonly NodeId[]): boolean {
    return replicas.length >= this.options.minReplication
  }

  protected nextStamp(record: FileRecord): number {
    this.log.commit({ ...record, lastStamp: record.lastStamp + 1 })
    return record.lastStamp + 1
  }

  protected mayWrite(client: NodeId, { writer }: FileRecord): boolean {
    return writer === client
  }

  /** Gives the lease to a client. If another one has it and is silent, the file must first be recovered. */
  private open(file: string, client: NodeId): FileRecord | null {
    const known = this.files.get(file)
    if (known !== undefined && known.writer !== null) {
      if (known.writer === client || this.silence(known.writer, file) > this.options.softLimit)
        this.revoke(file)
      return null
    }
    const record = known ?? {
      file,
      stamp: 0,
      lastStamp: 0,
      replicas: this.placement(),
      length: 0,
      writer: null,
    }
    this.renewed.set(`${client} ${file}`, this.env.uptime())
    this.log.commit({ ...record, writer: client })
    return this.files.get(file)!
  }

  private silence(client: NodeId, file: string): number {
    return this.env.uptime() - (this.renewed.get(`${client} ${file}`) ?? 0)
  }

  private revoke(file: string): void {
    const record = this.files.get(file)!
    if (record.writer !== RECOVERY) this.log.commit({ ...record, writer: RECOVERY })
  }

  /** Lets a data node make the replicas equal (block recovery), and closes the file. Each attempt has a new stamp, and replaces the last one. */
  protected async recover(file: string): Promise<void> {
    const stamp = this.nextStamp(this.files.get(file)!)
    const { replicas: members } = this.files.get(file)!
    const leader = members[stamp % members.length]
    const request: DataRequest = { type: 'recover', file, stamp, members }
    const recovered = await ask<Recovered | null>(this.env, leader, request, 1_000)
    if (!recovered) return
    const replicas = [...recovered.members]
    // The other members may never return, so new ones take their places.
    while (!this.isSafe(replicas)) {
      const to = this.target(replicas)
      if (to === undefined || !(await this.copy(file, stamp, replicas[0], to))) return
      replicas.push(to)
    }
    this.log.commit({ ...this.files.get(file)!, stamp, replicas, length: recovered.length, writer: null })
  }

  private isAlive(node: NodeId): boolean {
    return this.env.uptime() - (this.heard.get(node) ?? 0) <= this.options.deadAfter
  }

  private placement(): readonly NodeId[] {
    const nodes = this.env.random('placement').shuffle([...this.options.dataNodes])
    return nodes.slice(0, this.options.replication)
  }

  /** Copies blocks with too few replicas. */
  private async replicate(): Promise<void> {
    const copies = new Map<NodeId, number>()
    const started: Promise<void>[] = []
    for (const record of this.files.values()) {
      const alive = record.replicas.filter((node) => this.isAlive(node))
      if (record.writer !== null || this.hasEnoughReplicas(alive.length)) continue
      const load = (node: NodeId): number => copies.get(node) ?? 0
      const source = alive.filter((node) => load(node) < COPIES).sort((a, b) => load(a) - load(b))[0]
      const to = this.target(record.replicas)
      if (source === undefined || to === undefined) continue
      copies.set(source, load(source) + 1)
      started.push(this.addReplica(record, source, [...alive, to]))
    }
    await Promise.all(started)
  }

  protected hasEnoughReplicas(count: number): boolean {
    return count >= this.options.replication
  }

  /** Chooses a data node for another replica. */
  private target(replicas: readonly NodeId[]): NodeId | undefined {
    const nodes = this.env.random('copies').shuffle([...this.options.dataNodes])
    return nodes.find((node) => this.isAlive(node) && !replicas.includes(node))
  }

  /** Copies a closed file to the last of `replicas`. */
  private async addReplica(record: FileRecord, source: NodeId, replicas: readonly NodeId[]): Promise<void> {
    const isCopied = await this.copy(record.file, record.stamp, source, replicas.at(-1)!)
    if (isCopied && this.isCurrent(record)) this.log.commit({ ...record, replicas })
  }

  /** A client may open a file while it is copied. */
  private isCurrent(record: FileRecord): boolean {
    return this.files.get(record.file) === record
  }

  private async copy(file: string, stamp: number, source: NodeId, to: NodeId): Promise<boolean> {
    const request: DataRequest = { type: 'copy', file, stamp, to }
    return (await ask(this.env, source, request, 1_000)) === 'done'
  }
}

/**
 * Creates a name node.
 *
 * @throws InputError if `minReplication` is not between 1 and `replication`
 * @public
 */
export const nameNode = readyFactory(
  'nameNode',
  (options: NameNodeOptions, node: typeof NameNode = NameNode): ProcessFactory & Makes<NameNode> => {
    const { replication = 3, minReplication = Math.min(2, replication) } = options
    if (!(minReplication >= 1 && minReplication <= replication))
      throw new InputError(
        'nameNode.minReplication',
        `found ${minReplication}; expected a number from 1 to ${replication}`,
      )
    const times = { softLimit: 60_000, hardLimit: 1_200_000, deadAfter: 630_000 }
    const filled = { ...times, ...options, replication, minReplication }
    return (env: Env) => new node(env, filled)
  },
  {
    options: {
      dataNodes: rule.required(rule.array),
      replication: replicaCount,
      minReplication: replicaCount,
      softLimit: positiveTime,
      hardLimit: positiveTime,
      deadAfter: positiveTime,
    },
  },
)
